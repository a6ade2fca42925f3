/** A deploy gives no timer the time, the calls or the keys of another one. */
import { assert, describe, it } from "@effect/vitest"
import { Clock, Effect, Layer, Schedule, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { assertBlocked, ends, Failure, minute, Office, options } from "./office.ts"

class Order extends Workflow.define("Order")
  .failure(Failure)
  .signal("Go")
  .state("Open", Schema.Void, ["Done"])
  .exit("Done")
  .start("Open") {}

/** What a timer does, and its limit in seconds. A reminder comes again after 100 seconds, a fee does not. */
type Timer = `${"remind" | "fee" | "drop"} ${number}${"" | " computed"}`

/** Hides the list of timers, which earlier releases do not write. */
const asEarlier = Layer.effect(
  Durable.Journal,
  Effect.map(
    Effect.service(Durable.Journal),
    (journal): Durable.Journal => ({
      ...journal,
      commit: ({ standing, ...change }) => {
        if (standing?.notes === undefined) return journal.commit({ ...change, standing })
        const notes = JSON.stringify({ ...JSON.parse(standing.notes), timers: undefined })
        return journal.commit({ ...change, standing: { ...standing, notes } })
      }
    })
  )
)

class Shop {
  readonly office = new Office()
  readonly calls: Array<string> = []
  readonly keys = new Set<string>()

  layer(timers: ReadonlyArray<Timer>) {
    let Open = Order.wait("Open", { Go: ({ to }) => to.Done() })
    for (const timer of timers) {
      const [what, seconds, computed] = timer.split(" ")
      const limit = `${Number(seconds)} seconds` as const
      Open = Open.after(computed ? () => limit : limit, ({ run, stay, to }) =>
        Effect.map(Clock.currentTimeMillis, (now) => {
          this.calls.push(`${what} ${now / 1000}`)
          this.keys.add(run.idempotencyKey)
          return what === "drop" ? to.Done() : what === "fee" ? stay() : stay.after("100 seconds")
        })
      )
    }
    return Durable.layer(Order.implement({ Open }), options)
  }

  /** Lets six minutes pass, and returns the run. */
  continue(timers: ReadonlyArray<Timer>, isRetried = false) {
    const waited = Effect.andThen(
      isRetried ? Durable.retry(Order, "o") : Effect.void,
      Effect.repeat(minute, { times: 5 })
    )
    return this.office.process(this.layer(timers), Effect.andThen(waited, Durable.get(Order, "o")))
  }
}

const start = Durable.start(Order, undefined, { id: "o" })

/** Timers of the first minute, timers after it, and the calls. */
const continued: ReadonlyArray<readonly [Array<Timer>, Array<Timer>, string]> = [
  [["remind 10", "drop 300"], ["remind 10", "drop 300"], "remind 10, remind 110, remind 210, drop 300"],
  [["remind 10", "drop 300"], ["drop 300"], "remind 10, drop 300"],
  [["fee 10", "drop 300"], ["drop 300"], "fee 10, drop 300"],
  [["fee 100", "drop 300"], ["drop 300"], "drop 300"],
  [["drop 300"], ["fee 100", "drop 300"], "fee 100, drop 300"],
  [["drop 300", "fee 100"], ["fee 100", "drop 300"], "fee 100, drop 300"],
  [["remind 10", "drop 300"], ["remind 20", "drop 200"], "remind 10, remind 110, drop 200"],
  [["fee 10", "fee 20", "drop 300"], ["fee 20", "drop 300"], "fee 10, fee 20, drop 300"],
  [["fee 10 computed", "drop 300 computed"], ["fee 10 computed", "drop 300 computed"], "fee 10, drop 300"],
  [["fee 100 computed", "drop 300 computed"], ["drop 300 computed"], "drop 300"],
  [["fee 400", "drop 300", "fee 10"], ["fee 400", "drop 200", "fee 20"], "fee 10, drop 200"]
]

/** The same for deploys that need the limit of the first timer. */
const reordered: typeof continued = [
  [["drop 300", "remind 10"], ["drop 300"], "remind 10, drop 300"],
  [["remind 10", "drop 300"], ["drop 300", "remind 10"], "remind 10, remind 110, remind 210, drop 300"],
  [["fee 10", "drop 300"], ["drop 300", "fee 10"], "fee 10, drop 300"],
  [["drop 300", "remind 10"], ["remind 10", "drop 300"], "remind 10, remind 110, remind 210, drop 300"],
  [
    ["remind 10", "drop 300"],
    ["fee 150", "remind 10", "drop 300"],
    "remind 10, remind 110, fee 150, remind 210, drop 300"
  ]
]

describe.each([...ends, "a stop of an earlier release"] as const)("after %s", (end) => {
  const isEarlier = end !== "stop" && end !== "crash"
  const begin = (shop: Shop, timers: ReadonlyArray<Timer>) =>
    isEarlier
      ? shop.office.process(Layer.provide(shop.layer(timers), asEarlier), start)
      : shop.office.process(shop.layer(timers), start, end)

  it.effect.each(isEarlier ? continued : [...continued, ...reordered])("%j continues", ([before, after, calls]) =>
    Effect.gen(function* () {
      const shop = new Shop()
      yield* begin(shop, before)
      const { status } = yield* shop.continue(after)
      assert.deepStrictEqual([status, shop.calls.join(", ")], ["done", calls])
      assert.strictEqual(shop.keys.size, shop.calls.length)
    })
  )

  it.effect.each<readonly [Array<Timer>, Array<Timer>]>([
    [
      ["fee 10", "drop 300"],
      ["drop 300", "fee 20"]
    ],
    [["fee 10", "drop 300"], ["drop 200"]],
    [
      ["fee 10", "drop 300"],
      ["fee 300", "drop 400"]
    ],
    [["fee 10 computed", "drop 300 computed"], ["drop 300 computed"]]
  ])("%j is blocked until the former timers are back", ([before, after]) =>
    Effect.gen(function* () {
      const shop = new Shop()
      yield* begin(shop, before)
      assertBlocked(yield* shop.continue(after), /a deploy has moved or replaced it/)
      const { status } = yield* shop.continue(before, true)
      assert.deepStrictEqual([status, shop.calls.map((call) => call.split(" ")[0])], ["done", ["fee", "drop"]])
    })
  )
})

it.effect("a timer follows its new limit while its task waits for the next attempt", () =>
  Effect.gen(function* () {
    const office = new Office()
    const layer = (limit: "100 seconds" | "110 seconds") => {
      const Open = Order.task("Open", () => Effect.fail("down"))
        .retry({ schedule: Schedule.spaced("1 day") })
        .after(limit, ({ to }) => to.Done())
      return Durable.layer(Order.implement({ Open }), options)
    }
    yield* office.process(layer("100 seconds"), start)
    const run = yield* office.process(layer("110 seconds"), Effect.andThen(minute, Durable.get(Order, "o")))
    assert.strictEqual(run.status, "done")
  })
)
