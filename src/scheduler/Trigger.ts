/**
 * Turns a job's trigger (a cron expression, an interval, or manual only) into a timetable, which computes the times at
 * which the job is due.
 */
import { DateTime, Duration, Result } from "effect"
import { match } from "ts-pattern"
import { hasUnitGetters, periodProblems } from "../core/base/numericValidation.ts"
import { cronTimetable } from "./cron.ts"

/** Times at which the runs of a job start, as plain data. */
export type Trigger =
  | {
      readonly _tag: "cron"
      readonly text: string
      readonly zone: string
    }
  | { readonly _tag: "interval"; readonly every: Duration.Input }
  | { readonly _tag: "manual" }

/** Converts a trigger to JSON. A `Temporal.Duration` would write itself as "PT5M", which `storedTrigger` cannot read. */
export const triggerToJson = (trigger: Trigger): string =>
  JSON.stringify(
    trigger._tag === "interval" && hasUnitGetters(trigger.every)
      ? { ...trigger, every: Duration.fromInputUnsafe(trigger.every) }
      : trigger
  )

/**
 * Parses a trigger from a job's stored state. JSON has no `Duration`, so intervals come back as milliseconds.
 * Up to 0.12.0, a cron trigger also had `options`.
 */
export const storedTrigger = (text: string): Trigger =>
  JSON.parse(text, (key, value) => {
    if (key === "options") return undefined
    return value?._id === "Duration" ? (value.millis ?? Number(value.nanos) / 1e6) : value
  })

/** Computes the times at which a trigger fires. */
export interface Timetable {
  /**
   * Returns the first scheduled time after `millis`, or `undefined` if there is none. Times are in epoch milliseconds.
   */
  readonly after: (millis: number) => number | undefined
  /** Returns an instant as a date in the time zone of the trigger. */
  readonly date: (millis: number) => DateTime.DateTime
}

/** The latest time that a `Date` can hold, in epoch milliseconds. */
export const endOfTime = 8_640_000_000_000_000

/** Returns a trigger's timetable, or all its validation problems. Intervals are counted from `start`. */
export const timetable = (trigger: Trigger, start: number): Result.Result<Timetable, ReadonlyArray<string>> =>
  match(trigger)
    .with({ _tag: "cron" }, cronTimetable)
    .with({ _tag: "interval" }, ({ every }) => intervalTimetable(every, start))
    .with({ _tag: "manual" }, () => Result.succeed({ after: () => undefined, date: DateTime.makeUnsafe }))
    .otherwise(() => Result.fail(["its trigger is neither a cron text, nor an interval, nor manual"]))

const intervalTimetable = (every: Duration.Input, start: number): Result.Result<Timetable, ReadonlyArray<string>> => {
  const problems = periodProblems("the interval", every)
  if (problems.length > 0) return Result.fail(problems)
  const millis = Duration.toMillis(every)
  const after = (instant: number) => {
    const next = start + (Math.floor((instant - start) / millis) + 1) * millis
    return next > endOfTime ? undefined : next
  }
  return Result.succeed({ after, date: DateTime.makeUnsafe })
}
