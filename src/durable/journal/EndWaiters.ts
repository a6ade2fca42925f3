/** Waiters of this process for the end of runs. Another process may execute these runs. */
import { Effect, Latch } from "effect"
import { Listeners } from "./Listeners.ts"

export class EndWaiters {
  /** Latches of the waiters, by run key. */
  private readonly waiting = new Listeners<number, Latch.Latch>()

  /** Keys of the runs with waiters. */
  get runs(): ReadonlyArray<number> {
    return this.waiting.runs
  }

  /** Waits for the end of a run. `look` returns whether the run has already ended. If it has not, `notify` ends the wait later. */
  wait<E>(run: number, look: Effect.Effect<boolean, E>): Effect.Effect<void, E> {
    return Effect.suspend(() => {
      const ended = Latch.makeUnsafe()
      const stop = this.waiting.add(run, ended)
      const waiting = Effect.flatMap(look, (hasEnded) => (hasEnded ? Effect.void : ended.await))
      return Effect.ensuring(waiting, Effect.sync(stop))
    })
  }

  /** Ends all waits for a run, because it has ended. */
  notify(run: number): void {
    for (const ended of this.waiting.of(run) ?? []) ended.openUnsafe()
  }
}
