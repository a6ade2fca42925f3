/**
 * What the next write of a run must have, whatever that write is for. A write takes all of it, and a refused write gives all of it back.
 * For example, a handler answers a request while a branch ends: the write of the branch also takes the signal, and stores the reply.
 */
import type { Part, PartKey } from "../../journal/Journal.ts"

type Texts = Record<string, string | null>

/** Signals and timers that are handled while the run stays in its state. */
interface Handled {
  readonly taken: Array<number>
  readonly replies: Array<Part>
  readonly cells: Texts
  /** Whether a handler was called, so that the notes of the visit may have changed. */
  hasCall: boolean
}

export class PendingChange {
  handled: Handled | undefined
  /** Keys of the parts to remove. */
  settled: ReadonlyArray<PartKey> | undefined
  /** Records of the children that have final steps. They stay pending through each write that the journal may refuse. */
  finalCalls: Texts | undefined

  addHandled({ cells, hasCall, replies, taken }: Handled): void {
    this.handled ??= { taken: [], replies: [], cells: {}, hasCall }
    this.handled.taken.push(...taken)
    this.handled.replies.push(...replies)
    Object.assign(this.handled.cells, cells)
    this.handled.hasCall ||= hasCall
  }

  /** Removes a part. Even with an unused key, the journal takes that for progress, and counts the recoveries of the run anew. */
  settle({ n, seq }: PartKey): void {
    this.settled = joined(this.settled, [{ seq, n }])
  }

  /** Adds what has become pending while the journal was refusing this change. */
  followedBy(later: PendingChange): this {
    if (later.handled !== undefined) this.addHandled(later.handled)
    this.settled = joined(this.settled, later.settled)
    this.finalCalls = later.finalCalls
    return this
  }
}

/** Joins two lists. Each of them may be missing, and most are. */
export const joined = <A>(
  one: ReadonlyArray<A> | undefined,
  other: ReadonlyArray<A> | undefined
): ReadonlyArray<A> | undefined => {
  if (other === undefined || other.length === 0) return one
  return one === undefined ? other : [...one, ...other]
}
