/** What a run creates only on demand must behave like plain data that was there from the start. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Option, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"

class Door extends Workflow.define("Door")
  .signal("Push")
  .state("Shut", Schema.Void, ["Open"])
  .exit("Open")
  .start("Shut") {}

const door = Door.implement({ Shut: Door.wait("Shut", { Push: ({ to }) => to.Open() }) })

it.effect("a handle can be spread, and its members keep their identity", () =>
  Effect.gen(function* () {
    const run = yield* door.fork(undefined, { events: true })
    const copy = { ...run }
    for (const key of [
      "id",
      "fiber",
      "await",
      "state",
      "snapshot",
      "changes",
      "events",
      "signal",
      "interrupt"
    ] as const) {
      expect(copy[key], key).toBeDefined()
      expect(copy[key], key).toBe(run[key])
    }
  })
)

it.effect("a handle that was forked without `events` can be spread, and reading its events throws", () =>
  Effect.gen(function* () {
    for (const run of [yield* door.fork(), yield* door.fork(undefined, { events: false })]) {
      expect(
        Object.keys({ ...run })
          .sort()
          .join(" ")
      ).toBe("await changes fiber id interrupt signal snapshot state")
      // @ts-expect-error: JavaScript has no such check.
      expect(() => run.events).toThrow("start the run with `fork(input, { events: true })`")
    }
  })
)

it.effect("a handle can be destructured and assigned to, and its streams can be read after the run", () =>
  Effect.gen(function* () {
    const run = yield* door.fork(undefined, { events: true })
    const { signal, snapshot } = run
    expect((yield* snapshot).status).toBe("waiting")
    yield* Effect.andThen(signal("Push"), run.await)
    Object.assign(run, { events: Stream.filter(run.events, ({ _tag }) => _tag !== "AttemptStarted") })
    const tags = (yield* Stream.runCollect(run.events)).map(({ _tag }) => _tag)
    expect(tags).toEqual(["RunStarted", "StateEntered", "Waiting", "Signalled", "TransitionTaken", "RunFinished"])
    expect(yield* Stream.runCollect(run.changes)).toMatchObject([{ status: "done" }])
  })
)

class Light extends Workflow.define("Light")
  .signal("Toggle")
  .signal("Stop", Schema.String)
  .state("Off", Schema.Number, ["On"])
  .state("On", Schema.Number, ["Off", "Stopped"])
  .exit("Stopped", Schema.String)
  .start("Off") {}

it.effect("events that are read late are plain objects, with the time at which they happened and no spare keys", () =>
  Effect.gen(function* () {
    const run = yield* Light.implement({
      Off: Light.wait("Off", { Toggle: ({ payload, to }) => to.On(payload + 1) }),
      On: Light.wait("On", { Toggle: ({ payload, to }) => to.Off(payload) })
        .after("30 seconds", ({ payload, to }) => to.Off(payload))
        .on({ Stop: ({ signal, to }) => to.Stopped(signal) })
    }).fork(0, { id: "a", events: true })
    yield* Effect.andThen(TestClock.adjust(5), run.signal("Toggle"))
    yield* Effect.andThen(TestClock.adjust(5), run.signal("Stop", "now"))
    yield* Effect.andThen(run.await, TestClock.adjust(5))
    const at = (time: number, state: string) => ({ workflow: "Light", runId: "a", time, state })
    expect((yield* Stream.runCollect(run.events)).slice(0, -1)).toStrictEqual([
      { _tag: "RunStarted", input: 0, ...at(0, "Off") },
      { _tag: "StateEntered", payload: 0, ...at(0, "Off") },
      { _tag: "AttemptStarted", attempt: 1, ...at(0, "Off") },
      { _tag: "Waiting", for: "signal", signals: ["Toggle"], attempt: 1, ...at(0, "Off") },
      { _tag: "Signalled", signal: "Toggle", payload: undefined, ...at(5, "Off") },
      { _tag: "TransitionTaken", target: "On", payload: 1, duration: 5, attempt: 1, ...at(5, "Off") },
      { _tag: "StateEntered", payload: 1, ...at(5, "On") },
      { _tag: "AttemptStarted", attempt: 1, ...at(5, "On") },
      { _tag: "Waiting", for: "signal", signals: ["Toggle"], until: 30_005, attempt: 1, ...at(5, "On") },
      { _tag: "Signalled", signal: "Stop", payload: "now", ...at(10, "On") },
      { _tag: "AttemptInterrupted", duration: 5, attempt: 1, ...at(10, "On") },
      {
        _tag: "TransitionTaken",
        target: "Stopped",
        payload: "now",
        duration: 5,
        by: "on Stop",
        attempt: 1,
        ...at(10, "On")
      }
    ])
  })
)

class Counter extends Workflow.define("Counter")
  .signals({ Add: {}, Spoil: {} })
  .store({ total: Schema.Number })
  .state("Counting", Schema.Number, ["Done"])
  .exit("Done", Schema.Unknown)
  .start("Counting") {}

const counting = Counter.task("Counting", () => Effect.never).on({
  Add: function* ({ stay, store }) {
    yield* store.set("total", Option.getOrElse(yield* store.getOption("total"), () => 0) + 1)
    return stay()
  },
  Spoil: ({ store }) => Effect.andThen(store.set("total", -1), Effect.fail("spoilt"))
})

it.effect("a store and signal ids work if an `.on` handler is the first to use them", () =>
  Effect.gen(function* () {
    const counter = Counter.implement({
      Counting: counting.catch(({ store, to }) => Effect.map(store.get("total"), (total) => to.Done(total)))
    })
    const run = yield* counter.fork(7, { id: "c" })
    const totals = yield* Effect.forkChild(Stream.runCollect(Stream.map(run.changes, ({ store }) => store.total)))
    for (const id of ["one", "one", "two"])
      yield* Effect.andThen(TestClock.adjust(1), counter.signal("c", "Add", undefined, { id }))
    yield* Effect.andThen(TestClock.adjust(1), run.signal("Spoil"))
    expect((yield* Fiber.join(run.fiber)).payload).toBe(2)
    expect([...new Set(yield* Fiber.join(totals))]).toEqual([undefined, 1, 2])
  })
)

it.effect("a computed deadline gets its whole context, whether it destructures or spreads it", () =>
  Effect.gen(function* () {
    const seen: Array<unknown> = []
    const Counting = counting
      .after(
        ({ attempt, input, payload, run, state }) => seen.push([attempt, input, payload, run.id, state]),
        ({ to }) => to.Done("late")
      )
      .after(
        (context) => seen.push({ ...context }.payload),
        ({ to }) => to.Done("later"),
        { name: "second" }
      )
    yield* Counter.implement({ Counting }).fork(7, { id: "c" })
    expect(seen).toEqual([[1, 7, 7, "c", "Counting"], 7])
  })
)
