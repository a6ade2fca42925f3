/**
 * Work that the journal has as unfinished, and that has finished since. Its record is removed only by the write that has its result.
 * Otherwise, a crash between two writes would leave nothing to undo.
 */
import type { BegunStep } from "../../../core/engine/model.ts"
import type { PartKey } from "../../journal/Journal.ts"

const none: ReadonlyArray<never> = []

export class FinishedWork {
  /** Work whose result is not written yet. */
  private held: ReadonlyArray<BegunStep> = none
  /** Records that the next write removes. */
  private ready: ReadonlyArray<PartKey> = none

  hold(step: BegunStep): void {
    this.held = [...this.held, step]
  }

  /** Lets the next write remove the record of a step. */
  remove({ storedAs }: Pick<BegunStep, "storedAs">): void {
    // A step gets its key before it starts.
    this.ready = [...this.ready, { seq: storedAs!.seq, n: storedAs!.n }]
  }

  /** Lets the next write settle work that has no record, under an unused key. The journal then counts the recoveries of the run anew. */
  countAsProgress(key: PartKey): void {
    this.ready = [...this.ready, key]
  }

  /** Lets the next write remove the records of the held work whose result it has. */
  release(isWritten: (step: BegunStep) => boolean): void {
    if (this.held.length === 0) return
    for (const step of this.held.filter(isWritten)) this.remove(step)
    this.held = this.held.filter((step) => !isWritten(step))
  }

  /** Returns the records for the next write. */
  take(): ReadonlyArray<PartKey> {
    const { ready } = this
    this.ready = none
    return ready
  }

  /** Takes back the records of a write that the journal has refused. */
  putBack(keys: ReadonlyArray<PartKey>): void {
    this.ready = keys
  }
}
