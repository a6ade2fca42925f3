/**
 * Releases the waiting parents that a shutdown has kept. The parent of a race must stop the losers as soon as one child
 * wins, and a guard around a call would run again after a restart. So such a parent stays while its children work. But if
 * they are all waiting too, it would only use up the shutdown's timeout.
 */
import { Effect, Iterable } from "effect"
import { forEachRun } from "../journal/forEachPage.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import { isExecuting } from "../journal/runStatus.ts"
import type { ActiveRuns } from "./ActiveRuns.ts"
import type { OwnershipTransfers } from "./claiming/OwnershipTransfers.ts"

/** A child that begins to wait does not tell its parent. */
const pollMillis = 500

const maxDescendantsChecked = 100

/** Never ends. While any other run delays the shutdown, the parents stay too, because that costs nothing. */
export const releaseLastParents = (
  journal: Journal,
  active: ActiveRuns,
  transfers: OwnershipTransfers
): Effect.Effect<never> =>
  Effect.gen(function* () {
    yield* active.waitUntil(
      transfers,
      () => !Iterable.some(active.all.values(), ({ waits }) => !waits.awaitsOnlyChildren)
    )
    for (const { owned, waits } of [...active.all.values()])
      if (!(yield* hasWorkingDescendant(journal, owned.loaded)) && waits.awaitsOnlyChildren) waits.suspend()
    yield* Effect.sleep(pollMillis)
  }).pipe(Effect.forever)

/** A descendant that calls children itself may be executing only to wait for them, and they are checked anyway. */
const isWorking = (run: LoadedRun): boolean => isExecuting(run) && !run.parts.some(({ kind }) => kind === "run")

const hasWorkingDescendant = (journal: Journal, { id, origin = id }: LoadedRun): Effect.Effect<boolean> => {
  let isFound = false
  const check = (run: LoadedRun): void => {
    isFound ||= isWorking(run)
  }
  return forEachRun(journal, { statuses: ["running", "undoing"], idPrefix: `${origin}/` }, check, {
    isDone: () => isFound,
    limit: maxDescendantsChecked,
    withData: false
  }).pipe(Effect.match({ onFailure: () => true, onSuccess: () => isFound }))
}
