/**
 * Provides the `store` of an in-memory run's snapshots: a record that keeps its identity until the store changes.
 *
 * Stored objects are never inspected, because they may be large, or be resources such as sockets. So every write of an
 * object counts as a change. That includes the object that was already there, which `update` may have mutated if its key
 * has `Workflow.type`.
 */
import { Effect, Inspectable, Predicate } from "effect"
import { copyLazily, unsharedLists } from "../../graph/growingLists.ts"
import { copiersInMemory } from "../../graph/Store.ts"
import type { CopierOf, ValueCopier, Values } from "../../graph/storeValues.ts"
import type { CellRecord } from "../../types/Store.ts"

interface Entry {
  readonly key: string
  readonly value: unknown
  /** The length of a list when the entry was created. */
  readonly length: number | undefined
  readonly property: PropertyDescriptor
}

/** Up to this length, copying a list costs about as much as creating a snapshot. */
const maxShortListLength = 100

export class StoreView {
  private readonly keys: ReadonlyArray<string>
  private readonly copierOf: CopierOf
  private readonly values: Values
  private readonly reusableEntries = new Map<string, Entry>()
  private entries: ReadonlyArray<Entry> = []
  private record: Readonly<Record<string, unknown>> = {}
  private writeCount = 0

  /** Wraps the methods of `values`, so that a run pays for reporting its writes only once somebody looks at it. */
  constructor(cells: CellRecord, values: Values, onWrite: () => void) {
    this.keys = Object.keys(cells)
    this.copierOf = copiersInMemory(cells)
    this.values = values
    const [set, remove] = [values.set.bind(values), values.delete.bind(values)]
    values.set = (key, value) => {
      set(key, value)
      this.writeCount++
      if (Predicate.isObjectKeyword(value)) this.reusableEntries.delete(key)
      onWrite()
    }
    values.delete = (key) => {
      remove(key)
      onWrite()
    }
  }

  get current(): Readonly<Record<string, unknown>> {
    const entries = this.keys.filter((key) => this.values.has(key)).map((key) => this.getEntry(key))
    if (entries.length !== this.entries.length || entries.some((entry, index) => entry !== this.entries[index])) {
      this.entries = entries
      this.record = {}
      for (const { key, property } of entries) Object.defineProperty(this.record, key, property)
      if (entries.some(({ property }) => property.get !== undefined))
        Object.defineProperty(this.record, Inspectable.NodeInspectSymbol, { value: withGettersRead })
    }
    return this.record
  }

  /**
   * Lets a run that writes in every turn of the scheduler get ahead, in proportion to its longest list. Otherwise a
   * consumer that shows the list's length would copy the list for every item.
   */
  waitOutBurst(): Effect.Effect<void> {
    const yieldWhileWriting = (turnsLeft: number): Effect.Effect<void> => {
      if (turnsLeft <= 1) return Effect.void
      const { writeCount } = this
      return Effect.flatMap(Effect.yieldNow, () =>
        yieldWhileWriting(this.writeCount === writeCount ? 0 : turnsLeft - 1)
      )
    }
    return yieldWhileWriting(Math.max(0, ...this.entries.map(({ length = 0 }) => length)) / maxShortListLength)
  }

  private getEntry(key: string): Entry {
    const value = this.values.get(key)
    const length = Array.isArray(value) ? value.length : undefined
    const previous = this.reusableEntries.get(key)
    if (previous !== undefined && Object.is(previous.value, value) && previous.length === length) return previous
    const entry = { key, value, length, property: toProperty(value, this.copierOf(key)) }
    this.reusableEntries.set(key, entry)
    return entry
  }
}

/** What `console.log` prints instead of the record, whose long lists it would show as `[Getter]`. */
function withGettersRead(this: object): object {
  return { ...this }
}

/**
 * A long list that `append` is growing is copied only if somebody reads it. Otherwise a watched run would take
 * quadratic time.
 */
const toProperty = (value: unknown, copier: ValueCopier): PropertyDescriptor => {
  if (!Array.isArray(value) || value.length <= maxShortListLength || !unsharedLists.has(value))
    return { value: copier.read(value), enumerable: true, configurable: true, writable: true }
  const copy = copyLazily(value)
  let list: unknown
  return { get: () => (list ??= copier.read(copy())), enumerable: true, configurable: true }
}
