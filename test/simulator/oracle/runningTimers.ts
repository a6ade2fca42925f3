/** Checks that neither a timer with `since: "first"` nor a phase's deadline waits for the end of a delay in which it is due. */
import { needsApproval, type Step } from "../life/Life.ts"
import type { Decision, Diary } from "../program/Diary.ts"
import type { Business } from "../program/Program.ts"
import { dateOf } from "../program/route.ts"
import { endedStatuses } from "../world/Network.ts"
import type { StoredRun } from "../world/StoredRuns.ts"
import type { World } from "../world/World.ts"

/** Covers a slow journal, a signal handler that is still running, and the gap between two calls of `Durable.work`. */
const toleranceMillis = 20_000

const mayKeepRunsWaiting = ({ life }: World): boolean =>
  Boolean(life.slots || life.childSlots || life.limit) ||
  (life.events ?? []).some(({ act }) => act !== "tip" && act !== "move") ||
  (life.faults ?? []).some(({ by }) => by === "tip" || by === "reminder")

/** The timer of a run that has ended cannot fire. It has expired by the time an operator forks the run. */
const endedWithin = (run: StoredRun | undefined, from: number, to: number): boolean =>
  (run?.statuses ?? []).some(
    ({ at, status }) => from <= at && at <= to && (status === "undoing" || endedStatuses.has(status))
  )

const timedOutWithin = (run: StoredRun | undefined, from: number, to: number): boolean =>
  (run?.statuses ?? []).some(({ at, reason }) => from <= at && at <= to && reason?.startsWith("it has timed out"))

/** Call this when the timer's handler starts in `visit`. */
export const judgeRunningTimer = (business: Business, step: Step, visit: string, timerId: string): void => {
  const { diary, world } = business
  const dueAt = diary.overallTimers.get(timerId) ?? Infinity
  // An operator's retry calls the handler again, at any later time.
  diary.overallTimers.delete(timerId)
  const decision = decisionInto(diary, visit)
  if (isLate(business, "Running timers", decision, dueAt, decision?.next?.notBefore, step))
    world.violate("a running timer waited for a delay", visit)
}

/** Call this when the handler of a phase's deadline starts in `visit`. */
export const judgePhaseDeadline = (business: Business, step: Step, visit: string): void => {
  const { diary, world } = business
  // An operator's retry calls the handler again, at any later time.
  if (diary.metDeadlines.has(visit)) return
  diary.metDeadlines.add(visit)
  const decision = decisionInto(diary, visit)
  const delayEndsAt = decision?.next?.notBefore ?? (step.date && dateOf(step))
  if (isLate(business, "Deadlines of phases", decision, world.life.phases!, delayEndsAt, step))
    world.violate("a phase's deadline waited for a delay", visit)
}

const decisionInto = (diary: Diary, visit: string): Decision | undefined =>
  diary.decisions.findLast(({ next }) => next?.visit === visit)

/** Whether a timer that was due during the delay after `decision` is late, and has no excuse. */
const isLate = (
  { runs, world }: Business,
  cases: string,
  decision: Decision | undefined,
  dueAt: number,
  delayEndsAt: number | undefined,
  step: Step
): boolean => {
  if (decision === undefined || delayEndsAt === undefined) return false
  if (dueAt < decision.at + toleranceMillis || dueAt > delayEndsAt) return false
  const run = runs.find(decision.runId)
  const excuse =
    (needsApproval(step) && "an approval may come first") ||
    (mayKeepRunsWaiting(world) && "the run may not be executing") ||
    (run !== undefined &&
      run.position.enteredAt > dueAt &&
      "the transition was still waiting for an undo or a child") ||
    (endedWithin(run, decision.at, dueAt) && "the run had ended before the timer was due") ||
    (timedOutWithin(run, decision.at, dueAt) && "the run's timeout had blocked it")
  return world.cases.admit(cases, excuse) && world.now > dueAt + toleranceMillis
}
