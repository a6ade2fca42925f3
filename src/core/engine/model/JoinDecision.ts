/**
 * Keeps a `.timeout` from expiring once the join inside it has decided. A join calls its function only after the losers
 * have stopped and been undone, so one slow refund would otherwise cost a race its winner. The join function then gets
 * the whole timeout again, because nothing else would end a request that hangs in it.
 */
import { Duration, Effect, Latch } from "effect"

/** What one `.timeout` knows about the join that it limits. */
export class JoinDecision {
  private readonly functionMillis: number
  private readonly mayExpire = Latch.makeUnsafe(true)
  private isDecided = false
  /** Set just before the timeout interrupts the join, so that its branches can report why they were stopped. */
  hasExpired = false
  /** When the join function will have had the whole timeout. */
  private functionDeadline = Number.NEGATIVE_INFINITY
  /** Lets a durable run withdraw the stored copy of the timeout. */
  onChange: ((isDecided: boolean) => void) | undefined

  constructor(duration: Duration.Duration, isDate: boolean) {
    // A date may have passed before a restart, and then has no length any more.
    this.functionMillis = isDate && Duration.isZero(duration) ? 60_000 : Duration.toMillis(duration)
  }

  /** The timeout waits for this before it expires. The yield lets a failed join report its own error first. */
  get overtime(): Effect.Effect<void> {
    return Effect.clockWith((clock) => {
      if (!this.mayExpire.isOpen())
        return Effect.flatMap(Effect.andThen(this.mayExpire.await, Effect.yieldNow), () => this.overtime)
      const remainingMillis = this.functionDeadline - clock.currentTimeMillisUnsafe()
      if (remainingMillis > 0) return Effect.flatMap(Effect.sleep(remainingMillis), () => this.overtime)
      this.expire()
      return Effect.void
    })
  }

  expire(): void {
    this.hasExpired = true
  }

  set(isDecided: boolean): void {
    this.functionDeadline = Number.NEGATIVE_INFINITY
    if (isDecided) this.mayExpire.closeUnsafe()
    else this.mayExpire.openUnsafe()
    if (isDecided === this.isDecided) return
    this.isDecided = isDecided
    this.onChange?.(isDecided)
  }

  onJoinFunction(now: number): void {
    this.functionDeadline = now + this.functionMillis
    this.mayExpire.openUnsafe()
  }
}
