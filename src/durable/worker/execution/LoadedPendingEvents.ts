/** Tells the children of a run that this process is executing what the run has yet to handle (see `parentFirst.ts`). */
import { isRace, needsAllBranches } from "../../../core/graph/joinTraits.ts"
import { isDurableChildCall } from "../../encoding/childSteps.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"
import type { DurableWaits } from "../parking/DurableWaits.ts"
import type { PendingEvents } from "../stopping/parentFirst.ts"
import { limitTimes, timerTimes } from "../stopping/storedDeadlines.ts"

/** A restarted join has counted its finished branches once it is idle, or after this long if a branch keeps working. */
const maxRecountMillis = 1000

interface StoredTimes {
  /** The deadline of each child's branch, for the children that existed when the run was loaded. */
  readonly children: ReadonlyMap<string, number>
  /** When a branch ended that may have decided the join while the run was unloaded. */
  readonly decidingEnd: number
}

export class LoadedPendingEvents implements PendingEvents {
  private readonly owned: OwnedRun
  private readonly waits: DurableWaits
  readonly workflow: string
  readonly version: number
  readonly loadedAt: number
  /** The run forgets an expired timeout before its `.catch` undoes the children, so we keep the times here. */
  private readonly limitTimes: ReadonlyArray<number>
  private storedTimes: StoredTimes | undefined

  constructor(owned: OwnedRun, waits: DurableWaits) {
    this.owned = owned
    this.waits = waits
    this.workflow = owned.loaded.workflow
    this.version = owned.loaded.version
    this.loadedAt = owned.host.now()
    this.limitTimes = limitTimes(owned.visit.checkpointIfAny?.limits)
  }

  get signalTimes(): ReadonlyArray<number> {
    const { node, signalsIfAny, turns } = this.owned.run
    if (this.hasMovedOn || node.policySignals.size === 0) return []
    const signals = [...turns.flatMap(({ signal }) => signal ?? []), ...(signalsIfAny?.mailbox.all ?? [])]
    return signals.flatMap(({ at, name }) => (node.policySignals.has(name) ? at : []))
  }

  otherTimes(childId: string): ReadonlyArray<number> {
    if (this.hasMovedOn) return []
    const { host, run, visit } = this.owned
    const heard = visit.checkpointIfAny?.heard
    const timers = run.node.timers.length > 0 && heard === undefined ? [visit.transition.at] : timerTimes(heard)
    this.storedTimes ??= readStoredTimes(this.owned)
    const branchDeadline = this.storedTimes.children.get(childId)
    if (branchDeadline === undefined) return timers
    const hasRecounted = this.waits.hasBeenIdle || host.now() >= this.loadedAt + maxRecountMillis
    return [...timers, ...this.limitTimes, branchDeadline, hasRecounted ? Infinity : this.storedTimes.decidingEnd]
  }

  /** A state that began in this process has missed nothing. */
  private get hasMovedOn(): boolean {
    return this.owned.seq !== this.owned.loaded.visit.seq
  }
}

const readStoredTimes = ({ host, loaded, records, run }: OwnedRun): StoredTimes => {
  const branches = records.loadedDeadlines
  const children = new Map(loaded.parts.filter(isDurableChildCall).map(({ name }) => [name, branches.ofChild(name)]))
  const work = host.code.graph.places.find(({ name }) => name === run.state)?.work
  if (needsAllBranches(work)) return { children, decidingEnd: branches.earliest() }
  const lastEnd = loaded.inbox.findLast(({ kind, name }) => kind === "ended" || run.node.waitsFor.has(name))
  return { children, decidingEnd: lastEnd && isRace(work) ? lastEnd.at : Infinity }
}
