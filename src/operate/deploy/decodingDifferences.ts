/** Changes of a schema that only values show: it accepts the stored texts, but reads something else in them. */
import { Array, Predicate, Result } from "effect"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { textCodec } from "../../durable/encoding/codecs.ts"
import { differsWithinType, yieldsEncodedValues } from "../../durable/versions/schemaPlaceholders.ts"
import { astOf } from "./astOf.ts"
import { hasHiddenCodec } from "./hiddenCodecs.ts"

/** Returns the fields of the first text that a schema reads only in part, as when a union chooses a member that lacks them. */
export const lostFields = (now: PayloadSchema, texts: ReadonlyArray<string>): ReadonlyArray<string> => {
  const { decode, encodeLenient: rewrite } = textCodec(now)
  const lost = texts.map((text) => Result.try(() => missing(JSON.parse(text), JSON.parse(rewrite(decode(text))), [])))
  return Array.dedupe(Array.getSuccesses(lost).find((paths) => paths.length > 0) ?? [])
}

/** Keys that made-up records have, and that libraries leave out with any schema. */
const unsafeKeys: ReadonlySet<string> = new Set(["__proto__", "constructor", "prototype"])

const missing = (json: unknown, copy: unknown, path: ReadonlyArray<string>): ReadonlyArray<string> => {
  if (Array.isArray(json) && Array.isArray(copy)) return json.flatMap((item, n) => missing(item, copy[n], path))
  if (!Predicate.isObject(json) || !Predicate.isObject(copy)) return []
  return Object.entries(json).flatMap(([key, part]) => {
    if (part === null || unsafeKeys.has(key)) return []
    return Object.hasOwn(copy, key) ? missing(part, copy[key], [...path, key]) : [...path, key].join(".")
  })
}

/** Whether a schema has lost or got a codec between values of one type. */
export const readsOtherwise = (before: PayloadSchema, now: PayloadSchema, texts: ReadonlyArray<string>): boolean => {
  if (yieldsEncodedValues(astOf(before))) return !hasHiddenCodec(now)
  const [old, { decode, encodeLenient: rewrite }] = [textCodec(before), textCodec(now)]
  const readings = texts.map((text) =>
    Result.try(() => {
      const tidy = rewrite(decode(text))
      return differsWithinType(old.decode(tidy), decode(tidy))
    })
  )
  return Array.getSuccesses(readings).includes(true)
}
