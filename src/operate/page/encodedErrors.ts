/** A search by error cannot tell whether a run matches if its error is encoded. It must not pass over such runs silently. */
import { count } from "../../core/base/displayText.ts"
import { readPendingRetry } from "../../durable/client/pendingRetry.ts"
import { codecAdvice, isEncoded } from "../../durable/journal/encodedText.ts"
import type { LoadedRun } from "../../durable/journal/Journal.ts"

export const hasEncodedError = (run: LoadedRun, now: number): boolean =>
  isEncoded(run.reason ?? "") || isEncoded(readPendingRetry(run, now)?.error ?? "")

export const describeUnsearched = (runCount: number): string =>
  `${count(runCount, "run")} could not be searched, because the reason is encoded. ${codecAdvice}`
