/** Work without a living process: the Layers of workflows live for one call. */
import { Clock, DateTime, Duration, Effect, Layer } from "effect"
import { InvalidOptions } from "../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { durationProblems } from "../../core/base/numbersAndTimes.ts"
import { Shift, type ShiftMember } from "./Shift.ts"

/**
 * Builds a Layer of durable workflows, executes the runs that are due, and closes the Layer. Returns the time at which to call it again;
 * `undefined` if only a start or a signal can make a run due. Afterwards, the process owns no run, and may be frozen.
 */
export const work = <A, E, R>(
  layer: Layer.Layer<A, E, R>,
  { timeout = Duration.infinity }: { readonly timeout?: Duration.Input | undefined } = {}
): Effect.Effect<DateTime.Utc | undefined, E | JournalUnavailable, R> =>
  Effect.gen(function* () {
    refuse(durationProblems("timeout", timeout))
    const clock = yield* Clock.Clock
    const began = clock.currentTimeMillisUnsafe()
    const until = (share: number) =>
      Duration.millis(Math.max(0, began + share * Duration.toMillis(timeout) - clock.currentTimeMillisUnsafe()))
    const shift: Shift = { workers: [] }
    // A Layer that the caller has built already would start no workers.
    yield* Effect.provideService(Layer.build(Layer.fresh(layer)), Shift, shift)
    const { workers } = shift
    if (workers.length === 0) refuse(["its Layer executes no runs: pass one that contains `Durable.layer`"])
    yield* Effect.timeoutOption(rest(workers), until(0.5))
    const left = until(0.9)
    yield* Effect.forEach(workers, ({ stop }) => stop(left), { concurrency: "unbounded", discard: true })
    const next = Math.min(...(yield* Effect.forEach(workers, ({ next }) => next, { concurrency: "unbounded" })))
    return Number.isFinite(next) ? DateTime.makeUnsafe(Math.ceil(next)) : undefined
  }).pipe(Effect.scoped)

const refuse = (problems: ReadonlyArray<string>): void => {
  if (problems.length > 0) throw new InvalidOptions({ of: "`Durable.work`", problems })
}

/** Waits until all members rest at the same time. Each may give another something to do. */
const rest = Effect.fnUntraced(function* (members: ReadonlyArray<ShiftMember>): Effect.fn.Return<void> {
  do {
    for (const { whenResting } of members) yield* whenResting
    yield* Effect.yieldNow
  } while (!members.every(({ isResting }) => isResting()))
})
