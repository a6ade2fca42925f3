/**
 * Validates with Yup synchronously.
 *
 * Neither of Yup's public APIs works for us. `~standard.validate` always returns a Promise. `validateSync` ignores the
 * Promise of an async test, so a rejection would crash the process. Instead we call the internal `_validate`, which
 * handles such rejections. If no test is async, `_validate` calls its callback immediately.
 */
import { Predicate, type StandardSchema } from "effect"

interface YupSchema {
  /** Returns the concrete schema behind `lazy` and `when`. */
  resolve(options: { readonly value: unknown }): {
    _validate(
      value: unknown,
      options: { readonly abortEarly: boolean },
      onThrow: (error: unknown) => void,
      onDone: (errors: ReadonlyArray<{ readonly message: string }>, output: unknown) => void
    ): void
  }
}

export const isYup = <S extends StandardSchema.StandardSchemaV1>(schema: S): schema is S & YupSchema =>
  Predicate.hasProperty(schema, "__isYupSchema__")

/**
 * Returns `undefined` if one of the schema's tests is asynchronous, and throws if one throws.
 *
 * With `abortEarly`, Yup reports the first issue to `onThrow` and then carries on, which takes gigabytes for a million
 * invalid values. So we throw to unwind its loops.
 */
export const validateWithYup = (
  schema: YupSchema,
  value: unknown,
  abortEarly: boolean
): StandardSchema.StandardSchemaV1.Result<unknown> | undefined => {
  let result: StandardSchema.StandardSchemaV1.Result<unknown> | undefined
  let isValidating = true
  const stop = (error: unknown) => {
    // An async test calls this later, where throwing would cause an unhandled rejection.
    if (isValidating) throw error
  }
  try {
    schema.resolve({ value })._validate(value, { abortEarly }, stop, (errors, output) => {
      result = toResult(errors, output)
    })
    return result
  } catch (error) {
    if (abortEarly && error instanceof Error && error.name === "ValidationError") return toResult([error], undefined)
    throw error
  } finally {
    isValidating = false
  }
}

/** No `path` is needed, because Yup's messages already include it. */
const toResult = (errors: ReadonlyArray<{ readonly message: string }>, value: unknown) =>
  errors.length === 0 ? { value } : { issues: errors.map(({ message }) => ({ message })) }
