/**
 * Changes of the store that the journal does not have yet. The journal gets a change with the result of the work that has made it: after a
 * crash, all other work makes its changes again.
 */
import {
  type Change,
  Draft,
  putValue,
  type Recorder,
  repeat,
  type Update,
  type Value,
  type Values,
  valueIn
} from "../../core/graph/storeChanges.ts"

/** One change of a key. `by` is `undefined` once the journal has it. */
export interface Edit {
  by: Author | undefined
  readonly kind: "update" | "blind" | "derived"
  readonly apply: Update
  /** Present if the state has been retried since. A run that parks does not make the change again. */
  readonly isRetried?: true
}

/** A key with changes that the journal does not have. */
export class UnwrittenKey {
  /** Value in the journal. */
  written: Value
  /** The changes in their order. A written one stays behind an unwritten replacement, which would wipe it out. */
  private edits: Array<Edit> = []

  constructor(written: Value) {
    this.written = written
  }

  add(edit: Edit): void {
    const isReplaced = ({ by, isRetried }: Edit) => by === edit.by && isRetried === edit.isRetried
    if (edit.kind !== "update") while (this.edits.length > 0 && isReplaced(this.edits.at(-1)!)) this.edits.pop()
    this.edits.push(edit)
  }

  /** Marks the changes so far. They are added again, so that replaced values do not pile up over many attempts. */
  retryState(): void {
    const first = this.edits.findLastIndex(({ isRetried }) => isRetried) + 1
    for (const edit of this.edits.splice(first)) this.add({ ...edit, isRetried: true })
  }

  get unwritten(): ReadonlyArray<Edit> {
    return this.edits.filter(({ by }) => by !== undefined)
  }

  /**
   * Counts some changes as written, and returns them. `present` is the value with all changes. `isMixed` says that one of them
   * has derived a value from changes of others, which the journal then has, too.
   */
  write(
    isTaken: (edit: Edit) => boolean,
    present: Value
  ): { readonly edits: ReadonlyArray<Edit>; readonly isMixed: boolean } {
    const isOwn = (edit: Edit) => edit.by !== undefined && isTaken(edit)
    const last = this.edits.findLastIndex((edit) => isOwn(edit) && edit.kind !== "update")
    const replaced = this.edits.splice(0, Math.max(0, last))
    const isMixed = this.edits[0]?.kind === "derived" && replaced.some((edit) => edit.by !== undefined && !isOwn(edit))
    const own = this.edits.filter(isOwn)
    for (const edit of own) edit.by = undefined
    const counted = last < 0 ? own : this.edits.filter(({ by }) => by === undefined)
    this.written = this.unwritten.length === 0 ? present : repeat(updatesOf(counted), this.written)
    if (!this.edits.some(({ by, kind }) => by !== undefined && kind !== "update")) this.edits = [...this.unwritten]
    return { edits: own, isMixed }
  }
}

/** The store of a run, as far as its changes need it. */
interface Buffer extends Values {
  /** Returns the record of a key that is about to change. */
  changing(key: string): UnwrittenKey
}

/** The store of a run as one piece of work uses it. All others see its changes at once. */
export class Author implements Values, Recorder {
  private readonly buffer: Buffer
  private readonly seen = new Set<string>()
  readonly changed = new Set<string>()

  constructor(buffer: Buffer) {
    this.buffer = buffer
  }

  get log(): Recorder {
    return this
  }

  has(key: string): boolean {
    return this.buffer.has(key)
  }

  get(key: string): unknown {
    return this.buffer.get(key)
  }

  set(key: string, value: unknown): void {
    this.buffer.set(key, value)
  }

  delete(key: string): void {
    this.buffer.delete(key)
  }

  read(key: string): void {
    this.seen.add(key)
  }

  replaced(key: string, value: Value): void {
    this.edit(key, this.seen.has(key) ? "derived" : "blind", () => value)
  }

  updated(key: string, update: Update): void {
    this.edit(key, "update", update)
  }

  private edit(key: string, kind: Edit["kind"], apply: Update): void {
    this.changed.add(key)
    this.buffer.changing(key).add({ by: this, kind, apply })
  }
}

/** Changes of a function beside the work. It sees the values that the journal had at its start. */
export class DraftBesideWork extends Draft {
  private readonly buffer: Buffer
  /** Changes of branches that were written since the start of the call, with the value that the journal has now. */
  private readonly missed = new Map<string, { readonly edits: Array<Edit>; written: Value }>()

  constructor(buffer: Buffer, written: Values) {
    super(buffer, written)
    this.buffer = buffer
  }

  miss(key: string, edits: ReadonlyArray<Edit>, written: Value): void {
    if (this.changed === undefined) return
    const missed = this.missed.get(key) ?? { edits: [], written }
    for (const edit of edits) missed.edits.push(edit)
    this.missed.set(key, Object.assign(missed, { written }))
  }

  override catchUp(): ReadonlyArray<string> {
    return [...this.missed].flatMap(([key, { edits, written }]) => {
      const value = this.changed?.get(key)
      if (value === undefined) return []
      const both = merged(this.own.changes.get(key)!, value, edits, written)
      if (both === undefined) return key
      this.changed!.set(key, both)
      this.missed.delete(key)
      return []
    })
  }

  override commit(): ReadonlyArray<string> {
    this.catchUp()
    return super.commit()
  }

  protected override merge(key: string, value: Value): boolean {
    const { buffer } = this
    const [mine, record] = [this.own.changes.get(key)!, buffer.changing(key)]
    const { unwritten } = record
    const both = merged(mine, value, unwritten, valueIn(buffer, key))
    if (Array.isArray(mine)) for (const apply of mine) record.add({ by: undefined, kind: "update", apply })
    // The work must not bring back what the function has replaced.
    if (mine === "blind") for (const edit of unwritten) edit.by = undefined
    putValue(buffer, key, both ?? value)
    return both !== undefined
  }
}

const updatesOf = (edits: ReadonlyArray<Edit>): ReadonlyArray<Update> => edits.map(({ apply }) => apply)

/**
 * Returns the value of a key that a call has changed to `value`, and the work to `theirs`, both from the same earlier one. Returns
 * `undefined` if both have read and then replaced it.
 */
const merged = (mine: Change, value: Value, edits: ReadonlyArray<Edit>, theirs: Value): Value | undefined => {
  if (edits.length === 0 || mine === "blind") return value
  if (Array.isArray(mine)) return repeat(mine, theirs)
  const replacement = edits.findLast(({ kind }) => kind !== "update")
  if (replacement === undefined) return repeat(updatesOf(edits), value)
  return replacement.kind === "blind" ? theirs : undefined
}
