import { Effect, Schedule } from "effect"
import type { RetryOptions } from "./HandlerSpec.ts"

/** Combines the schedule of a retry with its conditions. The result makes a step only if an attempt follows. */
export const withConditions = ({
  schedule = Schedule.forever,
  times,
  until,
  while: isWanted
}: RetryOptions): Schedule.Schedule<unknown, unknown, unknown, unknown> =>
  Schedule.while(schedule, ({ attempt, input }) =>
    Effect.gen(function* () {
      if (times !== undefined && attempt > times) return false
      if (isWanted !== undefined && !(yield* answerOf(isWanted(input)))) return false
      return until === undefined || !(yield* answerOf(until(input)))
    })
  )

const answerOf = (
  answer: boolean | Effect.Effect<boolean, unknown, unknown>
): Effect.Effect<boolean, unknown, unknown> => (Effect.isEffect(answer) ? answer : Effect.succeed(answer))
