/**
 * Converts stored JSON from an old schema to a new one during a migration.
 *
 * The old schema may come from a published definition file, which lacks the application's own transformations. If such
 * a transformation stored euros as cents, a naive conversion would multiply the amount by 100 again. The checks here
 * throw rather than guess.
 */
import { Predicate, Result } from "effect"
import { tryOr } from "../../core/base/tryOr.ts"
import { type EncodeMode, encodeAsNew, encodeAsValidated, type ValueCodec } from "../encoding/codecs.ts"
import { differsWithinType, hasPlaceholder, yieldsEncodedValues } from "./schemaPlaceholders.ts"

/**
 * Chooses whether to enforce the new schema's refinements on a migrated value. If the old schema had any refinements,
 * the value may already have passed the same checks, so we skip validation. We cannot compare the refinements, because
 * a published definition file omits their code.
 */
const encodeModeAfter = (old: ValueCodec): EncodeMode => (old.hasRefinements() ? encodeAsValidated : encodeAsNew)

/** Thrown if the old definition lacks a transformation that is needed to interpret a stored value. */
export class UnknownCodec extends Error {}

/** Decodes a stored value that is about to be passed to a migration function. */
export const readToConvert = (from: ValueCodec, text: string): unknown => {
  if (yieldsEncodedValues(from.ast)) throw missingCodecError()
  return from.decode(text)
}

const missingCodecError = (): Error =>
  new UnknownCodec(
    "The published definition lacks a codec that your schema uses, so the migration would mistake an encoded value for a decoded one. Give `Durable.migrate` a copy of the old definition that includes its codecs"
  )

/** Encodes the `value` that a migration function returned for the stored JSON `text`. */
export const writeConverted = (from: ValueCodec, to: ValueCodec, text: string, value: unknown): string => {
  const written = encodeModeAfter(from)(to, value)
  const suspectChanges = findSuspectChanges(findLeafChanges(text, written), from, to, text)
  rejectDoubleEncoding(suspectChanges, to, written, value)
  return written
}

export const convertStoredValue = (
  from: ValueCodec,
  to: ValueCodec,
  text: string,
  convert?: (value: unknown) => unknown
): string => {
  if (convert !== undefined) return writeConverted(from, to, text, convert(readToConvert(from, text)))
  const value = from.decode(text)
  if (yieldsEncodedValues(from.ast) && mayLackCodec(value, to.decode(text))) throw missingCodecError()
  // Encoding may fail, because a schema class only encodes its own instances. In that case we decode the stored JSON
  // with the new schema below.
  const written = Result.getOrUndefined(Result.try(() => encodeModeAfter(from)(to, value)))
  if (written === text) return text
  if (written !== undefined && !shouldKeepOriginalJson(from, to, text, written)) return written
  const read = from.hasRefinements() ? to.decode(text) : to.decodeStrict(text)
  // Encode the value again to store its defaults, which would otherwise be recomputed on every read.
  return tryOr(() => to.encodeLenient(read), text)
}

/**
 * Whether a value may still be in its stored form, such as cents instead of euros. `encoded` comes from the old schema,
 * and `read` from the new schema. We compare only fields with the same type in both. Returns true if such fields exist
 * and are all equal.
 */
const mayLackCodec = (encoded: unknown, read: unknown): boolean =>
  !differsWithinType(encoded, read) && hasSameTypedLeaf(encoded, read)

const hasSameTypedLeaf = (left: unknown, right: unknown): boolean => {
  if (typeof left !== typeof right) return false
  const children = Predicate.isObjectKeyword(left) ? Object.entries(left) : []
  return children.length === 0 || children.some(([key, child]) => hasSameTypedLeaf(child, valueAt(right, [key])))
}

/**
 * Whether to decode the stored JSON directly with the new schema, skipping the old schema. An old schema from a
 * published definition file can be unreliable: it lacks the application's transformations, and may pick a union member
 * with fewer fields. Throws if the JSON is ambiguous.
 */
const shouldKeepOriginalJson = (from: ValueCodec, to: ValueCodec, text: string, written: string): boolean => {
  if (from.isStandard) return false
  const changes = findLeafChanges(text, written)
  const suspectChanges = findSuspectChanges(changes, from, to, text)
  if (suspectChanges.length === 0)
    return changes.every(isDropped) && !decodesAllFields(() => from, text) && decodesAllFields(() => to, text)
  const read = Result.try(() => to.decode(text))
  if (Result.isFailure(read)) return false
  const sameTypeChanges = suspectChanges.filter(
    ({ before, path }) => typeof valueAt(read.success, path) === typeof before
  )
  rejectDoubleEncoding(sameTypeChanges, to, written, from.decode(text))
  if (suspectChanges.every(isDropped) && !decodesAllFields(() => to, text)) return false
  // Suspect fields are already encoded, so they need the new schema to decode them. Fields with a newly added
  // transformation need the old schema instead. We cannot convert a value with both kinds of field.
  if (
    changes.some((change) => !isDropped(change) && !hasPlaceholder(from.ast, change.path)) &&
    suspectChanges.length < changes.length
  )
    throw ambiguousEncodingError(suspectChanges[0]!)
  return true
}

/** A primitive within a stored value, and what the migration would store in its place. */
interface LeafChange {
  readonly path: ReadonlyArray<string>
  readonly before: unknown
  readonly now: unknown
}

const findLeafChanges = (text: string, written: string): ReadonlyArray<LeafChange> => {
  const compare = (before: unknown, now: unknown, path: ReadonlyArray<string>): ReadonlyArray<LeafChange> => {
    if (!Predicate.isObjectKeyword(before)) return before === now ? [] : [{ path, before, now }]
    const children = Object.entries(before)
    if (children.length === 0 && now === undefined) return [{ path, before, now }]
    return children.flatMap(([key, child]) => compare(child, valueAt(now, [key]), [...path, key]))
  }
  return compare(JSON.parse(text), JSON.parse(written), [])
}

const isDropped = ({ now }: LeafChange): boolean => now === undefined

/**
 * Returns the changes to fields whose transformation may be missing from the old schema. A published definition file
 * marks such fields with placeholders, except in a Standard Schema. So if the new schema is a Standard Schema, any
 * field can be suspect.
 */
const findSuspectChanges = (
  changes: ReadonlyArray<LeafChange>,
  from: ValueCodec,
  to: ValueCodec,
  text: string
): ReadonlyArray<LeafChange> => {
  if (from.isStandard || changes.length === 0) return []
  if (to.isStandard) {
    const value = from.decode(text)
    if (changes.every(({ before, path }) => (valueAt(value, path) ?? before) === before)) return changes
  }
  return changes.filter(({ path }) => hasPlaceholder(from.ast, path))
}

const valueAt = (value: unknown, path: ReadonlyArray<string>): unknown =>
  path.reduce((child, key) => (Predicate.hasProperty(child, key) ? child[key] : undefined), value)

/**
 * Throws if a field might be encoded twice. For example, a stored 100 could mean cents. Treating it as euros would
 * store 10000.
 */
const rejectDoubleEncoding = (
  changes: ReadonlyArray<LeafChange>,
  to: ValueCodec,
  written: string,
  sourceValue: unknown
): void => {
  const sameTypeChanges = changes.filter(({ before, now }) => typeof before === typeof now)
  if (sameTypeChanges.length === 0) return
  const value = to.decode(written)
  // Ignore a schema that only normalizes the value, such as by trimming a string. We recognize this case because the
  // trimmed string stays the same when decoded.
  const recoded = sameTypeChanges.find(
    ({ before, now, path }) => valueAt(sourceValue, path) === before && valueAt(value, path) !== now
  )
  if (recoded !== undefined) throw ambiguousEncodingError(recoded)
}

const ambiguousEncodingError = ({ path }: LeafChange): Error =>
  new UnknownCodec(
    `The new schema has a codec for ${path.length === 0 ? "a value" : `'${path.join(".")}'`}, which may be encoded already. Give \`Durable.migrate\` the old definition with its codecs, written with the same schema library as the new one`
  )

/** Whether the codec exists and can decode `text` without dropping any field. */
export const decodesAllFields = (codec: () => ValueCodec, text: string): boolean =>
  tryOr(() => hasFieldsOf(JSON.parse(codec().encodeLenient(codec().decode(text))), JSON.parse(text)), false)

const hasFieldsOf = (copy: unknown, json: unknown): boolean =>
  !Predicate.isObjectKeyword(json) ||
  Object.entries(json).every(
    ([key, child]) => child === null || (Predicate.hasProperty(copy, key) && hasFieldsOf(copy[key], child))
  )
