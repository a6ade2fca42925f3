/** Structure of a schema, as it is published and compared. */
import { Function, Result, type Schema, type SchemaAST } from "effect"
import { getSourceSchema } from "../../core/graph/standardSchema/convert.ts"
import { inputShapeOf } from "../../core/graph/standardSchema/inputShape.ts"
import type { ForeignSchema } from "../../core/graph/standardSchema/safeCalls.ts"
import { decodeJson } from "../../core/graph/standardSchema/storedJson.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { placeholderCheck } from "../../durable/versions/schemaPlaceholders.ts"
import { examplesOf } from "./sampleValues.ts"

/** Returns the structure of a schema. For a Standard Schema, it is that of its input. */
export const astOf = (payload: PayloadSchema): SchemaAST.AST => {
  const source = getSourceSchema(payload)
  // Definitions with payloads that have no schema are not published.
  return source === undefined ? (payload as Schema.Top).ast : inputOf(source)
}

const refinement = placeholderCheck()

/** Only values show refinements. If the library refuses a value of the shape, the shape gets a check that stands for them. */
const inputOf = Function.memoize((source: ForeignSchema): SchemaAST.AST => {
  const shape = inputShapeOf(source)
  const isRefined = examplesOf(shape, [shape.ast]).some((text) =>
    Result.isFailure(decodeJson(source, JSON.parse(text)))
  )
  return (isRefined ? shape.check(refinement) : shape).ast
})
