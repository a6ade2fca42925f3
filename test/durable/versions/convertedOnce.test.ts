/** Each value of a migrated run is converted exactly once and without loss, whatever happens to the run afterwards. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Option, Schema, SchemaTransformation } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { z } from "zod"
import { toEffectSchema } from "../../../src/core/graph/standardSchema/convert.ts"
import { textCodec } from "../../../src/durable/encoding/codecs.ts"
import { checkRuns } from "../../../src/durable/versions/checkRuns.ts"
import { convertStoredValue } from "../../../src/durable/versions/convertStoredValue.ts"
import { astOf } from "../../../src/operate/deploy/astOf.ts"
import { storedForm } from "../../../src/operate/deploy/storedForm.ts"
import { untyped } from "../../support/loose.ts"
import { memoryJournal } from "../kinds.ts"

const define = (version: number, item: Schema.Codec<unknown>) =>
  Workflow.durable("Cart", { version: untyped<1>(version), timeout: Infinity })
    .store({ items: Schema.Array(item) }, { items: [] })
    .store(untyped<{ coupon: Schema.String }>(version === 1 ? {} : { coupon: Schema.String }))
    .signal("Coupon", Schema.String)
    .signal("Add", item)
    .signal("Go")
    .state("Charge", Schema.Int, ["Fill"])
    .state("Fill", Schema.Int, ["Confirm"])
    .state("Confirm", Schema.Int, ["Done"])
    .exit("Done")
    .failure(CompensationFailed)
    .start("Charge")

const Item = Schema.Struct({ sum: Schema.Int })
type Item = typeof Item.Type
const Old = define(1, Item)

type Process = ReturnType<typeof Durable.client<typeof Old>>
type Act = (Cart: typeof Old) => Effect.Effect<unknown, unknown, Layer.Success<Process>>

const settle = TestClock.adjust("1 second")
const add =
  (payload: unknown): Act =>
  (Cart) =>
    Durable.signal(Cart, "c", { signal: "Add", payload })
const go: Act = (Cart) => Durable.signal(Cart, "c", { signal: "Go" })
const cancel: Act = (Cart) => Durable.cancel(Cart, "c")
const retry: Act = (Cart) => Durable.retry(Cart, "c", { visit: 1, repeat: true })

/**
 * Parks a version 1 run with one item in its store. Returns workers and clients for its journal, and the values that
 * their handlers see.
 */
const deploy = Effect.fnUntraced(function* (item: Schema.Codec<unknown>, cases: object) {
  const journal = yield* Effect.flatten(memoryJournal)
  const seen: Record<string, unknown> = {}
  const New = define(2, item)
  const worker = (Cart: typeof Old, migrations: ReadonlyArray<unknown>) =>
    Durable.layer(
      Cart.implement({
        Charge: Cart.task("Charge", ({ input, payload, to }) => {
          seen.charged = [input, payload]
          return to.Fill(payload)
        }).undo(({ result }) => result && Effect.sync(() => Object.assign(seen, { refunded: result.payload }))),
        Fill: Cart.wait("Fill", {
          Add: ({ signal, stay, store }) => Effect.as(store.append("items", signal), stay()),
          Coupon: ({ signal, stay, store }) => Effect.as(store.set("coupon", signal), stay()),
          *Go({ input, payload, store, to }) {
            seen.items = yield* store.get("items")
            seen.filled = [input, payload]
            return to.Confirm(payload)
          }
        }),
        Confirm: Cart.wait("Confirm", {
          *Go({ store, to }) {
            seen.coupon = Option.getOrUndefined(yield* store.getOption("coupon"))
            return to.Done()
          }
        })
      }),
      { migrations: untyped<[]>(migrations) }
    )
  const within =
    (Cart: typeof Old, layer: Process) =>
    (...acts: ReadonlyArray<Act>) =>
      Effect.forEach(acts, (act) => Effect.andThen(settle, act(Cart))).pipe(
        Effect.andThen(settle),
        Effect.provide(Layer.provide(layer, Layer.succeed(Durable.Journal, journal)))
      )
  const old = within(Old, worker(Old, []))
  yield* old((Cart) => Durable.start(Cart, 12, { id: "c" }), add({ sum: 1 }))
  return {
    seen,
    old,
    present: within(New, worker(New, [{ from: Old.graph, to: New.graph, cases }])),
    withoutMigration: within(New, worker(New, [])),
    client: within(New, Durable.client(New)),
    oldClient: within(Old, Durable.client(Old)),
    check: checkRuns(journal, [{ graph: New.graph, migrations: [] }])
  }
})

const inCents =
  (state: string) =>
  ({ payload }: { payload: number }) => ({ _tag: state, payload: payload * 100 })

const toCents = {
  input: ({ input }: { input: number }) => input * 100,
  states: { Charge: inCents("Charge"), Fill: inCents("Fill"), Confirm: inCents("Confirm") },
  store: ({ store }: { store: { items: Array<Item> } }) => ({
    items: store.items.map(({ sum }) => ({ sum: sum * 100 }))
  })
}

// The run is still in the state in which it was migrated.
it.effect.each([
  {
    what: "an extra field",
    item: Schema.Struct({ sum: Schema.Int, off: Schema.optionalKey(Schema.Int) }),
    added: { sum: 2, off: 1 }
  },
  { what: "a wider type", item: Schema.Struct({ sum: Schema.Finite }), added: { sum: 2.5 } }
])(
  "a newly migrated run can save a value that the new schema allows and the old schema does not (addition to the schema: $what)",
  ({ added, item }) =>
    Effect.gen(function* () {
      const { present, seen } = yield* deploy(item, {})
      yield* present(add({ sum: 3 }), add(added), add({ sum: 4 }), go)
      expect(seen.items).toEqual([{ sum: 1 }, { sum: 3 }, added, { sum: 4 }])
    })
)

it.effect.each(
  (["present", "client", "oldClient"] as const).flatMap((by) => [true, false].map((hasLeft) => ({ by, hasLeft })))
)(
  "retrying a migrated run does not convert the run's input a second time (retrying process: $by, state changed since the migration: $hasLeft)",
  ({ by, hasLeft }) =>
    Effect.gen(function* () {
      const processes = yield* deploy(Item, toCents)
      const { present, seen } = processes
      yield* present(add({ sum: 250 }), ...(hasLeft ? [go] : []))
      yield* processes[by](retry)
      yield* present()
      yield* processes[by](retry)
      yield* present(add({ sum: 5 }), go, cancel)
      expect(seen).toMatchObject({ filled: [1200, 1200], refunded: 1200, items: [{ sum: 5 }] })
    })
)

it.effect("a worker with an older workflow version preserves a field that a newer version added to a run's store", () =>
  Effect.gen(function* () {
    const { old, present, seen } = yield* deploy(Item, {})
    yield* present((Cart) => Durable.signal(Cart, "c", { signal: "Coupon", payload: "half" }))
    yield* old(go)
    yield* present(go)
    expect(seen.coupon).toBe("half")
  })
)

it.effect("when a client forks a migrated run, the migration is applied to the fork's input exactly once", () =>
  Effect.gen(function* () {
    const { client, present, seen } = yield* deploy(Item, toCents)
    yield* present(go, go)
    seen.charged = undefined
    yield* client((Cart) => Durable.fork(Cart, "c", { from: 0, repeat: true }))
    yield* present()
    expect(seen.charged).toEqual([1200, 1200])
  })
)

it.effect("a migration converts an old signal even if the new schema would accept it unchanged", () =>
  Effect.gen(function* () {
    const signals = { Add: ({ payload }: { payload: Item }) => ({ cents: payload.sum * 100 }) }
    const item = Schema.Struct({ cents: Schema.optionalKey(Schema.Int) })
    const { oldClient, present, seen } = yield* deploy(item, { signals, store: () => ({ items: [] }) })
    yield* oldClient(add({ sum: 2 }))
    yield* present(add({ cents: 3 }), go)
    expect(seen.items).toEqual([{ cents: 200 }, { cents: 3 }])
  })
)

// The step completed in version 1, and a later deploy deleted the migration. Restoring the migration makes `undoAgain`
// work.
it.effect("a step cannot be compensated while the migration that converts its payload is missing from the worker", () =>
  Effect.gen(function* () {
    const { check, present, seen, withoutMigration } = yield* deploy(Item, toCents)
    yield* present(go)
    expect((yield* check).stranded).toMatchObject([
      { only: "rollback", problem: expect.stringContaining("restore the migration") }
    ])
    yield* withoutMigration(cancel)
    expect(seen.refunded).toBeUndefined()
    yield* present((Cart) => Durable.undoAgain(Cart, "c"))
    expect(seen.refunded).toBe(1200)
  })
)

it.effect(
  "a worker needs no migration to compensate an older workflow version's step if the payload schemas are unchanged",
  () =>
    Effect.gen(function* () {
      const { present, seen, withoutMigration } = yield* deploy(Item, {})
      yield* present(go)
      yield* withoutMigration(cancel)
      expect(seen.refunded).toBe(12)
    })
)

// The migration has no conversion function, and has only the stored form of the old schema.
it.each<[string, unknown, unknown]>([
  ["a JSON string", Schema.fromJsonString(Schema.Unknown), { a: 1 }],
  [
    "a renamed key",
    Schema.Struct({ aB: Schema.optionalKey(Schema.Int) }).pipe(Schema.encodeKeys({ aB: "a_b" })),
    { aB: 1 }
  ],
  ["a union", z.union([z.strictObject({ a: z.int() }), z.object({ a: z.int(), b: z.int() })]), { a: 1, b: 2 }]
])(
  "a migration preserves a stored value using the journal's copy of the old schema (schema feature: %s)",
  (_, given, value) => {
    const schema = untyped<Schema.Top>(toEffectSchema(given))
    const [published, codec] = [textCodec(Schema.make<Schema.Top>(storedForm(astOf(schema)))), textCodec(schema)]
    expect(codec.decode(convertStoredValue(published, codec, codec.encode(value)))).toEqual(value)
  }
)

const scaling = { decode: (euros: number) => euros * 100, encode: (cents: number) => cents / 100 }
const Cents = Schema.Finite.pipe(Schema.decodeTo(Schema.Finite, SchemaTransformation.transform(scaling)))
const Ruled = Schema.Finite.check(Schema.makeFilter((sum) => sum !== 0))
const publish = (schema: Schema.Top) => Schema.make<Schema.Top>(storedForm(astOf(schema)))

// The application works in cents in both versions, so the decoded value must stay the same.
it.each<[string, Schema.Top]>([
  ["a built-in refinement", Schema.Struct({ sum: Schema.Int, tax: Schema.Int })],
  ["a custom refinement", Schema.Struct({ sum: Ruled, tax: Ruled })],
  [
    "a custom refinement on another field",
    Schema.Struct({ sum: Schema.Int, tax: Schema.Int.check(Schema.makeFilter(() => true)) })
  ]
])(
  "a migration preserves a number's decoded value when the new schema stores the number in a different unit (check in the old schema: %s)",
  (_, old) => {
    const codec = textCodec(Schema.Struct({ sum: Cents, tax: Schema.Int }))
    expect(codec.decode(convertStoredValue(textCodec(old), codec, '{"sum":1200,"tax":1}'))).toEqual({
      sum: 1200,
      tax: 1
    })
  }
)

// The new schema's codec scales the number, and the migration cannot tell whether the stored number is already scaled.
it.each<[string, unknown]>([
  ["Effect", Schema.Struct({ sum: Cents, at: Schema.Date })],
  ["Zod", z.object({ sum: z.codec(z.number(), z.int(), scaling) })],
  ["Zod without a refinement", z.object({ sum: z.codec(z.number(), z.number(), scaling) })]
])("a migration throws if it cannot tell which unit a stored number is in (schema library: %s)", (_, given) => {
  const schema = untyped<Schema.Top>(toEffectSchema(given))
  const [old, codec, at] = [textCodec(publish(schema)), textCodec(schema), new Date(0)]
  const text = codec.encode({ sum: 1200, at })
  const times = (factor: number) => (value: unknown) => ({ at, sum: untyped<Item>(value).sum * factor })
  expect(() => convertStoredValue(old, codec, text)).toThrow("has a codec for 'sum'")
  expect(() => convertStoredValue(old, codec, text, times(1))).toThrow("has a codec for 'sum'")
  expect(convertStoredValue(old, codec, text, times(100))).toBe(text)
  expect(convertStoredValue(codec, codec, text, times(1))).toBe(text)
})
