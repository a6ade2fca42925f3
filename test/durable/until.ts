import { Effect } from "effect"

/** Polls until a condition holds, for at most one minute. */
export const until = <A, E, R>(look: Effect.Effect<A, E, R>, holds: (found: A) => boolean) =>
  Effect.gen(function* () {
    while (true) {
      const found = yield* look
      if (holds(found)) return found
      yield* Effect.sleep(5)
    }
  }).pipe(Effect.timeout("1 minute"))
