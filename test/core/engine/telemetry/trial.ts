/** Small workflows for trying out a single handler, with or without a child workflow. */
import { Effect, Fiber, Schema } from "effect"
import { Workflow } from "sluice"
import type { Handler, Transitions } from "sluice/types"
import { Boom, failAfter } from "../../../support/runs.ts"

export class Trial extends Workflow.define("Trial")
  .signal("Go", Schema.String)
  .signal("Stop", Schema.Void)
  .state("Work", Schema.String, ["Next"])
  .state("Next", Schema.Unknown, ["Done"])
  .exit("Done", Schema.Unknown)
  .start("Work") {}

/** The type of the handler under test. */
export type Work<E, R> = Handler<typeof Trial, "Work", "Next", E, R>

/** Builds a workflow around the handler under test. */
export const trialOf = <E, R>(Work: Work<E, R>) =>
  Trial.implement({ Work, Next: ({ payload, to }) => to.Done(payload) })

/** Runs a workflow that is built around the handler under test. */
export const trial = <E, R>(work: Work<E, R>) => trialOf(work).run("x", { id: "1" })

/** Runs a handler, and sends it the `Go` signal after `millis` milliseconds. */
export const signalled = <E, R>(millis: number, work: Work<E, R>) =>
  Effect.gen(function* () {
    const handle = yield* trialOf(work).fork("x", { id: "1" })
    yield* Effect.sleep(millis)
    yield* handle.signal("Go", "y")
    return yield* Fiber.join(handle.fiber)
  })

/** Interrupts a run from outside after `millis` milliseconds, and ends with the run's result. */
export const interruptedAfter = <A, E, R>(millis: number, run: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
  Effect.gen(function* () {
    const fiber = yield* Effect.forkChild(run)
    yield* Effect.sleep(millis)
    yield* Fiber.interrupt(fiber)
    return yield* Fiber.join(fiber)
  })

/** Fails in the first `times` attempts and then succeeds. Each attempt takes 10 milliseconds. */
export const failsTimes = <A>(times: number, attempt: number, value: A): Effect.Effect<A, Boom> =>
  Effect.flatMap(Effect.sleep(10), () =>
    attempt <= times ? Effect.fail(new Boom({ id: "bad" })) : Effect.succeed(value)
  )

/** The first events of every trial run. */
export const begins = ['0 Work RunStarted with "x"', '0 Work StateEntered with "x"']

/** The last events of a trial run that has left the state under test. */
export const ends = (time: number, payload: string) => [
  `${time} Next StateEntered with ${payload}`,
  `${time} Next AttemptStarted 1`,
  `${time} Next TransitionTaken to Done with ${payload} in attempt 1 after 0`,
  `${time} Done RunFinished well after ${time}`
]

/** A child workflow with one step that can be compensated and one that fails. */
export class Sub extends Workflow.define("Sub")
  .failure(Schema.Unknown)
  .state("One", Schema.Finite, ["Two", "Good"])
  .state("Two", Schema.Finite, ["Good"])
  .exit("Good", Schema.Finite)
  .start("One") {}

/**
 * The child workflow's Layer. `one` chooses the first step's transition, and compensating that step takes 3
 * milliseconds.
 */
export const sub = (
  one: (to: Workflow.Context<typeof Sub, "One">["to"]) => Effect.Effect<Transitions<typeof Sub, "One">>
) =>
  Workflow.layer(
    Sub.implement({
      One: Sub.task("One", ({ to }) => one(to)).undo(({ result }) => result && Effect.sleep(3), { grace: 0 }),
      Two: ({ payload, to }) => (payload === 0 ? Effect.succeed(to.Good(payload)) : failAfter(5, "two"))
    })
  )
