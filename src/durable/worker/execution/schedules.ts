/** Schedules that a durable run continues after a restart. */
import { Duration, Effect, Schedule } from "effect"
import type { AnySchedule, ScheduleProgress } from "../../../core/engine/waits/notes.ts"
import type { AnyEffect, RetryOptions } from "../../../core/graph/Spec.ts"

/** Takes the place of the wait after a step. Returns `undefined` to leave the wait to the schedule. */
export type Stepped = (steps: ScheduleProgress, until: number, millis: number) => AnyEffect | undefined

/** Returns a schedule that continues after some steps. */
export const continued = (
  schedule: AnySchedule,
  before: () => ScheduleProgress | undefined,
  stepped: Stepped
): AnySchedule =>
  Schedule.fromStep(
    Effect.map(Schedule.toStep(schedule), (step) => {
      let { count, since } = before() ?? { count: 0, since: Number.NaN }
      let behind = count
      // The state of a schedule cannot be stored. Therefore the schedule repeats its earlier steps after a restart.
      const catchUp = (at: number, input: unknown): AnyEffect =>
        behind-- > 0
          ? Effect.flatMap(step(at, input), ([, duration]) => catchUp(at + Duration.toMillis(duration), input))
          : Effect.void
      return (now: number, input: unknown) =>
        Effect.suspend(() => {
          if (count === 0) since = now
          count++
          return Effect.flatMap(catchUp(since, input), () => step(now, input))
        }).pipe(
          Effect.flatMap(([output, duration]) => {
            const millis = Duration.toMillis(duration)
            const wait = stepped({ count, since }, now + millis, millis)
            return wait === undefined
              ? Effect.succeed<[unknown, Duration.Duration]>([output, duration])
              : Effect.as(wait, [output, Duration.zero])
          })
        )
    })
  )

/** Combines the schedule of a retry with its conditions. Otherwise, a run could leave a wait to a journal although no attempt follows. */
export const withConditions = ({
  schedule = Schedule.forever,
  times,
  until,
  while: isWanted
}: RetryOptions): AnySchedule =>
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
