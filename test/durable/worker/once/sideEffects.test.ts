/** The events and replies of a `Durable.once` function follow its transaction. */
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
