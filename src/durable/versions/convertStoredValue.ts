/** Converts the stored text of one schema to that of another. */
import { Predicate, Result } from "effect"
import { tryOr } from "../../core/base/tryOr.ts"
import { asKnown, asNew, type ValueCodec, type Write } from "../encoding/codecs.ts"
import { differs, givesEncoded, hasStandIn } from "./schemaPlaceholders.ts"

/** Only the first rules of a schema are asked. Others may be those that the old value has passed: a published schema does not have them. */
const writeAfter = (old: ValueCodec): Write => (old.hasRules() ? asKnown : asNew)

/** The old definition does not show what a stored value means. */
export class UnknownCodec extends Error {}

/** Reads the value for the function of a migration. */
export const readToConvert = (from: ValueCodec, text: string): unknown => {
  if (givesEncoded(from.ast)) throw lackingCodec()
  return from.decode(text)
}

const lackingCodec = (): Error =>
  new UnknownCodec(
    "The published definition lacks a codec of yours, so the migration would take an encoded value for a decoded one. Give `Durable.migrate` a copy of the old definition that has its codecs"
  )

/** Writes the value that the function of a migration has made of a text. */
export const writeConverted = (from: ValueCodec, to: ValueCodec, text: string, value: unknown): string => {
  const written = writeAfter(from)(to, value)
  const doubted = doubtedOf(changesOf(text, written), from, to, text)
  refuseRecoded(doubted, to, written, value)
  return written
}

export const refit = (
  from: ValueCodec,
  to: ValueCodec,
  text: string,
  convert?: (value: unknown) => unknown
): string => {
  if (convert !== undefined) return writeConverted(from, to, text, convert(readToConvert(from, text)))
  const value = from.decode(text)
  if (givesEncoded(from.ast) && mayLackCodec(value, to.decode(text))) throw lackingCodec()
  // A class encodes only its own instances, but decodes all data of the same shape.
  const written = Result.getOrUndefined(Result.try(() => writeAfter(from)(to, value)))
  if (written === text) return text
  if (written !== undefined && !keepsText(from, to, text, written)) return written
  const read = from.hasRules() ? to.decode(text) : to.admit(text)
  // The new text has the defaults, which would otherwise be computed at each reading.
  return tryOr(() => to.rewrite(read), text)
}

/** Whether the new schema reads some part of an encoded value as it is, and none as another value of its type. */
const mayLackCodec = (encoded: unknown, read: unknown): boolean => !differs(encoded, read) && sharesPart(encoded, read)

const sharesPart = (one: unknown, other: unknown): boolean => {
  if (typeof one !== typeof other) return false
  const parts = Predicate.isObjectKeyword(one) ? Object.entries(one) : []
  return parts.length === 0 || parts.some(([key, part]) => sharesPart(part, partAt(other, [key])))
}

/**
 * Whether the old schema only describes a text, as a published one does. It lacks the codecs of the program, and its unions may choose a
 * member with fewer fields. Throws if the text has two meanings.
 */
const keepsText = (from: ValueCodec, to: ValueCodec, text: string, written: string): boolean => {
  if (from.isStandard) return false
  const changes = changesOf(text, written)
  const doubted = doubtedOf(changes, from, to, text)
  if (doubted.length === 0)
    return changes.every(isDropped) && !readsWhole(() => from, text) && readsWhole(() => to, text)
  const read = Result.try(() => to.decode(text))
  if (Result.isFailure(read)) return false
  const ofOneType = doubted.filter(({ before, path }) => typeof partAt(read.success, path) === typeof before)
  refuseRecoded(ofOneType, to, written, from.decode(text))
  if (doubted.every(isDropped) && !readsWhole(() => to, text)) return false
  // Another part has a new codec, which must not read the old text.
  if (
    changes.some((change) => !isDropped(change) && !hasStandIn(from.ast, change.path)) &&
    doubted.length < changes.length
  )
    throw unknownForm(doubted[0]!)
  return true
}

/** A text, number or boolean within a stored value, and what a migration would store in its place. */
interface Change {
  readonly path: ReadonlyArray<string>
  readonly before: unknown
  readonly now: unknown
}

const changesOf = (text: string, written: string): ReadonlyArray<Change> => {
  const within = (before: unknown, now: unknown, path: ReadonlyArray<string>): ReadonlyArray<Change> => {
    if (!Predicate.isObjectKeyword(before)) return before === now ? [] : [{ path, before, now }]
    const parts = Object.entries(before)
    if (parts.length === 0 && now === undefined) return [{ path, before, now }]
    return parts.flatMap(([key, part]) => within(part, partAt(now, [key]), [...path, key]))
  }
  return within(JSON.parse(text), JSON.parse(written), [])
}

const isDropped = ({ now }: Change): boolean => now === undefined

/** Returns the changes of parts that may have had a codec which the old schema lacks. A published Standard Schema has no sign of one. */
const doubtedOf = (
  changes: ReadonlyArray<Change>,
  from: ValueCodec,
  to: ValueCodec,
  text: string
): ReadonlyArray<Change> => {
  if (from.isStandard || changes.length === 0) return []
  if (to.isStandard) {
    const value = from.decode(text)
    if (changes.every(({ before, path }) => (partAt(value, path) ?? before) === before)) return changes
  }
  return changes.filter(({ path }) => hasStandIn(from.ast, path))
}

const partAt = (value: unknown, path: ReadonlyArray<string>): unknown =>
  path.reduce((part, key) => (Predicate.hasProperty(part, key) ? part[key] : undefined), value)

/** Throws if a stored part is taken for a decoded one, and encoded to another of its type. That is right only if the codec is new. */
const refuseRecoded = (changes: ReadonlyArray<Change>, to: ValueCodec, written: string, given: unknown): void => {
  const ofOneType = changes.filter(({ before, now }) => typeof before === typeof now)
  if (ofOneType.length === 0) return
  const value = to.decode(written)
  // A schema that only tidies a value, as by trimming it, reads what it has written unchanged.
  const recoded = ofOneType.find(
    ({ before, now, path }) => partAt(given, path) === before && partAt(value, path) !== now
  )
  if (recoded !== undefined) throw unknownForm(recoded)
}

const unknownForm = ({ path }: Change): Error =>
  new UnknownCodec(
    `The new schema has a codec for ${path.length === 0 ? "a value" : `'${path.join(".")}'`}, which may be encoded already. Give \`Durable.migrate\` the old definition with its codecs, in the new schema's library`
  )

/** Whether a codec exists, and reads a text without ignoring one of its fields. */
export const readsWhole = (codec: () => ValueCodec, text: string): boolean =>
  tryOr(() => hasFieldsOf(JSON.parse(codec().rewrite(codec().decode(text))), JSON.parse(text)), false)

const hasFieldsOf = (copy: unknown, json: unknown): boolean =>
  !Predicate.isObjectKeyword(json) ||
  Object.entries(json).every(
    ([key, part]) => part === null || (Predicate.hasProperty(copy, key) && hasFieldsOf(copy[key], part))
  )
