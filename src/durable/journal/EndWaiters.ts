/** Waiters of this process for the end of runs. Another process may execute these runs. */
import { Effect, Latch } from "effect"
import { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { Listeners } from "./Listeners.ts"

export class EndWaiters {
  /** Latches of the waiters, by run key. */
  private readonly waiting = new Listeners<number, Latch.Latch>()
  private closings = 0

  /** Keys of the runs with waiters. */
  get runs(): ReadonlyArray<number> {
    return this.waiting.runs
  }

  /** Waits for the end of a run. `look` returns whether the run has already ended. If it has not, `notify` ends the wait later. */
  wait<E>(run: number, look: Effect.Effect<boolean, E>): Effect.Effect<void, E | JournalUnavailable> {
    return Effect.suspend(() => {
      const ended = Latch.makeUnsafe()
      const { closings } = this
      const stop = this.waiting.add(run, ended)
      const notified = Effect.flatMap(ended.await, () =>
        this.closings > closings ? Effect.fail(closed()) : Effect.void
      )
      const waiting = Effect.flatMap(look, (hasEnded) => (hasEnded ? Effect.void : notified))
      return Effect.ensuring(waiting, Effect.sync(stop))
    })
  }

  /** Ends all waits for a run, because it has ended. */
  notify(run: number): void {
    for (const ended of this.waiting.of(run) ?? []) ended.openUnsafe()
  }

  /** Fails the present waits, because their journal closes. A journal in memory can still be used afterwards. */
  readonly close: Effect.Effect<void> = Effect.sync(() => {
    this.closings++
    for (const run of this.runs) this.notify(run)
  })
}

const closed = (): JournalUnavailable =>
  new JournalUnavailable({ reason: "It was closed during a wait for a run: wait while its Layer is open" })
