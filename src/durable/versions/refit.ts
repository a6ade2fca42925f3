/** Converts the stored text of one schema to that of another. */
import { Equal, Predicate, Result } from "effect"
import { throughJson } from "../../core/graph/losses.ts"
import { asKnown, asNew, type ValueCodec, type Write } from "../encoding/codecs.ts"

/** Only the first rules of a schema are asked. Others may be those that the old value has passed: a published schema does not have them. */
export const writeAfter = (old: ValueCodec): Write => (old.hasRules() ? asKnown : asNew)

export const refit = (
  from: ValueCodec,
  to: ValueCodec,
  text: string,
  convert?: (value: unknown) => unknown
): string => {
  const value = from.decode(text)
  const write = writeAfter(from)
  if (convert !== undefined) return write(to, convert(value))
  // A class encodes only its own instances, but decodes all data of the same shape.
  const written = Result.getOrUndefined(Result.try(() => write(to, value)))
  if (written === text) return text
  if (written !== undefined && !(isStoredForm(from, text, value) && readsWhole(() => to, text))) return written
  const read = from.hasRules() ? to.decode(text) : to.admit(text)
  // The new text has the defaults, which would otherwise be computed at each reading.
  return Result.getOrElse(
    Result.try(() => to.rewrite(read)),
    () => text
  )
}

/**
 * Whether a schema may only describe a text, as a published one does. That has a rule in place of each codec of the program, so its value
 * would be encoded twice. Its unions may also choose a member with fewer fields.
 */
const isStoredForm = (codec: ValueCodec, text: string, value: unknown): boolean => {
  if (codec.isStandard) return false
  const isUnconverted = codec.hasRules() && Equal.equals(Result.getOrUndefined(throughJson(value)), JSON.parse(text))
  return isUnconverted || !readsWhole(() => codec, text)
}

/** Whether a codec exists, and reads a text without ignoring one of its fields. */
export const readsWhole = (codec: () => ValueCodec, text: string): boolean =>
  Result.getOrElse(
    Result.try(() => hasFieldsOf(JSON.parse(codec().rewrite(codec().decode(text))), JSON.parse(text))),
    () => false
  )

const hasFieldsOf = (copy: unknown, json: unknown): boolean =>
  !Predicate.isObjectKeyword(json) ||
  Object.entries(json).every(
    ([key, part]) => part === null || (Predicate.hasProperty(copy, key) && hasFieldsOf(copy[key], part))
  )
