/**
 * The store as one attempt of an undo sees it. It still reads the changes that were taken back from its work.
 *
 * An undo that gets a `result` may subtract what its work has added. It cannot tell a completed step, whose changes stay,
 * from a late one, whose changes were taken back. So if it updates a key, its work's changes of that key count after all.
 * Otherwise a refund of 40 would leave a total of -40.
 *
 * That includes an undo that only adds a fee, because `total + 1` may also be a refund of 1 with a fee of 2, or a count of
 * calls to which the work has rightly added too.
 */
import { tryOr } from "../../../base/tryOr.ts"
import { absent } from "../../../graph/storeValues.ts"
import type { Named } from "../../names/idempotencyKeys.ts"
import { Author } from "./Author.ts"
import { makeChange, type Operation, unset } from "./Change.ts"
import type { KeyLog, KeyUse } from "./KeyLog.ts"
import type { StoreLog } from "./StoreLog.ts"
import type { WorkName } from "./UndoneChanges.ts"

/** The work that is being undone, if it belongs to the current step. */
export interface UndoneWork {
  readonly name: WorkName
  readonly hasResult: boolean
}

export class UndoAuthor extends Author {
  private readonly log: StoreLog
  private readonly work: UndoneWork | undefined
  /** The keys whose new value builds on the work's changes. */
  private readonly updated = new Set<KeyLog>()

  constructor(log: StoreLog, named: Named | undefined, work: UndoneWork | undefined) {
    super(log, { named, frame: undefined }, "open", false)
    this.log = log
    this.work = work
  }

  override get isBranch(): boolean {
    return false
  }

  /** Only its own next attempt takes an undo back, so it is not one of the log's open functions. */
  protected override announce(): void {}

  protected override beginUse(use: KeyUse): void {
    if (this.work !== undefined) use.own = this.log.undone.valueFor(this.work.name, use.log)
  }

  override update(key: string, next: unknown, replay: (value: unknown) => unknown): void {
    const use = this.useOf(key)
    const { log } = use
    if (use.own === unset) {
      if (this.work?.hasResult) this.updated.add(log)
      super.update(key, next, replay)
      return
    }
    const { hasResult, name } = this.work!
    const changes = this.log.undone.changesOf(name, key)
    use.own = next
    if (hasResult && changes !== undefined) {
      const redone = (value: unknown) => replay(log.apply(changes, value))
      super.change(use, "update", redone, redone(log.current))
      use.own = unset
    }
    // After a restart, the changes of work with a result cannot be made again. So there is nothing to subtract from.
    if (hasResult || log.current === absent) return
    // The callback may look for a row that its work had added, and that the store no longer has.
    const lenient = (value: unknown) => tryOr(() => replay(value), value)
    super.change(use, "update", lenient, lenient(log.current))
  }

  protected override change(use: KeyUse, kind: Operation["kind"], operand: unknown, next: unknown): void {
    super.change(use, kind, operand, next)
    // The cast is sound because `Author` passes the operand of the kind.
    if (use.own !== unset) use.own = use.log.apply([makeChange(use, { kind, operand } as Operation, 0)], use.own)
  }

  /** Ends the undo's last attempt. A repetition of the state then leaves alone the work's changes that it has updated. */
  finish(): void {
    for (const { hasUndo, uses } of this.updated.size === 0 ? [] : this.log.authorsOf(this.named))
      for (const use of uses) if (hasUndo && this.updated.has(use.log)) use.log.keep(use)
    this.keep()
  }
}
