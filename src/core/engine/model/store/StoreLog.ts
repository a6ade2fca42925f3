/**
 * Decides which store changes count. A change takes effect immediately, and stays after a catch, a stop or a lost race.
 * It is taken back if its function is repeated, or if its unfinished, late or losing work has an undo. Otherwise a charge
 * of 40 would total 80 after one retry.
 *
 * The engine reports what happens to the work. This class finds the functions concerned, and `KeyLog` works out the
 * values. A durable run also uses the log to write each change together with the outcome of its function.
 */
import { appendRows } from "../../../graph/growingLists.ts"
import { getValue, putValue, type StoreAccess, type Values } from "../../../graph/storeValues.ts"
import type { Named } from "../../names/idempotencyKeys.ts"
import { enclosingUnfinishedWork, type Frame, isInsideFrame, restoredFrame } from "../frame.ts"
import { Author, type AuthorHost, type Role } from "./Author.ts"
import { type Use, unset } from "./Change.ts"
import { KeyLog, type KeyUse } from "./KeyLog.ts"
import { type Revocable, toOperations } from "./RevocableWrites.ts"
import { UndoneChanges, type WorkName } from "./UndoneChanges.ts"

/** The members of `NodeData` that the log needs. We cannot import that type, because its file leads back to this one. */
interface StateTraits {
  readonly compensates: boolean
  readonly isPoll: boolean
  readonly mayRepeat: boolean
  readonly mayRepeatBranch: boolean
  readonly hasCompensation: (branch: Named | undefined) => boolean
}

const stateItself: Role = { named: undefined, frame: undefined }

const noAuthors: ReadonlyArray<Author> = []

const isWithin = ({ frame }: Author, outer: Frame | undefined, kept?: Frame): boolean =>
  outer === undefined || isInsideFrame(frame, outer, kept)

/** What a branch has done before a restart belongs to the attempt that resumes it. */
const isPartOf = (author: Author, frame: Frame | undefined): boolean =>
  isWithin(author, frame) || (author.frame === restoredFrame && author.isBranch)

export class StoreLog implements AuthorHost {
  readonly values: Values
  readonly isJournaled: boolean
  readonly unsent: Set<KeyLog> | undefined
  epoch = 0
  private clock = 0
  private keys: Map<string, KeyLog> | undefined = undefined
  /** The functions of the state's work whose changes may be taken back, by branch. Handlers look after their own. */
  private open: Map<WorkName, Array<Author>> | undefined = undefined
  /** Whether the current state's branches are ever taken back one by one. If not, they need no entries of their own. */
  private hasSeparateBranches = true
  private undoneIfAny: UndoneChanges | undefined = undefined
  private restoredWorks: ReadonlyArray<WorkName> | undefined = undefined
  private hasDue = false
  private mayBeUnsettled = false
  private replayError: { readonly error: unknown } | undefined = undefined

  constructor(values: Values, isJournaled: boolean) {
    this.values = values
    this.isJournaled = isJournaled
    this.unsent = isJournaled ? new Set() : undefined
  }

  tick(): number {
    return ++this.clock
  }

  keyLog(key: string): KeyLog {
    this.keys ??= new Map()
    return this.keys.get(key) ?? this.keys.set(key, new KeyLog(this, key)).get(key)!
  }

  /** Whether a change of the key has to be recorded even if it can never be taken back. */
  isRecording(key: string): boolean {
    return this.isJournaled || this.keys?.get(key)?.isRecording === true
  }

  get keyLogs(): Iterable<KeyLog> {
    return this.keys?.values() ?? []
  }

  get undone(): UndoneChanges {
    this.undoneIfAny ??= new UndoneChanges()
    return this.undoneIfAny
  }

  /** Returns the access for functions whose changes always stay. It notices no conflicts, because they all share it. */
  beginShared(): StoreAccess {
    return new SharedAccess(this, new Author(this, stateItself, "kept", false))
  }

  /** Returns the access for one call of a function of the state's work or of a branch. No undo covers a branch's catch. */
  beginWork(visit: Role & { readonly node: StateTraits }, isCatch: boolean): Author {
    const { frame, named, node } = visit
    const hasUndo =
      node.compensates &&
      (named === undefined ? enclosingUnfinishedWork(frame) !== undefined : !isCatch && node.hasCompensation(named))
    const isOpen = this.isJournaled || hasUndo || node.mayRepeat || node.isPoll
    this.hasSeparateBranches = this.isJournaled || node.compensates || node.mayRepeatBranch
    return new Author(this, visit, isOpen ? "open" : "kept", hasUndo)
  }

  /** Returns the access for one attempt of a signal or timer handler. The caller must keep it or take it back. */
  beginHandler(frame: Frame, hasUndo: boolean): Author {
    return new Author(this, { named: undefined, frame }, this.isJournaled ? "draft" : "open", hasUndo)
  }

  onOpen(author: Author): void {
    if (author.frame?.call !== undefined) return
    const name = this.hasSeparateBranches ? this.nameOf(author.named) : undefined
    this.open ??= new Map()
    const authors = this.open.get(name)
    if (authors === undefined) this.open.set(name, [author])
    else authors.push(author)
  }

  /** An item's name is computed lazily, so we use it only in a journal, where the object does not survive a restart. */
  nameOf(branch: Named | undefined, call?: string): WorkName {
    if (branch === undefined) return call === undefined ? undefined : `call ${call}`
    return this.isJournaled ? `branch ${branch.name}` : branch
  }

  /** The open functions of a branch, or else of the state itself. */
  authorsOf(branch: Named | undefined, frame?: Frame): ReadonlyArray<Author> {
    const authors = this.open?.get(this.nameOf(branch)) ?? noAuthors
    return frame === undefined ? authors : authors.filter((author) => isPartOf(author, frame))
  }

  /** The open uses of a key by a guard's other attempts at the same work, or `undefined` if there are none. */
  rivalsOf({ frame, named }: Role, log: KeyLog): ReadonlyArray<KeyUse> | undefined {
    let rivals: Array<KeyUse> | undefined
    for (let attempt = frame; attempt !== undefined; attempt = attempt.outer) {
      if (attempt.start === undefined || attempt.start.liveCount < 2) continue
      for (const author of attempt.start.branch ? this.authorsOf(named) : [...(this.open?.values() ?? [])].flat()) {
        const use = author.uses.find((use) => use.log === log && use.isOpen)
        if (use === undefined || !isWithin(author, attempt.outer, attempt)) continue
        rivals ??= []
        rivals.push(use)
      }
    }
    return rivals
  }

  /** Removes the selected functions from the open ones. Without a branch, `isDeep` also looks in all branches. */
  private take(branch: Named | undefined, isDeep: boolean, selects: (author: Author) => boolean): Array<Author> {
    const { open } = this
    const taken: Array<Author> = []
    for (const name of branch === undefined && isDeep ? [...(open?.keys() ?? [])] : [this.nameOf(branch)]) {
      const authors = open?.get(name)
      if (authors === undefined) continue
      const left: Array<Author> = []
      for (const author of authors) (selects(author) ? taken : left).push(author)
      if (left.length === 0) open!.delete(name)
      else open!.set(name, left)
    }
    return taken
  }

  takeBack(authors: ReadonlyArray<Author>): void {
    if (authors.length === 0) return
    const usesByKey = new Map<KeyLog, Array<KeyUse>>()
    for (const author of authors)
      for (const use of author.drop()) {
        if (author.hasUndo) this.undone.add(this.nameOf(author.named, author.frame?.call?.name), use)
        else if (author.frame === restoredFrame && !author.isBranch && this.restoredWorks!.length > 0)
          this.undone.restore(use.log.key, { value: use.log.current, works: this.restoredWorks! })
        if (use.isOpen) (usesByKey.get(use.log) ?? usesByKey.set(use.log, []).get(use.log)!).push(use)
      }
    for (const [log, uses] of usesByKey) log.takeBack(uses)
    this.mayBeUnsettled = true
  }

  /** Call this before reading `values`, which may still include changes that have been taken back. */
  settle(): void {
    if (!this.mayBeUnsettled) return
    this.mayBeUnsettled = false
    for (const log of this.keyLogs) log.settle()
  }

  /** The work of the state, or of one branch, is going to be repeated. `frame` holds the attempt that has ended. */
  onRepeat(branch: Named | undefined, frame: Frame | undefined): void {
    if (this.open === undefined) return
    this.takeBack(this.take(branch, true, (author) => isWithin(author, frame) || author.frame === restoredFrame))
  }

  /** Of a guard's attempts, which are all in `frame`, only the one in `counted` counts. */
  onGuardEnded(branch: Named | undefined, frame: Frame, counted: Frame | undefined): void {
    if (this.open !== undefined) this.takeBack(this.take(branch, true, (author) => isWithin(author, frame, counted)))
  }

  /** The work in `frame` is unfinished, late or losing. Its changes stay, unless it has an undo. */
  onDiscarded(branch: Named | undefined, frame: Frame | undefined, kept?: Frame): void {
    if (this.authorsOf(branch).length === 0) return
    this.takeBack(this.take(branch, false, (author) => author.hasUndo && isWithin(author, frame, kept)))
  }

  /** The work in `frame` has a result that counts. If `isFinal`, nothing will repeat it. */
  onCompleted(branch: Named | undefined, frame: Frame | undefined, isFinal: boolean): void {
    if (this.undoneIfAny !== undefined) this.forget(this.nameOf(branch))
    const authors = this.authorsOf(branch)
    if (authors.length === 0) return
    for (const author of authors) if (isPartOf(author, frame)) author.isCompleted = true
    if (isFinal) for (const author of this.take(branch, false, (author) => isPartOf(author, frame))) author.keep()
  }

  /** A join has counted a branch, or has gone on without it. */
  onBranchEnded(branch: Named, frame: Frame | undefined, isCounted: boolean, isFinal: boolean): void {
    if (this.open === undefined || !this.hasSeparateBranches) return
    if (isCounted) this.onCompleted(branch, frame, isFinal)
    else this.onDiscarded(branch, frame)
    // Only the whole state can still be taken back, so we need not hold on to a value for each branch.
    for (const { uses } of this.authorsOf(branch)) for (const use of uses) use.before = unset
  }

  /** A restart repeats a branch that a shutdown has interrupted. If the run is cancelled first, its undo needs the changes. */
  onSuspended(branch: Named): void {
    this.takeBack(this.take(branch, false, ({ hasUndo, isCompleted }) => hasUndo && !isCompleted))
  }

  /** A poll is going to repeat its last call, which has failed. */
  onToleratedFailure(frame: Frame | undefined): void {
    this.takeBack(this.take(undefined, false, (author) => author.frame !== restoredFrame && isWithin(author, frame)))
  }

  /** A poll's next call builds on the one that has returned `pending`, so nothing takes that one back. */
  onPending(frame: Frame | undefined): void {
    for (const author of this.take(undefined, false, (author) => isWithin(author, frame))) {
      for (const use of author.uses) {
        if (use.isOpen) this.undoneIfAny?.forget(undefined, use.log.key)
        use.log.keepAsDue(use)
      }
      author.keep()
      this.hasDue = true
    }
  }

  /** A restart will not repeat what the state's work has done so far, because its failure is about to be written. */
  onStateFailed(): void {
    for (const authors of this.open?.values() ?? [])
      for (const { uses } of authors) for (const use of uses) use.isDue = true
    this.hasDue = true
  }

  /** An operator's retry repeats a blocked step, apart from its stored results. */
  onBlocked(): void {
    // Stored results with an undo cannot be told from the other work that an earlier process has written.
    const isRepeated = ({ frame, isBranch, isCompleted }: Author) =>
      frame === restoredFrame && !isBranch ? this.restoredWorks!.length === 0 : !isCompleted
    this.takeBack(this.take(undefined, true, isRepeated))
  }

  /** Lets the journal's next write include the changes that a restart would not make again. */
  writeDue(): void {
    if (this.hasDue) for (const log of this.keyLogs) log.writeWhere(({ isDue }) => isDue)
    this.hasDue = false
  }

  /** Like `writeDue`, for all changes, except those of an undo or of its work that has yet to end. */
  writeAll(): void {
    const due = new Set<Use>()
    for (const authors of this.open?.values() ?? [])
      for (const { hasUndo, isCompleted, uses } of authors)
        if (!hasUndo || isCompleted) for (const use of uses) due.add(use)
    for (const log of this.keyLogs) log.writeWhere((use) => !use.isOpen || due.has(use))
  }

  get hasUnwritten(): boolean {
    for (const log of this.keyLogs) if (log.hasUnwritten) return true
    return false
  }

  /**
   * Continues with changes that an earlier process has written, and that a repetition must still take back.
   * `undoable` names the branches whose stored results are among them.
   */
  restore(revocable: ReadonlyMap<string, Revocable>, undoable: ReadonlyArray<Named>): void {
    this.restoredWorks = undoable.map((branch) => this.nameOf(branch))
    const authors = new Map<string, Author>()
    const authorOf = (name: string): Author => {
      const role = { named: name === "" ? undefined : { name }, frame: restoredFrame }
      return authors.get(name) ?? authors.set(name, new Author(this, role, "open", false)).get(name)!
    }
    for (const [key, description] of revocable) {
      const log = this.keyLog(key)
      const { kept, operations } = toOperations(description, log.current)
      log.restore(
        kept,
        operations.map(([work, operation]) => [authorOf(work).restoredUse(key), operation])
      )
    }
    for (const author of authors.values()) this.onOpen(author)
  }

  onReplayError(error: unknown): void {
    this.replayError ??= { error }
  }

  /** If an `update` callback has thrown when it was applied again, the store lacks its change, so the step must fail. */
  throwReplayError(): void {
    this.settle()
    const { replayError } = this
    this.replayError = undefined
    if (replayError !== undefined) throw replayError.error
  }

  /** Call this when work has been undone, or has returned a result after failed attempts. */
  forget(work: WorkName): void {
    this.undoneIfAny?.forget(work)
  }

  /** Makes all changes permanent, because their step is over. */
  endStep(): void {
    this.epoch++
    this.open = undefined
    this.undoneIfAny = undefined
    this.hasDue = false
    if (this.keys === undefined) return
    for (const log of this.keys.values()) {
      if (log.hasUnwritten) this.unsent!.add(log)
      log.clear()
    }
  }
}

/** Most states have one function, which nothing repeats. It bypasses the log, unless another function needs that. */
class SharedAccess implements StoreAccess {
  private readonly log: StoreLog
  private readonly author: Author

  constructor(log: StoreLog, author: Author) {
    this.log = log
    this.author = author
  }

  get isBranch(): boolean {
    return false
  }

  peek(key: string): unknown {
    this.log.settle()
    return getValue(this.log.values, key)
  }

  read(key: string): unknown {
    return this.peek(key)
  }

  set(key: string, value: unknown): void {
    this.reset(key, value)
  }

  reset(key: string, value: unknown): void {
    if (this.log.isRecording(key)) this.author.reset(key, value)
    else putValue(this.log.values, key, value)
  }

  update(key: string, next: unknown, replay: (value: unknown) => unknown): void {
    if (this.log.isRecording(key)) this.author.update(key, next, replay)
    else this.log.values.set(key, next)
  }

  tryUpdateUnseen(): boolean {
    return false
  }

  append(key: string, rows: ReadonlyArray<unknown>): void {
    if (this.log.isRecording(key)) this.author.append(key, rows)
    else this.log.values.set(key, appendRows(this.peek(key), rows))
  }
}
