/**
 * Converts any payload schema, including one from a library such as Zod, to an Effect schema AST that can be published
 * and compared.
 */
import { Function, Result, type Schema, type SchemaAST } from "effect"
import { getSourceSchema } from "../../core/graph/standardSchema/convert.ts"
import { inputShapeOf } from "../../core/graph/standardSchema/inputShape.ts"
import type { ForeignSchema } from "../../core/graph/standardSchema/safeCalls.ts"
import { decodeJson } from "../../core/graph/standardSchema/storedJson.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { placeholderCheck } from "../../durable/versions/schemaPlaceholders.ts"
import { generateSamples } from "./sampleValues.ts"

/** Returns a schema's AST. For a Standard Schema, such as one from Zod, the AST describes the input that it accepts. */
export const astOf = (payload: PayloadSchema): SchemaAST.AST => {
  const source = getSourceSchema(payload)
  // The cast is safe because definitions with schemaless payloads are never published.
  return source === undefined ? (payload as Schema.Top).ast : inferInputAst(source)
}

const refinement = placeholderCheck()

/**
 * A schema from a library such as Zod may have refinements that we cannot inspect. To detect them, we give the schema
 * sample values of the right shape. If it rejects a sample, we add a placeholder check to the AST.
 */
const inferInputAst = Function.memoize((source: ForeignSchema): SchemaAST.AST => {
  const shape = inputShapeOf(source)
  const isRefined = generateSamples(shape, [shape.ast]).some((text) =>
    Result.isFailure(decodeJson(source, JSON.parse(text)))
  )
  return (isRefined ? shape.check(refinement) : shape).ast
})
