/**
 * Finds store keys that start as `undefined`, although their type excludes it. `{ limit: settings.limit }` compiles for
 * an optional setting, unless the project has `exactOptionalPropertyTypes`.
 */
import { Result, Schema } from "effect"
import type { Graph } from "./Graph.ts"
import { isCell } from "./Store.ts"
import { getSourceSchema } from "./standardSchema/convert.ts"
import { validate } from "./standardSchema/safeCalls.ts"

export const findUndefinedInitialValues = ({ cells }: Graph): ReadonlyArray<string> =>
  Object.entries(cells).flatMap(([key, cell]) =>
    isCell(cell) && cell.initial === undefined && !allowsUndefined(cell.schema)
      ? `the initial value of the store key '${key}' is \`undefined\`, which its schema does not allow: pass a value, or leave the key out of the initial values`
      : []
  )

const allowsUndefined = (schema: unknown): boolean => {
  if (!Schema.isSchema(schema)) return true
  // `z.number().default(5)` accepts `undefined` only as input, and an initial value is not decoded.
  const source = getSourceSchema(schema)
  if (source && Result.getOrUndefined(validate(source, undefined)) !== undefined) return false
  // A user's own check may throw on `undefined`.
  return Result.getOrUndefined(Result.try(() => Schema.is(schema)(undefined))) === true
}
