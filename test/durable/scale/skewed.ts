/** A journal in which nearly all runs are done, with statistics that mislead PostgreSQL in various ways. */
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { open } from "sluice/promise"
import * as z from "zod"
import type { databasesOfTests } from "./databases.ts"

export type Database = Awaited<ReturnType<ReturnType<typeof databasesOfTests>>>

/** The old version has a signal, so that a starting worker also looks for signals that were set aside. */
class First extends Workflow.durable("Order", { timeout: "7 days" })
  .tag("customer", z.string())
  .signal("Confirm")
  .state("Pay", z.string(), ["Paid"])
  .exit("Paid")
  .start("Pay") {}

export class Order extends Workflow.durable("Order", { version: 2, timeout: "7 days" })
  .tag("customer", z.string())
  .state("Pay", z.string(), ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const order = Order.implement({ Pay: ({ to }) => to.Paid() })

export const openWorker = (db: Database) =>
  open(order, {
    journal: db.journal(),
    tags: ({ input }) => ({ customer: input }),
    migrations: [Durable.migrate(First, Order)]
  })

/** Adds copies of the first run. Half of them belong to the customer `large`. */
const copy = async ({ sql }: Database, from: number, to: number) => {
  const customer = `case when i % 2 = 0 then '"large"' else '"c-' || (i % 1000) || '"' end`
  const changes: Record<string, Record<string, string>> = {
    sluice_run: { n: "i", id: "'old-' || i", tags: `jsonb_build_object('customer', ${customer})` },
    sluice_step: { run: "i" },
    sluice_tag: { run: "i", value: customer }
  }
  for (const [table, changed] of Object.entries(changes)) {
    const { 0: first } = await sql(`select * from ${table} limit 1`)
    const columns = Object.keys(first).map((name) => changed[name] ?? `first.${name}`)
    await sql(`insert into ${table} overriding system value select ${columns}
      from (select * from ${table} where ${Object.keys(changed)[0]} = 1) as first, generate_series(${from}, ${to}) as i`)
  }
  await sql(`alter table sluice_run alter n restart with ${to + 1}`)
}

/** What happens before, during and after the copying. */
export const statistics = {
  missing: ["", "", ""],
  "from the first run": ["vacuum analyze", "", ""],
  "from when all runs were waiting": [
    "",
    `update sluice_run set status = 'waiting', place = 'Pay'; analyze; update sluice_run set status = 'done', place = 'Paid'; vacuum`,
    ""
  ],
  "newer than the last vacuum": ["", "vacuum", "analyze"],
  complete: ["", "", "vacuum analyze"]
} as const

/** Fills the journal with `count` runs. The 40 oldest copies are cancelled, which no statistics have seen. */
export const fill = async (db: Database, count: number, steps: ReadonlyArray<string>) => {
  const perform = async (step: number) => {
    for (const statement of steps[step]!.split(";")) await db.sql(statement)
  }
  {
    await using orders = await openWorker(db)
    await orders.wait(await orders.start("large"))
  }
  const middle = Math.floor((count * 2) / 3)
  await perform(0)
  await copy(db, 2, middle)
  await perform(1)
  await copy(db, middle + 1, count)
  await perform(2)
  await db.sql("update sluice_run set status = 'cancelled' where n between 2 and 41")
}
