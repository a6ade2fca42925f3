/**
 * Transfers of runs from the journal to this process, or back. No other process would continue a run that is lost on the way. So a transfer
 * cannot be interrupted, and a process that stops waits for it.
 */
import { Effect, Latch } from "effect"

export class Transfers {
  /** Number of transfers in progress. Each has one run or several. */
  underWay = 0
  /** Open while no transfer is in progress. */
  readonly settled: Latch.Latch = Latch.makeUnsafe(true)
  /** Number of the first message that has arrived during a transfer, for a run that does not execute here yet. */
  private missed = Number.POSITIVE_INFINITY
  private readonly readAgain: (first: number) => void

  /** `readAgain` reads the messages from a number on, because their runs may have arrived since. */
  constructor(readAgain: (first: number) => void) {
    this.readAgain = readAgain
  }

  /** Notes a message whose run does not execute here. */
  miss(n: number): void {
    if (this.underWay > 0) this.missed = Math.min(this.missed, n)
  }

  execute<A, E>(transfer: Effect.Effect<A, E>): Effect.Effect<A, E> {
    const over = () => {
      if (--this.underWay === 0) this.settled.openUnsafe()
      const first = this.missed
      this.missed = Number.POSITIVE_INFINITY
      if (Number.isFinite(first)) this.readAgain(first)
      return undefined
    }
    return Effect.uninterruptible(
      Effect.suspend(() => {
        this.underWay++
        this.settled.closeUnsafe()
        return Effect.onExitPrimitive(transfer, over)
      })
    )
  }
}
