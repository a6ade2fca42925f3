/** Stored form of the values of a Standard Schema. Such a schema only reads, so a value is written as JSON that it reads as that value. */
import { Result, type SchemaIssue } from "effect"
import { type Loss, lossOf, throughJson, unwritable } from "../jsonDataLoss.ts"
import { outputTypeOf } from "./outputType.ts"
import { type Checked, type Foreign, refusal, reverse, validate } from "./safeCalls.ts"
import { typedData } from "./stripUndeclared.ts"

/** Reads input or stored JSON. As a whole value, `null` also stands for `undefined`. */
export const read = (schema: Foreign, json: unknown): Checked => {
  const result = validate(schema, json)
  return json === null ? Result.orElse(result, () => Result.orElse(validate(schema, undefined), () => result)) : result
}

/** Checks a value of the output type. The schema has to accept it as it is, in reverse, or in its stored form. */
export const check = (schema: Foreign, value: unknown): Checked => {
  const checked = validate(schema, value)
  if (Result.isSuccess(checked) || reverse(schema, value) !== undefined) return Result.succeed(value)
  const stored = store(schema, value)
  if (Result.isSuccess(stored)) return Result.succeed(value)
  // A schema that converts a text refuses each Date, so a loss elsewhere in the value says more.
  return "_tag" in stored.failure ? checked : Result.fail(issueOf(stored.failure))
}

/** Returns the JSON for a value. It refuses a value that a run would not have again after a restart. */
export const write = (schema: Foreign, value: unknown): Checked => Result.mapError(store(schema, value), issueOf)

const issueOf = (failure: Loss | SchemaIssue.Issue): SchemaIssue.Issue =>
  "_tag" in failure ? failure : refusal(failure.message, failure.path)

const store = (schema: Foreign, value: unknown): Result.Result<unknown, Loss | SchemaIssue.Issue> => {
  const untyped = new Set<unknown>()
  try {
    const data = typedData(outputTypeOf(schema), value, untyped)
    const { input } = reverse(schema, data) ?? { input: data }
    return Result.flatMap(throughJson(input), (json) =>
      Result.flatMap(read(schema, json), (again) => {
        const loss = lossOf(data, again, untyped)
        return loss === undefined ? Result.succeed(json) : Result.fail(loss)
      })
    )
  } catch (error) {
    return Result.fail(unwritable(value, error))
  }
}
