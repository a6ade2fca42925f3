/**
 * Answers "may this run start work now?" for a run that this process is executing.
 *
 * A child that has to stop does not roll itself back, because its parent undoes the children one at a time. It is
 * unloaded as on a shutdown, so requests that are under way get their grace period and uninterruptible work finishes.
 * `heldChildren.ts` then keeps it in the journal until its turn comes.
 */
import { Effect, Latch } from "effect"
import type { StartGate } from "../../../core/engine/model.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"
import type { Descendant } from "./stopRule.ts"

type Host = Pick<WorkerHost, "ancestors" | "fork" | "now">

export class RunGate implements StartGate {
  private readonly host: Host
  private readonly run: Descendant
  private readonly unload: () => void
  isPausedByParent = false

  /** `unload` interrupts the run and hands it back to the journal, unless it is stopping already. */
  constructor(host: Host, run: Descendant, unload: () => void) {
    this.host = host
    this.run = run
    this.unload = unload
  }

  beforeStart(): Effect.Effect<void> | undefined {
    const mustStop = this.isPausedByParent || this.host.ancestors.mustStop(this.run, this.host)
    if (typeof mustStop === "boolean") return mustStop ? this.stop : undefined
    // During an outage, the run cannot learn of its own cancellation either. Waiting would use up its timeouts.
    return Effect.flatMap(
      Effect.orElseSucceed(mustStop, () => false),
      (mustStop) => (mustStop || this.isPausedByParent ? this.stop : Effect.void)
    )
  }

  /**
   * A task may finish the request that is under way. Branches and calls are interrupted immediately, because a branch
   * that failed later would start a rollback out of turn.
   */
  onPauseByParent(hasBranchesOrCalls: boolean): void {
    this.isPausedByParent = true
    if (hasBranchesOrCalls) this.host.fork(this.stop)
  }

  /** Only uninterruptible work outlives this Effect. */
  private get stop(): Effect.Effect<void> {
    return Effect.suspend(() => {
      const interrupted = Latch.makeUnsafe()
      // Yield first, because a split cannot be interrupted while it is starting a branch.
      this.host.fork(Effect.all([Effect.yieldNow, Effect.sync(this.unload), Effect.yieldNow, interrupted.open]))
      return interrupted.await
    })
  }
}
