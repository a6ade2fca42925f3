/**
 * Compensated functions that a stop or a termination has not waited for. Each has a part until work with its key succeeds. These parts lie in no
 * frame, so a retry keeps the key. The end of the visit, or a rollback, fails to undo those that are left.
 */
import type { CompensatedCall } from "../../../core/engine/model.ts"
import type { Unsettled } from "../../encoding/unsettledWork.ts"
import type { Part, PartKey } from "../../journal/Journal.ts"
import type { FinishedWork } from "./FinishedWork.ts"

export class UnsettledWork {
  private readonly finished: FinishedWork
  private open: ReadonlyArray<Unsettled & { readonly storedAs: PartKey }> = []
  private readonly unwritten: Array<Part> = []

  constructor(finished: FinishedWork) {
    this.finished = finished
  }

  get isEmpty(): boolean {
    return this.open.length === 0
  }

  recover(work: Unsettled, { n, seq }: PartKey): void {
    this.open = [...this.open, { ...work, storedAs: { seq, n } }]
  }

  /** Adds the part for a call, unless it has one, or `partOf` finds that it needs none. */
  add(call: CompensatedCall, partOf: (work: Unsettled) => Part | undefined): void {
    const work = workOf(call)
    const part = this.open.some((open) => standsFor(open, work)) ? undefined : partOf(work)
    if (part === undefined) return
    this.unwritten.push(part)
    this.recover(work, part)
  }

  /** Lets the next write remove the parts of the work that a successful call has repeated. */
  settle(call: CompensatedCall): void {
    if (this.isEmpty) return
    const work = workOf(call)
    for (const open of this.open) if (standsFor(work, open)) this.finished.remove(open)
    this.open = this.open.filter((open) => !standsFor(work, open))
  }

  takeUnwritten(): ReadonlyArray<Part> {
    return this.unwritten.splice(0)
  }

  takeOpen(): ReadonlyArray<PartKey> {
    const keys = this.open.map(({ storedAs }) => storedAs)
    this.open = []
    return keys
  }
}

const workOf = ({ frame, isCatch, named, run: { keys, seq } }: CompensatedCall): Unsettled => ({
  workKey: keys.keyAt(seq, keys.generationOf(named, frame)),
  isCatch
})

/** A catch has the key of the failed work, but its result says nothing about that work. */
const standsFor = (one: Unsettled, other: Unsettled): boolean =>
  one.workKey === other.workKey && (!one.isCatch || other.isCatch)
