/** Tests decoding untrusted input and signal payloads with a definition's schemas, and access to those schemas. */
import { describe, expect, it } from "@effect/vitest"
import { Context, Effect, Schema, SchemaGetter } from "effect"
import { InvalidInput, InvalidSignal, Workflow } from "sluice"
import { problemsOf, untyped } from "../../../support/loose.ts"

class Item extends Schema.Class<Item>("Item")({ sku: Schema.String, amount: Schema.Number }) {}
class Cart extends Schema.Class<Cart>("Cart")({
  id: Schema.String,
  at: Schema.DateFromString,
  items: Schema.Array(Item)
}) {}

class Checkout extends Workflow.define("Checkout")
  .signal("Add", Item)
  .state("Price", Cart, ["Done"])
  .exit("Done", Schema.Number)
  .start("Price") {}

const checkout = Checkout.implement({
  Price: ({ payload, to }) => to.Done(payload.items.reduce((sum, item) => sum + item.amount, 0))
})

const cart = {
  id: "c1",
  at: "2026-11-23T00:00:00.000Z",
  items: [
    { sku: "a", amount: 2 },
    { sku: "b", amount: 3 }
  ]
}

describe("`decodeInput`", () => {
  it.effect("valid JSON is decoded with the start state's schema into an input that `run` accepts", () =>
    Effect.gen(function* () {
      const input = yield* Checkout.decodeInput(cart)
      expect(input).toBeInstanceOf(Cart)
      expect(input.items[1]).toBeInstanceOf(Item)
      expect(input.at).toEqual(new Date(cart.at))
      expect(yield* checkout.run(input)).toEqual({ _tag: "Done", payload: 5 })
    })
  )

  it.effect(
    "invalid input fails with `InvalidInput`, which names the workflow, the state and the offending field",
    () =>
      Effect.gen(function* () {
        const error = yield* Effect.flip(
          Checkout.decodeInput({ ...cart, items: [cart.items[0], { sku: "b", amount: "three" }] })
        )
        expect(error).toBeInstanceOf(InvalidInput)
        expect(error).toMatchObject({ _tag: "InvalidInput", workflow: "Checkout", state: "Price" })
        expect(error.message).toContain("workflow 'Checkout'")
        expect(error.message).toContain("'Price'")
        expect(error.issue).toContain(`["items"][1]["amount"]`)
        expect(error.issue).toContain("Expected number")
      })
  )

  it.effect("values of a completely different shape, such as `null` or a string, fail with `InvalidInput`", () =>
    Effect.gen(function* () {
      for (const input of [undefined, null, "cart", 1, [], {}]) {
        expect(yield* Effect.flip(Checkout.decodeInput(input))).toBeInstanceOf(InvalidInput)
      }
    })
  )

  it.effect("the schema's decoder can use services that the caller provides", () =>
    Effect.gen(function* () {
      class Zone extends Context.Service<Zone, string>()("test/Zone") {}
      const InZone = Schema.String.pipe(
        Schema.decodeTo(Schema.String, {
          decode: SchemaGetter.transformEffect((text: string) => Effect.map(Zone, (zone) => `${text} ${zone}`)),
          encode: SchemaGetter.passthrough()
        })
      )
      class Zoned extends Workflow.define("Zoned")
        .state("Start", InZone, ["Done"])
        .exit("Done", Schema.Void)
        .start("Start") {}
      expect(yield* Effect.provideService(Zoned.decodeInput("noon"), Zone, "UTC")).toBe("noon UTC")
    })
  )

  it.effect(
    "decoding a workflow's input fails with `InvalidInput` if the start state declares a TypeScript type instead of a schema",
    () =>
      Effect.gen(function* () {
        class Upload extends Workflow.define("Upload")
          .state("Send", Workflow.type<{ readonly bytes: number }>(), ["Done"])
          .exit("Done", Schema.Void)
          .start("Send") {}
        const loose = Upload as unknown as { decodeInput(input: unknown): Effect.Effect<unknown, InvalidInput> }
        const error = yield* Effect.flip(loose.decodeInput({ bytes: 1 }))
        expect(error).toBeInstanceOf(InvalidInput)
        expect(error.message).toContain("No schema is declared")
      })
  )
})

describe("`decodeSignal`", () => {
  it.effect(
    "a valid signal payload is decoded, and an invalid payload fails with `InvalidSignal` naming the field",
    () =>
      Effect.gen(function* () {
        expect(yield* Checkout.decodeSignal("Add", { sku: "a", amount: 2 })).toEqual(new Item({ sku: "a", amount: 2 }))
        const error = yield* Effect.flip(Checkout.decodeSignal("Add", { sku: "a", amount: "2" }))
        expect(error).toBeInstanceOf(InvalidSignal)
        expect(error).toMatchObject({ workflow: "Checkout", signal: "Add" })
        expect(error.message).toContain('["amount"]')
      })
  )
})

describe("a definition's `payload` method", () => {
  it("`payload` returns the schema that was declared for a state or an exit", () => {
    expect(Checkout.payload("Price")).toBe(Cart)
    expect(Checkout.payload("Done")).toBe(Schema.Number)
  })
})

describe("a definition's `outcome` schema", () => {
  class Visit extends Workflow.define("Visit")
    .state("Begin", Schema.Void, ["Paid", "Left"])
    .exit("Paid", Schema.Struct({ until: Schema.DateFromString }))
    .exit("Left", Schema.String)
    .start("Begin") {}

  it.effect("the schema encodes and decodes each exit's payload, and rejects a payload of the wrong type", () =>
    Effect.gen(function* () {
      const outcome = { _tag: "Paid", payload: { until: new Date(0) } } as const
      const encoded = yield* Schema.encodeEffect(Visit.outcome())(outcome)
      expect(encoded).toEqual({ _tag: "Paid", payload: { until: "1970-01-01T00:00:00.000Z" } })
      expect(yield* Schema.decodeEffect(Visit.outcome())(encoded)).toEqual(outcome)
      const wrong = yield* Effect.flip(Schema.decodeUnknownEffect(Visit.outcome())({ _tag: "Left", payload: 1 }))
      expect(wrong.message).toContain('["payload"]')
    })
  )

  it("`outcome()` throws if an exit state has no schema for its payload", () => {
    class Upload extends Workflow.define("Upload")
      .state("Send", Schema.Void, ["Sent"])
      .exit("Sent", Workflow.type<{ readonly bytes: number }>())
      .start("Send") {}
    expect(problemsOf(untyped<() => unknown>(Upload.outcome))).toEqual(["the payload of the exit 'Sent' has no schema"])
  })
})
