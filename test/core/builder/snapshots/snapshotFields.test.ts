/** Each field of an in-memory run's snapshot is right, and a change of any one of them gives a new snapshot. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Queue, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import type { Handler } from "sluice/types"

class Job extends Workflow.define("Job")
  .store({ lines: Workflow.type<Array<number>>(), note: Schema.String }, { lines: [] })
  .event("Progress", Schema.Int, { keep: true })
  .event("Log", Schema.String)
  .signals({ A: {}, B: {}, C: {} })
  .state("Work", Schema.Int, ["Work", "Done"])
  .exit("Done")
  .start("Work") {}

const fieldsOf = ({ attempt, seq, since, status, waitsFor, wakeAt }: Workflow.Snapshot<typeof Job>) => ({
  seq,
  status,
  attempt,
  since: since.epochMilliseconds,
  wakeAt: wakeAt?.epochMilliseconds,
  waitsFor: waitsFor.join()
})

type Fields = ReturnType<typeof fieldsOf>
type Context = Pick<Workflow.Context<typeof Job, "Work">, "to">
type Work = Handler<typeof Job, "Work", "Work" | "Done", unknown, never>

const [again, done] = [({ to }: Context) => to.Work(2), ({ to }: Context) => to.Done()]

/** Starts a run at the second 1. `next` waits until the test calls `proceed`. */
const start = (make: (next: Effect.Effect<void>) => Work) =>
  Effect.gen(function* () {
    yield* TestClock.adjust(1000)
    const gate = yield* Queue.unbounded<void>()
    const job = Job.implement({ Work: make(Queue.take(gate)) })
    const run = yield* job.fork(1)
    const shown: Array<Workflow.Snapshot<typeof Job>> = []
    yield* Effect.forkChild(Stream.runForEach(run.changes, (snapshot) => Effect.sync(() => shown.push(snapshot))))
    const after = (action: Effect.Effect<unknown, unknown>) =>
      Effect.map(Effect.andThen(action, TestClock.adjust(0)), () => shown.at(-1)!)
    return { run, after, proceed: Queue.offer(gate, undefined), first: yield* after(Effect.void) }
  })

/** No test sends `C`. The type of its handler covers both targets, so that the other handlers need not. */
const withTargets = { C: (context: Context): ReturnType<typeof again | typeof done> => done(context) }

describe("`changes` emits a snapshot in which only one field differs", () => {
  it.effect.each<readonly [Partial<Fields>, "proceed" | "signal" | "signal later", Parameters<typeof start>[0]]>([
    [{ seq: 1 }, "proceed", (next) => Job.task("Work", (context) => Effect.as(next, again(context))).on(withTargets)],
    [
      { attempt: 2 },
      "proceed",
      (next) =>
        Job.task("Work", () => Effect.andThen(next, Effect.fail("down")))
          .retry({ times: 1, delay: 0 })
          .on(withTargets)
    ],
    [{ since: 1500 }, "signal later", () => Job.wait("Work", { A: ({ stay }) => stay(), ...withTargets })],
    [
      { waitsFor: "B,C" },
      "signal",
      () =>
        Job.split("Work", { a: Workflow.signal("A"), b: Workflow.signal("B") })
          .join(Join.all, done)
          .on(withTargets)
    ],
    [
      { waitsFor: "B,C" },
      "signal",
      () =>
        Job.split("Work", { a: Workflow.signal("A"), b: Workflow.signal("B") }, { concurrency: 1 })
          .join(Join.all, done)
          .on(withTargets)
    ],
    [
      { waitsFor: "A,B" },
      "proceed",
      (next) =>
        Job.split(
          "Work",
          { a: Workflow.signal("A"), busy: () => Effect.never, brief: () => next, b: Workflow.signal("B") },
          { concurrency: 3 }
        ).join(Join.all, withTargets.C)
    ]
  ])("%j", ([changed, action, make]) =>
    Effect.gen(function* () {
      const { after, first, proceed, run } = yield* start(make)
      if (action === "signal later") yield* TestClock.adjust(500)
      const second = yield* after(action === "proceed" ? proceed : run.signal("A"))
      expect(fieldsOf(second)).toEqual({ ...fieldsOf(first), ...changed })
    })
  )
})

it.effect("`since` and `attempt` follow a run through a retry, a compensation, a delay and its end", () =>
  Effect.gen(function* () {
    const { after, first, run } = yield* start(() =>
      Job.task("Work", ({ attempt, payload, to }) => {
        if (payload === 2) return Effect.delay(Effect.succeed(to.Work(3)), 100)
        if (payload === 3) return Effect.never
        return Effect.delay(attempt === 1 ? Effect.fail("down") : Effect.succeed(to.Work.after(100, 2)), 100)
      })
        .undo(({ result }) => result === undefined && Effect.sleep(100), { grace: 0 })
        .retry({ times: 1, delay: 0 })
        .on(withTargets)
    )
    const seen = [first]
    for (let step = 0; step < 5; step++) seen.push(yield* after(TestClock.adjust(100)))
    seen.push(yield* after(Effect.forkChild(run.interrupt)), yield* after(TestClock.adjust(100)))
    expect(
      seen.map(({ attempt, payload, since, status, waitsFor }) =>
        [status, since.epochMilliseconds, payload, attempt, ...waitsFor].join(" ")
      )
    ).toEqual([
      "running 1000 1 1 C",
      "undoing 1100 1 1",
      "running 1200 1 2 C",
      "waiting 1300 2 1 C",
      "running 1400 2 1 C",
      "running 1500 3 1 C",
      "undoing 1500 3 1",
      "cancelled 1600 3 1"
    ])
    expect(new Set(seen.map(({ startedAt }) => startedAt.epochMilliseconds))).toEqual(new Set([1000]))
  })
)

it.effect("a delayed transition shows attempt 1, and a failed run keeps its last attempt and waits for nothing", () =>
  Effect.gen(function* () {
    const { after, first } = yield* start(() =>
      Job.task("Work", ({ attempt, payload, to }) => {
        if (payload === 3) return Effect.succeed(to.Done())
        return payload === 2 || attempt === 1 ? Effect.fail("down") : Effect.succeed(to.Work.after(100, 2))
      }).retry({ times: 1, delay: 0 })
    )
    expect(fieldsOf(first)).toMatchObject({ status: "waiting", seq: 1, attempt: 1, wakeAt: 1100 })
    const last = yield* after(TestClock.adjust(100))
    expect(fieldsOf(last)).toEqual({ status: "failed", seq: 1, attempt: 2, since: 1100, waitsFor: "" })
  })
)

it.effect("a run that is cancelled while it waits is no longer shown as waiting", () =>
  Effect.gen(function* () {
    const { after, run } = yield* start(() => Job.wait("Work", withTargets).after(5000, done))
    const last = yield* after(Effect.andThen(TestClock.adjust(100), run.interrupt))
    expect(fieldsOf(last)).toEqual({ status: "cancelled", seq: 0, attempt: 1, since: 1100, waitsFor: "" })
  })
)

it.effect.each<readonly [string, Parameters<typeof start>[0]]>([
  ["a delay", () => Job.task("Work", ({ to }) => to.Work.after(5000, 2)).on(withTargets)],
  ["a delay before an exit", () => Job.task("Work", ({ to }) => to.Done.after(5000)).on(withTargets)],
  [
    "the delay of a retry",
    () =>
      Job.task("Work", () => Effect.fail("down"))
        .retry({ times: 1, delay: 5000 })
        .on(withTargets)
  ]
])("a run that is cancelled during %s is shown as cancelled, with no time to wake up", ([, make]) =>
  Effect.gen(function* () {
    const { after, first, run } = yield* start(make)
    expect(fieldsOf(first)).toMatchObject({ status: "waiting", wakeAt: expect.any(Number) })
    const last = yield* after(Effect.andThen(TestClock.adjust(100), run.interrupt))
    expect(fieldsOf(last)).toMatchObject({ status: "cancelled", since: 1100, wakeAt: undefined, waitsFor: "" })
  })
)

it.effect("a run that fails before its first state, because its id is in use, shows its input as the payload", () =>
  Effect.gen(function* () {
    const job = Job.implement({ Work: Job.wait("Work", withTargets) })
    yield* job.fork(1, { id: "j" })
    const second = yield* job.fork(2, { id: "j" })
    expect(yield* Effect.andThen(second.await, second.snapshot)).toMatchObject({
      status: "failed",
      state: "Work",
      input: 2,
      payload: 2
    })
  })
)

it.effect("`events` has only the events that are declared with `keep`", () =>
  Effect.gen(function* () {
    const { first } = yield* start(() =>
      Job.task("Work", ({ emit }) => Effect.andThen(Effect.all([emit.Progress(5), emit.Log("x")]), Effect.never)).on(
        withTargets
      )
    )
    expect(first.events).toEqual({ Progress: 5 })
  })
)

it.effect("a task's removal of a store key is emitted, although the run has no event for it", () =>
  Effect.gen(function* () {
    const { after, first, proceed } = yield* start((next) =>
      Job.task("Work", ({ store }) =>
        Effect.andThen(Effect.all([store.set("note", "a"), next, store.remove("note")]), Effect.never)
      ).on(withTargets)
    )
    expect([first.store, (yield* after(proceed)).store]).toEqual([{ lines: [], note: "a" }, { lines: [] }])
  })
)

it.effect("a list that is lengthened in place gives a new snapshot", () =>
  Effect.gen(function* () {
    const lines: Array<number> = []
    const { first, run } = yield* start(() =>
      Job.task("Work", ({ store }) => Effect.andThen(store.set("lines", lines), Effect.never)).on(withTargets)
    )
    expect(yield* run.snapshot).toBe(first)
    lines.push(1)
    expect(yield* run.snapshot).not.toBe(first)
  })
)

it.effect("a long list that is appended to is a getter, and every other store value is an ordinary property", () =>
  Effect.gen(function* () {
    const { after, first, proceed } = yield* start((next) =>
      Job.task("Work", function* ({ store }) {
        yield* store.set("note", "a".repeat(200))
        yield* store.append("lines", ...Array(100).keys())
        yield* Effect.andThen(next, store.append("lines", 100))
        yield* Effect.andThen(next, store.set("lines", [...Array(200).keys()]))
        return yield* Effect.never
      }).on(withTargets)
    )
    const describeProperty = (store: object, key: string) => {
      const { value: _, get, ...flags } = Object.getOwnPropertyDescriptor(store, key)!
      return { isGetter: get !== undefined, ...flags }
    }
    const plain = { isGetter: false, enumerable: true, configurable: true, writable: true }
    const getter = { isGetter: true, enumerable: true, configurable: true }
    const snapshots = [first, yield* after(proceed), yield* after(proceed)]
    expect(snapshots.map(({ store }) => describeProperty(store, "lines"))).toEqual([plain, getter, plain])
    expect(describeProperty(first.store, "note")).toEqual(plain)
  })
)
