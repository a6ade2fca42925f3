/**
 * Converts a run's store from one version to the next. The migration's `store` function gets the whole old store, so any
 * new value may depend on any old one. The keys that it omits keep their values, if the new version still has them.
 */
import { Predicate, Record } from "effect"
import { rejectPromise } from "../../core/base/synchronous.ts"
import { tryOr } from "../../core/base/tryOr.ts"
import { isCell } from "../../core/graph/Store.ts"
import { copyInitialValue } from "../../core/graph/storeValues.ts"
import { type Codecs, codecsOf } from "../encoding/codecs.ts"
import { applyChanges } from "../encoding/runStore.ts"
import type { StoreChanges } from "../journal/entryValues.ts"
import { type Entries, findEntry } from "../journal/runEntries.ts"
import { convertStoredValue, readToConvert, UnknownCodec, writeConverted } from "./convertStoredValue.ts"
import type { AnyMigration } from "./Migration.ts"

/** Called with each key that a migration's `store` function reads or returns. */
export type OnKeyUsed = (key: string) => void

export class StoreMigration {
  private readonly migration: AnyMigration
  private readonly oldCodecs: Codecs
  private readonly newCodecs: Codecs

  constructor(migration: AnyMigration) {
    this.migration = migration
    this.oldCodecs = codecsOf(migration.from)
    this.newCodecs = codecsOf(migration.to)
  }

  get hasFunction(): boolean {
    return this.migration.cases.store !== undefined
  }

  get addedKeys(): ReadonlyArray<string> {
    return Object.keys(this.migration.to.cells).filter((key) => !Object.hasOwn(this.migration.from.cells, key))
  }

  get removedKeys(): ReadonlyArray<string> {
    return Object.keys(this.migration.from.cells).filter((key) => !Object.hasOwn(this.migration.to.cells, key))
  }

  /** Leaves Sluice's own records unchanged, but drops the `SeparateStore` record, which `Migrations` handles. */
  migrate(cells: Entries, onUsed?: OnKeyUsed): Entries {
    const returned = this.callFunction(cells, onUsed)
    return applyChanges({}, { ...this.keepOmitted(cells, returned), ...returned })
  }

  /**
   * Converts changes to the store, given the store that they were made to. If `base` is unknown, throws rather than let
   * the function read a key that the changes do not have.
   */
  migrateChanges(changes: StoreChanges, base: Entries | undefined): StoreChanges {
    if (Record.isEmptyReadonlyRecord(changes)) return changes
    const rejectUnknown = (key: string) => {
      if (!Object.hasOwn(changes, key)) throw new Error(`The earlier value of store key '${key}' is no longer known`)
    }
    const before = base && this.callFunction(base)
    const after = this.callFunction(applyChanges(base ?? {}, changes), undefined, base ? undefined : rejectUnknown)
    return {
      ...this.keepOmitted(changes, after),
      ...Record.filter(after, (text, key) => Object.hasOwn(changes, key) || text !== before?.[key])
    }
  }

  private keepOmitted(cells: StoreChanges, returned: StoreChanges): StoreChanges {
    const { from, to } = this.migration
    const entries = Object.entries(cells).flatMap(([key, text]) => {
      if (findEntry(key, from.cells)?.migration === "keep") return [[key, text]]
      if (!Object.hasOwn(to.cells, key) || Object.hasOwn(returned, key)) return []
      return [[key, text === null ? null : this.keepValue(key, text)]]
    })
    return Object.fromEntries(entries)
  }

  private keepValue(key: string, text: string): string {
    try {
      return convertStoredValue(this.oldCodecs.storeEntry(key), this.newCodecs.storeEntry(key), text)
    } catch (error) {
      const isInitial = text === this.oldCodecs.encodedInitialValues?.[key] && !(error instanceof UnknownCodec)
      const initial = isInitial ? this.newCodecs.encodedInitialValues?.[key] : undefined
      if (initial === undefined) throw error
      return initial
    }
  }

  /** Returns the encoded results of the migration's function, with `null` for a key that it has emptied. */
  private callFunction(cells: Entries, onUsed?: OnKeyUsed, onRead: OnKeyUsed | undefined = onUsed): StoreChanges {
    const { cases, from, to } = this.migration
    if (cases.store === undefined) return {}
    const readValues = new Map<string, unknown>()
    // Decode a value only when it is read, because a published definition may lack the codec of an unrelated key.
    const read = (key: string): unknown => {
      onRead?.(key)
      if (!readValues.has(key)) readValues.set(key, this.readValue(key, cells))
      return readValues.get(key)
    }
    const properties = Record.map(from.cells, (_, key) => ({ enumerable: true, get: () => read(key) }))
    // The cast is safe because `migrate` types the function to take the old store.
    const context = { store: Object.defineProperties({}, properties) } as never
    const result = rejectPromise("a function of a migration", cases.store(context))
    const subject = `The \`store\` function of the migration to version ${to.version}`
    if (!Predicate.isObject(result)) throw new Error(`${subject} must return an object with the new values`)
    return Record.map({ ...result }, (value, key) => {
      if (!Object.hasOwn(to.cells, key))
        throw new Error(`${subject} has returned '${key}', which is not a store key of that version`)
      onUsed?.(key)
      const write = () => this.writeValue(key, value, cells, readValues)
      return value === undefined ? tryOr(write, null) : write()
    })
  }

  private readValue(key: string, cells: Entries): unknown {
    if (Object.hasOwn(cells, key)) return readToConvert(this.oldCodecs.storeEntry(key), cells[key]!)
    const declaration = this.migration.from.cells[key]!
    return isCell(declaration) ? copyInitialValue(declaration) : undefined
  }

  private writeValue(key: string, value: unknown, cells: Entries, readValues: ReadonlyMap<string, unknown>): string {
    const codec = this.newCodecs.storeEntry(key)
    const readKeys = [...readValues.keys()]
    // `writeConverted` compares the value with its stored form, which a renamed key has under its old name.
    const source = readValues.has(key) ? key : readKeys.find((other) => readValues.get(other) === value)
    if (source !== undefined && Object.hasOwn(cells, source))
      return writeConverted(this.oldCodecs.storeEntry(source), codec, cells[source]!, value)
    // Data that has passed an old refinement must not be rejected by one that depends on the time.
    const isValidated = readKeys.some((other) => this.oldCodecs.storeEntry(other).hasRefinements())
    return isValidated ? codec.encodeLenient(value) : codec.encode(value)
  }
}
