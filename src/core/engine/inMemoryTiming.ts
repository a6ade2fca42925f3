/** Retries, polls and timeouts of a run in memory: those of Effect. */
import { Clock, Duration, Effect, Schedule } from "effect"
import type { RetryOptions } from "../graph/HandlerSpec.ts"
import type { Hooks, Timing } from "./model.ts"

export const timingInMemory: Timing = {
  retry: ({ runtime: { hooks } }, { branch }, attempts, options) =>
    Effect.retry(attempts, hooks === undefined || branch ? options : reportingWaits(hooks, options)),
  limit: (_visit, _at, duration, work) => work(duration),
  repeat: (_visit, asking, schedule) => Effect.repeat(asking, schedule),
  polled: undefined,
  failed: () => {},
  startsOf: () => undefined
}

/** Makes a retry report the start of its next attempt to the hooks of the run. */
const reportingWaits = (hooks: Hooks, { schedule, ...options }: RetryOptions): RetryOptions =>
  schedule === undefined
    ? options
    : {
        ...options,
        schedule: Schedule.tap(schedule, ({ duration }) =>
          Effect.map(Clock.currentTimeMillis, (now) => hooks.retriesAt(now + Duration.toMillis(duration)))
        )
      }
