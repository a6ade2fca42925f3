/**
 * Compensated functions that a stop or a termination has not waited for. Each has a part until work with its key succeeds. These parts lie in no
 * frame, so a retry keeps the key. The end of the visit, or a rollback, fails to undo those that are left.
 *
 * At a stop, a function with `unfinished` gets a `LateWork` in place of a part, so its run continues.
 */
import { Effect } from "effect"
import type { CompensatedCall, Run } from "../../../core/engine/model.ts"
import type { Part, PartKey } from "../../journal/Journal.ts"
import { type LateWork, lateWorkIn, lateWorkName } from "../../records/metadata.ts"
import type { Unsettled } from "../../records/parts.ts"
import { ExecutionHelper } from "../execution/ExecutionCore.ts"

export class UnsettledWork extends ExecutionHelper {
  private open: ReadonlyArray<Unsettled & { readonly storedAs: PartKey }> = []
  private readonly unwritten: Array<Part> = []
  /** Late work of the present visit that no repetition has settled. */
  private late: ReadonlyArray<LateWork> = []

  get isEmpty(): boolean {
    return this.open.length === 0 && this.late.length === 0
  }

  recover(work: Unsettled, { n, seq }: PartKey): void {
    this.open = [...this.open, { ...work, storedAs: { seq, n } }]
  }

  recoverLate(metadata: Map<string, number>, seq: number): void {
    this.late = lateWorkIn(metadata).filter((work) => work.seq === seq)
  }

  /** Warns of the late work of a visit that has ended; `undefined` if there is none. */
  reportLate({ id, workflow }: Run): Effect.Effect<void> | undefined {
    const { late } = this
    if (late.length === 0) return undefined
    this.late = []
    const warn = ({ state, workKey }: LateWork): Effect.Effect<void> =>
      Effect.logWarning(
        `Run '${id}' of workflow '${workflow}' keeps a step of state '${state}' in \`toUndo\`: its process stopped before its Promise settled, so it may take effect after \`unfinished\`. Check the work '${workKey}', and undo by hand what is left`
      )
    return Effect.forEach(late, warn, { discard: true })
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
    for (const open of this.open) if (standsFor(work, open)) this.execution.pending.settle(open.storedAs)
    this.open = this.open.filter((open) => !standsFor(work, open))
    for (const late of this.late) if (standsFor(work, late)) this.execution.cells.metadata.delete(lateWorkName(late))
    this.late = this.late.filter((late) => !standsFor(work, late))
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

/** Notes a call of a run, or of its child in memory, as late work. */
export const noteLate = (metadata: Map<string, number>, { seq, state }: Run, call: CompensatedCall): void =>
  void metadata.set(lateWorkName({ ...workOf(call), seq, state, name: call.named?.name ?? "" }), seq)

const workOf = ({ frame, isCatch, named, run: { keys, seq } }: CompensatedCall): Unsettled => ({
  workKey: keys.keyAt(seq, keys.generationOf(named, frame)),
  isCatch
})

/** A catch has the key of the failed work, but its result says nothing about that work. */
const standsFor = (one: Unsettled, other: Unsettled): boolean =>
  one.workKey === other.workKey && (!one.isCatch || other.isCatch)
