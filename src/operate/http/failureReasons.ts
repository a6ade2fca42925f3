/**
 * Reasons of failed runs for clients. The message of an undeclared error may name servers and users.
 */
import { Cause, Schema } from "effect"
import { CompensationFailed, PollExhausted, RunTimeout } from "../../core/base/Errors.ts"
import { causeLine, errorLine } from "../../core/base/errorLine.ts"
import type { Graph } from "../../core/graph/Graph.ts"

/**
 * Returns a function that describes a cause in one line. For an error that the definition does not declare, the line says only that there
 * was one.
 */
export const reasonOf = ({ failure }: Graph): ((cause: Cause.Cause<unknown>) => string) => {
  // The type of the definition ensures that failures have a schema.
  const isDeclared = Schema.is(Schema.Union([RunTimeout, ...(failure === undefined ? [] : [failure as Schema.Top])]))
  return (cause) => {
    const failure = cause.reasons.find(Cause.isFailReason)
    const defect = cause.reasons.find(Cause.isDieReason)
    const error = failure === undefined ? defect?.defect : failure.error
    // The further lines of these messages contain the underlying errors.
    if (error instanceof CompensationFailed || error instanceof PollExhausted) {
      return errorLine({ _tag: error._tag, message: error.message.split("\n", 1)[0] })
    }
    return isDeclared(error) || (failure ?? defect) === undefined ? causeLine(cause) : "unexpected error"
  }
}
