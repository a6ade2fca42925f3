/** The events, replies and store changes of a `Durable.once` function follow its transaction as far as they can. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema, Stream } from "effect"
import type { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { abruptly, boot, everySecond, playWith } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"
import { book, Ledger } from "./ledger.ts"

class Till extends Workflow.durable("Till", { timeout: Infinity })
  .failure(Schema.Unknown)
  .signal("Tip")
  .signal("Ask", Schema.Void, { reply: Schema.DateFromString })
  .event("Receipt", Schema.String, { keep: "all" })
  .event("Progress", Schema.String, { keep: true })
  .store({ sales: Schema.Int, tips: Schema.Int }, { sales: 0, tips: 0 })
  .state("Sell", Schema.Void, ["Count"])
  .state("Count", Schema.Void, ["Closed"])
  .exit("Closed", Schema.String)
  .start("Sell") {}

const playTill = playWith(Durable.client(Till))

type Selling = Workflow.Context<typeof Till, "Sell">
type Sell = Handler<typeof Till, "Sell", "Count", unknown, SqlClient.SqlClient>

const tillOf = (Sell: Sell) =>
  Till.implement({
    Sell,
    *Count({ store, to }) {
      return to.Closed(`${yield* store.get("sales")} sales, ${yield* store.get("tips")} tips`)
    }
  })

const workersOf = (Sell: Sell, ledger: Ledger) => Layer.provide(Durable.layer(tillOf(Sell), abruptly), ledger.layer)

const countOne = ({ store }: Pick<Selling, "store">, key: "sales" | "tips") => store.update(key, (count) => count + 1)

it.live("a streamed event waits for the commit, and other events do not", () =>
  playTill(function* () {
    const selling = Durable.once(function* ({ attempt, emit, to }: Selling) {
      yield* Effect.all([emit.Receipt(`receipt ${attempt}`), emit.Progress(`attempt ${attempt}`), Effect.sleep(5000)])
      return attempt === 1 ? yield* Effect.fail("declined") : to.Count()
    })
    yield* boot(workersOf(Till.task("Sell", selling).retry(everySecond(1)), new Ledger()))
    yield* Durable.start(Till, undefined, { id: "t" })
    const streamed = yield* Effect.forkChild(Stream.runCollect(Durable.stream(Till, "t")))
    expect((yield* Effect.delay(Durable.get(Till, "t"), 4000)).events).toEqual({ Progress: "attempt 1" })
    expect(JSON.stringify(yield* Fiber.join(streamed)).match(/receipt \d/g)).toEqual(["receipt 2"])
  })
)

it.live("a request whose handler committed before a crash gets the reply that was committed", () =>
  playTill(function* ({ memory }) {
    const ledger = new Ledger()
    let [calls, deaths] = [0, 0]
    const Sell = Till.wait("Sell", {
      Ask: Durable.once(({ to }) => Effect.as(book("quote"), to.Count().reply(new Date(++calls))))
    })
    yield* Durable.start(Till, undefined, { id: "t" })
    yield* keepUp(
      memory,
      workersOf(Sell, ledger),
      undefined,
      ({ call }) => call === "commit" && calls > 0 && deaths++ === 0
    )
    expect([yield* Till.signal("t", "Ask"), ledger.booked, deaths > 0]).toEqual([new Date(1), ["quote"], true])
  })
)

/** The transaction counts a sale, and fails after three seconds. */
const failing = Till.task(
  "Sell",
  Durable.once(function* (context: Selling) {
    yield* Effect.all([countOne(context, "sales"), Effect.sleep(3000), Effect.fail("declined")])
    return context.to.Count()
  })
).catch(({ to }) => to.Count())

const withTips = (millis: number) =>
  failing.on({ Tip: (context) => Effect.as(Effect.delay(countOne(context, "tips"), millis), context.stay()) })

it.live.each<["A durable" | "An in-memory", string, Sell, boolean, string, number]>([
  ["An in-memory", "has no handler", failing, false, "0 sales, 0 tips", 0],
  ["An in-memory", "gets no signal", withTips(0), false, "0 sales, 0 tips", 0],
  ["An in-memory", "has handled a signal", withTips(0), true, "1 sales, 1 tips", 1],
  ["A durable", "has handled a signal", withTips(0), true, "0 sales, 1 tips", 0]
])("%s run that %s reverts a failed transaction's store changes, or warns that it cannot", (row) =>
  playTill(function* ({ warnings }) {
    const [kind, , Sell, tips, result, warningCount] = row
    const ledger = new Ledger()
    const layer =
      kind === "A durable" ? workersOf(Sell, ledger) : Layer.provide(inMemoryLayer(tillOf(Sell)), ledger.layer)
    const tipping = tips ? Effect.delay(Till.signal("t", "Tip"), 1000) : Effect.void
    const [exit] = yield* Effect.provide(
      Effect.all([Till.run(undefined, { id: "t" }), tipping], { concurrency: 2 }),
      layer
    )
    expect([exit.payload, warnings]).toEqual([
      result,
      Array(warningCount).fill(expect.stringContaining("but keeps the changes of the store"))
    ])
  })
)

it.live("an in-memory run, which has no stream, may emit a streamed event in a transaction", () =>
  playTill(function* () {
    const ledger = new Ledger()
    const selling = Durable.once(({ emit, to }: Selling) =>
      Effect.as(Effect.andThen(book("sale"), emit.Receipt("receipt")), to.Count())
    )
    const tills = Layer.provide(inMemoryLayer(tillOf(Till.task("Sell", selling))), ledger.layer)
    expect([(yield* Effect.provide(Till.run(undefined), tills))._tag, ledger.booked]).toEqual(["Closed", ["sale"]])
  })
)

it.live.each([
  ["begins before the other", 0, 1000, "1 sales, 1 tips", 1],
  ["begins during the other", 1000, 0, "1 sales, 1 tips", 1],
  ["begins after the other has ended", 2000, 0, "0 sales, 1 tips", 0]
] as const)("a failed transaction keeps the store changes of one in another database if it %s", (row) =>
  playTill(function* ({ warnings }) {
    const [, saleAt, tipAt, result, warningCount] = row
    const sell = Durable.once((context: Selling) =>
      Effect.as(Effect.all([countOne(context, "sales"), Effect.sleep(3000), Effect.fail("no")]), context.to.Count())
    )
    const tip = Durable.once((context: Selling) =>
      Effect.as(Effect.delay(countOne(context, "tips"), 1500), context.to.Count())
    )
    const Sell = Till.task("Sell", (context) =>
      Effect.zipWith(
        Effect.ignore(Effect.flatMap(Effect.sleep(saleAt), () => sell(context))),
        Effect.flatMap(Effect.sleep(tipAt), () => Effect.provide(tip(context), new Ledger().layer)),
        (_, chosen) => chosen,
        { concurrent: true }
      )
    )
    const tills = Layer.provide(inMemoryLayer(tillOf(Sell)), new Ledger().layer)
    const { payload } = yield* Effect.provide(Till.run(undefined), tills)
    expect([payload, warnings.length]).toEqual([result, warningCount])
  })
)
