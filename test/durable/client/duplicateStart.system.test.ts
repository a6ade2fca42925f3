/**
 * Starting a run with an id that is already in use succeeds only if the input is the same. These tests define "the
 * same".
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { memoryJournal, sqliteJournal } from "../kinds.ts"
import { postgresJournal, serverOfTests } from "../postgres.ts"

const server = serverOfTests()

const Basket = Schema.Struct({
  items: Schema.Record(Schema.String, Schema.Record(Schema.String, Schema.Int)),
  codes: Schema.ReadonlySet(Schema.String),
  stops: Schema.Array(Schema.String)
})

class Cart extends Workflow.durable("Cart", { timeout: Infinity })
  .state("Buy", Basket, ["Done"])
  .exit("Done")
  .start("Buy") {}

class Old extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Ok")
  .state("Wait", Schema.Struct({ euros: Schema.Int }), ["Done"])
  .exit("Done")
  .start("Wait") {}

class Order extends Workflow.durable("Order", { version: 2, timeout: Infinity })
  .signal("Ok")
  .state("Wait", Schema.Struct({ cents: Schema.Int }), ["Done"])
  .exit("Done")
  .start("Wait") {}

const order = Order.implement({ Wait: Order.wait("Wait", { Ok: ({ to }) => to.Done() }) })

const migration = Durable.migrate(Old, Order, {
  input: ({ input }) => ({ cents: 100 * input.euros }),
  states: { Wait: ({ payload, to }) => to.Wait({ cents: 100 * payload.euros }) }
})

const id = "o-1"

const answer = <R>(start: Effect.Effect<string, { readonly _tag: string }, R>) =>
  Effect.catch(start, ({ _tag }) => Effect.succeed(_tag))

const kinds = { memory: memoryJournal, "a file": sqliteJournal, "a server": postgresJournal(() => server().url) }

describe.each(Object.entries(kinds))("starting a run id twice (journal: %s)", (_, kind) => {
  const open = Effect.map(Effect.flatten(kind), (journal) => Layer.succeed(Durable.Journal, journal))

  // The order of an array does matter.
  it.live(
    "a repeated start returns the existing run if the inputs differ just in the order of keys or Set elements",
    () =>
      Effect.gen(function* () {
        const client = Layer.provide(Durable.client(Cart), yield* open)
        const first = { items: { lamp: { red: 1, blue: 2 }, chair: {} }, codes: new Set("ab"), stops: ["Rome", "Oslo"] }
        const start = (changed: Partial<typeof Basket.Type>) =>
          Effect.provide(answer(Durable.start(Cart, { ...first, ...changed }, { id })), client)
        yield* start({})
        expect(yield* start({ items: { chair: {}, lamp: { blue: 2, red: 1 } } })).toBe(id)
        expect(yield* start({ codes: new Set("ba") })).toBe(id)
        expect(yield* start({ stops: ["Oslo", "Rome"] })).toBe("RunIdInUse")
        expect(yield* start({ items: { chair: {}, lamp: { blue: 1, red: 2 } } })).toBe("RunIdInUse")
      })
  )

  // A migration converts the original input from euros to cents before the comparison.
  it.live(
    "a repeated start returns the existing run if the input matches after migration to a newer workflow version",
    () =>
      Effect.gen(function* () {
        const journal = yield* open
        const old = (euros: number) =>
          Effect.provide(answer(Durable.start(Old, { euros }, { id })), Layer.provide(Durable.client(Old), journal))
        const current = (cents: number) => answer(Durable.start(Order, { cents }, { id }))
        const answers = Effect.all([old(5), current(500), old(6), current(5)])
        yield* old(5)
        yield* Effect.gen(function* () {
          expect(yield* answers).toEqual([id, id, "RunIdInUse", "RunIdInUse"])
          yield* Effect.andThen(Order.signal(id, "Ok"), Durable.wait(Order, id))
          expect(yield* answers).toEqual([id, id, "RunIdInUse", "RunIdInUse"])
        }).pipe(Effect.provide(Layer.provide(Durable.layer(order, { migrations: [migration] }), journal)))
      })
  )
})
