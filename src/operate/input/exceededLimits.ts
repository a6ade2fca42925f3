/** Recognizes the defects that a request causes by exceeding a limit, so that they are not reported as the server's. */
import { InvalidOptions } from "../../core/base/Errors.ts"
import { PayloadTooLarge } from "../../durable/journal/durableErrors.ts"

interface ExceededLimit {
  readonly status: 400 | 413
  readonly message: string
}

export const describeExceededLimit = (defect: unknown): ExceededLimit | undefined => {
  if (defect instanceof PayloadTooLarge)
    return { status: 413, message: `The payload is too large: the limit is ${defect.limit} bytes` }
  // The ids and tags of a run or a signal come from the request. Other options come from the application.
  return defect instanceof InvalidOptions && (defect.of === "a run" || defect.of === "a signal")
    ? { status: 400, message: defect.problems.join(". ") }
    : undefined
}
