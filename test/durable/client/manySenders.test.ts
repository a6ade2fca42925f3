/** Concurrent requests to one run cost linear work, and no sender waits for the answers of others. */
import { expect, it } from "@effect/vitest"
import { Array, Clock, Effect, Fiber, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, connectTo, playWith } from "../../support/business.ts"

const defineStock = <S extends Schema.Codec<unknown, unknown>>(amount: S) =>
  Workflow.durable("Stock", { timeout: "1 day" })
    .signal("Buy", amount, { reply: Schema.Int })
    .signal("Close")
    .state("Open", Schema.Void, ["Closed"])
    .exit("Closed")
    .start("Open")

const Stock = defineStock(Schema.Int)

/** Each purchase takes a second. */
const stock = Stock.implement({
  Open: Stock.wait("Open", {
    Buy: ({ signal, stay }) => Effect.as(Effect.sleep("1 second"), stay(signal)),
    Close: ({ to }) => to.Closed()
  })
})

const playSenders = playWith(Durable.client(Stock))
const start = Durable.start(Stock, undefined, { id: "s" })
const buy = (amount: number) => Durable.signal(Stock, "s", { signal: "Buy", payload: amount })
const buyAll = (count: number) => Effect.forEach(Array.range(1, count), buy, { concurrency: "unbounded" })

it.live.each(["the same", "another"])(
  "each of 200 senders reads as often as each of 20 (worker: in %s process)",
  (where) =>
    playSenders(function* ({ memory }) {
      let reads = 0
      const plain = connectTo(memory)
      const counted = <A, E>(read: Effect.Effect<A, E>) => Effect.tap(read, () => Effect.sync(() => reads++))
      const journal = Layer.succeed(Durable.Journal, {
        ...plain,
        find: (...args) => counted(plain.find(...args)),
        asked: (...args) => counted(plain.asked(...args)),
        inbox: (...args) => counted(plain.inbox(...args))
      })
      if (where === "another") yield* boot(Durable.layer(stock))
      const senders = where === "another" ? Durable.client(Stock) : Durable.layer(stock)
      const readsPerSender = Effect.fnUntraced(function* (count: number) {
        reads = 0
        expect(yield* buyAll(count)).toEqual(Array.range(1, count))
        return reads / count
      })
      const measuring = Effect.andThen(start, Effect.forEach([20, 200], readsPerSender))
      const [few, many] = yield* Effect.provide(measuring, Layer.fresh(Layer.provide(senders, journal)))
      expect(many).toBeLessThan(1.2 * few!)
    })
)

it.live("every sender learns that the run has ended", () =>
  playSenders(function* () {
    yield* Effect.all([start, boot(Durable.layer(stock))])
    const sending = Effect.forEach(Array.range(1, 20), (amount) => Effect.flip(buy(amount)), {
      concurrency: "unbounded"
    })
    const senders = yield* Effect.forkChild(sending)
    yield* Effect.delay(Durable.cancel(Stock, "s"), 500)
    const errors = yield* Effect.timeout(Fiber.join(senders), "2 seconds")
    expect(new Set(errors.map(({ _tag }) => _tag))).toEqual(new Set(["NotWaiting"]))
  })
)

it.live("the others get their replies if the first senders are interrupted", () =>
  playSenders(function* () {
    yield* Effect.all([start, boot(Durable.layer(stock))])
    yield* Effect.forkChild(Effect.timeout(buyAll(5), 500))
    expect(yield* Effect.delay(buyAll(5), 100)).toEqual([1, 2, 3, 4, 5])
  })
)

it.live("a request that the run rejects out of turn fails without waiting for the earlier ones", () =>
  playSenders(function* () {
    yield* Effect.all([start, boot(Durable.layer(stock))])
    yield* Effect.forkChild(buyAll(30))
    const Loose = defineStock(Schema.Finite)
    const invalid = Durable.signal(Loose, "s", { signal: "Buy", payload: 0.5 })
    const error = yield* Effect.flip(Effect.delay(Effect.provide(invalid, Durable.client(Loose)), 100))
    expect(error._tag).toBe("NotWaiting")
    expect(yield* Clock.currentTimeMillis).toBeLessThan(3000)
  })
)
