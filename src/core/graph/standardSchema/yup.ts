/**
 * Validates with Yup synchronously.
 *
 * Neither of Yup's public APIs works for us. `~standard.validate` always returns a Promise. `validateSync` ignores the
 * Promise of an async test, so a rejection would crash the process. Instead we call the internal `_validate`, which
 * handles such rejections. If no test is async, `_validate` calls its callback immediately.
 */
import { Function, Predicate, type StandardSchema } from "effect"

interface YupSchema {
  /** Returns the concrete schema behind `lazy` and `when`. */
  resolve(options: { readonly value: unknown }): {
    _validate(
      value: unknown,
      options: { readonly abortEarly: boolean },
      onThrow: () => void,
      onDone: (errors: ReadonlyArray<{ readonly message: string }>, output: unknown) => void
    ): void
  }
}

export const isYup = <S extends StandardSchema.StandardSchemaV1>(schema: S): schema is S & YupSchema =>
  Predicate.hasProperty(schema, "__isYupSchema__")

/** Returns `undefined` if one of the schema's tests is asynchronous or throws. */
export const validateWithYup = (
  schema: YupSchema,
  value: unknown
): StandardSchema.StandardSchemaV1.Result<unknown> | undefined => {
  let result: StandardSchema.StandardSchemaV1.Result<unknown> | undefined
  schema.resolve({ value })._validate(value, { abortEarly: false }, Function.constVoid, (errors, output) => {
    // No `path` is needed, because Yup's messages already include it.
    result = errors.length === 0 ? { value: output } : { issues: errors.map(({ message }) => ({ message })) }
  })
  return result
}
