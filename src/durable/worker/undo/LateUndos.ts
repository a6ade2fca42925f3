/**
 * Warns if a parent that was loaded late undoes a child that had ended, or had passed a `final` state. A punctual parent
 * would have stopped that child earlier, or accepted its result. Now the customer may have both the parcel and a refund,
 * or neither.
 */
import { Cause, Duration, Effect } from "effect"
import { tagOf } from "../../../core/engine/handlerResult.ts"
import type { CompletedStep } from "../../../core/engine/model.ts"
import type { LoadedRun } from "../../journal/Journal.ts"
import { offTheClock } from "../../journal/TimedWork.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"
import { maxConcurrentReads } from "../parking/childEnds.ts"
import { hasFinalSteps } from "../steps/FinalStates.ts"
import { onTimeMillis } from "../stopping/parentFirst.ts"
import { calledRunOf } from "./PausedChildren.ts"

const timeoutTags: ReadonlySet<string> = new Set(["BranchTimeout", "JoinTimeout", "RunTimeout", "StateTimeout"])

/** A failure would have undone the children of a punctual parent too. */
const dependsOnTiming = (cause: Cause.Cause<unknown>): boolean =>
  Cause.hasInterruptsOnly(cause) || timeoutTags.has(tagOf(Cause.squash(cause)))

export class LateUndos {
  private readonly owned: OwnedRun
  private readonly loadedAt: number
  /** When the children ended that did so while the run was unloaded, by their ids. */
  private missedEnds: ReadonlyMap<string, number> | undefined
  /** By how many milliseconds the run was late for each child that it has given up late. */
  private lateChildren: Map<string, number> | undefined
  private hasWarned = false

  constructor(owned: OwnedRun, loadedAt: number) {
    this.owned = owned
    this.loadedAt = loadedAt
  }

  /** Looks at the children of `calls` before they are undone. Returns `undefined` if the run was in time for them. */
  check(
    calls: ReadonlyArray<CompletedStep>,
    gaveUpAt: number,
    cause: Cause.Cause<unknown>
  ): Effect.Effect<void> | undefined {
    const { host, loaded, seq } = this.owned
    if (this.hasWarned || seq !== loaded.visit.seq || !dependsOnTiming(cause)) return undefined
    this.missedEnds ??= new Map(loaded.inbox.flatMap(({ at, kind, name }) => (kind === "ended" ? [[name, at]] : [])))
    this.lateChildren ??= new Map()
    const { lateChildren, loadedAt, missedEnds } = this
    for (const { id } of calls.map(calledRunOf)) {
      const lateMillis = loadedAt - Math.min(gaveUpAt, missedEnds.get(id) ?? Infinity)
      // A run that has since been in memory for longer than it was late has caught up.
      if (lateMillis > onTimeMillis && gaveUpAt < loadedAt + lateMillis) lateChildren.set(id, lateMillis)
    }
    const lateCalls = calls.filter((call) => lateChildren.has(calledRunOf(call).id))
    if (lateCalls.length === 0) return undefined
    const hasGoneTooFar = (child: LoadedRun): boolean =>
      child.status === "done" ? missedEnds.has(child.id) || child.since >= gaveUpAt : hasFinalSteps(child)
    const inspect = (call: CompletedStep): Effect.Effect<void> =>
      this.hasWarned
        ? Effect.void
        : Effect.map(host.waitFor(host.journal.find(call.undo.callee!, calledRunOf(call).id, true)), (child) => {
            if (child !== undefined && hasGoneTooFar(child)) this.warnIfLate(child.id)
          })
    return offTheClock(Effect.forEach(lateCalls, inspect, { concurrency: maxConcurrentReads, discard: true }))
  }

  /** Also called when an undo finds final steps, because a child can enter its final state after `check`. */
  warnIfLate(childId: string): void {
    const { host, run } = this.owned
    const lateMillis = this.lateChildren?.get(childId)
    if (lateMillis === undefined || this.hasWarned) return
    this.hasWarned = true
    host.fork(
      Effect.logWarning(
        `Run '${run.id}' of workflow '${run.workflow}' was loaded ${Duration.format(Duration.seconds(Math.round(lateMillis / 1000)))} late, and undoes its child '${childId}', which had ended or passed a \`final\` state. Check whether the children of state '${run.state}' have left work in effect`
      )
    )
  }
}
