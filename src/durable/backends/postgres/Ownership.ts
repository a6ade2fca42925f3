/** Keeps this process's list of the runs that it owns in sync with the server's. */
import { Effect, Semaphore } from "effect"

export class Ownership {
  /** Serializes the operations that change which runs this process owns. */
  readonly lock: Semaphore.Semaphore = Semaphore.makeUnsafe(1)
  /**
   * Set when the server may consider this process the owner of runs that it is not executing, for example because a
   * response was lost. The next claim releases those runs.
   */
  isUncertain = false
  private readonly requestClaim: () => void

  constructor(requestClaim: () => void) {
    this.requestClaim = requestClaim
  }

  readonly oneAtATime: <A, E>(operation: Effect.Effect<A, E>) => Effect.Effect<A, E> = this.lock.withPermits(1)

  readonly markUncertain = (): void => {
    this.isUncertain = true
    this.requestClaim()
  }

  readonly markUncertainOnError = <A, E>(effect: Effect.Effect<A, E>): Effect.Effect<A, E> =>
    Effect.tapCause(effect, () => Effect.sync(this.markUncertain))
}
