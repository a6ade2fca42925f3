/**
 * The changes of one store key that may still be taken back, or that the journal does not have yet.
 *
 * Suppose a total is 0, branch A adds 40, and branch B adds 5. If A is retried, we go back to the value before its
 * change, and apply B's again. If B's result is written first, the journal gets 5, because a restart would repeat A.
 * Values are immutable, so remembering one costs no copy.
 *
 * B's change is applied again only when somebody needs the value. Otherwise each failure in a batch would repeat the
 * callbacks of all later items.
 */
import { concatRows } from "../../../graph/frozenValues.ts"
import { pushRows, recallValue, rememberValue, unsharedLists } from "../../../graph/growingLists.ts"
import { absent, getValue, putValue, type Values } from "../../../graph/storeValues.ts"
import {
  addChange,
  type Change,
  isRevocable,
  isSet,
  isWritten,
  makeChange,
  type Operation,
  type Use,
  unset
} from "./Change.ts"
import { type Revocable, RevocableWrites } from "./RevocableWrites.ts"

/** What the logs of all keys share. */
export interface LogHost {
  readonly values: Values
  readonly isJournaled: boolean
  /** The keys whose `written` value has changed since the last write. */
  readonly unsent: Set<KeyLog> | undefined
  tick(): number
  /** Receives what an `update` callback has thrown when it was applied to another value. */
  onReplayError(error: unknown): void
}

/** What one call of a function has done with one key. */
export class KeyUse implements Use {
  readonly log: KeyLog
  /** When the function last read or replaced the key's value, or else began. */
  seenAt: number
  hasRead = false
  changes: Array<Change> | undefined = undefined
  isOpen = false
  isDue = false
  isStored = false
  work = ""
  before: unknown = unset
  /** The value that the function sees, if that is not the store's. */
  own: unknown = unset
  /** The journal's value from which `own` started, and when it was read. */
  origin: { readonly value: unknown; readonly at: number } | undefined = undefined

  constructor(log: KeyLog, seenAt: number) {
    this.log = log
    this.seenAt = seenAt
  }
}

/** From this length, we try to merge the changes, so that a function that never ends does not fill the heap. */
const minLengthToMerge = 1000

const isKept = ({ use }: Change): boolean => !use.isOpen

export class KeyLog {
  readonly key: string
  private readonly host: LogHost
  private changes: Array<Change> = []
  /** The value before all changes. */
  private base: unknown = unset
  /** The open uses, and the handlers that have their own value. The log is needed for as long as there are any. */
  private holderCount = 0
  private unwrittenCount = 0
  /** The journal's value, if it lacks some changes. */
  private partlyWritten: unknown = unset
  /** When the latest written `set`, and the latest written change of any kind, were made. */
  private writtenSetAt = 0
  private latestWrittenAt = 0
  private revocableWrites: RevocableWrites | undefined = undefined
  private onlyUse: Use | undefined = undefined
  /** The uses that have been taken back, but whose changes `settle` has yet to remove. */
  private removed: { readonly uses: Set<Use>; changeCount: number } | undefined = undefined
  private lengthToMerge = minLengthToMerge
  private changedAt = 0
  private changedBy: unknown = undefined
  /** The latest change by anybody other than `changedBy`. */
  private otherwiseChangedAt = 0

  constructor(host: LogHost, key: string) {
    this.host = host
    this.key = key
  }

  get current(): unknown {
    this.settle()
    return this.unsettled
  }

  /**
   * Like `current`, but may still include changes that have been taken back. A change can be computed from this value,
   * because the `add` that follows never settles it.
   */
  get unsettled(): unknown {
    if (this.host.isJournaled && !this.hasUnwritten) this.settle()
    return getValue(this.host.values, this.key)
  }

  /** The value that the journal has, or gets with its next write. */
  get written(): unknown {
    return this.unwrittenCount === 0 ? this.current : this.partlyWritten
  }

  get hasUnwritten(): boolean {
    return this.unwrittenCount > 0
  }

  /** Describes the written changes that a restart may still have to take back, if there are any. */
  get revocable(): Revocable | undefined {
    return this.revocableWrites?.isEmpty === false ? this.revocableWrites.describe() : undefined
  }

  markChanged(actor: unknown, at: number): void {
    if (actor !== this.changedBy) this.otherwiseChangedAt = this.changedAt
    this.changedBy = actor
    this.changedAt = at
  }

  /** From now on the actor's changes count as somebody else's, so that the log does not keep the actor alive. */
  forgetActor(actor: unknown): void {
    if (actor === this.changedBy) this.markChanged(unset, this.changedAt)
  }

  isChangedByOthers(actor: unknown, since: number): boolean {
    return (actor === this.changedBy ? this.otherwiseChangedAt : this.changedAt) > since
  }

  /** Whether a change has to be recorded even if it can never be taken back. */
  get isRecording(): boolean {
    return this.holderCount > 0 || this.host.isJournaled
  }

  /**
   * Whether a change by `use` needs no record. If its changes are the only ones, nothing ever applies them again, so a
   * single entry stands for all of them. That makes the usual call under a `.retry` as cheap as one without.
   */
  isOnlyUse(use: KeyUse): boolean {
    return this.onlyUse === use
  }

  /** Makes `use` the only one, if the log is empty. Otherwise returns false, and its change has to be added. */
  tryBeginAlone(use: KeyUse): boolean {
    if (this.isRecording) return false
    this.base = rememberValue(this.current)
    this.open(use, this.base)
    this.onlyUse = use
    return true
  }

  private open(use: KeyUse, before: unknown): void {
    use.isOpen = true
    use.before = before
    this.holderCount++
  }

  /** Replaces the log's changes with one that gives the current value. */
  private summarize(use: Use): void {
    const summary = makeChange(use, { kind: "set", operand: rememberValue(this.current) }, this.changedAt)
    this.onlyUse = undefined
    use.changes = [summary]
    this.changes = [summary]
  }

  /** Records a change that is about to be made. If `isOpen`, it may be taken back. */
  add(use: KeyUse, operation: Operation, at: number, isOpen: boolean): void {
    if (this.onlyUse !== undefined) this.summarize(this.onlyUse)
    if (this.changes.length >= this.lengthToMerge && this.removed === undefined) this.merge()
    if (this.changes.length === 0) this.base = rememberValue(this.current)
    if (use.changes === undefined && isOpen) this.open(use, rememberValue(this.unsettled))
    if (this.host.isJournaled && this.unwrittenCount++ === 0) this.partlyWritten = this.current
    if (isSet(operation))
      for (let last = this.changes.at(-1); last?.use === use && !isWritten(last); last = this.changes.at(-1))
        this.dropLast(last)
    const change = makeChange(use, operation, at)
    this.changes.push(change)
    if (use.isOpen || this.host.isJournaled) addChange(use, change)
  }

  private dropLast({ use }: Change): void {
    this.changes.pop()
    use.changes?.pop()
    if (this.host.isJournaled) this.unwrittenCount--
  }

  /**
   * If only one function's changes can be taken back, two values say everything: the one without them and the one with
   * them. A journal needs each update, because a handler's `set` may still come before it.
   */
  private merge(): void {
    const use = this.holderCount === 1 ? this.changes.find((change) => !isKept(change))?.use : undefined
    if (use === undefined || this.host.isJournaled) {
      this.lengthToMerge *= 2
      return
    }
    this.base = this.apply(this.changes.filter(isKept), recallValue(this.base))
    use.before = this.base
    this.summarize(use)
  }

  /** Makes a function's changes permanent. */
  keep(use: KeyUse): void {
    if (!use.isOpen) return
    use.isOpen = false
    use.before = unset
    if (this.host.isJournaled) this.stopRevoking(use)
    else use.changes = undefined
    this.release()
  }

  /** Call this when a restart must no longer take back the written changes of `use`. */
  stopRevoking(use: KeyUse): void {
    // The description has positions in the written value, so the two are always written together.
    if (this.revocableWrites?.onKept(use, this.writtenSetAt)) this.host.unsent!.add(this)
  }

  /** Like `keep`, for a poll's call. Its `set` replaces the earlier calls' changes, which would otherwise pile up. */
  keepAsDue(use: KeyUse): void {
    this.keep(use)
    use.isDue = true
    const first = use.changes?.[0]
    if (first === undefined || !isSet(first)) return
    this.settle()
    const end = this.changes.lastIndexOf(first)
    let start = end
    for (; start > 0; start--) {
      const earlier = this.changes[start - 1]!
      if (!isKept(earlier) || !earlier.use.isDue || isWritten(earlier)) break
    }
    this.unwrittenCount -= this.changes.splice(start, end - start).length
  }

  /** Stops the changes of `uses` from counting. */
  takeBack(uses: ReadonlyArray<KeyUse>): void {
    if (this.onlyUse !== undefined) this.summarize(this.onlyUse)
    const changes = uses.flatMap((use) => use.changes!)
    this.removed ??= { uses: new Set(), changeCount: 0 }
    this.removed.changeCount += changes.length
    for (const use of uses) {
      this.removed.uses.add(use)
      use.isOpen = false
    }
    // An `update` has to fail if the key is missing without these changes.
    const mayBeMissing = changes.some((change) => isSet(change) || change.use.before === absent)
    // The second condition keeps endless retries from filling the log.
    if (mayBeMissing || 2 * this.removed.changeCount > this.changes.length) this.settle()
    // Writing the same value tells the run's watchers to look again.
    else putValue(this.host.values, this.key, this.unsettled)
    if (this.host.isJournaled) this.takeBackFromJournal(changes)
    for (const _ of uses) this.release()
  }

  /** Removes the changes that have been taken back, and applies the later ones again. */
  settle(): void {
    if (this.removed === undefined) return
    const { changeCount, uses } = this.removed
    this.removed = undefined
    const { before, later, start } = this.splitAt(uses, changeCount)
    this.changes.length = start
    for (const change of later) this.changes.push(change)
    putValue(this.host.values, this.key, this.apply(later, before, true))
  }

  /** The value that the key would have if the open `uses` were taken back. */
  valueWithout(uses: ReadonlyArray<KeyUse>): unknown {
    if (this.onlyUse !== undefined) this.summarize(this.onlyUse)
    this.settle()
    const changeCount = uses.reduce((sum, use) => sum + use.changes!.length, 0)
    const { before, later } = this.splitAt(new Set(uses), changeCount)
    return this.apply(later, before)
  }

  /** Finds the first of the `changeCount` changes of `uses`, the value before it, and the later changes of others. */
  private splitAt(uses: ReadonlySet<Use>, changeCount: number) {
    let start = this.changes.length
    for (let left = changeCount; left > 0;) if (uses.has(this.changes[--start]!.use)) left--
    let { before } = this.changes[start]!.use
    if (before === unset) [start, before] = [0, this.base]
    return { start, before: recallValue(before), later: this.changes.slice(start).filter(({ use }) => !uses.has(use)) }
  }

  private takeBackFromJournal(removed: ReadonlyArray<Change>): void {
    const writtenCount = removed.filter(isWritten).length
    this.unwrittenCount -= removed.length - writtenCount
    if (writtenCount === 0) return
    this.settle()
    const written = this.changes.filter(isWritten)
    this.revocableWrites?.onTakenBack(removed)
    this.writtenSetAt = written.findLast(isSet)?.at ?? 0
    if (this.hasUnwritten) this.partlyWritten = this.apply(written, recallValue(this.base))
    this.host.unsent!.add(this)
  }

  /** Lets the journal's next write include the changes of the uses that `isDue` selects. */
  writeWhere(isDue: (use: Use) => boolean): void {
    if (!this.hasUnwritten) return
    this.write(this.changes.filter(({ use }) => !this.removed?.uses.has(use) && isDue(use)))
  }

  /** Lets the journal's next write include `candidates`, which are in the order of the log. */
  write(candidates: ReadonlyArray<Change>): void {
    const changes = candidates.filter((change) => !isWritten(change))
    if (changes.length === 0) return
    const { latestWrittenAt } = this
    this.markWritten(changes)
    const lastSet = changes.findLast(isSet)
    const overwrites = lastSet !== undefined && lastSet.at > this.writtenSetAt
    if (overwrites) this.writtenSetAt = lastSet.at
    if (!this.hasUnwritten) {
      this.clearIfSettled()
      return
    }
    // The changes that follow a `set` may have been written before it, and must not be lost.
    const counted =
      overwrites && latestWrittenAt > lastSet.at
        ? this.changes.slice(this.changes.lastIndexOf(lastSet)).filter(isWritten)
        : changes.filter(({ at }) => at >= this.writtenSetAt)
    this.partlyWritten = this.apply(counted, this.partlyWritten)
  }

  private markWritten(changes: ReadonlyArray<Change>): void {
    const now = this.host.tick()
    for (const change of changes) {
      change.writtenAt = now
      this.latestWrittenAt = Math.max(this.latestWrittenAt, change.at)
    }
    if (this.revocableWrites?.isEmpty !== false)
      this.revocableWrites = changes.some(isRevocable) ? new RevocableWrites(this, this.partlyWritten) : undefined
    this.revocableWrites?.onWritten(changes, this.writtenSetAt)
    this.unwrittenCount -= changes.length
    this.host.unsent!.add(this)
  }

  /** Continues after a restart with a value that an earlier process has written. `operations` lead there from `kept`. */
  restore(kept: unknown, operations: ReadonlyArray<readonly [KeyUse, Operation]>): void {
    for (const [use, operation] of operations) {
      this.add(use, operation, this.host.tick(), true)
      use.before = unset
    }
    this.base = this.partlyWritten = kept
    this.write(this.changes)
    this.host.unsent!.delete(this)
  }

  /** Gives a durable run's handler its own value. It lacks the work's unwritten changes, which a restart would repeat. */
  beginOwnValue(use: KeyUse): void {
    use.own = this.written
    use.origin = { value: use.own, at: this.host.tick() }
    this.holderCount++
  }

  endOwnValue(use: KeyUse): void {
    if (use.origin === undefined) return
    use.origin = undefined
    this.release()
  }

  /**
   * The changes of others that count as later than a handler's. A derived `set` goes before all that it could not see, so
   * that it erases none of them.
   */
  private changesAfter({ changes, origin }: KeyUse): ReadonlyArray<Change> {
    const lastSet = changes!.findLast(isSet)
    if (lastSet === undefined) return []
    this.settle()
    return lastSet.kind === "derivedSet"
      ? this.changes.filter((change) => !isWritten(change) || change.writtenAt > origin!.at)
      : this.changes.filter(({ at }) => at > lastSet.at)
  }

  /** Whether a handler and another function have each computed a new value without seeing the other's. */
  cannotMerge(use: KeyUse): boolean {
    if (use.changes?.findLast(isSet)?.kind !== "derivedSet") return false
    return this.changesAfter(use).findLast(isSet)?.kind === "derivedSet"
  }

  /** The value that the journal gets if a handler's changes are merged now. */
  writtenWith(use: KeyUse): unknown {
    if (use.changes!.some(isSet)) return this.apply(this.changesAfter(use).filter(isWritten), use.own)
    const { written } = this
    return written === use.origin!.value ? use.own : this.apply(use.changes!, written)
  }

  /** Merges a handler's changes into the store, as written and permanent. */
  mergeChanges(use: KeyUse, written: unknown): void {
    const overwrites = use.changes!.some(isSet)
    const own = overwrites ? [makeChange(use, { kind: "set", operand: use.own }, 0)] : use.changes!
    const later = this.changesAfter(use)
    const previous = this.current
    if (this.changes.length === 0) this.base = previous
    if (later.length > 0) {
      const moved = new Set(later)
      this.changes = this.changes.filter((change) => !moved.has(change))
    }
    const reordered = [...own, ...later]
    for (const change of reordered) {
      change.at = this.host.tick()
      this.changes.push(change)
    }
    this.unwrittenCount += own.length
    this.markWritten(own)
    this.writtenSetAt = reordered.filter(isWritten).findLast(isSet)?.at ?? this.writtenSetAt
    this.latestWrittenAt = reordered.at(-1)!.at
    this.partlyWritten = written
    const needsReplay = this.hasUnwritten || later.length > 0
    putValue(this.host.values, this.key, needsReplay ? this.apply(reordered, previous, true) : written)
    use.changes = undefined
  }

  /** Returns `start` with `changes` applied. If the result is the store's new value, the uses' `before` must follow. */
  apply(
    changes: ReadonlyArray<Change>,
    start: unknown,
    isCurrent = false,
    host: Pick<LogHost, "onReplayError"> = this.host
  ): unknown {
    let value = start
    let ownList: Array<unknown> | undefined
    for (const change of changes) {
      const { use } = change
      if (isCurrent && use.before !== unset && use.changes![0] === change) use.before = rememberValue(value)
      if (change.kind === "update") value = applyUpdate(change.operand, value, host)
      else if (change.kind !== "append") value = recallValue(change.operand)
      // Only a list that this loop has created may grow, because others still need the one that we started from.
      else if (ownList === undefined || value !== ownList || !pushRows(ownList, change.operand)) {
        value = ownList = concatRows(Array.isArray(value) ? value : [], change.operand)
        unsharedLists.add(ownList)
      }
    }
    return value
  }

  /** Like `apply`, for a value that the run may never need. So a callback that throws fails nothing, and gives `unset`. */
  tryApply(changes: ReadonlyArray<Change>, start: unknown): unknown {
    let hasThrown = false
    const value = this.apply(changes, start, false, { onReplayError: () => (hasThrown = true) })
    return hasThrown ? unset : value
  }

  replayWritten(selects: (change: Change) => boolean): unknown {
    return this.tryApply(this.changes.filter(isWritten).filter(selects), recallValue(this.base))
  }

  private release(): void {
    this.holderCount--
    this.clearIfSettled()
  }

  private clearIfSettled(): void {
    if (this.holderCount === 0 && this.unwrittenCount === 0) this.clear()
  }

  /** Makes all changes permanent, and counts them as written. */
  clear(): void {
    this.settle()
    if (this.changes.length > 0) this.changes = []
    this.onlyUse = this.revocableWrites = undefined
    this.base = this.partlyWritten = unset
    this.holderCount = this.unwrittenCount = 0
    this.lengthToMerge = minLengthToMerge
  }
}

const applyUpdate = (
  update: (value: unknown) => unknown,
  value: unknown,
  host: Pick<LogHost, "onReplayError">
): unknown => {
  try {
    return value === absent ? absent : update(value)
  } catch (error) {
    host.onReplayError(error)
    return value
  }
}
