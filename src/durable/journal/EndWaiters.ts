/** Lets callers in this process wait for a run to end, even if another process executes the run. */
import { Effect, Latch } from "effect"
import { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { Listeners } from "./Listeners.ts"

export class EndWaiters {
  private readonly latchesByRun = new Listeners<number, Latch.Latch>()
  private closeCount = 0

  get runs(): ReadonlyArray<number> {
    return this.latchesByRun.runs
  }

  /**
   * Waits for a run to end. Returns immediately if `checkHasEnded` finds that it already has, and otherwise waits for
   * `notify`.
   */
  wait<E>(run: number, checkHasEnded: Effect.Effect<boolean, E>): Effect.Effect<void, E | JournalUnavailable> {
    return Effect.suspend(() => {
      const ended = Latch.makeUnsafe()
      const { closeCount: closings } = this
      const removeListener = this.latchesByRun.add(run, ended)
      const notified = Effect.flatMap(ended.await, () =>
        this.closeCount > closings ? Effect.fail(journalClosedError()) : Effect.void
      )
      const checkThenWait = Effect.flatMap(checkHasEnded, (hasEnded) => (hasEnded ? Effect.void : notified))
      return Effect.ensuring(checkThenWait, Effect.sync(removeListener))
    })
  }

  notify(run: number): void {
    for (const ended of this.latchesByRun.forRun(run) ?? []) ended.openUnsafe()
  }

  /**
   * Fails all current waits because the journal is closing. Later waits still work, since an in-memory journal can be
   * reused.
   */
  readonly close: Effect.Effect<void> = Effect.sync(() => {
    this.closeCount++
    for (const run of this.runs) this.notify(run)
  })
}

const journalClosedError = (): JournalUnavailable =>
  new JournalUnavailable({
    reason: "It was closed while you were waiting for a run: keep its Layer open until the wait ends"
  })
