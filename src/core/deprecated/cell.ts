/** Initial values of the store. `.store` accepts them itself. */
import type { Cell, CellSchema } from "../types/Store.ts"

/**
 * Makes a key of the store with an initial value.
 *
 * @deprecated Write `.store({ total: Schema.Int }, { total: 0 })`.
 */
export const cell = <S extends CellSchema>(schema: S, options: { readonly initial: S["Type"] }): Cell<S> => ({
  _tag: "Cell",
  schema,
  initial: options.initial
})
