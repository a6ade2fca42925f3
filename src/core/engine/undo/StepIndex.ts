/** Steps of a visit by their frames. Without it, each item of a long forEach that discards a frame would read the steps of all others. */
import { type Frame, restored } from "./frame.ts"

interface Linked<Step> {
  readonly frame: Frame | undefined
  before: Step | undefined
}

export class StepIndex<Step extends Linked<Step>> {
  /** Number of the visit. */
  readonly seq: number
  /** Number of earlier steps, which are not in the index. */
  readonly from: number
  private readonly byFrame = new WeakMap<Frame, Set<Step>>()
  private readonly positions = new WeakMap<Step, number>()
  private readonly next = new WeakMap<Step, Step>()
  private count = 0

  constructor(seq: number, from: number, steps: ReadonlyArray<Step>) {
    this.seq = seq
    this.from = from
    for (const step of steps) this.add(step)
  }

  add(step: Step): void {
    this.positions.set(step, this.count++)
    if (step.before !== undefined) this.next.set(step.before, step)
    for (let at = step.frame; at !== undefined; at = at.outer)
      this.byFrame.set(at, (this.byFrame.get(at) ?? new Set<Step>()).add(step))
  }

  /** Returns the steps that may be discarded with a frame, the last one at the end. */
  within(frame: Frame): Array<Step> {
    const { byFrame, positions } = this
    const steps = new Set([...(byFrame.get(restored) ?? []), ...(byFrame.get(frame) ?? [])])
    return [...steps]
      .filter((step) => positions.has(step))
      .sort((one, other) => positions.get(one)! - positions.get(other)!)
  }

  /** Stops finding a step, which stays in its list. */
  forget(step: Step): void {
    this.positions.delete(step)
    for (let at = step.frame; at !== undefined; at = at.outer) this.byFrame.get(at)?.delete(step)
  }

  /** Removes a step from the list that ends with `last`. Returns the new end. */
  remove(step: Step, last: Step | undefined): Step | undefined {
    this.forget(step)
    if (step === last) return step.before
    const next = this.next.get(step)!
    next.before = step.before
    if (step.before !== undefined) this.next.set(step.before, next)
    return last
  }
}
