/**
 * The store as one call of a user's function sees it. It records the function's changes in the logs of their keys, so that
 * they can be taken back or written together, and it notices a `set` that would erase another function's change.
 */
import { asCallDefect } from "../../../base/callDefects.ts"
import { StoreConflict } from "../../../base/Errors.ts"
import { tryOr } from "../../../base/tryOr.ts"
import { concatRows } from "../../../graph/frozenValues.ts"
import { appendRows } from "../../../graph/growingLists.ts"
import { absent, putValue, type StoreAccess } from "../../../graph/storeValues.ts"
import type { Named } from "../../names/idempotencyKeys.ts"
import type { Frame } from "../frame.ts"
import { addChange, isSet, makeChange, type Operation, unset } from "./Change.ts"
import { type KeyLog, KeyUse, type LogHost } from "./KeyLog.ts"

/** The members of `StoreLog` that an author needs. We cannot import that class, because it imports this file. */
export interface AuthorHost extends LogHost {
  /** Counts the steps. An author of an earlier step, such as a fiber that the run holds, takes no part in this one. */
  readonly epoch: number
  keyLog(key: string): KeyLog
  /** Called before an open author's first change. */
  onOpen(author: Author): void
  takeBack(authors: ReadonlyArray<Author>): void
  rivalsOf(role: Role, log: KeyLog): ReadonlyArray<KeyUse> | undefined
}

/**
 * - `open`: the changes take effect, and may be taken back.
 * - `kept`: the changes take effect, and stay.
 * - `draft`: only the function sees its changes until they are merged. This is a durable run's signal or timer handler.
 * - `dropped`: the changes have been taken back. Those of a function that is still running reach nobody else either.
 */
type AuthorStatus = "open" | "kept" | "draft" | "dropped"

/** Says who a function is. */
export interface Role {
  readonly named: Named | undefined
  readonly frame: Frame | undefined
}

const noUses: ReadonlyArray<KeyUse> = []

export class Author implements StoreAccess {
  protected readonly host: AuthorHost
  readonly named: Named | undefined
  readonly frame: Frame | undefined
  /** Whether an `.undo` covers the function. */
  readonly hasUndo: boolean
  /** Whether the function's work has a result that counts. */
  isCompleted = false
  private status: AuthorStatus
  private epoch: number
  private readonly beganAt: number
  private usesIfAny: Array<KeyUse> | undefined = undefined
  private hasChanged = false

  constructor(host: AuthorHost, { frame, named }: Role, status: AuthorStatus, hasUndo: boolean) {
    this.host = host
    this.named = named
    this.frame = frame
    this.hasUndo = hasUndo
    this.status = status
    this.epoch = host.epoch
    this.beganAt = host.tick()
  }

  get isBranch(): boolean {
    return this.named !== undefined
  }

  /** Attempts at the same work never conflict, because only one of them will count. */
  private get actor(): unknown {
    return this.frame?.call ?? this.named
  }

  get uses(): ReadonlyArray<KeyUse> {
    if (this.epoch !== this.host.epoch) this.leaveStep()
    return this.usesIfAny ?? noUses
  }

  private leaveStep(): void {
    this.epoch = this.host.epoch
    this.usesIfAny = undefined
    this.status = this.status === "draft" || this.status === "dropped" ? "dropped" : "kept"
  }

  protected useOf(key: string): KeyUse {
    for (const use of this.uses) if (use.log.key === key) return use
    const use = new KeyUse(this.host.keyLog(key), this.beganAt)
    if (this.usesIfAny === undefined) this.usesIfAny = [use]
    else this.usesIfAny.push(use)
    this.beginUse(use)
    return use
  }

  protected beginUse(use: KeyUse): void {
    if (this.status === "draft") use.log.beginOwnValue(use)
  }

  peek(key: string): unknown {
    return this.valueFor(this.useOf(key))
  }

  read(key: string): unknown {
    const use = this.useOf(key)
    use.hasRead = true
    use.seenAt = this.host.tick()
    return this.valueFor(use)
  }

  /** A guard's attempt does not see its other attempts. Otherwise a hedge's `get` and `set` would add a charge twice. */
  private valueFor({ log, own }: KeyUse): unknown {
    if (own !== unset) return own
    const rivals = this.host.rivalsOf(this, log)
    return rivals === undefined ? log.current : log.valueWithout(rivals)
  }

  set(key: string, value: unknown): void {
    const use = this.useOf(key)
    if (this.status !== "dropped" && use.log.isChangedByOthers(this.actor, use.seenAt))
      throw asCallDefect(new StoreConflict({ key, method: "set" }))
    this.change(use, use.hasRead ? "derivedSet" : "set", value, value)
  }

  reset(key: string, value: unknown): void {
    this.change(this.useOf(key), "set", value, value)
  }

  update(key: string, next: unknown, replay: (value: unknown) => unknown): void {
    const use = this.useOf(key)
    const { log } = use
    // `next` lacks the changes of other attempts. If the update rejects those, it is applied once they are taken back.
    const hasRivals = use.own === unset && this.host.rivalsOf(this, log) !== undefined
    this.change(
      use,
      "update",
      replay,
      hasRivals && log.current !== absent ? tryOr(() => replay(log.current), log.current) : next
    )
  }

  tryUpdateUnseen(key: string, update: (value: unknown) => unknown): boolean {
    const use = this.useOf(key)
    const { unsettled } = use.log
    if (this.status !== "open" || unsettled === absent) return false
    const next = tryOr(() => update(unsettled), unset)
    if (next !== unset) this.change(use, "update", update, next)
    return next !== unset
  }

  append(key: string, rows: ReadonlyArray<unknown>): void {
    this.change(this.useOf(key), "append", rows, undefined)
  }

  /** `next` is the key's new value, unless the change is an `append`. */
  protected change(use: KeyUse, kind: Operation["kind"], operand: unknown, next: unknown): void {
    const { host, status } = this
    const { log } = use
    const now = host.tick()
    const isShared = status === "open" || status === "kept"
    // An `append` shows the function nothing of the list, so a later `set` could still erase another function's rows.
    if (kind !== "append") use.seenAt = now
    if (!isShared || (status === "open" ? !log.isOnlyUse(use) : log.isRecording)) this.record(use, kind, operand, now)
    // The cast is sound because `append` passes its rows.
    const rows = operand as ReadonlyArray<unknown>
    if (!isShared) {
      use.own = kind === "append" ? withRows(this.peek(log.key), rows) : next
      return
    }
    log.markChanged(this.actor, now)
    // A journal compares a list with the one that it has written, so that list must not grow in place.
    const value = kind !== "append" ? next : (host.isJournaled ? withRows : appendRows)(log.unsettled, rows)
    putValue(host.values, log.key, value)
  }

  private record(use: KeyUse, kind: Operation["kind"], operand: unknown, now: number): void {
    const { status } = this
    if (status === "open" && !this.hasChanged) this.announce()
    this.hasChanged = true
    // An undo reads its work's changes, which must therefore be recorded one by one.
    if (status === "open" && !this.hasUndo && use.log.tryBeginAlone(use)) return
    // The cast is sound because each method that changes a key passes the operand of its kind.
    const operation = { kind, operand } as Operation
    if (status === "open" || status === "kept") use.log.add(use, operation, now, status === "open")
    else {
      if (isSet(operation)) use.changes = undefined
      addChange(use, makeChange(use, operation, now))
    }
  }

  protected announce(): void {
    this.host.onOpen(this)
  }

  get hasUnwritten(): boolean {
    return this.status !== "dropped" && this.uses.some(({ changes }) => changes?.at(-1)?.writtenAt === 0)
  }

  /** Lets the journal's next write include this function's changes. */
  write(): void {
    if (this.status === "dropped") return
    for (const use of this.uses) {
      if (!this.isCompleted) use.work = this.named?.name ?? ""
      if (use.changes) use.log.write(use.changes)
    }
  }

  /** The function's result is being stored, and nothing will repeat it after a restart. */
  markStored(): void {
    this.isCompleted = true
    for (const use of this.uses) {
      use.isStored = true
      use.log.stopRevoking(use)
    }
  }

  /** Makes the changes permanent. A draft is merged into the store. */
  keep(): void {
    const { uses } = this
    if (this.status === "draft") this.merge(this.draftValues)
    if (this.status !== "open") return
    this.status = "kept"
    // A handler's call holds its signal and the sender.
    const call = this.frame?.call
    for (const use of uses) {
      use.log.keep(use)
      if (call !== undefined) use.log.forgetActor(call)
    }
  }

  /** Merges a draft into the store. `written` comes from `draftValues`. */
  merge(written: ReadonlyMap<string, unknown>): void {
    this.status = "kept"
    for (const use of this.uses) {
      const { log } = use
      if (use.changes !== undefined) {
        log.mergeChanges(use, written.get(log.key))
        use.seenAt = this.host.tick()
        log.markChanged(this.actor, use.seenAt)
      }
      use.own = unset
      log.endOwnValue(use)
    }
  }

  /** The values that the journal gets if this draft is merged now. */
  get draftValues(): ReadonlyMap<string, unknown> {
    return new Map(this.uses.flatMap((use) => (use.changes ? [[use.log.key, use.log.writtenWith(use)]] : [])))
  }

  get cannotMerge(): boolean {
    return this.status === "draft" && this.uses.some((use) => use.log.cannotMerge(use))
  }

  takeBack(): void {
    this.host.takeBack([this])
  }

  /** Stops the function's changes from counting, and returns the uses that have any. `StoreLog` removes those changes. */
  drop(): ReadonlyArray<KeyUse> {
    const { uses } = this
    if (this.status === "kept" || this.status === "dropped") return noUses
    const dropped = uses.filter(({ changes, isOpen, origin }) => isOpen || (origin && changes))
    this.status = "dropped"
    for (const use of dropped) if (use.isOpen) use.log.markChanged(this.actor, this.host.tick())
    for (const use of uses) use.log.endOwnValue(use)
    return dropped
  }

  /** Returns a use that stands for changes that an earlier process has written. */
  restoredUse(key: string): KeyUse {
    const use = this.useOf(key)
    use.work = this.named?.name ?? ""
    return use
  }
}

const withRows = (list: unknown, rows: ReadonlyArray<unknown>): unknown =>
  concatRows(Array.isArray(list) ? list : [], rows)
