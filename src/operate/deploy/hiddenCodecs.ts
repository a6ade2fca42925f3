/**
 * Detects custom codecs whose encoded and decoded values have the same type, such as one that stores dollars as cents.
 * The snapshot that `sluice publish` writes cannot include custom code. A migration would therefore receive cents where
 * it expects dollars, and the compiler would not notice.
 */
import { Function, Result, Schema } from "effect"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { textCodec } from "../../durable/encoding/codecs.ts"
import { differsWithinType, yieldsEncodedValues } from "../../durable/versions/schemaPlaceholders.ts"
import { astOf } from "./astOf.ts"
import { currentFormat } from "./PublishedFormat.ts"
import { generateSamples } from "./sampleValues.ts"
import { describeSchema } from "./schemaCode.ts"
import { storedForm } from "./storedForm.ts"

/** Whether the schema and its copy in the snapshot decode some sample to different values of the same type. */
export const hasHiddenCodec = Function.memoize((schema: PayloadSchema): boolean => {
  const ast = astOf(schema)
  if (yieldsEncodedValues(ast)) return true
  const real = textCodec(schema)
  if (!real.isStandard && !describeSchema(schema, currentFormat).isApproximate) return false
  const published = textCodec(Schema.make<Schema.Top>(storedForm(ast)))
  return generateSamples(schema, [ast]).some((text) =>
    Result.getOrElse(
      Result.try(() => {
        // Round-trip the sample first, so that a schema that merely normalizes values, such as by trimming, does not
        // count as a codec.
        const stored = real.encodeLenient(real.decode(text))
        return differsWithinType(published.decode(stored), real.decode(stored))
      }),
      Function.constFalse
    )
  )
})
