/** Records what happened at which time of the test clock. */
import { Clock, Effect, Exit } from "effect"

/** How the Effect of a branch or a handler ended. */
const ending = <A, E>(exit: Exit.Exit<A, E>): string => {
  if (Exit.isSuccess(exit)) return "done"
  return Exit.hasInterrupts(exit) ? "interrupted" : "failed"
}

/** Entries read `<milliseconds> <what>`. */
export class Timeline {
  readonly entries: Array<string> = []

  /** Writes an entry. */
  mark(what: string): Effect.Effect<void> {
    return Effect.map(Clock.currentTimeMillis, (now) => void this.entries.push(`${now} ${what}`))
  }

  /**
   * Records when an Effect starts, and how it ended once its finalizer has run. The finalizer takes `finalizing`
   * milliseconds.
   */
  track<A, E, R>(name: string, effect: Effect.Effect<A, E, R>, finalizing = 0): Effect.Effect<A, E, R> {
    const finalizer = (exit: Exit.Exit<A, E>) =>
      Effect.andThen(Effect.sleep(finalizing), this.mark(`${name} ${ending(exit)}`))
    return Effect.andThen(this.mark(`${name} starts`), Effect.onExit(effect, finalizer))
  }

  /** Acquires a resource in the current scope. */
  resource(name: string, releasing = 0) {
    return Effect.acquireRelease(this.mark(`${name} acquired`), () =>
      Effect.andThen(Effect.sleep(releasing), this.mark(`${name} released`))
    )
  }
}
