/**
 * Records the schema into which an Effect transformation decodes a string or number. The published copy of
 * `Schema.fromJsonString(Cart)` is only a string, so it stays the same if `Cart` gets a required field.
 */
import { Schema, SchemaAST } from "effect"
import { getSourceSchema } from "../../core/graph/standardSchema/convert.ts"
import type { PayloadSchema } from "../../core/types/Place.ts"
import { astOf } from "./astOf.ts"
import { listFields } from "./fieldPaths.ts"
import { currentFormat } from "./PublishedFormat.ts"
import { writeSchemas } from "./schemaCode.ts"
import { storedForm } from "./storedForm.ts"

/** The source code of each decoded schema, by the paths that `fieldPaths.ts` describes. */
export type DecodedTypes = Readonly<Record<string, string>>

export const decodedTypesOf = (payload: PayloadSchema): DecodedTypes =>
  Object.fromEntries(
    (getSourceSchema(payload) === undefined ? listFields(astOf(payload)) : []).flatMap(([path, ast]) => {
      const stored = storedForm(ast)
      const isCustom = ast.encoding !== undefined && stored.encoding === undefined
      if (!isCustom || !(SchemaAST.isString(stored) || SchemaAST.isNumber(stored))) return []
      const schema = Schema.make<Schema.Top>(SchemaAST.toType(ast))
      return [[path, writeSchemas([{ schema, format: currentFormat }], false).write(schema, currentFormat)]]
    })
  )

export const hasChangedDecodedType = (before: DecodedTypes, now: PayloadSchema): boolean =>
  Object.entries(decodedTypesOf(now)).some(([path, code]) => (before[path] ?? code) !== code)
