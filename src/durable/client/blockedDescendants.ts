/** Finds the blocked runs below a parent, which an operator's command on that parent has to reach. */
import { Clock, Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { isEnded } from "../../core/base/status.ts"
import { findByKey } from "../journal/findByKey.ts"
import { forEachPage } from "../journal/forEachPage.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import { endsRun, pendingDecisionOf } from "../journal/runStatus.ts"
import { sentByParent } from "../journal/storedNames.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { failsCall } from "../records/timedOutChildren.ts"
import { parentKeyOf } from "../worker/stopping/stopRule.ts"
import { findWorker } from "../worker/Worker.ts"
import { findOriginsWithDescendants } from "./descendants.ts"

export interface BlockedDescendant extends Pick<LoadedRun, "caller" | "id" | "workflow"> {
  readonly state: string
  readonly hasFailedCall: boolean
  readonly hasChildren: boolean
  /** Whether an operator must decide if a call of `once` has committed. */
  readonly mayHaveCommitted: boolean
}

/**
 * Lists children before their parents, because a parent that was retried first would read its child's timeout again.
 * Leaves out a timed-out child that its parent has cancelled.
 */
export const listBlockedDescendants = (journal: Journal, run: LoadedRun): JournalEffect<Array<BlockedDescendant>> =>
  Effect.gen(function* () {
    const found: Array<BlockedDescendant> = []
    const origin = run.origin ?? run.id
    // Most runs have no descendants, and ruling that out is much cheaper than a search.
    if ((yield* findOriginsWithDescendants(journal, [origin])).length === 0) return found
    const known = new Map([[run.key, true]])
    // Every descendant's id has the prefix, but an application may have given another run such an id, too.
    const isBelow = Effect.fnUntraced(function* (child: LoadedRun): Effect.fn.Return<boolean, JournalUnavailable> {
      const key = parentKeyOf(child)
      if (key === undefined) return false
      if (!known.has(key)) {
        const parent = yield* findByKey(journal, key)
        known.set(key, parent !== undefined && !isEnded(parent.status) && (yield* isBelow(parent)))
      }
      return known.get(key)!
    })
    const collect = Effect.fnUntraced(function* (page: ReadonlyArray<LoadedRun>) {
      for (const child of page) {
        const { caller, id, key, parts, visit, workflow } = child
        const hasFailedCall = failsCall(child)
        const isGivenUp = hasFailedCall && (yield* journal.inbox([key])).some(endsRun)
        if (isGivenUp || !(yield* isBelow(child))) continue
        const hasChildren = parts.some(({ kind }) => kind === "run")
        const mayHaveCommitted = pendingDecisionOf(child)?.key !== undefined
        found.push({ caller, id, workflow, state: visit.place, hasFailedCall, hasChildren, mayHaveCommitted })
      }
    })
    yield* forEachPage(journal, { statuses: ["blocked"], idPrefix: `${origin}/` }, collect)
    // The pages are newest first, and a child is newer than its parent.
    return found
  })

/** An operator who moves a run out of its step accepts the timeouts of that step's children, so they roll back. */
export const cancelTimedOutChildren = (journal: Journal, run: LoadedRun): JournalEffect<void> =>
  Effect.gen(function* () {
    const at = yield* Clock.currentTimeMillis
    for (const { caller, hasFailedCall, id, workflow } of yield* listBlockedDescendants(journal, run)) {
      if (caller !== run.key || !hasFailedCall) continue
      yield* journal.send({ workflow, id }, { kind: "cancel", name: sentByParent, payload: "null", at })
      findWorker(journal, workflow)?.wake(at)
    }
  })
