/**
 * Finds the fields that a deploy may have renamed without raising the version. Decoding ignores unknown fields, so if an
 * optional `discount` becomes `discountCents`, a waiting order would be charged in full.
 *
 * A schema that has both lost and gained field names counts as renamed. One that has only lost names does not, because
 * a clean-up, or the revert of an added field, must not stop any run.
 */
import { Array, Equal, Record } from "effect"
import type { Shape } from "../../core/graph/standardSchema/shape.ts"
import { compareFieldNames, type NameChanges } from "./sameSchema.ts"

/** The former field names of each schema, by its `schemaIds` entry. For `schemaIds.store`, they are store keys. */
export type RenamedFields = Readonly<Record<string, ReadonlyArray<string>>>

export interface SchemaDescription {
  readonly schema: unknown
  /** Present if `schema` does not show all field names and dates. Releases up to 0.12.0 do not write this. */
  readonly shape?: Shape | undefined
}

export type Schemas<More = unknown> = Readonly<Record<string, More & SchemaDescription>>

type MaybeDescribed = Readonly<Record<string, Partial<SchemaDescription>>>

/** The part of a `Fingerprint` that describes stored data. */
interface StoredSchemas {
  readonly start: string
  readonly places: Schemas<{ readonly kept?: Schemas }>
  readonly signals: Schemas<{ readonly reply?: Partial<SchemaDescription> }>
  readonly cells: Schemas
  readonly events?: MaybeDescribed | undefined
  readonly streamed?: MaybeDescribed | undefined
  readonly failure: unknown
  readonly renamed?: RenamedFields
}

/** These strings are stored in fingerprints, and must not change. */
export const schemaIds = {
  input: "input",
  store: "store",
  failure: "failure",
  payload: (place: string): string => `payload of '${place}'`,
  signal: (name: string): string => `signal '${name}'`,
  reply: (signal: string): string => `reply to signal '${signal}'`,
  event: (name: string): string => `event '${name}'`,
  storeValue: (key: string): string => `store key '${key}'`,
  /** `branch` is empty for the items of a `forEach`. */
  result: (state: string, branch: string): string =>
    `result of ${branch === "" ? "an item" : `branch '${branch}'`} of '${state}'`
}

/**
 * Adds the renames from `before` to `now` to those that `before` remembers. A name that returns is forgotten, so that it
 * can be removed later like any other.
 */
export const findRenamedFields = (before: StoredSchemas, now: StoredSchemas): RenamedFields => {
  const renamed = { ...before.renamed }
  const update = (id: string, { gained, lost }: NameChanges): void => {
    if (gained.length > 0) renamed[id] = Array.union(Array.difference(renamed[id] ?? [], gained), lost)
  }
  const currentSchemas = schemasOf(now)
  for (const [id, schema] of schemasOf(before))
    if (currentSchemas.has(id) && !Equal.equals(schema, currentSchemas.get(id)))
      update(id, compareFieldNames(schema, currentSchemas.get(id)))
  const [oldKeys, newKeys] = [Object.keys(before.cells), Object.keys(now.cells)]
  update(schemaIds.store, { lost: Array.difference(oldKeys, newKeys), gained: Array.difference(newKeys, oldKeys) })
  return Record.filter(renamed, Array.isReadonlyArrayNonEmpty)
}

const schemasOf = (stored: StoredSchemas): ReadonlyMap<string, unknown> => {
  const { cells, events, failure, places, signals, start, streamed } = stored
  const schemas = new Map([[schemaIds.failure, failure]])
  const add = (id: string, { schema, shape }: Partial<SchemaDescription> = {}) =>
    schemas.set(id, shape === undefined ? schema : { schema: shape })
  add(schemaIds.input, places[start])
  for (const [name, place] of Object.entries(places)) {
    add(schemaIds.payload(name), place)
    for (const [branch, result] of Object.entries(place.kept ?? {})) add(schemaIds.result(name, branch), result)
  }
  for (const [name, signal] of Object.entries(signals)) {
    add(schemaIds.signal(name), signal)
    add(schemaIds.reply(name), signal.reply)
  }
  for (const [name, event] of Object.entries({ ...events, ...streamed })) add(schemaIds.event(name), event)
  for (const [key, value] of Object.entries(cells)) add(schemaIds.storeValue(key), value)
  return schemas
}
