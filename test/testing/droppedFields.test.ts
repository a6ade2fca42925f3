/** A test fails if `.journal` would drop a field. */
import { expect, it } from "@effect/vitest"
import { type } from "arktype"
import { Effect, Logger, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import * as v from "valibot"
import * as z from "zod"

class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .state("Check", z.void(), ["Done"])
  .exit("Done", z.unknown())
  .start("Check") {}

const risk = { score: 9, isFraud: true }
const Score = z.object({ score: z.number() })

// The cast lets one function take every kind of schema. Each schema fits its branch.
const checkOf = (risk: () => unknown, schema: unknown = Score) =>
  Order.split("Check", { risk })
    .journal({ risk: schema as z.ZodUnknown })
    .join(Join.all, ({ results, to }) => to.Done(results.risk))
const orderOf = (risk: () => unknown, schema?: unknown) => Order.implement({ Check: checkOf(risk, schema) })

const observe = <A, E>(test: Effect.Effect<A, E>) => {
  const warnings: Array<string> = []
  const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
  return Effect.runPromise(Effect.map(Effect.provide(test, Logger.layer([logger])), (report) => ({ report, warnings })))
}

const message =
  "In workflow 'Order', branch 'risk' of state 'Check' returns fields that its `.journal` schema drops, so a durable run reads them as `undefined`: `isFraud`. Declare them in the schema, or don't return them"

it.each<[string, () => unknown, unknown?]>([
  ["a plain function", () => risk],
  ["an async function", async () => risk],
  ["a finished Effect", () => Effect.succeed(risk)],
  ["a slow Effect", () => Effect.as(Effect.sleep(1), risk)],
  [
    "a generator",
    function* () {
      yield* Effect.succeed({ score: 1, other: 1 })
      return risk
    }
  ],
  ["Effect's schema", () => risk, Schema.Struct({ score: Schema.Int })],
  ["Valibot", () => risk, v.object({ score: v.number() })]
])("a dropped field fails the test (with: %s)", (_, branch, schema) =>
  expect(observe(Testing.run(orderOf(branch, schema), undefined))).rejects.toThrow(message)
)

it("a crash test, a stub, and a child in either kind of test fail too", async () => {
  const Shop = Workflow.durable("Shop", { timeout: "2 days" })
    .state("Buy", z.void(), ["Done"])
    .exit("Done")
    .start("Buy")
  const shop = Shop.implement({ Buy: Workflow.call(Order, () => undefined, { Done: ({ to }) => to.Done() }) })
  const Check = checkOf(() => ({ score: 1 }))
  const lossy = () => orderOf(() => risk)
  const tests: ReadonlyArray<Effect.Effect<unknown, unknown>> = [
    Testing.crashes(lossy(), undefined),
    Testing.run(Order.implement({ Check }), undefined, {
      stubs: { Check: Testing.branches(Check, { risk: () => risk }) }
    }),
    Testing.runDurable(shop, undefined, { process: Durable.layer(lossy()) }),
    Testing.crashes(shop, undefined, { process: Durable.layer(lossy()) })
  ]
  for (const test of tests) await expect(observe(test)).rejects.toThrow(message)
})

it("the error names the nested fields of items with an undo", async () => {
  const Check = Order.forEach(
    "Check",
    () => [1, 2, 3],
    () => ({ card: risk, lines: [risk, risk] })
  )
    .journal(z.object({ card: Score, lines: z.array(Score) }))
    .undo(() => {})
    .join(Join.all, ({ to }) => to.Done(0))
  await expect(observe(Testing.run(Order.implement({ Check }), undefined))).rejects.toThrow(
    /an item of state 'Check' .*: `card\.isFraud`, `lines\[\]\.isFraud`\./
  )
})

it.each<[string, unknown]>([
  ["a loose object", z.looseObject({ score: z.number() })],
  ["unknown", z.unknown()],
  ["ArkType", type({ score: "number" })],
  ["a custom schema", z.custom()],
  ["an empty struct", Schema.Struct({})]
])("a schema that keeps the field in a durable run passes (schema: %s)", async (_, schema) => {
  const { report, warnings } = await observe(
    Testing.crashes(
      orderOf(() => risk, schema),
      undefined
    )
  )
  expect(warnings).toEqual([])
  expect(report).toMatchObject({ run: { payload: risk } })
})

it("an activity, an instance and an `undefined` field pass", async () => {
  class Row {
    score = 9
    connection = {}
  }
  const Check = Workflow.perform(Order, "Check", {
    activity: Workflow.activity(() => risk, Score).with(() => undefined),
    instance: () => new Row(),
    absent: () => ({ score: 9, isFraud: undefined })
  })
    .journal({ instance: Score, absent: Score })
    .join(Join.all, ({ to }) => to.Done(0))
  expect(await observe(Testing.run(Order.implement({ Check }), undefined))).toMatchObject({
    report: { outcome: { _tag: "Done" } },
    warnings: []
  })
})
