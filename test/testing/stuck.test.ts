/**
 * When a run does not end, `Testing.run` promptly returns a report that says where the run is and what it is waiting
 * for.
 */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Duration, Effect, Layer, Schedule, Schema, Semaphore } from "effect"
import { Join, Workflow } from "sluice"
import * as Testing from "sluice/testing"
import type * as Types from "sluice/types"
import { steppedClock } from "../support/steppedClock.ts"
import { checkout, Delivery, openShop, order } from "./checkout.ts"

/** A workflow with no timeouts at all. */
class Patient extends Workflow.define("Patient")
  .signal("Go", Schema.Void)
  .signal("Stop", Schema.Void)
  .state("Split", Schema.Void, ["Each", "Split"])
  .state("Each", Schema.Void, ["Wait"])
  .state("Wait", Schema.Void, ["Call", "Done"])
  .state("Call", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
  .start("Split", "Call") {}

const Split = Patient.split("Split", { one: () => 1, two: () => 2, three: () => 3 }).join(
  Join.all,
  ({ results, to }) => (results.one > 1 ? to.Split() : to.Each())
)
const Each = Patient.forEach(
  "Each",
  () => ["a", "b"],
  ({ item }) => item
).join(Join.all, ({ to }) => to.Wait())
const Wait = Patient.wait("Wait", { Go: ({ to }) => to.Call(), Stop: ({ to }) => to.Done() })
const Call = Patient.task(
  "Call",
  Workflow.call(Delivery, () => ({ order: "1" }), {
    Handed: ({ to }) => to.Done(),
    NoBox: ({ to }) => to.Done()
  })
)

const handlers = { Split, Each, Wait, Call }
/** Implements the workflow with some handlers replaced, whatever their types. */
const patientWith = (others: { readonly [State in keyof typeof handlers]?: unknown }) =>
  Patient.implement({ ...handlers, ...others } as typeof handlers)
const patient = patientWith({})

const delivered = Testing.layer(Delivery, ({ to }) => to.NoBox())

type Stubs = Types.Stubs<typeof Patient>

describe("the report of a hanging run", () => {
  it.effect.each<[string, Stubs, string, string]>([
    ["a state's stub never ends", { Split: Effect.never }, "Split", "in state 'Split', its stub has not ended"],
    [
      "one branch never ends",
      { Split: Testing.branches(Split, { two: Effect.never }) },
      "Split",
      "in state 'Split', its branch 'two' has not ended"
    ],
    [
      "several branches never end",
      { Split: Testing.branches(Split, { three: Effect.never, two: Effect.never }) },
      "Split",
      "in state 'Split', its branches 'two', 'three' have not ended"
    ],
    [
      "several `forEach` items never end",
      { Each: Testing.items(Each, Effect.never) },
      "Each",
      "in state 'Each', its items 0, 1 have not ended"
    ],
    [
      "one `forEach` item never ends",
      { Each: Testing.items(Each, ({ index, item }) => (index > 0 ? Effect.never : item)) },
      "Each",
      "in state 'Each', its item 1 has not ended"
    ],
    ["no signal arrives", {}, "Wait", "in state 'Wait', it waits for one of the signals 'Go', 'Stop'"]
  ])("the report says where a run hangs (cause of the hang: %s)", ([, stubs, state, detail]) =>
    Effect.gen(function* () {
      const { exit, outcome, path, stuck } = yield* Testing.run(patient, undefined, { stubs })
      expect(stuck).toEqual({ reason: "hangs", state, detail })
      expect(path.at(-1)).toBe(state)
      expect([exit, outcome]).toEqual([undefined, undefined])
    }).pipe(Effect.provide(delivered))
  )

  it.effect("`stuck` names a hanging child workflow, and the state in which the child hangs", () =>
    Effect.gen(function* () {
      const hanging = Workflow.layer(
        Delivery.implement({
          Pack: ({ payload, to }) => (payload.order === "" ? to.NoBox() : to.Hand("")),
          Hand: ({ to }) => Effect.as(Effect.never, to.Handed({ tracking: "" }))
        })
      )
      const { stuck } = yield* Testing.run(patient, undefined, {
        from: { Call: undefined },
        patience: "10 millis"
      }).pipe(Effect.provide(hanging))
      const detail = "in state 'Call', the workflow 'Delivery' has not ended: in state 'Hand', its work has not ended"
      expect(stuck).toEqual({ reason: "hangs", state: "Call", detail })
    })
  )

  it.effect("`stuck` names the state whose compensation never ends", () =>
    Effect.gen(function* () {
      const { compensations, exit, stuck } = yield* Testing.run(checkout, order, {
        interruptAt: "1 hour",
        patience: "10 millis"
      }).pipe(Effect.provide(openShop({ refund: () => Effect.never }).layer))
      expect(stuck?.detail).toBe("the compensation of state 'Charge' has not ended")
      expect(exit).toBeUndefined()
      expect(compensations).toMatchObject([{ state: "Charge", exit: undefined }])
    })
  )

  it.effect("the report's `stuck` field names the state whose timer handler never ends", () =>
    Effect.gen(function* () {
      const late = Wait.after("1 hour", () => Effect.never)
      const { stuck } = yield* Testing.run(patientWith({ Wait: late }), undefined, { patience: "10 millis" })
      expect(stuck?.detail).toBe("in state 'Wait', its work has not ended")
    }).pipe(Effect.provide(delivered))
  )

  const leaving = Patient.task("Split", ({ to }) => (Math.random() > 2 ? to.Split() : to.Each()))
  const failing = Patient.task("Split", () => Effect.fail("no"))

  it.effect.each([
    [
      "a join handler",
      Patient.split("Split", { one: () => 1 }).join(Join.all, () => Effect.never),
      "its join has not ended"
    ],
    ["a task", Patient.task("Split", () => Effect.never), "its work has not ended"],
    [
      "a task's guard, which counts as the task's work",
      leaving.guard(Semaphore.makeUnsafe(0).withPermits(1)),
      "its work has not ended"
    ],
    ["a `catch` handler", failing.catch(() => Effect.never), "the handling of its failure has not ended"],
    [
      "a task's third attempt",
      Patient.task("Split", ({ attempt }) => (attempt < 3 ? Effect.fail("no") : Effect.never)).retry({ times: 3 }),
      "its work has not ended"
    ]
  ] as const)(
    "the report says whether a step hangs in its own work or in a handler around it (hanging code: %s)",
    ([, handler, waiting]) =>
      Effect.gen(function* () {
        const { stuck } = yield* Testing.run(patientWith({ Split: handler }), undefined, {
          patience: "10 millis"
        })
        expect(stuck?.detail).toMatch(new RegExp(`^in state 'Split',( attempt 3,)? ${waiting}$`))
      }).pipe(Effect.provide(delivered))
  )
})

describe("real-time waiting in `Testing.run`", () => {
  /** Returns a stand-in for the real clock, a function that provides that clock, and a workflow that sleeps on it. */
  const inRealTime = () => {
    const { clock, now } = steppedClock()
    const real = Effect.provideService(Clock.Clock, clock)
    const slow = (millis: number) =>
      patientWith({
        Split: ({ to }: Workflow.Context<typeof Patient, "Split">) => Effect.as(real(Effect.sleep(millis)), to.Each())
      })
    return { now, real, slow }
  }

  it.effect("a step that takes just under a second of real time is not reported as stuck", () =>
    Effect.gen(function* () {
      const { now, real, slow } = inRealTime()
      const signals = [{ at: "1 hour", signal: "Stop" }] as const
      const { path } = yield* real(Testing.run(slow(999), undefined, { signals: [] }))
      expect(path).toEqual(["Split", "Each", "Wait"])
      expect(now()).toBeGreaterThanOrEqual(999)
      const { duration } = yield* real(Testing.run(slow(30), undefined, { signals }))
      expect(duration).toEqual(Duration.hours(1))
    }).pipe(Effect.provide(delivered))
  )

  it.effect("`patience` sets how much real time may pass before a run is reported as stuck", () =>
    Effect.gen(function* () {
      const { now, real, slow } = inRealTime()
      const { stuck } = yield* real(Testing.run(slow(3_600_000), undefined, { patience: "20 millis" }))
      expect(stuck?.state).toBe("Split")
      expect(now()).toBeLessThan(100)
      const late = () => Effect.andThen(real(Effect.sleep(9_000)), Effect.die("late"))
      const { exit } = yield* real(Testing.run(patient, undefined, { stubs: { Split: late }, patience: "10 seconds" }))
      expect(exit).toMatchObject({ _tag: "Failure" })
    }).pipe(Effect.provide(delivered))
  )

  // Each run waits for a stub that never returns, or for a signal that is never sent.
  it.effect("a run is reported as stuck almost immediately if nothing can wake it", () =>
    Effect.gen(function* () {
      const { now, real } = inRealTime()
      const hangs = [
        Testing.run(patient, undefined),
        Testing.run(patient, undefined, { stubs: { Split: Effect.never } }),
        Testing.run(patient, undefined, { stubs: { Split: Testing.branches(Split, { one: Effect.never }) } }),
        Testing.run(patient, undefined, { stubs: { Each: Testing.items(Each, Effect.never) } }),
        Testing.run(patient, undefined, { from: { Call: undefined } }).pipe(
          Effect.provide(Testing.layer(Delivery, Effect.never))
        )
      ]
      for (const hang of hangs) {
        const begin = now()
        expect((yield* real(hang)).stuck?.reason).toBe("hangs")
        expect(now() - begin).toBeLessThan(20)
      }
    }).pipe(Effect.provide(delivered))
  )

  it.effect("a stub that awaits a Promise is not reported as stuck", () =>
    Effect.gen(function* () {
      const stub = ({ to }: Workflow.Context<typeof Patient, "Split">) => Effect.promise(async () => to.Each())
      const { path } = yield* Testing.run(patient, undefined, { stubs: { Split: stub } })
      expect(path).toEqual(["Split", "Each", "Wait"])
    }).pipe(Effect.provide(delivered))
  )
})

describe("overlong and looping runs in `Testing.run`", () => {
  const asking = patientWith({
    Split: Patient.poll(
      "Split",
      ({ attempt, pending, to }) => (attempt > 1 ? to.Split() : attempt > 2 ? to.Each() : pending),
      {
        schedule: Schedule.spaced("1 day")
      }
    ).catch(({ to }) => to.Each())
  })

  it.effect("by default, a run is stopped after 30 days of virtual time", () =>
    Effect.gen(function* () {
      const { duration, events, stuck } = yield* Testing.run(asking, undefined)
      expect(stuck).toEqual({
        reason: "limit",
        state: "Split",
        detail: "in state 'Split', it waits for the result of its poll"
      })
      expect(duration).toEqual(Duration.days(30))
      expect(events.filter(({ _tag }) => _tag === "Waiting").length).toBe(31)
    }).pipe(Effect.provide(delivered))
  )

  // A run that ends exactly at the limit is not stopped.
  it.effect("a run is stopped only if it lasts longer than the `limit` option", () =>
    Effect.gen(function* () {
      const signals = [{ at: "2 hours", signal: "Stop" }] as const
      const stopped = yield* Testing.run(patient, undefined, { signals, limit: "119 minutes" })
      expect(stopped.stuck).toMatchObject({ reason: "limit", state: "Wait" })
      expect(stopped.duration).toEqual(Duration.minutes(119))
      const ended = yield* Testing.run(patient, undefined, { signals, limit: "2 hours" })
      expect(ended.outcome).toEqual({ _tag: "Done", payload: undefined })
    }).pipe(Effect.provide(delivered))
  )

  it.effect("a run is reported as looping after 10,000 consecutive transitions with no wait", () =>
    Effect.gen(function* () {
      const { duration, events, exit, stuck } = yield* Testing.run(patient, undefined, {
        stubs: { Split: ({ to }) => to.Split() }
      })
      expect(stuck).toEqual({
        reason: "loops",
        state: "Split",
        detail: "it takes transitions without end, and never waits"
      })
      expect([exit, duration]).toEqual([undefined, Duration.zero])
      expect(events.filter(({ _tag }) => _tag === "TransitionTaken").length).toBe(10_000)
    }).pipe(Effect.provide(delivered))
  )

  it.effect("a delay resets the count of transitions that is used to detect an endless loop", () =>
    Effect.gen(function* () {
      let visits = 0
      const { stuck } = yield* Testing.run(patient, undefined, {
        stubs: {
          Split: ({ to }) => (++visits < 12_000 ? (visits === 6_000 ? to.Split.after(1) : to.Split()) : to.Each())
        }
      })
      expect(stuck).toMatchObject({ reason: "hangs", state: "Wait" })
    }).pipe(Effect.provide(delivered))
  )
})

describe("cleaning up a stuck run", () => {
  it.effect(
    "`Testing.run` rolls back a run that exceeds its time limit, but leaves the rollback out of the returned report",
    () =>
      Effect.gen(function* () {
        const { done, layer, note } = openShop({
          refund: (receipt) => Effect.delay(note(`late refund ${receipt}`), "1 day")
        })
        const { compensations, duration, stuck } = yield* Testing.run(checkout, order, { limit: "1 hour" }).pipe(
          Effect.provide(layer)
        )
        expect(stuck?.reason).toBe("limit")
        // The report ends where the run was stopped.
        expect(compensations).toEqual([])
        expect(duration).toEqual(Duration.hours(1))
        expect(done).toContain("late refund r-1")
      })
  )

  it.effect("`Testing.run` still returns a report if the stuck run cannot be interrupted", () =>
    Effect.gen(function* () {
      const stubborn = Effect.uninterruptible(Effect.never)
      const { stuck } = yield* Testing.run(patient, undefined, { stubs: { Split: stubborn } })
      expect(stuck?.reason).toBe("hangs")
    }).pipe(Effect.provide(Layer.merge(delivered, Layer.empty)))
  )
})

it.effect("when a run exceeds the virtual time limit, `assertReport` suggests raising `limit`", () => {
  class Loan extends Workflow.define("Loan").state("Out", Schema.Void, ["Overdue"]).exit("Overdue").start("Out") {}
  const loan = Loan.implement({ Out: ({ to }) => to.Overdue.after("6 weeks") })
  return Effect.map(Testing.run(loan, undefined), (report) =>
    expect(() => Testing.assertReport(report, { outcome: "Overdue" })).toThrow("raise the test's `limit`")
  )
})
