/**
 * Records the signals that the current state's branches have taken.
 *
 * Such a signal leaves the inbox long before a join function uses it. Meanwhile a timer, a catch, a cancellation, a
 * migration or an operator may end the state. So the signal is stored as left over when its branch takes it, and only the
 * join's own transition deletes that row. Readers ignore the row while the run is still in the state.
 */
import type { Effect } from "effect"
import type { ReceivedSignal } from "../../../core/engine/model/signals.ts"
import { logLeftOver } from "../../../core/engine/signals/leftOver.ts"
import { mayLoseSignals } from "../../../core/engine/split/unconsumedBranchSignals.ts"
import { branchSpec, signalOf } from "../../../core/graph/branchSpecs.ts"
import { branchesOfSignals, withSignal } from "../../encoding/rewoundSignals.ts"
import type { LoadedRun, Part, PartKey } from "../../journal/Journal.ts"
import { leftOverKey, leftOverMarker } from "../../journal/leftOverSignals.ts"
import type { Entries } from "../../journal/runEntries.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"
import { leftOverPartOf } from "../writing/leftOverParts.ts"

export class BranchSignalRecords {
  private readonly owned: OwnedRun
  /** The branch that has taken each signal, by message number. It is unknown if 0.12.0 stored the signal. */
  private readonly takenBy: Map<number, string | undefined>

  constructor(owned: OwnedRun, loaded?: Pick<LoadedRun, "cells" | "parts" | "visit">) {
    this.owned = owned
    this.takenBy = loaded === undefined ? new Map() : branchesOfSignals(loaded)
  }

  /** The message numbers, oldest first. */
  get numbers(): ReadonlyArray<number> {
    return [...this.takenBy.keys()]
  }

  /** Returns what to write for a branch that has taken `signal`. */
  add(
    signal: ReceivedSignal,
    branchPart: Part
  ): { readonly parts: Array<Part>; readonly resultKey: PartKey; readonly cells: Entries | undefined } {
    const { owned, takenBy } = this
    takenBy.set(signal.number, branchPart.name)
    const { cells, part } = withSignal({ ...branchPart, undo: false }, signal.number, takenBy)
    if (!branchPart.undo) {
      const parts = [part, leftOverPartOf(owned, signal, "unjoined")]
      return { parts, resultKey: part, cells: { ...cells, ...leftOverMarker } }
    }
    // Undoing a branch deletes its journal row, so the signal is recorded in a separate row.
    const undoPart = { ...branchPart, ...owned.visit.newPartKey() }
    return { parts: [part, undoPart], resultKey: undoPart, cells }
  }

  /** Returns the rows that `transition` deletes, and the warning about the signals that it leaves over. */
  settle(transition: unknown): { readonly settled: ReadonlyArray<PartKey>; readonly warning?: Effect.Effect<void> } {
    const { id, machine, signals, state, workflow } = this.owned.run
    const work = machine.specs.get(state)?.work
    const joined = signals.joined?.transition === transition ? new Set(signals.joined?.branches) : undefined
    const settled: Array<PartKey> = []
    const names: Array<string> = []
    for (const [n, branch] of this.takenBy) {
      if (branch === undefined) {
        if (joined === undefined && work !== undefined && mayLoseSignals(work)) names.push(`number ${n}`)
        continue
      }
      const spec = branchSpec(work, branch)
      if (joined?.has(branch)) settled.push(leftOverKey(n))
      else if (spec?.compensation === undefined) names.push((spec && signalOf(spec)?.signal) ?? branch)
    }
    return names.length === 0
      ? { settled }
      : { settled, warning: logLeftOver({ id, state, workflow }, "unjoined", names) }
  }
}
