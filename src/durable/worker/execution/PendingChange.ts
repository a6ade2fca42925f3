/**
 * Collects updates that must be included in a run's next journal write, whatever that write is for. For example, if a
 * handler answers a request just as a branch ends, the branch's write also consumes the signal and stores the reply. If
 * the journal rejects the write, all the updates become pending again.
 */
import type { Part, PartKey } from "../../journal/Journal.ts"

type EncodedEntries = Record<string, string | null>

/** The results of signal and timer handlers that let the run stay in its state. */
interface Handled {
  readonly taken: Array<number>
  readonly replies: Array<Part>
  readonly cells: EncodedEntries
  /** True if a handler was called. The write must then include the checkpoint, which the handler may have changed. */
  hasCall: boolean
}

export class PendingChange {
  handled: Handled | undefined
  settled: ReadonlyArray<PartKey> | undefined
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
    this.settled = concatOptional(this.settled, [{ seq, n }])
  }

  mergeWith(later: PendingChange): this {
    if (later.handled !== undefined) this.addHandled(later.handled)
    this.settled = concatOptional(this.settled, later.settled)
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
