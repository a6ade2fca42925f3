/**
 * Collects updates that must be included in a run's next journal write, whatever that write is for. For example, if a
 * handler answers a request just as a branch ends, the branch's write also consumes the signal and stores the reply. If
 * the journal rejects the write, all the updates become pending again.
 */
import type { Change, Part, PartKey, Step } from "../../journal/Journal.ts"

/** The fields of a journal change that callers of `write` provide. The `RunWriter` fills in the rest. */
export type PartialChange = Pick<Change, "next" | "standing" | "taken" | "parts" | "settled" | "cells" | "isFinal"> & {
  /** Whether something other than the state's main handler chose the transition. */
  readonly isChosenAside?: boolean
  readonly finalized?: FinalizedSteps | undefined
  /** For a block: whether an operator's retry gives the work all its attempts and time again. */
  readonly startsAfresh?: boolean
  /**
   * If true, a store value that cannot be serialized fails the run, as it would at a transition, instead of being
   * dropped.
   */
  readonly needsStore?: boolean
}

/**
 * Completed steps that can no longer be undone because the run enters a final state or exit. The journal deletes their
 * undo records.
 */
export interface FinalizedSteps {
  /** The sequence number of the run's entry into the final state or exit. */
  readonly seq: number
  readonly steps: ReadonlyArray<Step>
  /**
   * True if this write is the one that enters the final state. The journal must then reject the write if the run has
   * already been cancelled.
   */
  readonly isEntering: boolean
}

type EncodedEntries = Record<string, string | null>

/** The results of signal and timer handlers that let the run stay in its state. */
interface Handled {
  readonly taken: Array<number>
  /** Also has the rows of signals that are left over. */
  readonly replies: Array<Part>
  readonly cells: EncodedEntries
  /** True if a handler was called. The write must then include the checkpoint, which the handler may have changed. */
  hasCall: boolean
}

export class PendingChange {
  handled: Handled | undefined
  settled: ReadonlyArray<PartKey> | undefined
  /** Items of the current `forEach` that the journal does not have yet. */
  listRows: Array<Part> | undefined
  /** Rows that have no write of their own: the work records that have changed, and the results of failed undos. */
  rows: Array<Part> | undefined
  /** Set if the stored checkpoint has a time limit of an attempt that is over. */
  needsCheckpoint = false
  /**
   * Records of the child workflows whose steps can no longer be undone. The journal may reject a write that changes the
   * run's status. So the following write includes these records again.
   */
  finalCalls: EncodedEntries | undefined

  addHandled({ cells, hasCall, replies, taken }: Handled): void {
    this.handled ??= { taken: [], replies: [], cells: {}, hasCall }
    this.handled.taken.push(...taken)
    this.handled.replies.push(...replies)
    Object.assign(this.handled.cells, cells)
    this.handled.hasCall ||= hasCall
  }

  /**
   * Deletes a journal row with the next write. Any deletion resets the run's crash count, even if the row does not
   * exist.
   */
  settle({ n, seq }: PartKey): void {
    this.settleAll([{ seq, n }])
  }

  settleAll(keys: ReadonlyArray<PartKey>): void {
    this.settled = concatOptional(this.settled, keys)
  }

  addRow(row: Part): void {
    this.rows ??= []
    this.rows.push(row)
  }

  addListRow(row: Part): void {
    this.listRows ??= []
    this.listRows.push(row)
  }

  /** Forgets the handlers' results, so that their signals stay in the journal. */
  dropHandled(): void {
    this.handled = undefined
  }

  requireCheckpoint(): void {
    this.needsCheckpoint = true
  }

  addFinalCalls(entries: EncodedEntries): void {
    this.finalCalls = { ...this.finalCalls, ...entries }
  }

  /** Call this once the journal has the records, or no longer needs them. */
  dropFinalCalls(): void {
    this.finalCalls = undefined
  }

  /** Returns what is pending once `change` has taken these updates along. */
  after({ isFinal, standing }: Change): PendingChange {
    const next = new PendingChange()
    if (standing !== undefined || isFinal) next.finalCalls = this.finalCalls
    return next
  }

  mergeWith(later: PendingChange): this {
    if (later.handled !== undefined) this.addHandled(later.handled)
    this.settled = concatOptional(this.settled, later.settled)
    for (const row of later.listRows ?? []) this.addListRow(row)
    for (const row of later.rows ?? []) this.addRow(row)
    this.needsCheckpoint ||= later.needsCheckpoint
    this.finalCalls = later.finalCalls
    return this
  }
}

export const concatOptional = <A>(
  first: ReadonlyArray<A> | undefined,
  second: ReadonlyArray<A> | undefined
): ReadonlyArray<A> | undefined => {
  if (second === undefined || second.length === 0) return first
  return first === undefined ? second : [...first, ...second]
}
