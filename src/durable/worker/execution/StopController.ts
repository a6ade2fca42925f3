/** Early end of an execution, before its run parks or ends. */
import { type Cause, Effect, type Fiber, Latch } from "effect"
import type { Undecided } from "../../../core/engine/parking/checkpointData.ts"
import type { AnyEffect } from "../../../core/graph/HandlerSpec.ts"

const reasons = { cancel: "cancelled", terminate: "terminated", pause: "paused" } as const

const undoEnded = "An operator has ended the rollback: continue it by `undoAgain`, or undo by hand and call `resolve`"

export class Stop {
  /** Reason for the stop: the process stops, another process owns the run, or a message says so. `undefined` while the run continues. */
  reason: "suspended" | "lost" | "paused" | "cancelled" | "terminated" | undefined
  /** Fiber that executes the run, once it has started. */
  fiber: Fiber.Fiber<unknown, unknown> | undefined
  /** What an operator has to decide, if the run is left for that. */
  blockedFor: { readonly reason: string; readonly undecided: Undecided } | undefined
  /** Failure for which the run is about to be blocked, under `onFailure: "block"`. */
  failure: Cause.Cause<unknown> | undefined
  /** Opened when the run is left to another process. It is created at its first use. */
  private leaving: Latch.Latch | undefined
  /** The same for a termination. */
  private ending: Latch.Latch | undefined
  /** Whether a termination has cut off a compensation, or has kept one from starting. */
  hasEndedUndo = false

  /** Whether the run was cancelled or terminated. */
  get isToEnd(): boolean {
    return this.reason === "cancelled" || this.reason === "terminated"
  }

  get isSuspended(): boolean {
    return this.reason === "suspended" || this.reason === "lost"
  }

  /** Obeys a message. A cancellation or termination interrupts the run. A run that has to pause ends its visit first. */
  obey(kind: keyof typeof reasons): void {
    // A run that has to end does not pause first, and nothing takes a termination back.
    if (this.reason === "terminated" || (kind === "pause" && this.isToEnd)) return
    this.reason = reasons[kind]
    if (kind !== "pause") this.fiber?.interruptUnsafe()
    if (kind === "terminate") this.ending?.openUnsafe()
  }

  /** Interrupts the run, because another process will continue it, or does so already. In the second case, nothing more is written. */
  leave(why: "suspended" | "lost"): void {
    if (this.reason !== "lost") this.reason = why
    // In the other order, the run would continue past its compensations before it is interrupted.
    this.fiber?.interruptUnsafe()
    this.leaving?.openUnsafe()
  }

  /** Executes a compensation, which fails as soon as the run is terminated. So its step stays to be undone, as after any other failure. */
  unlessTerminated(undo: () => AnyEffect): AnyEffect {
    const ended = Effect.suspend(() => {
      this.hasEndedUndo = true
      return Effect.fail(new Error(undoEnded))
    })
    if (this.reason === "terminated") return ended
    const terminated = this.whenTerminated
    return Effect.raceFirst(undo(), Effect.andThen(terminated, ended))
  }

  get whenTerminated(): Effect.Effect<void> {
    this.ending ??= Latch.makeUnsafe(this.reason === "terminated")
    return this.ending.await
  }

  /**
   * Leaves the run to an operator, unless it ends anyway. The visit stops as if its process did. A failure would reach the policies of the
   * state, and its rollback would undo the steps around work that may have taken effect.
   */
  block(reason: string, undecided: Undecided): void {
    if (this.isToEnd || this.isSuspended) return
    this.blockedFor = { reason, undecided }
    this.leave("suspended")
  }

  /** Executes a compensation, or a wait, as long as the run is not left to another process. */
  whileKept<A, E, R>(effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> {
    this.leaving ??= Latch.makeUnsafe()
    return Effect.raceFirst(effect, Effect.andThen(this.leaving.await, Effect.interrupt))
  }
}
