/**
 * Explains why a service can be missing although the workflow compiled. In `.undo(refund).guard(provideBank)`, the guard
 * removes `Bank` from the handler's type, but the refund runs outside the guard.
 */
import { Cause, Predicate } from "effect"
import { isError, readProperty } from "../../base/formatErrorLine.ts"
import { branchSpecs } from "../../graph/branchSpecs.ts"
import type { HandlerSpec } from "../../graph/HandlerSpec.ts"

const withoutAdvice = /^Service not found: (?!.*\. )/

/** Adds advice to the message of Effect's own error, so that code which recognises that error still does. */
export const explainMissingService = (cause: Cause.Cause<unknown>, spec: HandlerSpec | undefined): void => {
  for (const reason of cause.reasons) {
    const error = Cause.isDieReason(reason) ? reason.defect : undefined
    const message = readProperty(error, "message")
    if (isError(error) && Predicate.isString(message) && withoutAdvice.test(message) && hasGuard(spec))
      Reflect.set(
        error,
        "message",
        `${message}. A guard provides services only to the work: provide it to the workflow, and put \`.guard\` before \`.undo\`, \`.on\` and \`.after\``
      )
  }
}

const hasGuard = (spec: HandlerSpec | undefined): boolean =>
  spec !== undefined &&
  [spec, ...branchSpecs(spec.work)].some(({ policies }) => policies.some(({ _tag }) => _tag === "guard"))
