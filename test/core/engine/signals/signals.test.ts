/** Tests signals, which are sent to a run from outside, queued until a state waits for them, and handled once. */
import { describe, expect, it } from "@effect/vitest"
import { Array, Context, Effect, Exit, Fiber, Layer, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { RunIdInUse, RunNotFound, RunTimeout, StateTimeout, Workflow, WorkflowDefinitionError } from "sluice"
import { untyped } from "../../../support/loose.ts"
import { Boom, defectsOf, ended, errorOf, isInterrupted, settle, succeedAfter, valueOf } from "../../../support/runs.ts"
import { Timeline } from "../../../support/timeline.ts"

/** Spends 100 milliseconds in `Draft`, and then waits for a signal in `Review`. */
class Request extends Workflow.define("Request")
  .signal("Approval", Schema.Struct({ by: Schema.String }))
  .signal("Withdrawal", Schema.Void)
  .state("Draft", Schema.String, ["Review"])
  .state("Review", Schema.String, ["Approved", "Closed"])
  .exit("Approved", Schema.String)
  .exit("Closed", Schema.String)
  .start("Draft", "Review") {}

const Draft = Request.task("Draft", ({ payload, to }) => succeedAfter(100, to.Review(payload)))

const Review = Request.wait("Review", {
  Approval: ({ payload, signal, to }) => to.Approved(`${payload} by ${signal.by}`),
  Withdrawal: ({ payload, to }) => to.Closed(payload)
})

const request = Request.implement({ Draft, Review })

/** Forks a run and advances the clock until the run is waiting. */
const waiting = (id: string) => Effect.tap(request.fork("plan", { id, events: true }), TestClock.adjust(100))

/** The error for a signal to an unknown run. */
const notFound = (runId: string) => new RunNotFound({ workflow: "Request", runId })

/** The error for a signal sent through the handle of a run that has ended. */
const hasEnded = (runId: string) => new RunNotFound({ workflow: "Request", runId, hasEnded: true })

describe("sending a signal", () => {
  it.effect(
    "a signal's handler receives the payloads of both the signal and the state, and chooses the transition",
    () =>
      Effect.gen(function* () {
        const handle = yield* waiting("a")
        expect(handle.fiber.pollUnsafe()).toBeUndefined()
        expect(yield* handle.state).toBe("Review")
        yield* handle.signal("Approval", { by: "Ada" })
        expect(yield* Fiber.join(handle.fiber)).toEqual({ _tag: "Approved", payload: "plan by Ada" })
      })
  )

  it.effect("a signal with a void schema can be sent without a payload", () =>
    Effect.gen(function* () {
      const handle = yield* waiting("a")
      yield* handle.signal("Withdrawal")
      expect(yield* Fiber.join(handle.fiber)).toEqual({ _tag: "Closed", payload: "plan" })
    })
  )

  it.effect("`signal` works on a run handle, an implemented workflow and a workflow definition", () =>
    Effect.gen(function* () {
      const first = yield* waiting("first")
      yield* first.signal("Approval", { by: "the handle" })
      expect((yield* Fiber.join(first.fiber)).payload).toBe("plan by the handle")

      const second = yield* waiting("second")
      yield* request.signal("second", "Approval", { by: "the workflow" })
      expect((yield* Fiber.join(second.fiber)).payload).toBe("plan by the workflow")

      const behindLayer = Effect.gen(function* () {
        const third = yield* Request.fork("plan", { id: "third" })
        yield* TestClock.adjust(100)
        yield* Request.signal("third", "Approval", { by: "the definition" })
        expect((yield* Fiber.join(third.fiber)).payload).toBe("plan by the definition")
        const fourth = yield* Request.fork("plan", { id: "fourth" })
        yield* TestClock.adjust(100)
        yield* Request.signal("fourth", "Withdrawal")
        expect((yield* Fiber.join(fourth.fiber))._tag).toBe("Closed")
      })
      yield* Effect.provide(behindLayer, Workflow.layer(Request.implement({ Draft, Review })))
    })
  )

  it.effect("a signal reaches a run that was started with `run` rather than `fork`", () =>
    Effect.gen(function* () {
      const run = yield* Effect.forkChild(request.run("plan", { id: "a" }))
      yield* TestClock.adjust(100)
      yield* request.signal("a", "Withdrawal")
      expect((yield* Fiber.join(run))._tag).toBe("Closed")
      const later = yield* Effect.forkChild(request.run("plan", { from: { Review: "plan" }, id: "a" }))
      yield* TestClock.adjust(0)
      yield* request.signal("a", "Withdrawal")
      expect((yield* Fiber.join(later))._tag).toBe("Closed")
    })
  )

  it.effect("a signal can be sent through the handle immediately after `fork` returns", () =>
    Effect.gen(function* () {
      const handle = yield* request.fork("plan")
      yield* handle.signal("Withdrawal")
      yield* TestClock.adjust(100)
      expect((yield* Fiber.join(handle.fiber))._tag).toBe("Closed")
    })
  )

  it.effect("a signal can be sent by run id immediately after `fork` returns", () =>
    Effect.gen(function* () {
      const handle = yield* request.fork("plan", { id: "a" })
      yield* request.signal("a", "Withdrawal")
      yield* TestClock.adjust(100)
      expect((yield* Fiber.join(handle.fiber))._tag).toBe("Closed")
    })
  )

  it.effect("a signal that arrives early is queued until the run starts waiting", () =>
    Effect.gen(function* () {
      const handle = yield* request.fork("plan", { id: "a" })
      yield* TestClock.adjust(50)
      yield* request.signal("a", "Approval", { by: "Ada" })
      expect(yield* handle.state).toBe("Draft")
      yield* TestClock.adjust(50)
      expect(ended(handle.fiber)).toEqual(Exit.succeed({ _tag: "Approved", payload: "plan by Ada" }))
    })
  )

  it.effect("a wait for several signal names handles the queued signal that arrived first", () =>
    Effect.gen(function* () {
      const handle = yield* request.fork("plan")
      yield* handle.signal("Withdrawal")
      yield* handle.signal("Approval", { by: "Ada" })
      yield* TestClock.adjust(100)
      expect(ended(handle.fiber)).toEqual(Exit.succeed({ _tag: "Closed", payload: "plan" }))
    })
  )

  it.effect("a signal reaches only the run that it is addressed to", () =>
    Effect.gen(function* () {
      const first = yield* waiting("first")
      const second = yield* waiting("second")
      yield* request.signal("second", "Approval", { by: "Ada" })
      expect((yield* Fiber.join(second.fiber)).payload).toBe("plan by Ada")
      yield* TestClock.adjust("1 day")
      expect(first.fiber.pollUnsafe()).toBeUndefined()
      yield* first.signal("Approval", { by: "Bob" })
      expect((yield* Fiber.join(first.fiber)).payload).toBe("plan by Bob")
    })
  )

  it.effect("a run can send a signal to itself from one of its handlers", () =>
    Effect.gen(function* () {
      const itself: Workflow.Workflow<typeof Request, RunNotFound, never> = Request.implement({
        *Draft({ payload, run, to }) {
          yield* itself.signal(run.id, "Approval", { by: "itself" })
          return to.Review(payload)
        },
        Review
      })
      expect((yield* valueOf(itself.run("plan"))).payload).toBe("plan by itself")
    })
  )

  it.effect("sending an undeclared signal is a defect for the sender, and does not affect the run", () =>
    Effect.gen(function* () {
      const handle = yield* waiting("a")
      const send = untyped<(id: string, name: string) => Effect.Effect<void, RunNotFound>>(request.signal)
      const [defect] = defectsOf(yield* Effect.exit(send("a", "Typo")))
      expect(defect).toBeInstanceOf(WorkflowDefinitionError)
      expect(defect).toMatchObject({ workflow: "Request", problems: ["'Typo' is not a signal"] })
      yield* handle.signal("Withdrawal")
      expect((yield* Fiber.join(handle.fiber))._tag).toBe("Closed")
    })
  )
})

describe("queued signals", () => {
  /**
   * After 10 milliseconds, collects numbers until it receives `Stop`. Then takes one more number and returns them all
   * in order.
   */
  class Collect extends Workflow.define("Collect")
    .signal("Item", Schema.Number)
    .signal("Stop", Schema.Void)
    .store({ items: Schema.Array(Schema.Number) }, { items: [] })
    .state("Begin", Schema.Void, ["Next"])
    .state("Next", Schema.Void, ["Next", "Last"])
    .state("Last", Schema.Void, ["Done"])
    .exit("Done", Schema.Array(Schema.Number))
    .start("Begin") {}

  const collect = Collect.implement({
    Begin: ({ to }) => succeedAfter(10, to.Next()),
    Next: Collect.wait("Next", {
      Item: ({ signal, store, to }) => Effect.as(store.append("items", signal), to.Next()),
      Stop: ({ to }) => to.Last()
    }),
    Last: Collect.wait("Last", {
      *Item({ signal, store, to }) {
        return to.Done([...(yield* store.get("items")), signal])
      }
    })
  })

  it.effect("queued signals are handled once each, oldest first", () =>
    Effect.gen(function* () {
      const handle = yield* collect.fork()
      for (const item of [3, 1, 2]) yield* handle.signal("Item", item)
      yield* handle.signal("Stop")
      yield* TestClock.adjust("1 day")
      expect(handle.fiber.pollUnsafe()).toBeUndefined()
      expect(yield* handle.state).toBe("Last")
      yield* handle.signal("Item", 4)
      expect((yield* Fiber.join(handle.fiber)).payload).toEqual([3, 1, 2, 4])
    })
  )

  it.effect("a state handles signals in arrival order across repeated visits", () =>
    Effect.gen(function* () {
      const handle = yield* collect.fork()
      yield* TestClock.adjust(10)
      for (const item of [3, 1, 2]) yield* handle.signal("Item", item)
      yield* handle.signal("Stop")
      yield* handle.signal("Item", 4)
      expect((yield* Fiber.join(handle.fiber)).payload).toEqual([3, 1, 2, 4])
    })
  )

  it.effect("a waiting state takes the oldest queued signal that it can handle", () =>
    Effect.gen(function* () {
      const handle = yield* collect.fork()
      yield* handle.signal("Stop")
      yield* handle.signal("Stop")
      for (const item of [1, 2]) yield* handle.signal("Item", item)
      yield* TestClock.adjust(10)
      expect((yield* Fiber.join(handle.fiber)).payload).toEqual([1])
    })
  )

  it.effect("5,000 queued signals are all handled in order", () =>
    Effect.gen(function* () {
      const items = Array.range(1, 5_000)
      const handle = yield* collect.fork()
      for (const item of items.slice(0, -1)) yield* handle.signal("Item", item)
      yield* handle.signal("Stop")
      yield* handle.signal("Item", 5_000)
      yield* TestClock.adjust(10)
      expect((yield* Fiber.join(handle.fiber)).payload).toEqual(items)
    })
  )
})

describe("signal handlers", () => {
  it.effect("a signal handler receives the usual handler context plus the signal's payload", () =>
    Effect.gen(function* () {
      class Counted extends Workflow.define("Counted")
        .signal("Go", Schema.Number)
        .store({ count: Schema.Number }, { count: 7 })
        .state("First", Schema.String, ["Wait"])
        .state("Wait", Schema.Boolean, ["Done"])
        .exit("Done", Workflow.type<unknown>())
        .start("First") {}
      const counted = Counted.implement({
        First: ({ to }) => to.Wait(true),
        Wait: Counted.wait("Wait", {
          *Go({ attempt, input, payload, run, signal, state, store, to }) {
            return to.Done({ attempt, input, payload, id: run.id, signal, state, count: yield* store.get("count") })
          }
        })
      })
      const handle = yield* counted.fork("in", { id: "a" })
      yield* handle.signal("Go", 3)
      expect((yield* Fiber.join(handle.fiber)).payload).toEqual({
        attempt: 1,
        input: "in",
        payload: true,
        id: "a",
        signal: 3,
        state: "Wait",
        count: 7
      })
    })
  )

  it.effect("an asynchronous signal handler can use services and scoped resources", () =>
    Effect.gen(function* () {
      class Names extends Context.Service<Names, { readonly of: (id: string) => Effect.Effect<string> }>()(
        "test/Names"
      ) {}
      const time = new Timeline()
      const named = Request.implement({
        Draft,
        Review: Request.wait("Review", {
          *Approval({ signal, to }) {
            yield* time.resource("ledger")
            const name = yield* Names.use((_) => _.of(signal.by))
            yield* time.mark(name)
            return to.Approved(name)
          },
          Withdrawal: ({ to }) => Effect.succeed(to.Closed(""))
        })
      })
      const program = Effect.gen(function* () {
        const handle = yield* named.fork("plan")
        yield* handle.signal("Approval", { by: "ada" })
        yield* TestClock.adjust(150)
        expect(ended(handle.fiber)).toEqual(Exit.succeed({ _tag: "Approved", payload: "Ada L." }))
      })
      const names = Layer.succeed(Names, Names.of({ of: () => succeedAfter(50, "Ada L.") }))
      yield* Effect.provide(program, names)
      expect(time.entries).toEqual(["100 ledger acquired", "150 Ada L.", "150 ledger released"])
    })
  )

  it.effect("a run dies if its signal handler throws", () =>
    Effect.gen(function* () {
      const bug = new Error("bug")
      const broken = Request.implement({
        Draft,
        Review: Request.wait("Review", {
          Approval: ({ signal, to }) => {
            if (signal.by !== "") throw bug
            return to.Approved("never")
          },
          Withdrawal: ({ to }) => to.Closed("")
        })
      })
      const handle = yield* broken.fork("plan")
      yield* handle.signal("Approval", { by: "Ada" })
      yield* TestClock.adjust(100)
      expect(defectsOf(ended(handle.fiber))).toEqual([bug])
    })
  )
})

describe("failures and policies in waiting states", () => {
  it.effect("a signal is handled once even if a `.guard` wrapper executes the waiting state twice concurrently", () =>
    Effect.gen(function* () {
      const taken: Array<string> = []
      const twice = Request.wait("Review", {
        Approval: ({ signal, to }) => {
          taken.push(signal.by)
          return to.Approved(signal.by)
        }
      })
        .after("1 hour", ({ to }) => to.Closed("late"))
        .guard((wait) =>
          Effect.gen(function* () {
            const first = yield* Effect.forkChild(wait)
            const second = yield* Effect.forkChild(wait)
            return yield* Effect.race(Fiber.join(first), Effect.delay(Fiber.join(second), "1 minute"))
          })
        )
      const signalled = yield* Request.implement({ Draft, Review: twice }).fork("plan")
      yield* TestClock.adjust(100)
      yield* signalled.signal("Approval", { by: "Ada" })
      expect(yield* Fiber.join(signalled.fiber)).toEqual({ _tag: "Approved", payload: "Ada" })
      expect(taken).toEqual(["Ada"])

      const late = yield* Request.implement({ Draft, Review: twice }).fork("plan")
      yield* TestClock.adjust("1 hour")
      expect(late.fiber.pollUnsafe()).toBeUndefined()
      yield* TestClock.adjust(100)
      expect(yield* Fiber.join(late.fiber)).toEqual({ _tag: "Closed", payload: "late" })
    })
  )

  // The guard executes the wait twice at the same time, and interrupts one of the two.
  it.effect("a state still receives signals after a `.guard` wrapper starts and cancels a duplicate wait", () =>
    Effect.gen(function* () {
      const review = Review.guard((wait) =>
        Effect.gen(function* () {
          const first = yield* Effect.forkChild(wait)
          yield* Effect.timeoutOption(wait, "1 second")
          return yield* Fiber.join(first)
        })
      )
      const run = yield* Request.implement({ Draft, Review: review }).fork("plan")
      yield* TestClock.adjust("1 minute")
      yield* run.signal("Withdrawal")
      expect(yield* Fiber.join(run.fiber)).toEqual({ _tag: "Closed", payload: "plan" })
    })
  )

  const flaky = Request.wait("Review", {
    Approval: ({ attempt, payload, signal, to }) =>
      signal.by === "nobody"
        ? Effect.fail(new Boom({ id: `attempt ${attempt}` }))
        : Effect.succeed(to.Approved(`${payload} by ${signal.by} at attempt ${attempt}`)),
    Withdrawal: ({ payload, to }) => to.Closed(payload)
  })

  it.effect("`retry` calls a failed signal handler again with the same signal", () =>
    Effect.gen(function* () {
      const seen: Array<string> = []
      const Review = Request.wait("Review", {
        Approval: ({ attempt, payload, signal, to }) => {
          seen.push(`${signal.by} at attempt ${attempt}`)
          return attempt < 3
            ? Effect.fail(new Boom({ id: "busy" }))
            : Effect.succeed(to.Approved(`${payload} by ${signal.by}`))
        },
        Withdrawal: ({ to }) => to.Closed("withdrawn")
      })
      const handle = yield* Request.implement({ Draft, Review: Review.retry({ times: 2 }) }).fork("plan")
      yield* handle.signal("Approval", { by: "Ada" })
      yield* handle.signal("Approval", { by: "Bob" })
      yield* TestClock.adjust(100)
      expect(ended(handle.fiber)).toEqual(Exit.succeed({ _tag: "Approved", payload: "plan by Ada" }))
      expect(seen).toEqual(["Ada at attempt 1", "Ada at attempt 2", "Ada at attempt 3"])
    })
  )

  it.effect("`catchTag` receives the failure of a signal handler", () =>
    Effect.gen(function* () {
      const caught = flaky.catchTag("Boom", ({ error, to }) => to.Closed(error.id))
      const handle = yield* Request.implement({ Draft, Review: caught }).fork("plan")
      yield* handle.signal("Approval", { by: "nobody" })
      yield* TestClock.adjust(100)
      expect(ended(handle.fiber)).toEqual(Exit.succeed({ _tag: "Closed", payload: "attempt 1" }))
    })
  )

  it.effect("a run fails if a signal handler's failure is not caught", () =>
    Effect.gen(function* () {
      const handle = yield* Request.implement({ Draft, Review: flaky }).fork("plan")
      yield* handle.signal("Approval", { by: "nobody" })
      yield* TestClock.adjust(100)
      expect(errorOf(ended(handle.fiber))).toEqual(new Boom({ id: "attempt 1" }))
    })
  )

  it.effect("a state fails with `StateTimeout` if no signal arrives within its `timeout`", () =>
    Effect.gen(function* () {
      const limited = Request.implement({ Draft, Review: Review.timeout("1 second") })
      const late = yield* limited.fork("plan")
      yield* TestClock.adjust(1_099)
      expect(late.fiber.pollUnsafe()).toBeUndefined()
      yield* TestClock.adjust(1)
      expect(errorOf(ended(late.fiber))).toMatchObject({ _tag: "StateTimeout", state: "Review" })
      expect(errorOf(ended(late.fiber))).toBeInstanceOf(StateTimeout)
      const early = yield* limited.fork("plan")
      yield* TestClock.adjust(1_000)
      yield* early.signal("Withdrawal")
      expect((yield* Fiber.join(early.fiber))._tag).toBe("Closed")
    })
  )

  // The signal arrives at or just after the timeout. Either that state or the next one must handle it.
  it.effect("a signal goes to the next waiting state if it arrives just after the current one times out", () =>
    Effect.gen(function* () {
      class Escalate extends Workflow.define("Escalate")
        .signal("Answer", Schema.String)
        .state("Ask", Schema.Void, ["AskBoss", "Done"])
        .state("AskBoss", Schema.Void, ["Done"])
        .exit("Done", Schema.String)
        .start("Ask") {}
      const escalate = Escalate.implement({
        Ask: Escalate.wait("Ask", { Answer: ({ signal, to }) => to.Done(signal) })
          .timeout(100)
          .catchTag("StateTimeout", ({ to }) => succeedAfter(50, to.AskBoss())),
        AskBoss: Escalate.wait("AskBoss", { Answer: ({ signal, to }) => to.Done(`boss: ${signal}`) })
      })
      const handle = yield* escalate.fork()
      yield* TestClock.adjust(120)
      yield* handle.signal("Answer", "yes")
      yield* TestClock.adjust(30)
      expect(ended(handle.fiber)).toEqual(Exit.succeed({ _tag: "Done", payload: "boss: yes" }))

      // A signal that is sent at the exact moment of the timeout is handled by one of the two waits, whichever event
      // comes first.
      const sender = (id: string) =>
        Effect.forkChild(
          Effect.andThen(Effect.sleep(100), Effect.orDie(escalate.signal(id, "Answer", "on the stroke")))
        )
      yield* sender("before")
      yield* Effect.yieldNow
      const before = yield* escalate.fork(undefined, { id: "before" })
      const after = yield* escalate.fork(undefined, { id: "after" })
      yield* Effect.yieldNow
      yield* sender("after")
      yield* TestClock.adjust(150)
      for (const { fiber } of [before, after]) {
        const exit = ended(fiber)
        expect(Exit.isSuccess(exit) && exit.value.payload).toMatch(/^(boss: )?on the stroke$/)
      }
    })
  )

  it.effect("a state still handles signals when it is retried after a timeout", () =>
    Effect.gen(function* () {
      const again = Request.implement({
        Draft,
        Review: Review.timeout(100).retry({ while: (error) => error._tag === "StateTimeout", times: 5 })
      })
      const handle = yield* again.fork("plan")
      yield* TestClock.adjust(350)
      yield* handle.signal("Approval", { by: "Ada" })
      expect((yield* Fiber.join(handle.fiber)).payload).toBe("plan by Ada")
    })
  )
})

describe("a run that is waiting for a signal", () => {
  it.effect("interrupting a waiting run immediately frees its id for reuse", () =>
    Effect.gen(function* () {
      const time = new Timeline()
      const handle = yield* waiting("a")
      yield* Effect.onExit(handle.interrupt, () => time.mark("interrupted"))
      expect(time.entries).toEqual(["100 interrupted"])
      expect(isInterrupted(ended(handle.fiber))).toBe(true)
      expect(yield* Effect.flip(request.signal("a", "Withdrawal"))).toEqual(notFound("a"))
      expect(yield* Effect.flip(handle.signal("Withdrawal"))).toEqual(hasEnded("a"))
      // The id is free again, and the new run inherits nothing from the old one.
      const again = yield* waiting("a")
      yield* TestClock.adjust("1 day")
      expect(again.fiber.pollUnsafe()).toBeUndefined()
      yield* request.signal("a", "Approval", { by: "Ada" })
      expect((yield* Fiber.join(again.fiber)).payload).toBe("plan by Ada")
    })
  )

  it.effect("an interrupted run's queued signals are not delivered to a new run with the same id", () =>
    Effect.gen(function* () {
      const first = yield* request.fork("plan", { id: "a" })
      yield* TestClock.adjust(50)
      yield* request.signal("a", "Withdrawal")
      yield* first.interrupt
      const second = yield* waiting("a")
      yield* TestClock.adjust("1 day")
      expect(second.fiber.pollUnsafe()).toBeUndefined()
    })
  )

  it.effect("2,000 runs can wait at the same time, and each receives only its own signal", () =>
    Effect.gen(function* () {
      const ids = Array.makeBy(2_000, (i) => `run-${i}`)
      const handles = yield* Effect.forEach(ids, (id) => request.fork(id, { id }))
      yield* TestClock.adjust(100)
      yield* Effect.forEach(
        ids.filter((_, i) => i % 2 === 0),
        (id) => request.signal(id, "Approval", { by: id })
      )
      yield* TestClock.adjust(0)
      const done = handles.filter((handle) => handle.fiber.pollUnsafe() !== undefined)
      expect(done).toHaveLength(1_000)
      for (const { fiber, id } of done)
        expect(ended(fiber)).toEqual(Exit.succeed({ _tag: "Approved", payload: `${id} by ${id}` }))
      yield* Effect.forEach(
        ids.filter((_, i) => i % 2 === 1),
        (id) => request.signal(id, "Withdrawal")
      )
      const outcomes = yield* Effect.forEach(handles, (handle) => Fiber.join(handle.fiber))
      expect(outcomes.filter((outcome) => outcome._tag === "Closed")).toHaveLength(1_000)
      expect(yield* Effect.flip(request.signal("run-0", "Withdrawal"))).toEqual(notFound("run-0"))
    })
  )

  it.effect("a waiting run fails with `RunTimeout` when its time limit expires", () =>
    Effect.gen(function* () {
      const handle = yield* request.fork("plan", { id: "a", timeout: "1 minute" })
      yield* TestClock.adjust("1 minute")
      expect(errorOf(ended(handle.fiber))).toBeInstanceOf(RunTimeout)
      expect(yield* Effect.flip(request.signal("a", "Withdrawal"))).toEqual(notFound("a"))
    })
  )

  it.effect("the run emits `Waiting`, then `Signalled` when the signal arrives, then `TransitionTaken`", () =>
    Effect.gen(function* () {
      const handle = yield* waiting("a")
      yield* TestClock.adjust(900)
      yield* handle.signal("Withdrawal")
      const events = yield* Stream.runCollect(handle.events)
      expect(events.map(({ _tag, time }) => `${time} ${_tag}`)).toEqual([
        "0 RunStarted",
        "0 StateEntered",
        "0 AttemptStarted",
        "100 TransitionTaken",
        "100 StateEntered",
        "100 AttemptStarted",
        "100 Waiting",
        "1000 Signalled",
        "1000 TransitionTaken",
        "1000 RunFinished"
      ])
      expect(events.find(({ _tag }) => _tag === "Waiting")).toMatchObject({
        for: "signal",
        signals: ["Approval", "Withdrawal"]
      })
    })
  )
})

describe("signalling a missing run", () => {
  it.effect("a signal fails with `RunNotFound` if the run id is unknown", () =>
    Effect.gen(function* () {
      const error = yield* Effect.flip(request.signal("nobody", "Withdrawal"))
      expect(error).toEqual(notFound("nobody"))
      expect(error.message).toBe("Workflow 'Request' has no run 'nobody' in progress")
      const layer = Workflow.layer(Request.implement({ Draft, Review }))
      expect(yield* Effect.flip(Effect.provide(Request.signal("nobody", "Withdrawal"), layer))).toEqual(
        notFound("nobody")
      )
    })
  )

  it.effect("a signal to an ended run fails with `RunNotFound`, however the run ended", () =>
    Effect.gen(function* () {
      const ways = {
        "reached an exit": Effect.succeed("exit" as const),
        failed: Effect.fail(new Boom({ id: "bad" })),
        died: Effect.die("bug"),
        "was interrupted by itself": Effect.interrupt
      }
      for (const [id, way] of Object.entries(ways)) {
        const workflow = Request.implement({
          Draft: ({ payload, to }) => Effect.as(way, to.Review(payload)),
          Review: Review.after(10, ({ to }) => to.Closed("late"))
        })
        const handle = yield* workflow.fork("plan", { id })
        yield* TestClock.adjust(10)
        expect(handle.fiber.pollUnsafe()).toBeDefined()
        expect(yield* Effect.flip(workflow.signal(id, "Withdrawal"))).toEqual(notFound(id))
        expect(yield* Effect.flip(handle.signal("Withdrawal"))).toEqual(hasEnded(id))
      }
    })
  )

  it.effect(
    "a signal cannot reach a run that was started by another implementation of the same workflow definition",
    () =>
      Effect.gen(function* () {
        const other = Request.implement({ Draft, Review })
        yield* waiting("a")
        expect(yield* Effect.flip(other.signal("a", "Withdrawal"))).toEqual(notFound("a"))
        const elsewhere = Effect.provide(
          Request.signal("a", "Withdrawal"),
          Workflow.layer(Request.implement({ Draft, Review }))
        )
        expect(yield* Effect.flip(elsewhere)).toEqual(notFound("a"))
        yield* request.signal("a", "Withdrawal")
      })
  )

  // Calling `run` only builds an Effect. The run starts when that Effect is executed.
  it.effect("a signal fails with `RunNotFound` if the run has not started yet", () =>
    Effect.gen(function* () {
      const run = request.run("plan", { id: "a" })
      expect(yield* Effect.flip(request.signal("a", "Withdrawal"))).toEqual(notFound("a"))
      // The same Effect can be executed any number of times in sequence.
      for (const _ of [1, 2]) {
        const fiber = yield* Effect.forkChild(run)
        yield* TestClock.adjust(100)
        yield* request.signal("a", "Withdrawal")
        expect((yield* Fiber.join(fiber))._tag).toBe("Closed")
      }
    })
  )
})

describe("two runs with the same id", () => {
  it.effect("starting a run with an id that is in use fails with `RunIdInUse`, and the first run continues", () =>
    Effect.gen(function* () {
      const first = yield* waiting("a")
      const exit = yield* settle(request.run("other", { id: "a" }))
      expect(errorOf(exit)).toEqual(new RunIdInUse({ workflow: "Request", runId: "a" }))
      expect((errorOf(exit) as RunIdInUse).message).toBe(
        "Run id 'a' is in use in workflow 'Request': choose another id, or wait for that run"
      )
      yield* request.signal("a", "Approval", { by: "Ada" })
      expect((yield* Fiber.join(first.fiber)).payload).toBe("plan by Ada")
    })
  )

  it.effect("a run that is rejected for a duplicate id executes no handlers", () =>
    Effect.gen(function* () {
      let drafted = 0
      const counted = Request.implement({
        Draft: ({ payload, to }) => {
          drafted++
          return to.Review(payload)
        },
        Review
      })
      yield* counted.fork("plan", { id: "a" })
      yield* TestClock.adjust(0)
      yield* settle(counted.run("plan", { id: "a" }))
      expect(drafted).toBe(1)
    })
  )

  // The reservation covers one implementation. Another implementation of the definition can use the id at the same
  // time.
  it.effect("an id is reserved only while its run is in progress", () =>
    Effect.gen(function* () {
      for (const _ of [1, 2]) {
        const handle = yield* waiting("a")
        yield* request.signal("a", "Withdrawal")
        yield* Fiber.join(handle.fiber)
      }
      const other = Request.implement({ Draft, Review })
      const first = yield* waiting("a")
      const second = yield* other.fork("plan", { id: "a" })
      yield* TestClock.adjust(100)
      yield* other.signal("a", "Approval", { by: "Bob" })
      expect((yield* Fiber.join(second.fiber)).payload).toBe("plan by Bob")
      expect(first.fiber.pollUnsafe()).toBeUndefined()
    })
  )

  it.effect("a duplicate run id is rejected even if the workflow declares no signals", () =>
    Effect.gen(function* () {
      class Silent extends Workflow.define("Silent")
        .state("Work", Schema.Void, ["Done"])
        .exit("Done", Schema.String)
        .start("Work") {}
      const silent = Silent.implement({ Work: ({ run, to }) => succeedAfter(10, to.Done(run.id)) })
      const first = yield* silent.fork(undefined, { id: "a" })
      const exit = yield* settle(silent.run(undefined, { id: "a" }))
      expect(errorOf(exit)).toEqual(new RunIdInUse({ workflow: "Silent", runId: "a" }))
      expect((yield* valueOf(Fiber.join(first.fiber))).payload).toBe("a")
      const others = Effect.all([silent.run(), silent.run()], { concurrency: "unbounded" })
      expect(new Set((yield* valueOf(others)).map((outcome) => outcome.payload)).size).toBe(2)
    })
  )
})

describe("sending a signal to a child workflow", () => {
  class Purchase extends Workflow.define("Purchase")
    .signal("Approval", Schema.Struct({ by: Schema.String }))
    .state("Permit", Schema.String, ["Ask"])
    .state("Ask", Schema.String, ["Done"])
    .exit("Done", Schema.String)
    .start("Permit") {}

  const purchase = Purchase.implement({
    Permit: Workflow.call(Request, ({ payload }) => payload, {
      Approved: ({ result, to }) => to.Ask(result),
      Closed: ({ result, to }) => to.Ask(`closed ${result}`)
    }),
    Ask: Purchase.wait("Ask", { Approval: ({ payload, signal, to }) => to.Done(`${payload}, then by ${signal.by}`) })
  })

  it.effect("a child workflow does not receive signals that are sent to its parent", () =>
    Effect.gen(function* () {
      const program = Effect.gen(function* () {
        const handle = yield* purchase.fork("plan", { id: "a" })
        yield* TestClock.adjust(100)
        // The parent declares a signal with the same name, but it is a separate signal.
        yield* handle.signal("Approval", { by: "Bob" })
        yield* TestClock.adjust("1 day")
        expect(yield* handle.state).toBe("Permit")
        expect(yield* Effect.flip(Request.signal("a", "Withdrawal"))).toEqual(notFound("a"))
        yield* Request.signal("a/Permit", "Approval", { by: "Ada" })
        expect((yield* Fiber.join(handle.fiber)).payload).toBe("plan by Ada, then by Bob")
        expect(yield* Effect.flip(Request.signal("a/Permit", "Withdrawal"))).toEqual(notFound("a/Permit"))
      })
      yield* Effect.provide(program, Workflow.layer(Request.implement({ Draft, Review })))
    })
  )

  it.effect("a signal to a child fails with `RunNotFound` after its parent has been interrupted", () =>
    Effect.gen(function* () {
      const program = Effect.gen(function* () {
        const handle = yield* purchase.fork("plan", { id: "a" })
        yield* TestClock.adjust(100)
        yield* handle.interrupt
        expect(yield* Effect.flip(Request.signal("a/Permit", "Withdrawal"))).toEqual(notFound("a/Permit"))
      })
      yield* Effect.provide(program, Workflow.layer(Request.implement({ Draft, Review })))
    })
  )
})

describe("signals in the workflow's graph", () => {
  it("the graph lists the declared signals and the signals that each wait handles", () => {
    expect(Request.graph.signals.map((signal) => signal.name)).toEqual(["Approval", "Withdrawal"])
    const review = request.graph.places.find((place) => place.name === "Review")
    expect(review?.work).toEqual({ kind: "wait", signals: ["Approval", "Withdrawal"], policies: [] })
  })
})
