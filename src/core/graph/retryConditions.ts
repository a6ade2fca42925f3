import { Effect, Schedule } from "effect"
import type { RetryOptions } from "./HandlerSpec.ts"

/**
 * Returns a retry's schedule, extended to stop when `times`, `while` or `until` rules out another attempt. The schedule
 * therefore yields a delay only if a retry will follow.
 */
export const scheduleWithConditions = ({
  schedule = Schedule.forever,
  times,
  until,
  while: shouldRetry
}: RetryOptions): Schedule.Schedule<unknown, unknown, unknown, unknown> =>
  Schedule.while(schedule, ({ attempt, input }) =>
    Effect.gen(function* () {
      if (times !== undefined && attempt > times) return false
      if (shouldRetry !== undefined && !(yield* toBooleanEffect(shouldRetry(input)))) return false
      return until === undefined || !(yield* toBooleanEffect(until(input)))
    })
  )

const toBooleanEffect = (
  answer: boolean | Effect.Effect<boolean, unknown, unknown>
): Effect.Effect<boolean, unknown, unknown> => (Effect.isEffect(answer) ? answer : Effect.succeed(answer))
