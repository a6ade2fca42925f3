/** Steps in the order of their completion. A frame finds its own steps without reading the others, so undoing n items takes linear time. */
import { type Frame, restored } from "./frame.ts"

export class StepList<Step extends { readonly frame: Frame | undefined; before: Step | undefined }> {
  /** Steps since the last search, linked by `before`. Most runs never search, and an array would make their steps 8 % slower. */
  private last: Step | undefined = undefined
  /** The earlier steps, each with its position. */
  private positions: Map<Step, number> | undefined = undefined
  private nextPosition = 0
  private byFrame: WeakMap<Frame, Set<Step>> | undefined = undefined
  size = 0

  get all(): Array<Step> {
    return this.positions === undefined ? this.linked : [...this.positions.keys(), ...this.linked]
  }

  add(step: Step): void {
    step.before = this.last
    this.last = step
    this.size++
  }

  remove(step: Step): void {
    if (step === this.last) this.last = step.before
    else if (!this.catchUp().delete(step)) return
    this.size--
    for (let at = step.frame; at !== undefined; at = at.outer) this.byFrame?.get(at)?.delete(step)
  }

  /** Returns the steps of a frame, and those from before a restart. */
  within(frame: Frame): Array<Step> {
    const positions = this.catchUp()
    if (this.byFrame === undefined) {
      this.byFrame = new WeakMap()
      for (const step of positions.keys()) this.index(step)
    }
    return [...new Set([...(this.byFrame.get(restored) ?? []), ...(this.byFrame.get(frame) ?? [])])]
      .filter((step) => positions.has(step))
      .sort((one, other) => positions.get(one)! - positions.get(other)!)
  }

  private get linked(): Array<Step> {
    const steps: Array<Step> = []
    for (let step = this.last; step !== undefined; step = step.before) steps.push(step)
    return steps.reverse()
  }

  /** Moves the linked steps into `positions`. */
  private catchUp(): Map<Step, number> {
    this.positions ??= new Map()
    for (const step of this.linked) {
      step.before = undefined
      this.positions.set(step, this.nextPosition++)
      this.index(step)
    }
    this.last = undefined
    return this.positions
  }

  private index(step: Step): void {
    for (let at = step.frame; at !== undefined; at = at.outer)
      this.byFrame?.set(at, (this.byFrame.get(at) ?? new Set<Step>()).add(step))
  }
}
