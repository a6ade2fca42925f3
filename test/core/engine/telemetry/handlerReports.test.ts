/** What a run in memory tells the test kit, its handle and the log about its handlers. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import { observerLayer } from "../../../../src/core/engine/telemetry/observers.ts"
import { type LooseHandler, untyped } from "../../../support/loose.ts"

class Job extends Workflow.define("Job")
  .signal("Go")
  .state("Work", Schema.Boolean, ["Work", "Done"])
  .exit("Done")
  .start("Work") {}

type Context = Pick<Workflow.Context<typeof Job, "Work">, "to">

const done = ({ to }: Context) => to.Done()
const busy = Job.task("Work", () => Effect.never)

/** These tests build handlers of many types, which need not go to both targets. */
const jobOf = (Work: unknown) =>
  untyped<Workflow.Workflow<typeof Job, unknown, never>>(Job.implement(untyped<never>({ Work })))

describe("a call of a signal or timer handler is reported, unless it is interrupted", () => {
  const endings = {
    stays: <S>({ stay }: { readonly stay: () => S }) => stay(),
    leaves: done,
    fails: () => Effect.fail("down"),
    hangs: () => Effect.never
  }
  const all = ["stays true", "leaves false", "fails false"]

  it.effect.each<readonly [string, (handler: typeof done) => unknown, string, ReadonlyArray<string>]>([
    ["`.on`", (Go) => busy.on({ Go }), "Go", all],
    ["`.remind`", (handler) => untyped<LooseHandler>(busy).remind("nudge", 1000, handler), "1s", all],
    ["`.after`", (handler) => busy.after(1000, handler), "1s", ["stays false", "leaves false", "fails false"]],
    ["a wait's signal", (Go) => Job.wait("Work", { Go }), "Go in wait", all],
    // The transition already shows that the only timer has fired, and a failure is reported as a failed attempt.
    ["a wait's only timer", (handler) => Job.wait("Work", {}).after(1000, handler), "1s", []],
    [
      "a wait's first timer",
      (handler) => Job.wait("Work", {}).after(1000, handler).after("1 day", done, { name: "second" }),
      "1s",
      ["leaves false"]
    ]
  ])("%s", ([, make, name, expected]) =>
    Effect.gen(function* () {
      const reports: Array<string> = []
      for (const [ending, handler] of Object.entries(endings)) {
        const add = (suffix: string) => (call: { signal?: string; after?: string; stays: boolean }) =>
          void reports.push(`${call.signal ?? call.after}${suffix}: ${ending} ${call.stays}`)
        const observer = Object.assign(() => {}, { heard: add(""), heardInWait: add(" in wait") })
        const services = yield* Layer.build(Layer.merge(observerLayer(Effect.succeed(observer)), Logger.layer([])))
        const run = yield* Effect.provide(jobOf(make(untyped(handler))).fork(true), services)
        yield* Effect.all([run.signal("Go"), TestClock.adjust(2000), run.interrupt])
      }
      expect(reports).toEqual(expected.map((report) => `${name}: ${report}`))
    })
  )
})

describe("a run is shown as waiting during a delay, and as running from its end", () => {
  const looping = Job.task("Work", ({ payload, to }) =>
    payload ? Effect.succeed(to.Work.after(1000, false)) : Effect.never
  )

  it.effect.each([
    ["`.on`", looping.on({ Go: done })],
    ["a running timer", looping.remind("nudge", 100, ({ stay }) => stay(), { since: "first" })]
  ] as const)("the state has %s", ([, Work]) =>
    Effect.gen(function* () {
      const { snapshot } = yield* jobOf(Work).fork(true)
      const during = yield* Effect.andThen(TestClock.adjust(500), snapshot)
      const after = yield* Effect.andThen(TestClock.adjust(1000), snapshot)
      expect([during.status, during.wakeAt?.epochMilliseconds]).toEqual(["waiting", 1000])
      expect([after.status, after.since.epochMilliseconds]).toEqual(["running", 1000])
    })
  )
})

it.effect("a run is still running while one of its branches waits to be retried", () =>
  Effect.gen(function* () {
    const Work = Job.split("Work", { down: () => Effect.fail("down"), busy: () => Effect.never })
      .policy({ down: (branch) => branch.retry({ times: 1, delay: "1 hour" }) })
      .join(Join.all, done)
    const { snapshot } = yield* jobOf(Work).fork(true)
    expect((yield* Effect.andThen(TestClock.adjust(500), snapshot)).status).toBe("running")
  })
)

it.effect("a run that fails at the instant at which it began gets a new snapshot", () =>
  Effect.gen(function* () {
    const run = yield* jobOf(() => Effect.andThen(Effect.yieldNow, Effect.fail("down"))).fork(true)
    const before = yield* run.snapshot
    yield* run.await
    expect([before.status, (yield* run.snapshot).status]).toEqual(["running", "failed"])
  })
)

it.effect.each([true, false])("a forked run's failure is logged unless it is awaited (awaited: %s)", (isAwaited) => {
  const logs: Array<string> = []
  return Effect.gen(function* () {
    const run = yield* jobOf(() => Effect.delay(Effect.fail("down"), 100)).fork(true)
    if (isAwaited) yield* Effect.forkChild(run.await)
    yield* TestClock.adjust(1000)
    expect(logs).toEqual(isAwaited ? [] : ["Forked run failed, and no fiber awaits its result"])
  }).pipe(Effect.provide(Logger.layer([Logger.make(({ message }) => logs.push(String(message)))])))
})

it.effect.each([
  ["until the end", 1000, []],
  ["only for a while", 10, ["Forked run failed, and no fiber awaits its result"]]
] as const)("a fiber that begins to await an interrupted run counts while it waits (%s)", ([, patience, expected]) => {
  const logs: Array<string> = []
  return Effect.gen(function* () {
    const failing = Effect.ensuring(Effect.fail("down"), Effect.sleep(100))
    const run = yield* jobOf(() => failing).fork(true)
    yield* Effect.forkChild(run.interrupt, { startImmediately: true })
    yield* Effect.forkChild(Effect.timeoutOption(run.await, patience))
    yield* TestClock.adjust(1000)
    expect(logs).toEqual(expected)
  }).pipe(Effect.provide(Logger.layer([Logger.make(({ message }) => logs.push(String(message)))])))
})

it.effect("two parents with the same id can call the same child at the same time", () =>
  Effect.gen(function* () {
    const parentOf = (name: string) => {
      const Parent = Workflow.define(name).state("Call", Schema.Void, ["Done"]).exit("Done").start("Call")
      return Parent.implement({ Call: Workflow.call(Job, () => true, { Done: ({ to }) => to.Done() }) })
    }
    const ids = new Set<string>()
    const Work = Job.task("Work", ({ run, to }) => Effect.delay(Effect.succeed(ids.add(run.id) && to.Done()), 1000))
    const runs = Effect.forEach(["One", "Two"], (name) => parentOf(name).run(undefined, { id: "same" }), {
      concurrency: 2
    })
    const fiber = yield* Effect.forkChild(
      Effect.provide(runs, Workflow.layer(untyped<Workflow.Workflow<typeof Job, never, never>>(jobOf(Work))))
    )
    yield* TestClock.adjust(1000)
    expect(yield* Fiber.join(fiber)).toMatchObject([{ _tag: "Done" }, { _tag: "Done" }])
    expect(ids.size).toBe(2)
  })
)

it.effect("signals with an empty `id` are not taken for repeats", () =>
  Effect.gen(function* () {
    let calls = 0
    const job = jobOf(Job.wait("Work", { Go: ({ stay, to }) => (++calls < 2 ? stay() : to.Done()) }))
    const run = yield* job.fork(true, { id: "j" })
    const send = job.signal("j", "Go", undefined, { id: "" })
    yield* Effect.all([send, send, TestClock.adjust(1)])
    expect((yield* run.snapshot).status).toBe("done")
  })
)
