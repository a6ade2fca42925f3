/**
 * Warns if a parent that was loaded late undoes a child that had ended, or had passed a `final` state. A punctual parent
 * would have stopped that child earlier, or accepted its result. Now the customer may have both the parcel and a refund,
 * or neither.
 */

import { Cause, Duration, Effect, Option } from "effect"
import { isEnded } from "../../../core/base/status.ts"
import { tagOf } from "../../../core/engine/handlerResult.ts"
import type { CompletedStep } from "../../../core/engine/model.ts"
import { branchRecord } from "../../../core/engine/storedNames.ts"
import { isRace } from "../../../core/graph/joinTraits.ts"
import { isDurableChildCall } from "../../encoding/childSteps.ts"
import { parseCheckpoint } from "../../journal/checkpointData.ts"
import type { LoadedRun, Part } from "../../journal/Journal.ts"
import { offTheClock } from "../../journal/TimedWork.ts"
import { workflowOf } from "../../records/parts.ts"
import { readGeneration } from "../../versions/completedParts.ts"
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
  /** When the children ended that have done so since the run was last parked, by their ids. */
  private missedEnds: ReadonlyMap<string, number> | undefined
  /** By how many milliseconds the run was late for each child that it has given up late. */
  private lateChildren: Map<string, number> | undefined
  private hadWorkEnded: boolean | undefined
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
    const lateBy = (call: CompletedStep): number =>
      loadedAt - Math.min(gaveUpAt, missedEnds.get(calledRunOf(call).id) ?? Infinity)
    // A run that has since been in memory for longer than it was late has caught up.
    const lateCalls = calls.filter((call) => lateBy(call) > onTimeMillis && gaveUpAt < loadedAt + lateBy(call))
    if (lateCalls.length === 0) return undefined
    const hasGoneTooFar = (child: LoadedRun): boolean =>
      child.status === "done" ? missedEnds.has(child.id) || child.since >= gaveUpAt : hasFinalSteps(child)
    const inspect = (call: CompletedStep): Effect.Effect<void> =>
      this.hasWarned
        ? Effect.void
        : Effect.map(host.waitFor(host.journal.find(call.undo.callee!, calledRunOf(call).id, true)), (child) => {
            if (child !== undefined && hasGoneTooFar(child)) this.warnIfLate(child.id)
          })
    const wasLate = loadedAt - gaveUpAt > onTimeMillis ? Effect.succeed(true) : this.couldHaveMovedOn()
    return offTheClock(
      Effect.flatMap(wasLate, (wasLate) => {
        if (!wasLate) return Effect.void
        for (const call of lateCalls) lateChildren.set(calledRunOf(call).id, lateBy(call))
        return Effect.forEach(lateCalls, inspect, { concurrency: maxConcurrentReads, discard: true })
      })
    )
  }

  /** While other work is unfinished, a punctual parent would still be in this state, and would undo the child too. */
  private couldHaveMovedOn(): Effect.Effect<boolean> {
    const { host, loaded, run } = this.owned
    if (this.hadWorkEnded !== undefined) return Effect.succeed(this.hadWorkEnded)
    if (isRace(host.code.graph.places.find(({ name }) => name === run.state)?.work)) return Effect.succeed(true)
    const { positions = {} } = parseCheckpoint(loaded.notes)
    const callers = new Set(
      loaded.parts.filter(isDurableChildCall).map((call) => readGeneration(call).branch?.name ?? "")
    )
    const isOpen = (part: Part): Effect.Effect<boolean> =>
      isDurableChildCall(part)
        ? Effect.map(
            host.waitFor(host.journal.find(workflowOf(part), part.name, true)),
            (child) => child === undefined || !isEnded(child.status) || child.since > this.loadedAt - onTimeMillis
          )
        : Effect.succeed(
            part.kind === "unfinished" &&
              part.name !== "" &&
              !callers.has(part.name) &&
              !(branchRecord(part.name, "ended", 0) in positions)
          )
    return Effect.map(Effect.findFirst(loaded.parts.toReversed(), isOpen), (open) => {
      this.hadWorkEnded = Option.isNone(open)
      return this.hadWorkEnded
    })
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
