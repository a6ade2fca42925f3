/** After an operator has erased a customer, their address is nowhere in the database, or Sluice has said what remains. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { PgClient } from "@effect/sql-pg"
import { Effect, type Layer, Redacted } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { describe, expect, it, onTestFinished } from "vitest"
import * as z from "zod"
import { serverOfTests } from "../durable/postgres.ts"
import { blocksOf } from "../support/blocks.ts"
import { deleteListed } from "../support/dashboardDeletion.ts"
import { runHere } from "./cli/project.ts"

const page = readFileSync(join(import.meta.dirname, "../../docs/reference/databases.md"), "utf8")
const [command, deleteOnceRows, vacuum] = blocksOf("", page.split("## Erase a customer")[1]!).map(({ code }) =>
  code.join("\n")
)

const [ada, bob] = ["ada@example.com", "bob@example.com"]
const options = { timeout: "7 days" } as const

class Mail extends Workflow.durable("Mail", options)
  .state("Send", z.string(), ["Sent"])
  .exit("Sent", z.string())
  .start("Send") {}

class Parcel extends Workflow.durable("Parcel", options)
  .state("Announce", z.string(), ["Done"])
  .exit("Done")
  .start("Announce") {}

class Survey extends Workflow.durable("Survey", options)
  .signal(
    "Answer",
    z.string().refine((text) => !text.startsWith("?"))
  )
  .state("Invite", z.string(), ["Wait"])
  .state("Wait", z.string(), ["Done"])
  .exit("Done", z.string())
  .start("Invite") {}

class Order extends Workflow.durable("Order", options)
  .tag("customer", z.string())
  .tag("address", z.string(), { concurrency: 1 })
  .state("Ship", z.string(), ["Ask"])
  .state("Ask", z.string(), ["Done"])
  .exit("Done", z.string())
  .start("Ship") {}

const mail = Mail.implement({
  Send: Mail.task(
    "Send",
    Durable.once(({ payload, to }) => Effect.succeed(to.Sent(payload)))
  ).catchTag("SqlError", Effect.die)
})
const parcel = Parcel.implement({
  Announce: Workflow.call(Mail, ({ payload }) => payload, { Sent: ({ to }) => to.Done() })
})

const server = serverOfTests()
let databaseCount = 0

const query = (client: Layer.Layer<SqlClient.SqlClient, unknown>, text: string) =>
  Effect.runPromise(
    Effect.provide(
      SqlClient.SqlClient.use((sql) => sql.unsafe<Record<string, unknown>>(text)),
      client
    )
  )

const databases = {
  SQLite: async (filename: string) => ({
    flags: ["--db", filename],
    journal: SqliteJournal.layer({ filename }),
    client: SqliteJournal.sqlClient({ filename }),
    listTables: "select name from sqlite_master where type = 'table'",
    readRows: (table: unknown) => `select * from ${table}`
  }),
  PostgreSQL: async () => {
    const name = `shop${++databaseCount}`
    await query(PgClient.layer({ url: Redacted.make(server().url) }), `create database ${name}`)
    const url = new URL(`/${name}`, server().url).href
    return {
      flags: ["--url", url],
      journal: PostgresJournal.layer({ url }),
      client: PgClient.layer({ url: Redacted.make(url) }),
      listTables: "select schemaname || '.' || relname as name from pg_stat_user_tables",
      readRows: (table: unknown) => `select stored::text from ${table} as stored`
    }
  }
}

/** Each order calls a parcel, which calls a mail. It also starts a survey, which starts a mail and stays open. */
const setUp = async (kind: keyof typeof databases) => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-erasure-"))
  const filename = join(folder, "orders.db")
  const { client, flags, journal, listTables, readRows } = await databases[kind](filename)
  const common = { journal, logger: false } as const
  const sqlClient: Layer.Layer<SqlClient.SqlClient, unknown> = client
  const mails = await open(mail, { ...common, provide: [sqlClient] })
  const parcels = await open(parcel, { ...common, provide: [mails.layer] })
  const survey = Survey.implement({
    Invite: async ({ payload, run, to }) => {
      await mails.wait(await mails.start(payload, { id: run.idempotencyKey }))
      return to.Wait(payload)
    },
    Wait: Survey.wait("Wait", { Answer: ({ signal, to }) => to.Done(signal) })
  })
  const surveys = await open(survey, common)
  const order = Order.implement({
    Ship: Workflow.call(Parcel, ({ payload }) => payload, { Done: ({ input, to }) => to.Ask(input) }),
    Ask: async ({ payload, run, to }) => to.Done(await surveys.start(payload, { id: run.idempotencyKey }))
  })
  const orders = await open(order, {
    ...common,
    provide: [parcels.layer],
    tags: ({ input }) => ({ customer: input === ada ? "c-7" : "c-8", address: input })
  })
  const stop = async () => {
    for (const runs of [orders, surveys, parcels, mails]) await runs.close()
  }
  onTestFinished(() => stop().then(() => rmSync(folder, { recursive: true })))
  const placeOrder = async (id: string, address: string) => {
    const { payload: surveyId } = await orders.wait(await orders.start(address, { id }))
    await surveys.wait(surveyId, { until: "Wait" })
    return surveyId
  }
  const surveyId = await placeOrder("o-1", ada)
  await placeOrder("o-10", bob)
  const runs = (...args: ReadonlyArray<string>) => runHere(folder, ["runs", ...args, ...flags])
  const search = async (text: string) => {
    const rows = []
    for (const { name } of await query(client, listTables))
      rows.push(...(await query(client, readRows(name))).map((row) => `${name} ${Object.values(row)}`))
    return rows.filter((row) => row.includes(text))
  }
  return { client, filename, folder, orders, placeOrder, runs, search, stop, surveyId, surveys }
}

const byTag = ["purge", "--tag", "customer=c-7", "--keep", "0 seconds"]
const remainingIn = (stderr: string) =>
  [...stderr.matchAll(/workflow '(\w+)' (?:would remain|remains): (.*)/g)].map(([, name, why]) => `${name}: ${why}`)
const child = "it is a child of a deleted run, and is"

describe.each(["SQLite", "PostgreSQL"] as const)("erasure in %s", (kind) => {
  it("the manual's steps remove the address from every table and the SQLite file, and spare other customers", async () => {
    const { client, filename, folder, orders, runs, search, stop, surveyId, surveys } = await setUp(kind)
    await runs("signal", surveyId, "Answer", `"?${ada}"`)
    await surveys.signal(surveyId, { signal: "Answer", payload: ada, id: ada })
    await surveys.wait(surveyId)
    expect((await surveys.get(surveyId)).setAside).toHaveLength(1)
    await runs("fork", "o-1", "--from", "2", "--id", ada, "--repeat")
    await orders.wait(ada)
    await stop()
    const others = await search(bob)

    const args = / runs (.*) --db/
      .exec(command!)![1]!
      .match(/"[^"]*"|\S+/g)!
      .map((word) => word.replaceAll('"', ""))
    expect(await runs(...args)).toEqual({ code: 0, stdout: "6 runs deleted\n", stderr: "" })
    await query(client, deleteOnceRows!)
    expect(await search(ada)).toEqual([])
    expect(await search(bob)).toEqual(others)
    if (kind === "PostgreSQL") return
    const bytes = () =>
      readdirSync(folder)
        .map((name) => readFileSync(join(folder, name), "latin1"))
        .join()
    using database = new DatabaseSync(filename)
    database.exec(vacuum!)
    expect([bytes().includes(ada), bytes().includes(bob)]).toEqual([false, true])
  })

  const allChildren = [
    `Parcel: ${child} done`,
    `Mail: ${child} done`,
    `Survey: ${child} waiting`,
    `Mail: ${child} done`
  ]
  const unfinished = ["Survey: it is waiting", "Mail: its parent still exists"]

  it.each([
    [byTag, 1, allChildren],
    [["purge", "o-1"], 1, allChildren],
    [[...byTag, "--descendants"], 3, unfinished],
    [["purge", "o-1", "--descendants"], 3, unfinished]
  ])("a purge names every descendant that remains, as its dry run predicts (%j)", async (args, deleted, remaining) => {
    const { placeOrder, runs, stop } = await setUp(kind)
    // This id resembles a child's, but the run is unrelated.
    await placeOrder("o-1/0/1", bob)
    await stop()
    const list = async () => (await runs("list")).stdout.split(/(?<=\n)/)
    const before = await list()
    const dry = await runs(...args, "--dry-run")
    expect(await list()).toEqual(before)
    const real = await runs(...args)
    const after = await list()
    expect([Number.parseInt(real.stdout, 10), before.length - after.length]).toEqual([deleted, deleted])
    expect(dry.stdout).toBe(before.filter((line) => !after.includes(line)).join(""))
    expect([remainingIn(dry.stderr), remainingIn(real.stderr)]).toEqual([remaining, remaining])
  })
})

it("a purge that deletes nothing says why, and leaves the descendants alone", async () => {
  const { runs, stop } = await setUp("SQLite")
  await stop()
  for (const [filters, why] of [
    [["--tag", "customer=c-9", "--keep", "30d"], "No run matches the filters"],
    [["--workflow", "Order", "--status", "undone", "--keep", "30d"], "No run that is undone matches the filters"],
    [["--tag", "customer=c-7", "--keep", "30d"], "1 matching run ended less than 30d ago"],
    [["--state", "Wait", "--keep", "30d"], "2 matching runs still in progress"],
    [["--workflow", "Parcel", "--status", "done", "--keep", "0 seconds"], "its parent still exists"]
  ] as const)
    for (const flags of [[], ["--descendants"], ["--dry-run"]])
      expect(await runs("purge", ...filters, ...flags)).toEqual({
        code: 0,
        stdout: expect.stringMatching(/^(0 runs deleted|$)/),
        stderr: expect.stringContaining(why)
      })
})

it("a bulk purge prints the same two lines, however many children it has to keep", async () => {
  const { placeOrder, runs } = await setUp("SQLite")
  const purge = () => runs("purge", "--workflow", "Parcel", "--status", "done", "--keep", "0 seconds")
  const few = await purge()
  for (let n = 0; n < 18; n++) await placeOrder(`more-${n}`, bob)
  expect(await purge()).toEqual(few)
  expect(few).toEqual({
    code: 0,
    stdout: "0 runs deleted\n",
    stderr: "Every matching run that is old enough remains, because its parent still exists\n"
  })
})

it("a purge names a fork that remains, and a bulk purge says that children remain", async () => {
  const { orders, runs } = await setUp("SQLite")
  await runs("fork", "o-1", "--from", "2", "--id", "copy", "--repeat")
  await orders.wait("copy")
  expect(remainingIn((await runs("purge", "o-1", "--descendants")).stderr)).toContain("Order: it is a fork of 'o-1'")
  const { stderr } = await runs("purge", "--workflow", "Order", "--status", "done", "--keep", "0 seconds")
  expect(stderr).toContain("Any children of the deleted runs remain")
})

it("a purge by id names the earlier runs that had the same id", async () => {
  const { runs, surveys } = await setUp("SQLite")
  for (const payload of ["first", "second"]) {
    await surveys.signal("s", { signal: "Answer", payload, start: { input: ada } })
    await surveys.wait("s")
  }
  const { stderr } = await runs("purge", "s", "--descendants")
  expect(remainingIn(stderr)).toEqual(["Survey: it is an earlier run with the id 's'"])
})

it("a deletion from the dashboard lists the descendants that remain, also of workflows that it does not show", async () => {
  const { orders, surveyId } = await setUp("SQLite")
  const dashboard = orders.handler({ page: "/runs", authorize: () => true })
  const response = await deleteListed(dashboard, "http://localhost/runs?search=customer:c-7")
  const text = (await response.text()).replace(/(<[^>]*>)+/g, " ")
  expect(text).toContain("1 run deleted. The journal still has 4 related runs:")
  expect(text).toContain(`Survey ${surveyId}: ${child}`)
})
