/**
 * Detects schema changes that only sample values reveal: the new schema accepts the stored JSON, but loses fields or
 * decodes it to a different value.
 */
import { Array, Predicate, Result } from "effect"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { textCodec } from "../../durable/encoding/codecs.ts"
import { differsWithinType, yieldsEncodedValues } from "../../durable/versions/schemaPlaceholders.ts"
import { astOf } from "./astOf.ts"
import { hasHiddenCodec } from "./hiddenCodecs.ts"

/**
 * Decodes and re-encodes samples until one loses fields, and returns those fields. Fields are lost, for example, when a
 * union now picks a member with fewer fields.
 */
export const findLostFields = (now: PayloadSchema, samples: ReadonlyArray<string>): ReadonlyArray<string> => {
  const { decode, encodeLenient: rewrite } = textCodec(now)
  const lost = samples.map((sample) =>
    Result.try(() => findMissingPaths(JSON.parse(sample), JSON.parse(rewrite(decode(sample))), []))
  )
  return Array.dedupe(Array.getSuccesses(lost).find((paths) => paths.length > 0) ?? [])
}

/**
 * Generated samples can contain these property names, but schema libraries always strip them, so their loss does not
 * mean that the schema changed.
 */
const unsafeKeys: ReadonlySet<string> = new Set(["__proto__", "constructor", "prototype"])

const findMissingPaths = (json: unknown, copy: unknown, path: ReadonlyArray<string>): ReadonlyArray<string> => {
  if (Array.isArray(json) && Array.isArray(copy))
    return json.flatMap((item, n) => findMissingPaths(item, copy[n], path))
  if (!Predicate.isObject(json) || !Predicate.isObject(copy)) return []
  return Object.entries(json).flatMap(([key, value]) => {
    if (value === null || unsafeKeys.has(key)) return []
    return Object.hasOwn(copy, key) ? findMissingPaths(value, copy[key], [...path, key]) : [...path, key].join(".")
  })
}

/**
 * Whether the new schema decodes the same JSON to a different value of the same type, as when a codec from cents to
 * dollars is added or removed.
 */
export const decodesDifferently = (
  before: PayloadSchema,
  now: PayloadSchema,
  samples: ReadonlyArray<string>
): boolean => {
  if (yieldsEncodedValues(astOf(before))) return !hasHiddenCodec(now)
  const [old, { decode, encodeLenient: rewrite }] = [textCodec(before), textCodec(now)]
  const results = samples.map((sample) =>
    Result.try(() => {
      const normalized = rewrite(decode(sample))
      return differsWithinType(old.decode(normalized), decode(normalized))
    })
  )
  return Array.getSuccesses(results).includes(true)
}
