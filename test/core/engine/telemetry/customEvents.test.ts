/**
 * Tests custom events: which functions can emit them, who receives them, and how they appear in reports and timelines.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Schedule, Schema, Stream } from "effect"
import { HttpRouter, HttpServerRequest, HttpServerResponse } from "effect/http"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Observer from "sluice/observer"
import * as Testing from "sluice/testing"
import * as Timeline from "sluice/timeline"
import type { Handler } from "sluice/types"
import { eventsOf, told } from "../../../support/events.ts"
import { failAfter, settle, succeedAfter } from "../../../support/runs.ts"
import { problemsOf } from "../../../support/wellFormed.ts"

class Writer extends Workflow.define("Writer")
  .event("Token", Schema.String)
  .event("Pause", Schema.Void)
  .signal("Go", Schema.String)
  .state("Write", Schema.String, ["Check"])
  .state("Check", Schema.String, ["Done"])
  .exit("Done", Schema.String)
  .start("Write") {}

const Check = ({ payload, to }: Workflow.Context<typeof Writer, "Check">) => to.Done(payload)

/** Streams the text one word at a time, taking 10 milliseconds for each. */
const write = (text: string) => Stream.tap(Stream.fromIterable(text.split(" ")), () => Effect.sleep(10))

const writer = Writer.implement({
  Write: ({ emit, payload, to }) => write(payload).pipe(Stream.tap(emit.Token), Stream.mkString, Effect.map(to.Check)),
  *Check({ emit, payload, to }) {
    yield* emit.Pause()
    return to.Done(payload)
  }
})

/** Returns the custom events that are emitted while an Effect runs. */
const emitted = <A, E, R>(run: Effect.Effect<A, E, R>) =>
  Effect.map(eventsOf(run), (events) => {
    expect(problemsOf(events)).toEqual([])
    return events.filter(({ _tag }) => _tag === "Emitted").map(told)
  })

it.effect("a custom event records the time, state and attempt in which the handler emitted it", () =>
  Effect.gen(function* () {
    expect(yield* emitted(writer.run("a b", { id: "w" }))).toEqual([
      '10 Write Emitted Token with "a" in attempt 1',
      '20 Write Emitted Token with "b" in attempt 1',
      "20 Check Emitted Pause with nothing in attempt 1"
    ])
  })
)

it.effect("every kind of handler can emit custom events", () =>
  Effect.gen(function* () {
    const tokens = <E, R>(Write: Handler<typeof Writer, "Write", "Check", E, R>) =>
      Effect.map(emitted(Writer.implement({ Write, Check }).run("x")), (all) =>
        all.map((text) => text.replace(/^.*Token with "(.*)" in attempt/, "$1"))
      )
    const split = Writer.split("Write", { a: ({ emit }) => emit.Token("a"), b: ({ emit }) => emit.Token("b") })
    const forEach = Writer.forEach(
      "Write",
      () => [1, 2],
      ({ emit, index }) => emit.Token(`item ${index}`)
    )
    const failing = Writer.task("Write", ({ attempt, emit }) =>
      Effect.andThen(emit.Token(`try ${attempt}`), failAfter(10, "bad"))
    )
    const says = ({ emit, to }: Workflow.Context<typeof Writer, "Write">) => Effect.as(emit.Token("says"), to.Check(""))
    expect(yield* tokens(split.join(Join.all, says))).toEqual(["a 1", "b 1", "says 1"])
    expect(yield* tokens(forEach.join(Join.all, says))).toEqual(["item 0 1", "item 1 1", "says 1"])
    expect(yield* tokens(failing.retry({ times: 1 }).catch(says))).toEqual(["try 1 1", "try 2 2", "says 2"])
    expect(yield* tokens(Writer.poll("Write", says, { schedule: Schedule.spaced(10) }))).toEqual(["says 1"])
    expect(yield* tokens(Writer.wait("Write", {}).after(10, says))).toEqual(["says 1"])
  })
)

it.effect("a run that emits custom events completes normally when there is no observer", () =>
  Effect.gen(function* () {
    const fiber = yield* Effect.forkChild(writer.run("a b"))
    yield* TestClock.adjust(20)
    expect(yield* Fiber.join(fiber)).toEqual({ _tag: "Done", payload: "ab" })
  })
)

it.effect("a custom event is dropped if it is emitted after its step or its run has ended", () =>
  Effect.gen(function* () {
    const late = Writer.implement({
      Write: ({ emit, to }) =>
        Effect.forEach([10, 30], (delay) => Effect.forkDetach(Effect.delay(emit.Token("late"), delay))).pipe(
          Effect.as(to.Check("x"))
        ),
      Check: ({ payload, to }) => succeedAfter(20, to.Done(payload))
    })
    const handle = yield* late.fork("x", { events: true })
    yield* TestClock.adjust(100)
    const events = yield* Stream.runCollect(handle.events)
    expect(events.at(-1)?._tag).toBe("RunFinished")
    expect(events.filter(({ _tag }) => _tag === "Emitted")).toEqual([])
  })
)

it.effect("an observer of one workflow ignores custom events from a different workflow that has the same name", () =>
  Effect.gen(function* () {
    class Namesake extends Workflow.define("Writer")
      .event("Token", Schema.String)
      .state("Write", Schema.String, ["Done"])
      .exit("Done", Schema.String)
      .start("Write") {}
    const other = Namesake.implement({ Write: ({ emit, to }) => Effect.as(emit.Token("other"), to.Done("")) })
    const seen: Array<string> = []
    const watching = Observer.of(Writer, (event) =>
      Effect.sync(() => {
        if (event._tag === "Emitted" && event.event === "Token") seen.push(event.payload)
      })
    )
    yield* settle(Effect.provide(Effect.andThen(other.run("x"), writer.run("a b")), watching))
    expect(seen).toEqual(["a", "b"])
  })
)

it.effect("a run's custom events can be streamed as the body of an HTTP response", () =>
  Effect.gen(function* () {
    const atOnce = Writer.implement({
      Write: ({ emit, payload, to }) => Effect.as(Effect.forEach(payload.split(" "), emit.Token), to.Check(payload)),
      Check
    })
    const answers = HttpRouter.add(
      "POST",
      "/answers",
      Effect.gen(function* () {
        const question = yield* HttpServerRequest.HttpServerRequest.use((request) => request.text)
        const { events } = yield* atOnce.fork(question, { events: true })
        const tokens = events.pipe(
          Stream.filter((event) => event._tag === "Emitted" && event.event === "Token"),
          Stream.map(({ payload }) => `${payload}\n`)
        )
        return HttpServerResponse.stream(Stream.encodeText(tokens))
      })
    )
    const { dispose, handler } = HttpRouter.toWebHandler(answers, { disableLogger: true })
    const response = yield* Effect.promise(() =>
      handler(new Request("http://x/answers", { method: "POST", body: "a b" }))
    )
    expect(yield* Effect.promise(() => response.text())).toBe("a\nb\n")
    yield* Effect.promise(dispose)
  })
)

it("custom events appear in test reports and are counted in the timeline", async () => {
  const report = await Effect.runPromise(Testing.run(writer, "a b c"))
  Testing.assertReport(report, {
    events: [
      { _tag: "Emitted", event: "Token", payload: "a" },
      { _tag: "Emitted", event: "Token", payload: "c" }
    ]
  })
  expect(Timeline.text(report.events)).toMatch(/Write .* → Check, 3 × Token\n +Check .* → Done, Pause\n/)
})

it.effect("an event is dropped if it is emitted after the run has failed in the emitting state", () =>
  Effect.gen(function* () {
    const late: Array<Effect.Effect<void>> = []
    const failing = Writer.implement({
      *Write({ emit, to }) {
        yield* emit.Token("in time")
        late.push(emit.Token("late"))
        return yield* Effect.as(Effect.fail("down"), to.Check(""))
      },
      Check
    })
    const events = yield* eventsOf(Effect.andThen(Effect.exit(failing.run("")), () => late[0]!))
    expect(events.filter(({ _tag }) => _tag === "Emitted")).toMatchObject([{ payload: "in time" }])
    expect(events.at(-1)?._tag).toBe("RunFinished")
  })
)
