/** Tells the children of a run that this process is executing what the run has yet to handle (see `parentFirst.ts`). */
import { parseCheckpoint } from "../../../core/engine/parking/checkpointData.ts"
import { isDurableChildCall } from "../../encoding/childSteps.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"
import type { DurableWaits } from "../parking/DurableWaits.ts"
import { type Agenda, branchDeadlines, earliestDeadline, isRace } from "../stopping/parentFirst.ts"

/** A restarted race has counted its finished children once it is idle, or after this long if a branch keeps working. */
const maxRecountMillis = 1000

export class LoadedAgenda implements Agenda {
  private readonly owned: OwnedRun
  private readonly waits: DurableWaits
  readonly workflow: string
  readonly loadedAt: number
  /** The run forgets an expired timeout before its `.catch` undoes the children, so we keep the time here. */
  private readonly stateDeadline: number
  private storedDeadlines: ReadonlyMap<string, number> | undefined
  private lastRaceEnd: number | undefined

  constructor(owned: OwnedRun, waits: DurableWaits) {
    this.owned = owned
    this.waits = waits
    this.workflow = owned.loaded.workflow
    this.loadedAt = owned.host.now()
    const limits = owned.visit.checkpointIfAny?.limits
    this.stateDeadline = limits?.size ? earliestDeadline(limits, undefined) : Infinity
  }

  dueAt(childId: string): number {
    const { loaded, run, seq, visit } = this.owned
    // A state that began in this process has missed nothing.
    if (seq !== loaded.visit.seq) return Infinity
    const heard = visit.checkpointIfAny?.heard
    const { policySignals, timers } = run.node
    const handled = run.turns.find(({ signal }) => signal && policySignals.has(signal.name))?.signal
    return Math.min(
      (handled ?? run.signalsIfAny?.mailbox.peek(policySignals))?.at ?? Infinity,
      timers.length > 0 && heard === undefined ? visit.transition.at : earliestDeadline([], heard),
      this.deadlineOf(childId),
      this.uncountedEnd
    )
  }

  /** Only the children that existed when the run was loaded can have missed a deadline. */
  private deadlineOf(childId: string): number {
    if (this.storedDeadlines === undefined) {
      const { notes, parts } = this.owned.loaded
      const deadlineOf = branchDeadlines(parseCheckpoint(notes))
      this.storedDeadlines = new Map(parts.filter(isDurableChildCall).map(({ name }) => [name, deadlineOf(name)]))
    }
    const branchDeadline = this.storedDeadlines.get(childId)
    return branchDeadline === undefined ? Infinity : Math.min(branchDeadline, this.stateDeadline)
  }

  /** When a child ended that may have won a race while the run was unloaded. */
  private get uncountedEnd(): number {
    const { host, loaded, run } = this.owned
    if (this.waits.hasBeenIdle || host.now() >= this.loadedAt + maxRecountMillis) return Infinity
    this.lastRaceEnd ??= isRace(host.code.graph.places.find(({ name }) => name === run.state)?.work ?? {})
      ? (loaded.inbox.findLast(({ kind }) => kind === "ended")?.at ?? Infinity)
      : Infinity
    return this.lastRaceEnd
  }
}
