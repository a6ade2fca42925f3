/** Checks that every run of `Workflow.durable` gets its whole timeout, and stays open beyond it only for a reason. */

import { parseCheckpoint, startLayer } from "../../../src/durable/journal/checkpointData.ts"
import type { LoadedRun } from "../../../src/durable/journal/Journal.ts"
import { hasOutlastedTimeout, rollbackOf } from "../../../src/durable/journal/runStatus.ts"
import { failsCall } from "../../../src/durable/records/timedOutChildren.ts"
import { giveUpMillis, overallMillis } from "../program/timeLimits.ts"
import { endedStatuses } from "../world/Network.ts"
import type { StoredRun, StoredRuns } from "../world/StoredRuns.ts"
import type { World } from "../world/World.ts"
import { hasOwnTimeout, mayHaveFinalWork, stepAt } from "./finalWork.ts"

/** A run may need this long to notice its deadline, because a request that is under way has a grace period. */
const maxDelayMillis = 30_000

/** A rollback outlasts the deadline, even if it is blocked: ending the run would lose its refunds. A child waits for its parent. */
const mayStayOpen = (run: LoadedRun): boolean =>
  /paused|undoing/.test(run.status) || rollbackOf(run) !== undefined || failsCall(run)

/** A signal prepares a run's deadline before the run can begin. The run's first worker needs a moment to correct it. */
const hasOnlyJustBegun = ({ now }: World, { startedAt, visit }: LoadedRun): boolean =>
  visit.seq === 0 && now < startedAt + 1000

/** The timeout blocks a run in final work, or in a wait that may be longer than the timeout. */
const mayBlockAtTimeout = (
  { life }: World,
  run: LoadedRun,
  stored: StoredRun | undefined,
  timeoutMillis: number
): boolean => {
  const { place } = run.visit
  const step = stepAt(life, place)
  if (!hasOutlastedTimeout(run) || step === undefined) return false
  const hasLongTimer =
    (step.giveUp && (life.phases !== undefined || giveUpMillis >= timeoutMillis)) ||
    (step.overall && overallMillis >= timeoutMillis) ||
    // If a date was never stored, the next owner asks for it again, and the generated function returns a later one.
    (step.overallDate &&
      stored !== undefined &&
      stored.loaded!.at + overallMillis >= stored.enteredAt + timeoutMillis) ||
    (step.remind && timeoutMillis <= 6000)
  const isDelayed = parseCheckpoint(run.notes).limits[startLayer] !== undefined
  const mayWaitLong = Boolean(hasLongTimer || step.deadline || isDelayed)
  return mayHaveFinalWork(life, place) || (mayWaitLong && (run.caller !== undefined || !hasOwnTimeout(life, stored)))
}

export const judgeDeadline = (world: World, runs: StoredRuns, run: LoadedRun, timeoutMillis: number): void => {
  const { deadline, id, startedAt, status } = run
  if (deadline === undefined || (Math.round(deadline - startedAt) < timeoutMillis && !hasOnlyJustBegun(world, run)))
    world.violate("a run lacks its whole timeout", `${id} has from ${startedAt} to ${deadline}`)
  else if (
    world.now > deadline + maxDelayMillis &&
    !endedStatuses.has(status) &&
    !mayStayOpen(run) &&
    !mayBlockAtTimeout(world, run, runs.get(run.key), timeoutMillis)
  )
    world.violate("open after its deadline", `${id} is ${status}`)
}
