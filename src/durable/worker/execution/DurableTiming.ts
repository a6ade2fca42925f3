/**
 * Retries, polls and timeouts of a durable run. They have two stored forms. Those of a state are in its `Checkpoint`, and park the run by
 * themselves. Those of a branch are positions, because other work may continue beside them.
 */
import { Duration } from "effect"
import type { Named } from "../../../core/engine/keys/idempotencyKeys.ts"
import type { GuardStarts, PolicyLayer, Timing, Visit } from "../../../core/engine/model.ts"
import { ofBranch } from "../../../core/engine/storedNames.ts"
import { type AnySchedule, type DescribeWait, work as ownWork, type Tries } from "../../../core/engine/waits/notes.ts"
import type { AnyEffect, RetryOptions } from "../../../core/graph/Spec.ts"
import type { VisitParts } from "../undo/VisitParts.ts"
import { EndedStarts } from "./EndedStarts.ts"
import { ExecutionHelper } from "./ExecutionCore.ts"
import type { Parking } from "./Parking.ts"
import { resumedLimit, resumedRetry } from "./resumed.ts"

export class DurableTiming extends ExecutionHelper<{ parts: VisitParts; waits: Parking }> implements Timing {
  retry({ frame }: Visit, { branch, layer }: PolicyLayer, attempts: AnyEffect, options: RetryOptions): AnyEffect {
    const { visit, waits } = this.execution
    const again = () => {
      // A catch within the retry may have changed the store since the work has failed.
      if (branch !== undefined) this.failed(branch)
      else this.execution.cells.retryState()
      waits.retried(branch, layer)
    }
    if (branch !== undefined) {
      const retrying = resumedRetry(
        this.execution,
        ofBranch(branch.name, "retry", layer),
        { branch, comesFirst: false },
        again
      )
      return retrying(attempts, options)
    }
    const leave = waits.longWaits(frame)
    return visit.notes.retried(layer, options, attempts, frame, (park, millis) => {
      again()
      return leave(park, millis)
    })
  }

  limit(
    { runtime: run }: Visit,
    { branch, layer }: PolicyLayer,
    duration: Duration.Duration,
    work: (left: Duration.Duration) => AnyEffect,
    timedOut: () => AnyEffect
  ): AnyEffect {
    if (branch !== undefined)
      return resumedLimit(this.execution.waits, ofBranch(branch.name, "timeout", layer), duration, (left) =>
        Duration.isZero(left) && !Duration.isZero(duration) ? timedOut() : work(left)
      )
    const { notes } = this.execution.visit
    return notes.limited(layer, duration, (left) => {
      if (left !== undefined) return work(left)
      // The attempt that reaches its timeout here was parked in the journal.
      run.attempt = notes.begun
      run.signals.queue.noteTimeout()
      return timedOut()
    })
  }

  failed(branch: Named): void {
    this.execution.cells.endAttempt(branch)
  }

  repeat({ frame }: Visit, asking: AnyEffect, schedule: AnySchedule, describe: DescribeWait): AnyEffect {
    return this.execution.visit.notes.repeated(schedule, describe, asking, this.execution.waits.longWaits(frame))
  }

  get polled(): Tries | undefined {
    return this.execution.visit.notes.tries.get(ownWork)
  }

  startsOf(visit: Visit): GuardStarts {
    return new EndedStarts(this.execution, visit)
  }
}
