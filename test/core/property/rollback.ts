/** The reference interpreter's model of a run's completed steps and their rollback. */
import { runId, type Undo, workAt, workflowName } from "./model.ts"
import { describeCause, describeResult, type Ended, interrupted, isCutOff, type Result } from "./result.ts"
import type { Timeline } from "./timeline.ts"

/** Describes the cause of a rollback. A failure that was also interrupted counts as an interruption. */
const describeWhy = (why: Result): string =>
  why._tag === "failed" && why.late ? describeResult(interrupted) : describeResult(why)

/** A step that was completed. */
export interface Completed {
  readonly who: string
  /** When the step completed, or when it started if it is unfinished. */
  readonly at: number
  readonly state: string
  readonly target?: string
  readonly branch?: string | number
  /** Set if the step has started but has no result. */
  readonly unfinished?: true
  /** The step's result, or its input payload if it is unfinished. */
  readonly payload: unknown
  readonly undo: Undo
  /** The arguments that the compensation receives, apart from the cause. */
  readonly given: ReadonlyArray<unknown>
}

export class Rollback {
  private readonly steps: Array<Completed> = []
  private readonly failures: Array<object> = []
  private readonly untried: Array<object> = []
  private readonly timeline: Timeline
  private readonly limit: number | undefined
  /** Whether failed work stays until a catch or retry follows, because an uncaught failure blocks the run instead. */
  private readonly sparesFailedWork: boolean
  private spared: { readonly kept: number; readonly why: Result; readonly at: number } | undefined
  /** How many of the steps can no longer be undone. */
  private finalCount = 0
  /** The cause of the first rollback in which a compensation failed. */
  reason: Result | undefined

  constructor(timeline: Timeline, limit: number | undefined, sparesFailedWork: boolean) {
    this.timeline = timeline
    this.limit = limit
    this.sparesFailedWork = sparesFailedWork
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

  makeFinal(): void {
    this.finalCount = this.size
  }

  /** Returns a function that counts how many of the present steps are left, because a catch may undo spared ones. */
  mark(): () => number {
    const earlier = new Set(this.steps)
    return () => this.steps.filter((step) => earlier.has(step)).length
  }

  /** Removes and returns the steps after the first `kept`, so that they are not undone with the earlier steps. */
  takeSince(kept: number): ReadonlyArray<Completed> {
    return this.steps.splice(kept)
  }

  /** Reinserts the steps that `takeSince` removed, in order of completion. */
  putBack(taken: ReadonlyArray<Completed>): void {
    for (const step of taken) this.steps.splice(this.steps.findLastIndex(({ at }) => at <= step.at) + 1, 0, step)
  }

  /** Removes a step from the list of steps to undo. */
  forget(step: Completed): void {
    this.steps.splice(this.steps.indexOf(step), 1)
  }

  /** Undoes the steps after the first `kept`, unless a durable run spares them for now. */
  undo(kept: number, why: Result, start: number): number {
    if (!this.sparesFailedWork) return this.unwind(kept, why, start)
    if (this.size > kept) this.spared = { kept, why, at: start }
    return start
  }

  /**
   * Whether any steps were spared by `time`. The time matters because a state's work is simulated to its end before its
   * concurrent handlers.
   */
  hasSparedAt(time: number): boolean {
    return this.spared !== undefined && this.spared.at <= time
  }

  /** Undoes the steps that were spared after the last failure, because the run is continuing. */
  undoSpared(start: number): number {
    const { spared } = this
    this.spared = undefined
    return spared === undefined || !this.isClean ? start : this.unwind(spared.kept, spared.why, start)
  }

  /** Keeps the spared steps as ordinary completed steps, because the run has moved on to another state. */
  keepSpared(): void {
    this.spared = undefined
  }

  /** Undoes a single step out of order. */
  undoAlone(step: Completed, why: Result, start: number): number {
    this.forget(step)
    this.steps.push(step)
    return this.unwind(this.size - 1, why, start)
  }

  /** Undoes the steps after the first `from` in reverse order, within `compensationTimeout`. Returns the end time. */
  unwind(from: number, why: Result, start: number): number {
    const kept = Math.max(from, this.finalCount)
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

  /**
   * The run's `CompensationFailed` error. It names `place` as the exit if a rollback exit, not a failure, triggered the
   * rollback.
   */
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
