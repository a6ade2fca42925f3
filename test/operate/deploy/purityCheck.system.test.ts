/**
 * The commands that replay past decisions must never call a function with side effects. A fake external service records
 * its calls in a file, so that the tests can detect any.
 */
import { existsSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { afterAll, expect, it } from "vitest"
import { isHarmless } from "../../../src/operate/deploy/purityCheck.ts"
import { executeSync } from "../../support/children.ts"
import { makeShop, removeShops } from "./shop.ts"

afterAll(removeShops)

const partner = `import { appendFileSync } from "node:fs"
import { Effect, Schema } from "effect"
const note = () => appendFileSync(CALLS, "call\\n")
const charge = () => { note(); return Promise.resolve() }
const helper = ({ to }) => charge().then(() => to.Next())
const compiled = (generator) => new Promise((resolve) => resolve(generator().next().value))
const query = { then: (resolve) => resolve(note()) }
const bank = new (class { find() { note() } })()
const client = new Proxy({}, { get: () => note })
const partners = { note, limit: 5, all: new Map([["bank", note]]) }
const rates = new Map([["EUR", 1]])
const isSmall = (cents) => cents * rates.get("EUR") < partners.limit
const lazily = () => Effect.tryPromise(async () => await charge())
`

const acting = {
  Async: "async ({ to }) => { await charge(); return to.Next() }",
  Then: "({ to }) => charge().then(() => to.Next())",
  Helper: "(context) => helper(context)",
  Compiled: "({ to }) => compiled(function* () { note(); return to.Next() })",
  Query: "() => query",
  Forgotten: "({ to }) => { void charge(); return to.Next() }",
  Method: "({ to }) => to.Next(bank.find())",
  Proxied: "({ to }) => to.Next(client.find())",
  Computed: '({ to }) => to.Next(partners["note"]())',
  Mapped: '({ to }) => to.Next(partners.all.get("bank")())',
  Quoted: `({ to }) => to.Next(void \`it's \${note()}, isn't it\`)`,
  Default: "({ to, missing = note() }) => to.Next()",
  Bound: "helper.bind(undefined)",
  Run: "({ to }) => lazily().pipe(Effect.as(to.Next()), Effect.runPromise)",
  Early: "({ to }) => { const started = charge(); return Effect.as(Effect.promise(() => started), to.Next()) }"
}

const deciding = {
  Pure: '({ to }) => (isSmall(Math.max(1, 2)) && process.env.NOTE !== "note" ? to.Next() : to.Next(...[]))',
  Mixed: "({ to }) => (isSmall(1) ? to.Next() : Effect.as(lazily(), to.Next()))",
  Generator: "function* ({ to }) { if (!isSmall(1)) yield* lazily(); return to.Next() }"
}

const states = [...Object.keys({ ...acting, ...deciding }), "Items", "Joined", "Last"]

const moduleOf = (calls: string, handlers: Readonly<Record<string, string>>) => `import { Join, Workflow } from "sluice"
${partner.replace("CALLS", JSON.stringify(calls))}
export class Order extends Workflow.define("Order")
${states.map((state, n) => `.state("${state}", Schema.Void, ["${states[n + 1] ?? "Done"}"])`).join("\n")}
  .exit("Done").start("Async") {}
export const order = Order.implement({
${states.map((state, n) => `${state}: ${(handlers[state] ?? "({ to }) => Effect.sync(() => to.Next())").replaceAll(".Next", `.${states[n + 1] ?? "Done"}`)}`).join(",\n")}
})
`

// `sluice runs test` and `sluice check --db` also replay past runs, and must skip the same handlers.
it("`sluice runs compare` does not call handlers that might have side effects, and lists the states that it skipped", async () => {
  const calls = join(makeShop("").file, "../calls")
  // The run is recorded with Effects, so its journal does not show what the new code does.
  const old = makeShop(moduleOf(calls, { Last: '() => Effect.die("down")' }))
  const database = join(old.file, "../orders.db")
  const { Order, order } = await import(old.file)
  const live = Durable.layer(order as never).pipe(Layer.provide(SqliteJournal.layer({ filename: database })))
  await Effect.runPromise(Effect.provide(Effect.exit(Order.run(undefined, { id: "o-1" })), live as never) as never)
  const { sluice } = old.change(
    moduleOf(calls, {
      ...acting,
      ...deciding,
      Then: `Order.task("Then", ${acting.Then}).catch(({ to }) => to.Next())`,
      Items: 'Order.forEach("Items", () => charge().then(() => []), () => 1).join(Join.all, ({ to }) => to.Next())',
      Joined: 'Order.forEach("Joined", () => [], () => 1).join(Join.all, helper)',
      Last: acting.Helper
    })
  )
  const named = [...Object.keys(acting), "Items", "Joined"].map((state) => `${state} (1 decision)`)
  const line = `  not looked at, because calling their handlers might have side effects: ${named.join(", ")}\n`
  expect((await sluice("runs", "compare", "order.ts", "--db", database)).stdout).toBe(
    `Order: 1 run, 0 would now take a different transition, but 17 states not looked at\n  3 decisions repeated\n${line}`
  )
  expect(await sluice("runs", "test", "order.ts", "o-1", "--db", database)).toMatchObject({
    code: 3,
    stderr: expect.stringContaining("Run 'o-1' was not looked at: calling the handler of state 'Last'")
  })
  await sluice("publish", "order.ts")
  const published = join(old.file, "../order.published.ts")
  await old.sluice("publish", "order.ts")
  const { stdout } = await sluice("check", "order.ts", "--against", published, "--db", database)
  expect(stdout).toContain("but the decisions of 17 states were not looked at")
  expect(stdout).toContain(line)
  expect(existsSync(calls)).toBe(false)
})

it("`runs compare` reports an incomplete check (exit code 3) if none of the recorded steps can be replayed", async () => {
  const asyncOnly = `import { Schema } from "effect"
import { Workflow } from "sluice"
export class Order extends Workflow.define("Order").state("Pay", Schema.Void, ["Paid"]).exit("Paid").start("Pay") {}
export const order = Order.implement({ Pay: async ({ to }) => to.Paid() })`
  const shop = makeShop(asyncOnly)
  const database = join(shop.file, "../orders.db")
  const { Order, order } = await import(shop.file)
  const live = Durable.layer(order as never).pipe(Layer.provide(SqliteJournal.layer({ filename: database })))
  const execute = (effect: Effect.Effect<unknown>) => Effect.runPromise(Effect.provide(effect, live as never) as never)
  const compare = ({ sluice } = shop) => sluice("runs", "compare", "order.ts", "--db", database)

  await execute(Effect.void)
  expect(await compare()).toMatchObject({ code: 3, stderr: expect.stringContaining("no ended run") })
  await execute(Order.run())
  expect(await compare()).toMatchObject({
    code: 3,
    stdout: expect.stringContaining("Order: 1 run, not looked at\n"),
    stderr: expect.stringContaining("the decisions of 'Order': none could be compared")
  })
  const withEffect = shop.change(
    `import { Effect } from "effect"\n${asyncOnly.replace("async ({ to }) => to.Paid()", "({ to }) => Effect.sync(() => to.Paid())")}`
  )
  expect(await compare(withEffect)).toMatchObject({ code: 3 })
  expect(await compare(shop.change(asyncOnly.replace("async ", "")))).toMatchObject({ code: 0, stderr: "" })
})

it("the check for side effects tells pure handlers from impure ones in plain Node, outside Vitest", () => {
  const { file } = makeShop("")
  const all = Object.entries({ ...acting, ...deciding }).map(([name, source]) => `${name}: ${source}`)
  const harmless = new URL("../../../src/operate/deploy/purityCheck.ts", import.meta.url)
  writeFileSync(
    file,
    `import { isHarmless } from "${harmless}"\n${partner}
console.log(Object.entries({ ${all.join(",\n")} }).filter(([, f]) => isHarmless(f)).map(([name]) => name).join())`
  )
  expect(executeSync(process.execPath, [file]).trim()).toBe(Object.keys(deciding).join())
})

it("the CLI can tell whether a recursive function has side effects before calling it in a replay", () => {
  const isEven = (n: number): boolean => n === 0 || !isEven(n - 1)
  const retry = (n: number): unknown => (n === 0 ? setTimeout(isEven) : retry(n - 1))
  expect([isEven, retry].map(isHarmless)).toEqual([true, false])
})
