/** Tests the CLI with definitions created by `Workflow.durable`. */
import { rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { afterAll, expect, it } from "vitest"
import { makeSourceProject, runHere } from "./project.ts"

const project = makeSourceProject()
afterAll(() => rmSync(project, { recursive: true }))

const writeOrder = (file: string, [begin, task, items]: ReadonlyArray<string>) =>
  writeFileSync(
    join(project, file),
    `import { Schema } from "effect"
    import { CompensationFailed, Join, Rejected, Workflow } from "sluice"
    export class Order extends ${begin}
      .state("Charge", Schema.Int, ["Book", "Declined"]).state("Book", Schema.Void, ["Booked"])
      .exit("Booked").exit("Declined").start("Charge") {}
    const refund = () => {}
    export const order = Order.implement({
      Charge: Order.task("Charge", ({ payload, to }) => (payload > 0 ? to.Book() : to.Declined())).${task},
      Book: Order.forEach("Book", () => [1], () => {}).${items}.journal(Schema.Void).join(Join.all, ({ to }) => to.Booked())
    })`
  )

writeOrder("before.mjs", [
  'Workflow.define("Order").failure(Rejected).failure(CompensationFailed)',
  "undo(refund)",
  "undo(refund)"
])
writeOrder("after.mjs", ['Workflow.durable("Order", { timeout: "7 days" })', "undo(refund)", "undo(refund)"])

const sluice = (line: string) => runHere(project, line.split(" "))

it("`check --against` accepts a switch from `Workflow.define` to `Workflow.durable` without a new version", async () => {
  const published = join(project, "published.mjs")
  expect(await sluice(`publish before.mjs --out ${published}`)).toMatchObject({ code: 0 })
  await sluice("publish after.mjs")
  const { code, stderr, stdout } = await sluice(`check after.mjs --against ${published}`)
  expect([code, stderr]).toEqual([0, ""])
  expect(stdout).not.toMatch(/warning|version 2/)
})

it("`sluice diagram` marks the steps that have an `.undo`, and its JSON output includes the definition's timeout", async () => {
  const { stdout } = await sluice("diagram after.mjs")
  expect(stdout).toContain('"Charge ↺<br/>undo"')

  expect(JSON.parse((await sluice("diagram after.mjs --format json")).stdout).durable).toEqual({ timeout: 604_800_000 })
})

it("`sluice runs start` sets the run's deadline from the definition's timeout", async () => {
  const journal = SqliteJournal.layer({ filename: join(project, "orders.db") })
  const find = Effect.provide(
    Durable.Journal.use(({ find }) => find("Order", "o")),
    journal
  )
  await Effect.runPromise(find)
  expect(await sluice("runs start after.mjs --db orders.db --id o --input 40")).toMatchObject({ code: 0 })
  const run = await Effect.runPromise(find)
  expect(run!.deadline! - run!.startedAt).toBe(604_800_000)
})

it("`check` fails if a `Workflow.call` is used as an undo", async () => {
  writeOrder("call.mjs", [
    'Workflow.durable("Order", { timeout: "7 days" })',
    "undo(Workflow.call(Order, () => 0))",
    "undo(refund)"
  ])
  expect(await sluice("check call.mjs")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("state 'Charge': `Workflow.call` cannot be a compensation")
  })
})

it("`publish` and `check` find the workflows and migrations of an exported group", async () => {
  const writeShop = (file: string, version: number, options: string) =>
    writeFileSync(
      join(project, file),
      `import { Schema } from "effect"
      import { Workflow } from "sluice"
      import * as Durable from "${new URL("../../../src/durable/index.ts", import.meta.url)}"
      const define = (name, version) =>
        Workflow.durable(name, { version, timeout: "1 day" }).state("Send", Schema.Void, ["Done"]).exit("Done").start("Send")
      const handlers = { Send: ({ to }) => to.Done() }
      const Parcel = define("Parcel", ${version})
      export const mail = define("Mail", 1).implement(handlers)
      export const shop = Durable.group().add(mail).add(Parcel.implement(handlers), ${options})`
    )
  writeShop("shop.mjs", 1, "{}")
  writeShop("forgetful.mjs", 2, "{}")
  writeShop("migrated.mjs", 2, '{ migrations: [Durable.migrate(define("Parcel", 1), Parcel, {})] }')
  const { stdout } = await sluice("check shop.mjs")
  expect(stdout.match(/^\S+ \(.*\)/gm)).toEqual(["mail (workflow 'Mail')", "shop.workflows[1] (workflow 'Parcel')"])

  const published = join(project, "shop.published.mjs")
  expect(await sluice(`publish shop.mjs --out ${published}`)).toMatchObject({ code: 0 })
  const forgetful = await sluice(`check forgetful.mjs --against ${published}`)
  expect(forgetful).toMatchObject({ code: 1, stdout: expect.stringContaining("migration") })
  await sluice("publish migrated.mjs")
  expect(await sluice(`check migrated.mjs --against ${published}`)).toMatchObject({ code: 0 })
})

it("`check` fails if a migration has a function that would never be called", async () => {
  writeFileSync(
    join(project, "bill.mjs"),
    `import { Schema } from "effect"
    import { Workflow } from "sluice"
    import * as Durable from "sluice/durable"
    const define = (version, key) => Workflow.durable("Bill", { timeout: "1 day", version })
      .store({ [key]: Schema.Int }, { [key]: 0 }).state("Sum", Schema.Void, ["Done"]).exit("Done").start("Sum")
    const [Bill, done] = [define(2, "cents"), ({ to }) => to.Done()]
    export const bill = Bill.implement({ Sum: done })
    export const fromV1 = Durable.migrate(define(1, "euros"), Bill, { signals: { Tip: () => 0 } })`
  )
  const { code, stdout } = await sluice("check bill.mjs")
  expect(code).toBe(1)
  expect(stdout).toContain("the migration from version 1: `signals.Tip` would never be called")
})
