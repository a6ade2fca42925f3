/**
 * Recognises a stated limit: a join calls its function only once its losers have been stopped and undone, and an
 * `.after` timer may end the state meanwhile. That discards the winners too.
 */
import { isRace, type Step } from "../life/Life.ts"
import { type Bank, isTroubled } from "../world/Bank.ts"
import type { Excuse } from "../world/Cases.ts"
import type { StoredRun } from "../world/StoredRuns.ts"

/** `run` executed the step from `since` until its timer was due. Only a request that is open, slow or failing holds up a loser. */
export const whyTimerEndsRace = (bank: Bank, run: StoredRun, step: Step, since: number, dueAt: number): Excuse =>
  isRace(step) &&
  bank.services.some(
    (one) =>
      (isTroubled(one) || one.to >= dueAt) &&
      since <= one.from &&
      one.from <= dueAt &&
      one.id.startsWith(`${run.path}/${step.id}:`)
  ) &&
  "a timer ended a race while a loser was being stopped"
