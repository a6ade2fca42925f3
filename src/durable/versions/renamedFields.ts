/**
 * Finds the fields that a deploy may have renamed without raising the version. Decoding ignores unknown fields, so if an
 * optional `discount` becomes `discountCents`, a waiting order would be charged in full.
 *
 * A schema that has both lost and gained field names counts as renamed. One that has only lost names does not, because
 * a clean-up, or the revert of an added field, must not stop any run.
 */
import { Array, Equal, Record } from "effect"
import { compareFieldNames, type NameChanges } from "./sameSchema.ts"

/** The former field names of each schema, by its `schemaIds` entry. For `schemaIds.store`, they are store keys. */
export type RenamedFields = Readonly<Record<string, ReadonlyArray<string>>>

export type Schemas<More = unknown> = Readonly<Record<string, More & { readonly schema: unknown }>>

/** The part of a `Fingerprint` that describes stored data. */
interface StoredSchemas {
  readonly start: string
  readonly places: Schemas<{ readonly kept?: Schemas }>
  readonly signals: Schemas
  readonly cells: Schemas
  readonly renamed?: RenamedFields
}

/** These strings are stored in fingerprints, and must not change. */
export const schemaIds = {
  input: "input",
  store: "store",
  payload: (place: string): string => `payload of '${place}'`,
  signal: (name: string): string => `signal '${name}'`,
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

const schemasOf = ({ cells, places, signals, start }: StoredSchemas): ReadonlyMap<string, unknown> => {
  const schemas = new Map([[schemaIds.input, places[start]?.schema]])
  for (const [place, { kept = {}, schema }] of Object.entries(places)) {
    schemas.set(schemaIds.payload(place), schema)
    for (const [branch, result] of Object.entries(kept)) schemas.set(schemaIds.result(place, branch), result.schema)
  }
  for (const [name, { schema }] of Object.entries(signals)) schemas.set(schemaIds.signal(name), schema)
  for (const [key, { schema }] of Object.entries(cells)) schemas.set(schemaIds.storeValue(key), schema)
  return schemas
}
