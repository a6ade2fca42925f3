/**
 * Runs whose branches or compensations are only waiting. `Durable.work` parks them, and a long-lived process
 * checkpoints their progress so that the next process can continue.
 */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Data, DateTime, Duration, Effect, Fiber, Layer, Logger, Schedule, Schema, type Scope } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join, JoinTimeout, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { encodedJournal } from "../../../../src/durable/journal/encodedJournal.ts"
import { Journal } from "../../../../src/durable/journal/Journal.ts"
import { local, shareOf } from "../../../support/shares.ts"
import { memoryJournal, sqliteJournal } from "../../kinds.ts"
import { beside, upUntilStop } from "../beside.ts"

const hour = 3_600_000

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.Union([Schema.String, CompensationFailed, JoinTimeout]))
  .signal("Note", Schema.String)
  .store({ count: Schema.Finite }, { count: 0 })
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.String, ["Done", "SoldOut"])
  .exit("Done", Schema.String)
  .exit("SoldOut", Schema.Void, { rollback: true })
  .start("Pay") {}

/** A child workflow that takes as many hours as its input says.  */
class Parcel extends Workflow.durable("Parcel", { timeout: Infinity })
  .failure(Schema.Union([Schema.String, CompensationFailed]))
  .state("Send", Schema.Finite, ["Arrive"])
  .state("Arrive", Schema.Finite, ["Arrived"])
  .exit("Arrived")
  .start("Send") {}

class Declined extends Data.TaggedError("Declined")<{ readonly code: number }> {}

const keep = { done: Duration.infinity, undone: Duration.infinity, cancelled: Duration.infinity }
const hourly = { times: 2, schedule: Schedule.spaced("1 hour") }

/** Records events together with the hour at which they happen. */
const diary = () => {
  const lines: Array<string> = []
  const note = (what: string) =>
    Effect.map(Clock.currentTimeMillis, (now) => void lines.push(`${what} ${Math.round((10 * now) / hour) / 10}`))
  const counts = new Map<string, number>()
  /** Fails the first `failures` calls for each key. */
  const flaky = (what: string, failures: number, key = what) =>
    Effect.flatMap(note(what), () => {
      counts.set(key, (counts.get(key) ?? 0) + 1)
      return counts.get(key)! > failures ? Effect.void : Effect.fail("down")
    })
  const refund = ({ run }: { readonly run: { readonly idempotencyKey: string } }) =>
    flaky("refund", 1, run.idempotencyKey)
  const parcel = Parcel.implement({
    Send: Parcel.task("Send", ({ payload, to }) =>
      Effect.as(note(`send ${payload}:`), to.Arrive.after(payload * hour, payload))
    ).undo(refund, { retry: hourly }),
    Arrive: ({ to }) => to.Arrived()
  })
  return { lines, note, flaky, refund, parcels: Durable.layer(parcel, { keep }) }
}

const Ship = Order.task("Ship", ({ payload, to }) => (payload === "sold out" ? to.SoldOut() : to.Done(payload)))

const parcelOf = (hours: number) => Workflow.call(Parcel, () => hours)

type Orders = Layer.Layer<Layer.Success<ReturnType<typeof clients>>, unknown, Journal>
const clients = () => Durable.client(Order)
const asClient = <A, E, R>(effect: Effect.Effect<A, E, R>) => Effect.provide(effect, clients())

/**
 * Calls `Durable.work` at each wake-up time that it returns. Returns the hours of those calls and the run's result.
 * `at` maps further hours to actions to perform then.
 */
const workWhenDue = (
  layer: Orders,
  at: Record<number, (id: string) => Effect.Effect<unknown, unknown, Layer.Success<Orders>>> = {},
  options: { readonly compensationTimeout?: Duration.Input } = {}
) =>
  Effect.gen(function* () {
    const id = yield* asClient(Durable.start(Order, undefined, options))
    const others = Object.keys(at).map(Number).sort()
    const calls: Array<number> = []
    for (let now = 0; Number.isFinite(now) && calls.length < 20;) {
      calls.push(now)
      yield* TestClock.setTime(now * hour)
      if (others[0] === now) yield* asClient(at[others.shift()!]!(id))
      const next = yield* Durable.work(layer, { timeout: "50 seconds" })
      now = Math.min(next === undefined ? Infinity : DateTime.toEpochMillis(next) / hour, ...others)
    }
    const { outcome, reason, status } = yield* asClient(Durable.get(Order, id))
    return { calls, end: outcome?.payload ?? status, reason }
  })

describe.each(
  shareOf([
    ["memory", memoryJournal],
    ["SQLite", sqliteJournal]
  ] as const)
)("unloading idle runs from worker memory (journal: %s)", (_, kind) => {
  const test = (name: string, body: () => Effect.Effect<void, unknown, Journal | Scope.Scope>) =>
    it.effect(name, () =>
      Effect.flatMap(kind, (open) =>
        Effect.provide(Effect.provideServiceEffect(body(), Journal, open), Logger.layer([]))
      )
    )

  describe("rollbacks", () => {
    // The run later wakes up to retry a different compensation.
    test("reloading a run does not repeat a compensation that has used up its retries", () =>
      Effect.gen(function* () {
        const { flaky, lines } = diary()
        const order = Order.implement({
          Pay: Order.task("Pay", ({ to }) => to.Ship("sold out")).undo(() => flaky("refund", 1), { retry: hourly }),
          Ship: Ship.undo(() => flaky("unpack", 9), { retry: hourly })
        })
        const { calls, end, reason } = yield* workWhenDue(Durable.layer(order, { keep }))
        expect(lines).toEqual(["unpack 0", "unpack 1", "unpack 2", "refund 2", "refund 3"])
        expect([calls, end]).toEqual([[0, 1, 2, 3], "failed"])
        expect(reason).toContain("the compensations of 'Ship' failed")
      }))

    test("a cancelled run is unloaded while it waits to retry a compensation", () =>
      Effect.gen(function* () {
        const { lines, refund } = diary()
        const order = Order.implement({
          Pay: Order.task("Pay", ({ to }) => to.Ship.after("1 day", "lamp")).undo(refund, { retry: hourly }),
          Ship
        })
        const cancel = (id: string) => Durable.cancel(Order, id)
        const { calls, end } = yield* workWhenDue(Durable.layer(order, { keep }), { 1: cancel, 1.5: cancel })
        expect([lines, calls, end]).toEqual([["refund 1", "refund 2"], [0, 1, 1.5, 2], "cancelled"])
      }))

    // A compensation is waiting for a retry at that moment.
    test("an unloaded run wakes up and fails when its `compensationTimeout` expires", () =>
      Effect.gen(function* () {
        const { flaky, lines } = diary()
        const order = Order.implement({
          Pay: Order.task("Pay", ({ to }) => to.Ship("sold out")).undo(() => flaky("refund", 9), { retry: hourly }),
          Ship
        })
        const { calls, end } = yield* workWhenDue(
          Durable.layer(order, { keep }),
          {},
          { compensationTimeout: "90 minutes" }
        )
        expect([lines, calls, end]).toEqual([["refund 0", "refund 1"], [0, 1, 1.5], "failed"])
      }))

    test("a parent is unloaded while its child waits to retry a compensation", () =>
      Effect.gen(function* () {
        const { lines, parcels } = diary()
        const order = Order.implement({
          Pay: Workflow.call(Parcel, () => 1, { Arrived: ({ to }) => to.Ship("sold out") }),
          Ship
        })
        const { calls, end } = yield* workWhenDue(Layer.provide(Durable.layer(order, { keep }), parcels))
        expect([lines, calls, end]).toEqual([["send 1: 0", "refund 1", "refund 2"], [0, 1, 2], "undone"])
      }))
  })

  // Each run is unloaded while a compensation waits for a retry, and is reloaded when that retry is due.
  describe("reloaded runs", () => {
    test("reloading a run does not repeat a step's failed attempt while that attempt is being compensated", () =>
      Effect.gen(function* () {
        const { lines, note, refund } = diary()
        const Pay = Order.task("Pay", ({ attempt, to }) =>
          Effect.andThen(
            note(`charge ${attempt}:`),
            attempt > 5 ? Effect.succeed(to.Ship("")) : new Declined({ code: attempt })
          )
        )
          .undo(refund, { retry: hourly, grace: 0 })
          .retry({ times: 1, delay: 0 })
          .catchTag("Declined", ({ error, to }) => to.Ship(`code ${error.code}`))
        const { calls, end } = yield* workWhenDue(Durable.layer(Order.implement({ Pay, Ship }), { keep }))
        expect(lines).toEqual(["charge 1: 0", "refund 0", "refund 1", "charge 2: 1", "refund 1", "refund 2"])
        expect([calls, end]).toEqual([[0, 1, 2], "code 2"])
      }))

    // This relies on the branch's result being saved in the journal.
    // The `split` times out, and the branch is compensated.
    test("reloading a run does not duplicate the compensation of a finished branch", () =>
      Effect.gen(function* () {
        const { lines, note, parcels, refund } = diary()
        const Pay = Order.split("Pay", { card: () => note("charge"), wait: Workflow.signal("Note") })
          .journal({ card: Schema.Void })
          .undo({ card: refund }, { retry: hourly })
          .join(Join.all, ({ to }) => to.Ship("lamp"))
          .timeout("2 hours")
          .catch(({ to }) => to.Ship("late"))
        const { end } = yield* workWhenDue(
          Layer.provide(Durable.layer(Order.implement({ Pay, Ship }), { keep }), parcels)
        )
        expect([lines, end]).toEqual([["charge 0", "refund 2", "refund 3"], "late"])
      }))

    // A second signal is still unread when the run is reloaded.
    test("reloading a run does not restart parallel branches that their state's timer has interrupted", () =>
      Effect.gen(function* () {
        const { lines, parcels } = diary()
        const Pay = Order.split("Pay", { parcel: parcelOf(24), note: Workflow.signal("Note") })
          .join(Join.all, ({ to }) => to.Ship("lamp"))
          .after("3 hours", ({ to }) => to.Ship("late"))
        const send = (id: string) => Order.signal(id, "Note", "hello")
        const layer = Layer.provide(Durable.layer(Order.implement({ Pay, Ship }), { keep }), parcels)
        const { end } = yield* workWhenDue(layer, { 1: send, 2: send })
        expect([lines, end]).toEqual([["send 24: 0", "refund 3", "refund 4"], "late"])
      }))

    test("reloading a run does not change the winner of a `Join.any` race", () =>
      Effect.gen(function* () {
        const { flaky, refund } = diary()
        const Pay = Order.split("Pay", { card: () => Effect.as(flaky("card", 9), "card"), bank: () => "bank" })
          .journal({ card: Schema.String, bank: Schema.String })
          .undo({ card: refund }, { retry: hourly })
          .policy({ card: (branch) => branch.catch(() => "voucher") })
          .join(Join.any, ({ results, to }) => to.Ship(results.value))
          .catch(Effect.die)
        expect((yield* workWhenDue(Durable.layer(Order.implement({ Pay, Ship }), { keep }))).end).toBe("bank")
      }))

    test("reloading a run does not restart a child workflow that lost a `Join.any` race", () =>
      Effect.gen(function* () {
        const { lines, parcels } = diary()
        const Pay = Order.split("Pay", { slow: parcelOf(9), quick: parcelOf(1) })
          .join(Join.any, ({ to }) => to.Ship("lamp"))
          .catch(Effect.die)
        const { calls, end } = yield* workWhenDue(
          Layer.provide(Durable.layer(Order.implement({ Pay, Ship }), { keep }), parcels)
        )
        expect(lines.toSorted()).toEqual(["refund 1", "refund 2", "send 1: 0", "send 9: 0"])
        expect([calls, end]).toEqual([[0, 1, 2], "lamp"])
      }))
  })

  describe("runs with waiting branches", () => {
    // The run is reloaded for each retry of another branch.
    test("reloading a run does not repeat a change that a finished branch made to the store", () =>
      Effect.gen(function* () {
        const { flaky, lines, note } = diary()
        const Pay = Order.split("Pay", {
          stored: ({ store }) =>
            Effect.andThen(
              store.update("count", (count) => count + 1),
              note("stored")
            ),
          repeated: ({ store }) => store.update("count", (count) => count + 10),
          card: ({ attempt }) => flaky(`card ${attempt}:`, attempt < 3 ? 1 : 0)
        })
          .journal({ stored: Schema.Void })
          .policy({ card: (branch) => branch.retry(hourly) })
          .join(Join.all, ({ store, to }) => Effect.map(store.get("count"), (count) => to.Ship(`${count}`)))
        const { calls, end } = yield* workWhenDue(Durable.layer(Order.implement({ Pay, Ship }), { keep }))
        expect([lines, calls, end]).toEqual([["stored 0", "card 1: 0", "card 2: 1", "card 3: 2"], [0, 1, 2], "11"])
      }))

    test("an unloaded run wakes up each time a branch is due for a retry", () =>
      Effect.gen(function* () {
        const { flaky, lines } = diary()
        const Pay = Order.split("Pay", { card: () => flaky("card", 9), bank: () => flaky("bank", 9) })
          .policy({
            card: (branch) => branch.retry(hourly),
            bank: (branch) => branch.retry(hourly).timeout("90 minutes")
          })
          .join(Join.allSettled, ({ results, to }) => to.Ship(`${results.failures.length} failures`))
        const { calls, end } = yield* workWhenDue(Durable.layer(Order.implement({ Pay, Ship }), { keep }))
        expect(lines).toEqual(["card 0", "bank 0", "card 1", "bank 1", "card 2"])
        expect([calls, end]).toEqual([[0, 1, 1.5, 2], "2 failures"])
      }))

    test("a failed branch is not executed again when the run wakes up", () =>
      Effect.gen(function* () {
        const { flaky, lines, parcels } = diary()
        const Pay = Order.split("Pay", { parcel: parcelOf(1), card: () => flaky("card", 1) }).join(
          Join.allSettled,
          ({ results, to }) => to.Ship(results.failures.map(({ error }) => error).join())
        )
        const { end } = yield* workWhenDue(
          Layer.provide(Durable.layer(Order.implement({ Pay, Ship }), { keep }), parcels)
        )
        expect([lines.toSorted(), end]).toEqual([["card 0", "send 1: 0"], "down"])
      }))

    test("an unloaded run wakes up to handle a signal or a timeout while a branch is still waiting", () =>
      Effect.gen(function* () {
        const { lines, note, parcels } = diary()
        const Pay = Order.split("Pay", { parcel: parcelOf(24) })
          .join(Join.all, ({ to }) => to.Ship("lamp"))
          .timeout("3 hours")
          .catchTag("JoinTimeout", ({ to }) => to.Ship("late"))
          .on({ Note: ({ signal, stay }) => Effect.as(note(signal), stay()) })
        const layer = Layer.provide(Durable.layer(Order.implement({ Pay, Ship }), { keep }), parcels)
        const { calls, end } = yield* workWhenDue(layer, { 1: (id) => Order.signal(id, "Note", "hello") })
        expect([lines, calls, end]).toEqual([["send 24: 0", "hello 1", "refund 3", "refund 4"], [0, 1, 3, 4], "late"])
      }))

    test("the run wakes up when the join's `within` limit expires", () =>
      Effect.gen(function* () {
        const { parcels } = diary()
        const later = Effect.promise(() => new Promise((resolve) => setImmediate(resolve)))
        const Pay = Order.split("Pay", {
          late: parcelOf(24),
          parcel: parcelOf(1),
          rate: () => Effect.asVoid(later)
        }).join(Join.allSettled({ within: "2 hours" }), ({ results, to }) =>
          to.Ship(`${results.successes.length} in time`)
        )
        const { calls, end } = yield* workWhenDue(
          Layer.provide(Durable.layer(Order.implement({ Pay, Ship }), { keep }), parcels)
        )
        expect([calls, end]).toEqual([[0, 1, 2, 3], "2 in time"])
      }))

    // The other branch's result is not saved in the journal, which must not keep the run in memory.
    test("an unloaded run completes its `split` when the signal that a branch is waiting for arrives", () =>
      Effect.gen(function* () {
        const Pay = Order.split("Pay", { note: Workflow.signal("Note"), rate: () => 2 }).join(
          Join.all,
          ({ results, to }) => to.Ship(`${results.note} ${results.rate}`)
        )
        const layer = Durable.layer(Order.implement({ Pay, Ship }), { keep })
        const { calls, end } = yield* workWhenDue(layer, { 5: (id) => Order.signal(id, "Note", "hello") })
        expect([calls, end]).toEqual([[0, 5], "hello 2"])
      }))
  })

  test("a parent run is unloaded while it waits for a child workflow in a step wrapped with `.guard`", () =>
    Effect.gen(function* () {
      const { lines, parcels } = diary()
      const Pay = Order.task(
        "Pay",
        Workflow.call(Parcel, () => 1, { Arrived: ({ to }) => to.Ship("lamp") })
      ).guard((work) => work)
      const { calls, end } = yield* workWhenDue(
        Layer.provide(Durable.layer(Order.implement({ Pay, Ship }), { keep }), parcels)
      )
      expect([lines, calls, end]).toEqual([["send 1: 0"], [0, 1], "lamp"])
    }))

  test("a run stays in memory while one of its branches is still executing", () =>
    Effect.gen(function* () {
      const { lines, note, parcels } = diary()
      const Pay = Order.split("Pay", { parcel: parcelOf(1), pack: () => Effect.delay(note("packed"), "9 seconds") })
        .journal({ pack: Schema.Void })
        .join(Join.all, ({ to }) => to.Ship("lamp"))
      yield* asClient(Durable.start(Order, undefined))
      const layer = Layer.provide(Durable.layer(Order.implement({ Pay, Ship }), { keep }), parcels)
      const call = yield* Effect.forkChild(Durable.work(layer))
      while (call.pollUnsafe() === undefined && (yield* Clock.currentTimeMillis) < 60_000)
        yield* Effect.andThen(TestClock.adjust("1 second"), TestClock.withLive(Effect.sleep(2)))
      expect(lines.map((line) => line.split(" ")[0])).toEqual(["send", "packed"])
      expect(DateTime.toEpochMillis((yield* Fiber.join(call))!)).toBeGreaterThanOrEqual(hour)
    }))
})

// The guard ends an execution of the step, and the compensation of that execution is retried in a later call.
local.it.effect.each([
  ["times out", 1, <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.timeout(work, 1000), Effect.never],
  ["retries", 2, <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.retry(work, { times: 1 }), Effect.fail("declined")]
] as const)(
  "`Durable.work` does not repeat a failing step forever when the step's compensation needs a retry (behaviour of the step's `.guard` wrapper: %s)",
  ([, charges, guard, answer]) =>
    Effect.gen(function* () {
      const { lines, note, refund } = diary()
      const Pay = Order.task("Pay", ({ to }) =>
        Effect.as(Effect.andThen<void, never, never, void, string, never>(note("charge"), answer), to.Ship("lamp"))
      )
        .undo(refund, { retry: hourly, grace: 0 })
        .guard((work) => Effect.mapError<Effect.Success<typeof work>, unknown, never, string>(guard(work), String))
      const layer = Durable.layer(Order.implement({ Pay, Ship }), { keep })
      const status = yield* beside(clients(), layer, (_, memory) =>
        Effect.gen(function* () {
          const id = yield* Durable.start(Order, undefined)
          const call = Effect.provideService(Durable.work(layer, { timeout: "50 seconds" }), Journal, make(memory))
          for (let n = 0; n < 6; n++) yield* Effect.andThen(call, Effect.sleep("1 hour"))
          return (yield* Durable.get(Order, id)).status
        })
      )
      expect([status, lines.filter((line) => line.startsWith("charge")).length]).toEqual(["blocked", charges])
    })
)

local.describe.each(["deaths", "deploys"])("frequent worker restarts (cause: %s)", (disturbance) => {
  const through = (layer: Orders, other: Layer.Layer<never> = Layer.empty) =>
    beside(clients(), layer, (up, memory) =>
      Effect.gen(function* () {
        yield* Layer.build(other)
        const id = yield* Durable.start(Order, undefined)
        const process = disturbance === "deaths" ? up : upUntilStop(layer, memory)
        for (let n = 0; n < 20; n++) yield* Effect.scoped(Effect.andThen(process, Effect.sleep("7 minutes")))
        const { outcome, status } = yield* Durable.get(Order, id)
        return outcome?.payload ?? status
      })
    )

  it.effect("restarts do not change the times at which a failing compensation is retried", () =>
    Effect.gen(function* () {
      const { flaky, lines } = diary()
      const Pay = Order.task("Pay", ({ to }) => to.Ship("sold out")).undo(() => flaky("refund", 2), { retry: hourly })
      expect(yield* through(Durable.layer(Order.implement({ Pay, Ship }), { shutdownTimeout: 0 }))).toBe("undone")
      expect(lines).toEqual(["refund 0", "refund 1", "refund 2"])
    })
  )

  it.effect.each(["the same", "another"])(
    "restarts do not postpone the timeout of a step that waits for a child workflow (child's journal: %s)",
    (where) =>
      Effect.gen(function* () {
        const { lines, parcels } = diary()
        const elsewhere = Layer.effect(Journal, yield* memoryJournal)
        const Pay = Order.split("Pay", { parcel: parcelOf(24) })
          .join(Join.all, ({ to }) => to.Ship("lamp"))
          .timeout("1 hour")
          .catchTag("JoinTimeout", ({ to }) => to.Ship("late"))
        const layer = Layer.provide(
          Durable.layer(Order.implement({ Pay, Ship }), { shutdownTimeout: 0 }),
          where === "another" ? Layer.provide(Durable.client(Parcel), elsewhere) : parcels
        )
        const other = where === "another" ? Layer.provide(parcels, elsewhere) : undefined
        expect(yield* through(layer, other)).toBe("late")
        expect(lines).toEqual(["send 24: 0", "refund 1", "refund 2"])
      })
  )

  // The other branch's result is not saved in the journal, so each new process executes that branch again.
  // A worker gives up on a run that keeps crashing by marking it as `blocked`.
  it.effect("a run is not mistaken for the cause of restarts while one of its branches waits for a signal", () =>
    Effect.gen(function* () {
      const Pay = Order.split("Pay", { note: Workflow.signal("Note"), rate: () => 2 }).join(Join.all, ({ to }) =>
        to.Ship("")
      )
      const status = yield* through(Durable.layer(Order.implement({ Pay, Ship }), { shutdownTimeout: 0 }))
      expect(status).toBe(disturbance === "deaths" ? "running" : "waiting")
    })
  )
})

local.describe("failed branches and crashed children", () => {
  // Each new process also recovers the parent, which must not delay the child.
  // The child repeats its interrupted step within a second of each restart.
  it.effect("a child workflow resumes promptly after each crash of its worker", () => {
    const { lines, note } = diary()
    const parcel = Parcel.implement({
      Send: ({ to }) => Effect.as(Effect.andThen(note("send"), Effect.sleep("2 seconds")), to.Arrive(0)),
      Arrive: ({ to }) => to.Arrived()
    })
    const Pay = Order.split("Pay", { parcel: parcelOf(1) }).join(Join.all, ({ to }) => to.Ship("lamp"))
    const layer = Layer.provide(Durable.layer(Order.implement({ Pay, Ship })), Durable.layer(parcel))
    return beside(clients(), layer, (up) =>
      Effect.gen(function* () {
        yield* Durable.start(Order, undefined)
        for (let n = 0; n < 3; n++) yield* Effect.scoped(Effect.andThen(up, Effect.sleep("1 second")))
        return lines.length
      })
    ).pipe(Effect.map((sends) => expect(sends).toBe(3)))
  })

  it.effect("a failed branch's error is encoded before being saved if the journal has a custom codec", () =>
    Effect.gen(function* () {
      const stored = yield* yield* memoryJournal
      const reversed = (text: string) => [...text].reverse().join("")
      const notes: Array<string | undefined> = []
      const Pay = Order.split("Pay", { parcel: parcelOf(2), card: () => Effect.fail("card 4242") }).join(
        Join.allSettled,
        ({ results, to }) => to.Ship(results.failures.map(({ error }) => error).join())
      )
      const layer = Layer.provide(Durable.layer(Order.implement({ Pay, Ship }), { keep }), diary().parcels)
      const peek = (id: string) =>
        Effect.map(stored.find("Order", id), (run) => notes.push(JSON.stringify([run?.notes, run?.parts])))
      const journal = encodedJournal(stored, { encode: reversed, decode: reversed })
      const { end } = yield* Effect.provideService(workWhenDue(layer, { 1: peek }), Journal, journal)
      expect(end).toBe("card 4242")
      expect(notes).toEqual([expect.stringContaining("2424 drac")])
      expect(notes[0]).not.toContain("4242")
    })
  )
})

// Four of the five `forEach` items have such a compensation, and together they outlast the `timeout` of one call.
local.it.effect.each(
  (["a cancellation", "an exit", "a failed join"] as const).flatMap((why) => [0, 3].map((times) => ({ why, times })))
)(
  "`Durable.work` attempts all of a run's compensations when some of them are slow and fail (cause of the compensation: $why, retries: $times)",
  ({ times, why }) =>
    Effect.gen(function* () {
      const [refunded, failed]: [Array<number>, Array<number>] = [[], []]
      let isDown = true
      const order = Order.implement({
        Pay: Order.forEach(
          "Pay",
          () => [0, 1, 2, 3, 4],
          ({ item }) => item,
          { concurrency: 1 }
        )
          .journal(Schema.Int)
          .undo(
            function* ({ item }) {
              if (item === 0 || !isDown) return void refunded.push(item)
              yield* Effect.sleep("20 seconds")
              failed.push(item)
              yield* Effect.fail("down")
            },
            { retry: { times, delay: 0 } }
          )
          .join(Join.all, ({ to }) => (why === "a failed join" ? Effect.fail("no") : Effect.succeed(to.Ship("")))),
        Ship: ({ to }) => (why === "an exit" ? Effect.succeed(to.SoldOut()) : Effect.as(Effect.fail("no"), to.Done("")))
      })
      const call = Effect.gen(function* () {
        const working = yield* Effect.forkChild(Durable.work(Durable.layer(order, { keep }), { timeout: "50 seconds" }))
        yield* TestClock.adjust("1 minute")
        yield* Fiber.join(working)
      })
      const id = yield* asClient(Durable.start(Order, undefined))
      if (why !== "an exit") yield* Effect.andThen(call, asClient(Durable.cancel(Order, id)))
      yield* Effect.repeat(call, { times: 12 })
      expect([refunded, failed.length]).toEqual([[0], 4 * (times + 1)])
      expect((yield* asClient(Durable.get(Order, id))).status).toBe("failed")
      isDown = false
      yield* Effect.andThen(asClient(Durable.undoAgain(Order, id)), call)
      expect(refunded).toEqual([0, 4, 3, 2, 1])
    }).pipe(Effect.provideService(Journal, make()), Effect.provide(Logger.layer([])))
)
