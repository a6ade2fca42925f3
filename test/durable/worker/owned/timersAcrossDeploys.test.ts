/**
 * A deploy that changes a state's timers must not give one timer the due time, call count or idempotency keys of
 * another.
 */
import { assert, describe, it } from "@effect/vitest"
import { Clock, Effect, Layer, Schedule, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { assertBlocked, ends, Failure, minute, Office, options } from "../office.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Failure)
  .signal("Go")
  .store({ count: Schema.Int }, { count: 0 })
  .state("Open", Schema.Void, ["Done"])
  .exit("Done")
  .start("Open") {}

/**
 * A timer's action and its delay in seconds. `remind` repeats every 100 seconds, `fee` and `mail` fire once, and `drop`
 * ends the run.
 */
type Timer = `${"remind" | "fee" | "mail" | "drop"} ${number}${"" | " computed"}`

/** Removes the list of timers from each checkpoint, because earlier releases did not write it. */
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
          return what === "drop" ? to.Done() : what === "remind" ? stay.after("100 seconds") : stay()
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

/** Each case has the timers before the deploy, the timers after the deploy (one minute in), and the expected calls. */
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
  [["fee 10 computed", "drop 300 computed"], ["drop 300 computed"], "fee 10, drop 300"],
  [["fee 400", "drop 300", "fee 10"], ["fee 400", "drop 200", "fee 20"], "fee 10, drop 200"]
]

/** Deploys that reorder timers. They work only if the checkpoint records the first timer's delay. */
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

/** A deploy in which the fee gets the delay that the deadline had before. */
const longer: readonly [Array<Timer>, Array<Timer>] = [
  ["fee 10", "drop 300"],
  ["fee 300", "drop 400"]
]

/** Deploys that change delays. They too work only if the checkpoint records the first timer's delay. */
const replaced: typeof continued = [
  [...longer, "fee 10, drop 400"],
  [["fee 30", "drop 300"], ["fee 10", "drop 30"], "fee 30, drop 60"],
  [["drop 300", "fee 30"], ["drop 30", "fee 10"], "fee 30, drop 300"],
  [["fee 10", "fee 100", "drop 200"], ["fee 100", "fee 200", "drop 300"], "fee 10, fee 200, drop 300"],
  [["fee 20", "remind 100", "drop 300"], ["mail 10", "fee 20", "drop 300"], "fee 20, mail 60, drop 300"]
]

describe.each([...ends, "a stop of an earlier release"] as const)(
  "deploys with changed timers (end of the process before the deploy: %s)",
  (end) => {
    const isEarlier = end !== "stop" && end !== "crash"
    const begin = (shop: Shop, timers: ReadonlyArray<Timer>) =>
      isEarlier
        ? shop.office.process(Layer.provide(shop.layer(timers), asEarlier), start)
        : shop.office.process(shop.layer(timers), start, end)

    // Kept and added timers fire when due, and removed ones do not. No two firings share an idempotency key.
    it.effect.each(isEarlier ? continued : [...continued, ...reordered, ...replaced])(
      "a waiting run uses the timers that the newly deployed code defines (original timers: %j)",
      ([before, after, calls]) =>
        Effect.gen(function* () {
          const shop = new Shop()
          yield* begin(shop, before)
          const { status } = yield* shop.continue(after)
          assert.deepStrictEqual([status, shop.calls.join(", ")], ["done", calls])
          assert.strictEqual(shop.keys.size, shop.calls.length)
        })
    )

    // Restoring the old code unblocks the run.
    it.effect.each<readonly [Array<Timer>, Array<Timer>]>([
      [
        ["fee 10", "drop 300"],
        ["drop 300", "fee 20"]
      ],
      [["fee 10", "drop 300"], ["drop 200"]],
      ...(isEarlier ? [longer] : []),
      [["fee 10 computed", "drop 300 computed"], ["drop 200 computed"]]
    ])(
      "a run is marked as blocked if new code moves or replaces a fired timer and cannot identify it (original timers: %j)",
      ([before, after]) =>
        Effect.gen(function* () {
          const shop = new Shop()
          yield* begin(shop, before)
          assertBlocked(yield* shop.continue(after), /a deploy has moved or replaced it/)
          const { status } = yield* shop.continue(before, true)
          assert.deepStrictEqual([status, shop.calls.map((call) => call.split(" ")[0])], ["done", ["fee", "drop"]])
        })
    )
  }
)

// The delays change from 20 and 100 seconds to 10 and 20, so the second timer gets the first one's old delay. The
// timers are matched by position, so only the second fires.
it.effect("a timer does not fire again after a deploy shortens the delays of both timers in its state", () =>
  Effect.gen(function* () {
    const shop = new Shop()
    yield* shop.office.process(shop.layer(["fee 20", "drop 100"]), start)
    const { status } = yield* shop.continue(["mail 10", "fee 20"])
    assert.deepStrictEqual([status, ...shop.calls], ["waiting", "fee 20", "fee 60"])
  })
)

// A deploy replaces the timer with two new ones.
describe.each(["first", "second"])(
  "replacing fired timers in a deploy (position among the state's timers: %s)",
  (place) => {
    const waiting = Order.wait("Open", { Go: ({ to }) => to.Done() })
    const base = place === "first" ? waiting : waiting.after("1 day", ({ to }) => to.Done())
    const layer = (Open: typeof base) => Durable.layer(Order.implement({ Open }), options)
    const limit = "10 seconds"

    const cases: ReadonlyArray<readonly [string, string, typeof base]> = [
      ["blocked", "only called `stay`", base.after(limit, ({ stay }) => stay())],
      [
        "blocked",
        "only read the run id and the store",
        base.after(limit, ({ run, stay, store }) =>
          Effect.as(Effect.andThen(Effect.log(run.id), store.get("count")), stay())
        )
      ],
      [
        "blocked",
        "read its idempotency key",
        base.after(limit, ({ run, stay }) => Effect.as(Effect.log(run.idempotencyKey), stay()))
      ],
      [
        "blocked",
        "changed the store",
        base.after(limit, ({ stay, store }) => Effect.as(store.set("count", 1), stay()))
      ],
      ["blocked", "fired more than once", base.after(limit, ({ stay }) => stay.after("40 seconds"))],
      [
        "blocked",
        "was interrupted in its second call",
        base.after(limit, ({ stay }) =>
          Effect.flatMap(Clock.currentTimeMillis, (now) =>
            now < 20_000 ? Effect.succeed(stay.after(limit)) : Effect.never
          )
        )
      ]
    ]

    // Any handler that has begun may have acted, whether or not it has read its idempotency key.
    for (const [status, what, before] of cases)
      it.effect(`a run is blocked if the replaced timer has fired (old timer's handler: ${what})`, () =>
        Effect.gen(function* () {
          const office = new Office()
          const after = base.after("3 days", ({ stay }) => stay()).after("7 days", ({ stay }) => stay())
          // An extra timer wakes the run after the call, so that its checkpoint is read and written again.
          const woken = (Open: typeof base) => layer(Open.after("30 seconds", ({ stay }) => stay()))
          yield* office.process(woken(before), start)
          const signalled = Effect.andThen(Order.signal("o", "Go"), minute)
          const run = yield* office.process(woken(after), Effect.andThen(signalled, Durable.get(Order, "o")))
          assert.strictEqual(run.status, status)
        })
      )
  }
)

describe("failing handlers in a waiting state", () => {
  const go = Order.signal("o", "Go")
  const result = Effect.andThen(minute, Durable.get(Order, "o"))
  const expiring = Order.wait("Open", { Go: ({ to }) => to.Done() }).after("50 seconds", () => Effect.fail("no answer"))

  it.effect("`.retry` restarts the timer from zero after the timer handler fails", () =>
    Effect.gen(function* () {
      const layer = Durable.layer(Order.implement({ Open: expiring.retry({ times: 2 }) }), options)
      const run = yield* new Office().process(layer, Effect.andThen(Effect.all([start, minute, go]), result))
      assert.strictEqual(run.status, "done")
    })
  )

  it.effect("a run retries a failed signal handler before firing a timer that became due in the meantime", () =>
    Effect.gen(function* () {
      const Open = Order.wait("Open", {
        Go: ({ attempt, to }) => (attempt === 1 ? Effect.fail("down") : Effect.succeed(to.Done()))
      })
        .after("10 seconds", () => Effect.die("late"))
        .retry({ times: 2, delay: "30 seconds" })
      const layer = Durable.layer(Order.implement({ Open }), options)
      const run = yield* new Office().process(layer, Effect.andThen(Effect.all([start, go]), result))
      assert.strictEqual(run.status, "done")
    })
  )
})

it.effect("a timer still fires if a deploy changes its delay while the run is waiting to retry a step", () =>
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

describe('a deploy that adds or removes `since: "first"` while the run is in another state', () => {
  class Rounds extends Workflow.durable("Rounds", { timeout: Infinity })
    .signal("Go")
    .state("Open", Schema.Void, ["Away", "Done"])
    .state("Away", Schema.Void, ["Open"])
    .exit("Done")
    .start("Open") {}

  const layer = (calls: Array<number>, since: "first" | undefined) => {
    const Open = Rounds.wait("Open", { Go: ({ to }) => to.Away() })
      .after("1 day", ({ to }) => to.Done())
      .after(
        "100 seconds",
        (context) => {
          calls.push(Workflow.now(context).getTime() / 1000)
          return context.to.Done()
        },
        since && { since }
      )
    const Away = Rounds.wait("Away", { Go: ({ to }) => to.Open() })
    return Durable.layer(Rounds.implement({ Open, Away }), options)
  }

  it.effect.each([
    ["first", "first", 100],
    ["first", undefined, 160],
    [undefined, "first", 160]
  ] as const)(
    "the timer counts from the earlier visit only if both versions say so (%s, then %s)",
    ([before, after, expected]) =>
      Effect.gen(function* () {
        const [office, calls] = [new Office(), [] as Array<number>]
        const go = Rounds.signal("r", "Go")
        yield* office.process(layer(calls, before), Effect.andThen(Durable.start(Rounds, undefined, { id: "r" }), go))
        yield* office.process(layer(calls, after), Effect.all([go, minute, minute]))
        assert.deepStrictEqual(calls, [expected])
      })
  )
})
