/**
 * Checks that an undo never overtakes an attempt whose answer nobody received. It must wait for that attempt's grace
 * period, even if a later attempt has succeeded. The balance seldom shows a mistake here, because the bank ignores a late
 * request whose key it knows.
 */
import { Cause, Effect, Exit } from "effect"
import type { Process, World } from "../world/World.ts"

const graceMillis = 30_000

interface Attempt {
  readonly sentAt: number
}

export class Overtaking {
  private readonly world: World
  /** The attempts that are under way or were cut off, by idempotency key. */
  private readonly unanswered = new Map<string, Set<Attempt>>()

  constructor(world: World) {
    this.world = world
  }

  /** Wraps a handler's wait for the answer to a payment that has `.undo`. */
  watch<A, E>(key: string, by: Process, request: Effect.Effect<A, E>): Effect.Effect<A, E> {
    return Effect.suspend(() => {
      // No engine can know about the requests of a process that has lost its runs.
      if (by.isOut || !by.isAlive) return request
      const [attempt, attempts] = [{ sentAt: this.world.now }, this.unanswered.get(key) ?? new Set<Attempt>()]
      this.unanswered.set(key, attempts.add(attempt))
      return Effect.onExit(request, (exit) =>
        Effect.sync(() => (Exit.isSuccess(exit) || !Cause.hasInterrupts(exit.cause)) && attempts.delete(attempt))
      )
    })
  }

  judgeRefund(workKey: string, by: Process): void {
    const { world } = this
    const attempts = this.unanswered.get(workKey)
    if (!attempts?.size || by.isOut || !by.isAlive) return
    world.cases.admit("Overtaking, undos of unanswered attempts")
    if ([...attempts].some(({ sentAt }) => world.now < sentAt + graceMillis))
      world.violate("an undo overtook an attempt in its grace period", workKey)
  }
}
