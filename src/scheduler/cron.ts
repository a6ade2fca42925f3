/** Cron texts: their ticks in a time zone, and their problems. `types/CronText` contains the checks at compile time. */
import { Cron, DateTime, Option, Result } from "effect"

/** Options of a cron trigger. */
export interface CronOptions {
  /**
   * Policy for a local time that occurs twice. `"earlier"` or `"later"` selects one of the two instants, and `"both"` selects both.
   * Default: `"earlier"`. Use `"both"` for jobs that run many times a day, because they otherwise have an hour without a tick. Do not use
   * it for a daily job that must not run twice.
   */
  readonly onDstOverlap?: Cron.DstOverlapPolicy | undefined
}

/** Cron text with its time zone. */
export interface CronTrigger {
  readonly text: string
  readonly zone: string
  readonly options: CronOptions
}

/** Ticks of a cron text, in the form of a `Timetable`. */
interface CronTicks {
  readonly after: (millis: number) => number | undefined
  readonly date: (millis: number) => DateTime.DateTime
}

/** Returns the ticks of a cron text, or every problem of the text. */
export const cronTimetable = ({
  options,
  text: given,
  zone: name
}: CronTrigger): Result.Result<CronTicks, ReadonlyArray<string>> => {
  // Untyped code can pass a value that is not a text.
  const text = String(given)
  const isLastDay = lastDay.test(text)
  const days = text.replace(lastDay, (_, before, after) => `${before}28-31${after}`)
  const parsed = Cron.parse(days)
  const zone = Option.filter(
    DateTime.zoneFromString(name),
    (zone) => zone._tag === "Named" || isOffset(name, zone.offset)
  )
  const { onDstOverlap = "earlier" } = options
  const isPolicy = ["earlier", "later", "both"].includes(onDstOverlap)
  if (Result.isFailure(parsed) || Option.isNone(zone) || !isPolicy) {
    return Result.fail([
      ...(Result.isFailure(parsed)
        ? [`the cron text '${text}' is wrong: ${explainParseError(parsed.failure, text)}`]
        : []),
      ...(Option.isNone(zone) ? [`'${name}' is not a time zone`] : []),
      ...(isPolicy ? [] : [`\`onDstOverlap\` must be 'earlier', 'later' or 'both', not ${onDstOverlap}`])
    ])
  }
  const times: Cron.Cron = Cron.parseUnsafe(days, zone.value, options)
  const date = (millis: number) => DateTime.makeZonedUnsafe(millis, { timeZone: zone.value })
  const offsetAt = (millis: number) => DateTime.zonedOffset(date(millis))
  /** Returns the next tick that was moved out of a gap just before an instant. Effect only searches later local times. */
  const movedAfter = (millis: number): number | undefined => {
    const former = offsetAt(millis - longestGap)
    const gap = offsetAt(millis) - former
    const tick = gap > 0 ? nextOf(Cron.parseUnsafe(days, DateTime.zoneMakeOffset(former)), millis) : undefined
    return tick !== undefined && tick - gap < millis && offsetAt(tick - gap) === former ? tick : undefined
  }
  const after = (millis: number): number | undefined => {
    const regular = nextOf(times, millis)
    const next = regular === undefined ? undefined : Math.min(regular, movedAfter(millis) ?? regular)
    if (next === undefined || !isLastDay) return next
    const day = date(next)
    const isLast = DateTime.getPart(DateTime.add(day, { days: 1 }), "day") === 1
    return isLast ? next : after(DateTime.toEpochMillis(DateTime.endOf(day, "day")))
  }
  // The instant does not matter: a cron text that never ticks has no tick after any instant.
  return after(0) === undefined
    ? Result.fail([`the cron text '${text}' matches no date`])
    : Result.succeed({ after, date })
}

/** Pattern of a cron text for the last day of the month, which Effect does not support. */
const lastDay = /^(\s*(?:\S+\s+){2,3})L(\s+\S+\s+\*\s*)$/i

/** Returns whether a text is a UTC offset that exists on earth. Effect accepts any digits after a sign. */
const isOffset = (text: string, millis: number): boolean =>
  /^(GMT)?[+-]\d\d:?[0-5]\d$/.test(text) && millis >= -12 * hour && millis <= 14 * hour

const hour = 3_600_000

/** Longest time by which clocks go forward for daylight saving. */
const longestGap = 2 * hour

const explainParseError = ({ input, message }: Cron.CronParseError, text: string): string =>
  input === undefined || input === text ? message : `${message}, not '${input}'`

/** Returns the next tick. Effect's own search throws if there is none. */
const nextOf = (times: Cron.Cron, after: number): number | undefined => {
  try {
    return Cron.next(times, after).getTime()
  } catch {
    return undefined
  }
}
