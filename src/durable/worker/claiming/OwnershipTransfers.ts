/**
 * Tracks the operations that claim runs from the journal or hand them back. If one were abandoned halfway, this process
 * would own a run that it never executes. So these operations cannot be interrupted, and a shutdown waits for them.
 */
import { Effect, Latch } from "effect"

export class OwnershipTransfers {
  inFlight = 0
  readonly settled: Latch.Latch = Latch.makeUnsafe(true)
  /**
   * A message cannot be delivered to a run that is still being claimed. This is the lowest number of any message that
   * may have been missed that way.
   */
  private firstMissedMessage = Number.POSITIVE_INFINITY
  private readonly readAgain: (first: number) => void

  /**
   * `readAgain` redelivers all messages from the given number on. It is called after runs have been claimed, because
   * messages for those runs may have been missed in the meantime.
   */
  constructor(readAgain: (first: number) => void) {
    this.readAgain = readAgain
  }

  recordMissedMessage(n: number): void {
    if (this.inFlight > 0) this.firstMissedMessage = Math.min(this.firstMissedMessage, n)
  }

  execute<A, E>(transfer: Effect.Effect<A, E>): Effect.Effect<A, E> {
    const onEnd = () => {
      if (--this.inFlight === 0) this.settled.openUnsafe()
      const first = this.firstMissedMessage
      this.firstMissedMessage = Number.POSITIVE_INFINITY
      if (Number.isFinite(first)) this.readAgain(first)
      return undefined
    }
    return Effect.uninterruptible(
      Effect.suspend(() => {
        this.inFlight++
        this.settled.closeUnsafe()
        return Effect.onExitPrimitive(transfer, onEnd)
      })
    )
  }
}
