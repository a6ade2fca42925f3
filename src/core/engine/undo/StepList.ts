/** Steps in the order of their completion. A frame finds its own steps without reading the others, so undoing n items takes linear time. */
import { type Frame, restored } from "./frame.ts"

export class StepList<Step extends { readonly frame: Frame | undefined; position: number }> {
  /** A removed step leaves a hole, so that the others keep their positions. */
  private readonly slots: Array<Step | undefined> = []
  private byFrame: WeakMap<Frame, Set<Step>> | undefined = undefined
  /** Number of slots that `byFrame` covers. It catches up in `within`, so a run that discards nothing has no index. */
  private indexed = 0
  size = 0

  get all(): Array<Step> {
    return this.slots.filter((step) => step !== undefined)
  }

  add(step: Step): void {
    step.position = this.slots.push(step) - 1
    this.size++
  }

  remove(step: Step): void {
    const { slots } = this
    if (slots[step.position] !== step) return
    slots[step.position] = undefined
    this.size--
    while (slots.length > 0 && slots.at(-1) === undefined) slots.pop()
    this.indexed = Math.min(this.indexed, slots.length)
    for (let frame = step.frame; frame !== undefined; frame = frame.outer) this.byFrame?.get(frame)?.delete(step)
  }

  /** Returns the steps of a frame, and those from before a restart. */
  within(frame: Frame): Array<Step> {
    this.byFrame ??= new WeakMap()
    const { byFrame, slots } = this
    for (const step of slots.slice(this.indexed))
      for (let at = step?.frame; at !== undefined; at = at.outer)
        byFrame.set(at, (byFrame.get(at) ?? new Set<Step>()).add(step!))
    this.indexed = slots.length
    return [...new Set([...(byFrame.get(restored) ?? []), ...(byFrame.get(frame) ?? [])])]
      .filter((step) => slots[step.position] === step)
      .sort((one, other) => one.position - other.position)
  }
}
