/** Completed steps of a run and their rollback, as the reference interpreter sees them. */
import { runId, type Undo, workAt, workflowName } from "./model.ts"
import { describeCause, describeResult, type Ended, interrupted, isCutOff, kindOf, type Result } from "./result.ts"
import type { Timeline } from "./timeline.ts"

/** Why something is undone: what has failed and was interrupted, because it was interrupted. */
const describeWhy = (why: Result): string =>
  why._tag === "failed" && why.late ? describeResult(interrupted) : describeResult(why)

/** A step that was completed. */
export interface Completed {
  readonly who: string
  /** When it was completed; of unfinished work, when it began. */
  readonly at: number
  readonly state: string
  readonly target?: string
  readonly branch?: string | number
  /** Work that has begun, and not finished. */
  readonly unfinished?: true
  /** What it produced; of unfinished work, what it had. */
  readonly payload: unknown
  readonly undo: Undo
  /** What its compensation is told, besides the cause. */
  readonly given: ReadonlyArray<unknown>
}

export class Rollback {
  private readonly steps: Array<Completed> = []
  private readonly failures: Array<object> = []
  private readonly untried: Array<object> = []
  private readonly timeline: Timeline
  private readonly limit: number | undefined
  private readonly kinds: ReadonlyArray<string> | undefined
  private spared: { readonly kept: number; readonly why: Result; readonly at: number } | undefined
  /** Why what could not be undone first was to be undone. */
  reason: Result | undefined

  constructor(timeline: Timeline, limit: number | undefined, kinds: ReadonlyArray<string> | undefined) {
    this.timeline = timeline
    this.limit = limit
    this.kinds = kinds
  }

  get size(): number {
    return this.steps.length
  }

  get isClean(): boolean {
    return this.failures.length + this.untried.length === 0
  }

  complete(step: Completed): void {
    this.steps.push(step)
  }

  /** Takes out the steps after the first so many: they are not undone with those before them. */
  takeSince(kept: number): ReadonlyArray<Completed> {
    return this.steps.splice(kept)
  }

  /** Puts such steps back among the others, in the order of completion. */
  putBack(taken: ReadonlyArray<Completed>): void {
    for (const step of taken) this.steps.splice(this.steps.findLastIndex(({ at }) => at <= step.at) + 1, 0, step)
  }

  /** Forgets work that has finished. */
  forget(step: Completed): void {
    this.steps.splice(this.steps.indexOf(step), 1)
  }

  /** Undoes the steps after the first `kept` because of a failure, unless it is one that is not rolled back. */
  undo(kept: number, why: Result, start: number): number {
    if (this.isUndoneFor(why)) return this.unwind(kept, why, start)
    if (this.size > kept) this.spared = { kept, why, at: start }
    return start
  }

  /** Whether a failure has let steps stay by a time. The work of a state is played to its end before the functions beside it. */
  hasSparedAt(time: number): boolean {
    return this.spared !== undefined && this.spared.at <= time
  }

  /** Undoes the steps that the last failure has let stay, because the run continues. */
  undoSpared(start: number): number {
    const { spared } = this
    this.spared = undefined
    return spared === undefined || !this.isClean ? start : this.unwind(spared.kept, spared.why, start)
  }

  /** Lets those steps stay as completed ones, because a catch has left their state. */
  keepSpared(): void {
    this.spared = undefined
  }

  /** Undoes one step before its turn. If its join fails, the step may stay. */
  undoAlone(step: Completed, why: Result, start: number, proceeds: boolean): number {
    if (!proceeds && !this.isUndoneFor(why)) return start
    this.forget(step)
    this.steps.push(step)
    return this.unwind(this.size - 1, why, start)
  }

  private isUndoneFor(why: Result): boolean {
    return this.kinds === undefined || this.kinds.includes(kindOf(why))
  }

  /** Undoes the steps after the first `kept`, the last one first, within the time there is; gives when that ends. */
  unwind(kept: number, why: Result, start: number): number {
    if (this.steps.length <= kept) return start
    const { limit, timeline } = this
    const up = limit === undefined ? Number.POSITIVE_INFINITY : timeline.due(start, start + limit)
    const ended = this.unwindWithin(kept, why, start, up)
    if (!this.isClean) this.reason ??= why
    return ended
  }

  private unwindWithin(kept: number, why: Result, start: number, up: number): number {
    const { limit, timeline } = this
    let at = start
    while (this.steps.length > kept) {
      const step = this.steps.pop()!
      const ended = this.undoStep(step, why, at, up)
      at = ended.at
      if (isCutOff(ended.result)) {
        const error = { _tag: "CompensationTimeout", state: step.state, duration: limit! }
        this.failures.push({ ...describe(step), cause: describeResult({ _tag: "failed", error }) })
        this.untried.push(...this.steps.splice(kept).reverse().map(describe))
        return at
      }
      if (ended.result._tag !== "done") this.failures.push({ ...describe(step), cause: describeResult(ended.result) })
    }
    timeline.cancel(up)
    return at
  }

  private undoStep(step: Completed, why: Result, start: number, limit: number): Ended {
    const { timeline } = this
    const { given, payload, state, undo, who } = step
    const run = timeline.undo(undo, state, (acquired) => (start, limit) => {
      const nth = timeline.nextCall(who)
      const call = {
        who: `${who}#${nth}`,
        work: workAt(undo.script, nth),
        given: [...given, describeWhy(why)],
        acquired,
        succeed: (): Result => ({ _tag: "done", value: undefined })
      }
      return timeline.call(call, start, limit)
    })
    const of = nameOf(step)
    timeline.tell(start, "Compensating", state, { ...of, payload })
    const ended = run(start, limit)
    const duration = ended.at - start
    if (ended.result._tag === "done") timeline.tell(ended.at, "Compensated", state, { ...of, duration })
    else {
      const cause = describeCause(ended.result)
      timeline.tell(ended.at, "CompensationFailed", state, { ...of, duration, cause })
    }
    return ended
  }

  /** What could not be undone, as the failure of the run at a place: an exit, where nothing had failed before. */
  failed(place: string): { readonly _tag: "CompensationFailed" } & Record<string, unknown> {
    const { failures, reason, untried } = this
    const [workflow, cause] = [workflowName, describeWhy(reason!)]
    const exit = reason!._tag === "nothing" ? { exit: place } : {}
    return { _tag: "CompensationFailed", workflow, runId, cause, ...exit, failures, untried }
  }
}

const describe = (step: Completed): object => ({
  workflow: workflowName,
  state: step.state,
  ...nameOf(step),
  payload: step.payload
})

const nameOf = ({ branch, target, unfinished }: Completed): object => ({
  ...(branch === undefined ? {} : { branch }),
  ...(target === undefined ? {} : { target }),
  ...(unfinished ? { unfinished } : {})
})
