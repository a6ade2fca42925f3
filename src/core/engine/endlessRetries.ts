/**
 * Logs the error of work that keeps failing under a retry without `times`. Such a retry never blocks or fails its
 * durable run, so a `TypeError` in a handler would otherwise look like an ordinary wait until the run times out.
 */
import { Cause, Effect, Schedule } from "effect"
import { getErrorKind } from "../base/errorKind.ts"
import { toLoggableCause } from "../base/formatError.ts"
import type { RetryOptions } from "../graph/HandlerSpec.ts"
import { scheduleWithConditions } from "../graph/retryConditions.ts"
import type { Run } from "./model.ts"
import { IsCatchingUp } from "./parking/checkpointData.ts"
import { findRepeatingAncestor } from "./run/durableParent.ts"
import { warnOnce } from "./warnOnce.ts"

/** Fewer failures are what a retry is for, and are not worth a warning. */
const failuresBeforeWarning = 4

/** `work` is the start of the message, such as "A compensation". */
export const withEndlessRetryWarning = (run: Run, work: string, options: RetryOptions): RetryOptions => {
  const { journal } = findRepeatingAncestor(run)
  if (journal === undefined || Number.isFinite(options.times)) return options
  // Warn once per step and kind of error, because an outage fails every item of a forEach in the same way.
  const warn = (error: unknown): Effect.Effect<void> =>
    warnOnce(
      journal.visit,
      getErrorKind(error),
      `${work} of run '${run.id}' of workflow '${run.workflow}' has failed ${failuresBeforeWarning} times, and is still being retried`,
      toLoggableCause(Cause.fail(error))
    ) ?? Effect.void
  return {
    schedule: Schedule.tap(scheduleWithConditions(options), ({ attempt, input }) =>
      IsCatchingUp.use((isCatchingUp) =>
        isCatchingUp || attempt !== failuresBeforeWarning ? Effect.void : warn(input)
      )
    )
  }
}
