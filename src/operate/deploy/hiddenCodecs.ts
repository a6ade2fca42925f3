/** Codecs of the program between values of one type. A published file lacks them, and the compiler cannot notice that. */
import { Function, Result, Schema } from "effect"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { textCodec } from "../../durable/encoding/codecs.ts"
import { differsWithinType, yieldsEncodedValues } from "../../durable/versions/schemaPlaceholders.ts"
import { astOf } from "./astOf.ts"
import { presentFormat } from "./PublishedFormat.ts"
import { examplesOf } from "./sampleValues.ts"
import { describeSchema } from "./schemaCode.ts"
import { storedForm } from "./storedForm.ts"

/** Whether the published form of a schema reads a made-up text as another value of the same type. */
export const hasHiddenCodec = Function.memoize((schema: PayloadSchema): boolean => {
  const ast = astOf(schema)
  if (yieldsEncodedValues(ast)) return true
  const real = textCodec(schema)
  if (!real.isStandard && !describeSchema(schema, presentFormat).hasOwn) return false
  const published = textCodec(Schema.make<Schema.Top>(storedForm(ast)))
  return examplesOf(schema, [ast]).some((text) =>
    Result.getOrElse(
      Result.try(() => {
        // A schema that only tidies a value, as by trimming it, stores the tidy one.
        const stored = real.encodeLenient(real.decode(text))
        return differsWithinType(published.decode(stored), real.decode(stored))
      }),
      Function.constFalse
    )
  )
})
