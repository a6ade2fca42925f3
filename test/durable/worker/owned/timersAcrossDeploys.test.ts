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

/** What older releases stored of a checkpoint's timers: no identities up to 0.12.0, and at first no list at all. */
const olderForms = {
  "0.12.0": (timers?: ReadonlyArray<object>) => timers?.map((timer) => ({ ...timer, id: undefined })),
  "the first release": () => undefined
}

const asOlder = (release: keyof typeof olderForms) =>
  Layer.effect(
    Durable.Journal,
    Effect.map(
      Effect.service(Durable.Journal),
      (journal): Durable.Journal => ({
        ...journal,
        commit: ({ standing, ...change }) => {
          if (standing?.notes === undefined) return journal.commit({ ...change, standing })
          const checkpoint = JSON.parse(standing.notes)
          const notes = JSON.stringify({ ...checkpoint, timers: olderForms[release](checkpoint.timers) })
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
      const [what = "", seconds, computed] = timer.split(" ")
      const duration = `${Number(seconds)} seconds` as const
      const limit = computed ? () => duration : duration
      const record = ({ run }: Pick<Workflow.Context<typeof Order, "Open">, "run">) =>
        Effect.map(Clock.currentTimeMillis, (now) => {
          this.calls.push(`${what} ${now / 1000}`)
          this.keys.add(run.idempotencyKey)
        })
      Open =
        what === "drop"
          ? Open.after(limit, (context) => Effect.as(record(context), context.to.Done()))
          : Open.remind(what, limit, ({ run, stay }) =>
              Effect.as(record({ run }), what === "remind" ? stay.after("100 seconds") : stay())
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

/** The timers before a deploy, the timers after it (one minute in), and the expected calls. */
type Deploy = readonly [Array<Timer>, Array<Timer>, string]

/** Deploys whose timers can be matched without any stored list. */
const continued: ReadonlyArray<Deploy> = [
  [["remind 10", "drop 300"], ["remind 10", "drop 300"], "remind 10, remind 110, remind 210, drop 300"],
  [["remind 10", "drop 300"], ["drop 300"], "remind 10, drop 300"],
  [["fee 10", "drop 300"], ["drop 300"], "fee 10, drop 300"],
  [["fee 100", "drop 300"], ["drop 300"], "drop 300"],
  [["drop 300"], ["fee 100", "drop 300"], "fee 100, drop 300"],
  [["drop 300", "fee 100"], ["fee 100", "drop 300"], "fee 100, drop 300"],
  [["remind 10", "drop 300"], ["remind 20", "drop 200"], "remind 10, remind 110, remind 210, drop 300"],
  [["mail 10", "fee 20", "drop 300"], ["fee 20", "drop 300"], "mail 10, fee 20, drop 300"],
  [["fee 10 computed", "drop 300 computed"], ["fee 10 computed", "drop 300 computed"], "fee 10, drop 300"],
  [["fee 100 computed", "drop 300 computed"], ["drop 300 computed"], "drop 300"],
  [["fee 10 computed", "drop 300 computed"], ["drop 300 computed"], "fee 10, drop 300"],
  [["mail 400", "drop 300", "fee 10"], ["mail 400", "drop 200", "fee 20"], "fee 10, drop 300"],
  // A reminder becomes the deadline.
  [["fee 10"], ["drop 10"], "fee 10, drop 60"],
  [["fee 10"], ["drop 100"], "fee 10, drop 100"],
  [["remind 10"], ["drop 10"], "remind 10, drop 60"],
  [["fee 10 computed"], ["drop 100 computed"], "fee 10, drop 100"]
]

/** Deploys that need at least the stored durations. */
const reordered: ReadonlyArray<Deploy> = [
  [["drop 300", "remind 10"], ["drop 300"], "remind 10, drop 300"],
  [["remind 10", "drop 300"], ["drop 300", "remind 10"], "remind 10, remind 110, remind 210, drop 300"],
  [["fee 10", "drop 300"], ["drop 300", "fee 10"], "fee 10, drop 300"],
  [["drop 300", "remind 10"], ["remind 10", "drop 300"], "remind 10, remind 110, remind 210, drop 300"],
  [
    ["remind 10", "drop 300"],
    ["fee 150", "remind 10", "drop 300"],
    "remind 10, remind 110, fee 150, remind 210, drop 300"
  ],
  [["fee 10", "drop 300"], ["fee 300", "drop 400"], "fee 10, drop 300"],
  [["fee 30", "drop 300"], ["fee 10", "drop 30"], "fee 30, drop 300"],
  [["drop 300", "fee 30"], ["drop 30", "fee 10"], "fee 30, drop 300"],
  [["fee 20", "remind 100", "drop 300"], ["mail 10", "fee 20", "drop 300"], "fee 20, mail 60, drop 300"]
]

/** Deploys that need the timers' identities. */
const movedAndChanged: Deploy = [["fee 10", "drop 300"], ["drop 300", "fee 20"], "fee 10, drop 300"]
const identified: ReadonlyArray<Deploy> = [
  movedAndChanged,
  [["fee 10", "drop 300"], ["drop 200"], "fee 10, drop 300"],
  [["fee 10", "drop 300"], ["drop 10"], "fee 10, drop 300"],
  [["fee 10", "drop 300"], ["mail 10", "drop 300"], "fee 10, mail 60, drop 300"],
  [["fee 10", "mail 100", "drop 300"], ["mail 10", "fee 100", "drop 300"], "fee 10, mail 100, drop 300"],
  [["fee 10 computed", "drop 300 computed"], ["drop 200 computed", "fee 20 computed"], "fee 10, drop 300"]
]

describe.each([
  ...ends.map((end) => [end, [...continued, ...reordered, ...identified]] as const),
  ["0.12.0", [...continued, ...reordered]],
  ["the first release", continued]
] as const)("a deploy that changes the timers of a run that was left by: %s", (end, deploys) => {
  const begin = (shop: Shop, timers: ReadonlyArray<Timer>) =>
    end === "stop" || end === "crash"
      ? shop.office.process(shop.layer(timers), start, end)
      : shop.office.process(Layer.provide(shop.layer(timers), asOlder(end)), start)

  // Started timers keep their times, added ones fire when due, and removed ones do not. No two calls share a key.
  it.effect.each(deploys)("from %j to %j", ([before, after, calls]) =>
    Effect.gen(function* () {
      const shop = new Shop()
      yield* begin(shop, before)
      const { status } = yield* shop.continue(after)
      assert.deepStrictEqual([status, shop.calls.join(", ")], ["done", calls])
      assert.strictEqual(shop.keys.size, shop.calls.length)
    })
  )

  if (end === "0.12.0")
    it.effect("blocks the run if it may repeat a reminder, until the old timers are restored", () =>
      Effect.gen(function* () {
        const [before, after] = movedAndChanged
        const shop = new Shop()
        yield* begin(shop, before)
        assertBlocked(yield* shop.continue(after), /a deploy has moved or replaced it/)
        const { status } = yield* shop.continue(before, true)
        assert.deepStrictEqual([status, shop.calls.map((call) => call.split(" ")[0])], ["done", ["fee", "drop"]])
      })
    )
})

it.effect("a run is blocked if a deploy renames a reminder whose handler has begun, but has no result", () =>
  Effect.gen(function* () {
    const office = new Office()
    const layer = (name: string) => {
      const Open = Order.wait("Open", { Go: ({ to }) => to.Done() }).remind(name, "10 seconds", () => Effect.never)
      return Durable.layer(Order.implement({ Open }), options)
    }
    yield* office.process(layer("mail"), start, "crash")
    const run = yield* office.process(layer("nudge"), Effect.andThen(minute, Durable.get(Order, "o")))
    assertBlocked(run, /a deploy has moved or replaced it/)
  })
)

it.effect("a wait's own deadline keeps its idempotency key if a deploy chains a reminder before it", () =>
  Effect.gen(function* () {
    const [office, keys] = [new Office(), [] as Array<string>]
    const waiting = Order.wait("Open", { Go: ({ to }) => to.Done() })
    const layer = (step: typeof waiting) => {
      const Open = step.after("10 seconds", ({ run, to }) =>
        keys.push(run.idempotencyKey) === 1 ? Effect.never : Effect.succeed(to.Done())
      )
      return Durable.layer(Order.implement({ Open }), options)
    }
    yield* office.process(layer(waiting), start, "crash")
    const reminding = waiting.remind("nudge", "1 day", ({ stay }) => stay())
    const run = yield* office.process(layer(reminding), Effect.andThen(minute, Durable.get(Order, "o")))
    assert.deepStrictEqual([run.status, keys], ["done", [keys[0], keys[0]]])
  })
)

describe("failing handlers in a waiting state", () => {
  const go = Order.signal("o", "Go")
  const result = Effect.andThen(minute, Durable.get(Order, "o"))

  it.effect("`.retry` repeats the handler of the deadline, without waiting for the deadline again", () =>
    Effect.gen(function* () {
      const calls: Array<number> = []
      const Open = Order.wait("Open", { Go: ({ to }) => to.Done() })
        .after("50 seconds", (context) =>
          calls.push(Workflow.now(context).getTime()) < 3 ? Effect.fail("down") : Effect.succeed(context.to.Done())
        )
        .retry({ times: 2, delay: "20 seconds" })
      const run = yield* new Office().process(
        Durable.layer(Order.implement({ Open }), options),
        Effect.all([start, minute, result])
      )
      assert.deepStrictEqual([run[2].status, calls], ["done", [50_000, 70_000, 110_000]])
    })
  )

  it.effect("a run retries a failed signal handler before firing a reminder that became due in the meantime", () =>
    Effect.gen(function* () {
      const Open = Order.wait("Open", {
        Go: ({ attempt, to }) => (attempt === 1 ? Effect.fail("down") : Effect.succeed(to.Done()))
      })
        .remind("late", "10 seconds", ({ stay }) => Effect.as(Effect.die("late"), stay()))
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
        { name: "short", since }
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

describe('a deploy that changes a timer with `since: "first"` while the run is in another state', () => {
  class Rounds extends Workflow.durable("Rounds", { timeout: Infinity })
    .signal("Go")
    .state("Open", Schema.Void, ["Away", "Done"])
    .state("Away", Schema.Void, ["Open"])
    .exit("Done")
    .start("Open") {}

  const layer = (calls: Array<string>, timer: Timer) => {
    const [what, seconds] = timer.split(" ")
    const record = (context: Workflow.Context<typeof Rounds, "Open">) =>
      Effect.sync(() => calls.push(`${what} ${Workflow.now(context).getTime() / 1000}`))
    const [limit, first] = [Number(seconds) * 1000, { since: "first" }] as const
    const waiting = Rounds.wait("Open", { Go: ({ to }) => to.Away() }).after("1 day", ({ to }) => to.Done())
    const Open =
      what === "drop"
        ? waiting.after(limit, (context) => Effect.as(record(context), context.to.Done()), first)
        : waiting.remind(what!, limit, (context) => Effect.as(record(context), context.stay()), first)
    return Durable.layer(Rounds.implement({ Open, Away: Rounds.wait("Away", { Go: ({ to }) => to.Open() }) }), options)
  }

  it.effect.each<readonly [Timer, Timer, string]>([
    ["drop 200", "drop 10", "drop 200"],
    ["fee 10", "fee 20", "fee 10"],
    ["fee 10", "drop 10", "fee 10, drop 130"]
  ])("from %s to %s", ([before, after, expected]) =>
    Effect.gen(function* () {
      const [office, calls] = [new Office(), [] as Array<string>]
      const go = Rounds.signal("r", "Go")
      yield* office.process(
        layer(calls, before),
        Effect.all([Durable.start(Rounds, undefined, { id: "r" }), minute, go])
      )
      yield* office.process(layer(calls, after), Effect.all([go, minute, minute]))
      assert.strictEqual(calls.join(", "), expected)
    })
  )
})
