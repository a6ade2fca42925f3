/**
 * Keeps astronomical numbers out of the samples that a migration gets. Otherwise a correct migration from euros to
 * cents would fail the check, because it overflows for an order of 9007199254740991 euros.
 */
import { Predicate, Result, SchemaRepresentation } from "effect"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { textCodec } from "../../durable/encoding/codecs.ts"
import { astOf } from "./astOf.ts"

/** Still a safe integer after it is multiplied by a million. */
const ordinaryLimit = 1e9

/**
 * Limits the numbers in samples of `before`. They still exceed every bound of the migration's `targets`, so that a
 * migration which forgets a `.max()` is found.
 */
export const withOrdinaryNumbers = (
  samples: ReadonlyArray<string>,
  before: PayloadSchema,
  targets: ReadonlyArray<PayloadSchema>
): ReadonlyArray<string> => {
  const limit = Math.max(ordinaryLimit, ...targets.flatMap(declaredBounds).map((bound) => 2 * bound))
  const clamp = (_: string, value: unknown) =>
    Predicate.isNumber(value) ? Math.max(-limit, Math.min(limit, value)) : value
  return samples.map((text) => {
    const ordinary = JSON.stringify(JSON.parse(text, clamp))
    return Result.isSuccess(Result.try(() => textCodec(before).decodeStrict(ordinary))) ? ordinary : text
  })
}

/** Returns the magnitudes of a schema's minimums and maximums, without those that every Zod integer has. */
const declaredBounds = (schema: PayloadSchema): ReadonlyArray<number> => {
  const bounds: Array<number> = []
  const collect = (key: string, value: unknown) => {
    if (/^(exclusiveM|m)(in|ax)imum$/.test(key) && Predicate.isNumber(value)) bounds.push(Math.abs(value))
    return key === "annotations" || Predicate.isBigInt(value) ? undefined : value
  }
  Result.try(() => JSON.stringify(SchemaRepresentation.toRepresentation(astOf(schema)), collect))
  return bounds.filter((bound) => bound < Number.MAX_SAFE_INTEGER)
}
