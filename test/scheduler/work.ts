/** A workflow whose behaviour each test supplies, and helpers that summarize a scheduler's runs of it. */
import { Cause, DateTime, Effect, Exit, Layer, Schema, Scope } from "effect"
import { type RunTimeout, Workflow } from "sluice"
import type * as Scheduler from "sluice/scheduler"
import type { CompletedRun } from "sluice/types"

/** The failure that a run may end with. */
export class Broken extends Schema.TaggedError<Broken>()("Broken", { why: Schema.String }) {}

/** A workflow with one state, which returns its input. */
export class Work extends Workflow.define("Work")
  .failure(Broken)
  .state("Do", Schema.String, ["Done"])
  .exit("Done", Schema.String)
  .start("Do") {}

/** Returns a Layer that implements `Work` with the given function of the run's input and id. */
export const working = (work: (input: string, id: string) => Effect.Effect<unknown, Broken>) =>
  Workflow.layer(
    Work.implement({
      *Do({ payload, run, to }) {
        yield* work(payload, run.id)
        return to.Done(payload)
      }
    })
  )

/** An `input` function that returns the time at which the tick was due. */
export const dueAt = ({ time }: Scheduler.Tick): string => brief(time)

/** Formats a time as `HH:MM:SS` in UTC. */
export const brief = (time: DateTime.DateTime): string => DateTime.formatIso(time).slice(11, 19)

/** Describes in one word how a run ended. */
export const ending = (exit: Exit.Exit<{ readonly payload: string }, Broken | RunTimeout>): string => {
  if (Exit.isSuccess(exit)) return "done"
  if (Cause.hasInterruptsOnly(exit.cause)) return "interrupted"
  return Cause.hasDies(exit.cause) ? "died" : "failed"
}

/** Formats each run as "due: started to ended, outcome". */
export const briefly = (runs: ReadonlyArray<CompletedRun<typeof Work>>): ReadonlyArray<string> =>
  runs.map(
    ({ ended, exit, scheduled, started }) =>
      `${brief(scheduled)}: ${brief(started)} to ${brief(ended)}, ${ending(exit)}`
  )

/** Returns work that sleeps for the given duration. */
export const workFor = (duration: Parameters<typeof Effect.sleep>[0]) => () => Effect.sleep(duration)

export const fail = Effect.fail(new Broken({ why: "test" }))

/**
 * Returns work that performs the next of the given Effects on each run of a job, and then keeps repeating the last one.
 */
export const inTurn = (first: Effect.Effect<unknown, Broken>, ...others: ReadonlyArray<typeof first>) => {
  const works = [first, ...others]
  const runs = new Map<string, number>()
  return (_: string, id: string) =>
    Effect.suspend(() => {
      const entry = id.split("/")[1]!
      const run = runs.get(entry) ?? 0
      runs.set(entry, run + 1)
      return works[Math.min(run, others.length)] ?? first
    })
}

/**
 * Provides a scheduler that is never shut down, so that a test does not wait for the runs that it leaves in progress.
 */
export const running =
  <S>(layer: Layer.Layer<S, never, Work>, workflows: Layer.Layer<Work>) =>
  <A, E, R>(program: Effect.Effect<A, E, R>): Effect.Effect<A, E, Exclude<R, S>> =>
    Effect.gen(function* () {
      const context = yield* Layer.buildWithScope(Layer.provide(layer, workflows), yield* Scope.make())
      return yield* Effect.provide(program, context)
    })
