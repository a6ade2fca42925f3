/**
 * Reads a time as an operator types it: an age, a date or a timestamp. `Date.parse` would not do, because it guesses
 * the order of day and month, accepts 31 February, and uses the machine's time zone for some forms but not for others.
 */
import { Result } from "effect"

/** The first and last millisecond that a time stands for. A date stands for its whole day. */
export interface Period {
  readonly first: number
  readonly last: number
}

const dayMillis = 86_400_000

const units: ReadonlyArray<readonly [RegExp, number]> = [
  [/^(ms|millis|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hrs?|hours?)$/, 3_600_000],
  [/^(d|days?)$/, dayMillis],
  [/^(w|wks?|weeks?)$/, 7 * dayMillis]
]

const months = "january february march april may june july august september october november december".split(" ")

const unreadable =
  "is not a time: write an age such as 2h, a date such as 2026-11-28, or a timestamp such as 2026-11-28 22:00"

/** A failure says what is wrong with `input`, and continues a sentence that begins with it. The default zone is UTC. */
export const parseTime = (input: string, now: number): Result.Result<Period, string> => {
  const text = input
    .normalize("NFKC")
    .toLowerCase()
    .replace(/[‐-―−]/g, "-")
    .replace(/\s+/g, " ")
    .trim()
  if (text.length > 100) return Result.fail(unreadable)
  const [, digits] = /^(\d{10}|\d{13})(?: [+-]\d{4})?$/.exec(text) ?? []
  if (digits !== undefined) return parseEpochTime(digits, now)
  const age = text === "now" ? 0 : parseAge(text)
  if (age === undefined) return parseTimestamp(toCommonForm(text), now)
  if (mayMeanMonths(input.normalize("NFKC")))
    return Result.fail("could be minutes or months: write min, or a number of days")
  return Number.isNaN(new Date(now - age).getTime())
    ? Result.fail("is too long ago")
    : Result.succeed(period(now - age))
}

/** Reads a length of time such as `30d` or `1h30m`, in milliseconds. Unlike an age, it has no sign and no "ago". */
export const parseLength = (input: string): number | undefined =>
  /^\s*-|ago\s*$/i.test(input) || mayMeanMonths(input) ? undefined : parseAge(input.trim().toLowerCase())

const period = (first: number, millis = 1): Period => ({ first, last: first + millis - 1 })

const parseEpochTime = (digits: string, now: number): Result.Result<Period, string> => {
  const millis = Number(digits.padEnd(13, "0"))
  const asDate = digits.replace(/^(\d{4})(\d\d)(\d\d)(\d\d)$/, "$1-$2-$3 $4:00")
  return millis > now + 365 * dayMillis && Result.isSuccess(parseTimestamp(asDate, now))
    ? Result.fail(`could be a date with its hour, or a Unix time: write ${asDate} or ${new Date(millis).toISOString()}`)
    : Result.succeed(period(millis))
}

/** Many tools write months as `M`. Only its neighbours can show that it means minutes, as in `1h30M`, `1D30M` or `5M30S`. */
const mayMeanMonths = (age: string): boolean => {
  const names: ReadonlyArray<string> = age.match(/[a-z]+/gi) ?? []
  return names.some(
    (name, index) => name === "M" && !/^[hHDW]/.test(names[index - 1] ?? "") && !/^s/i.test(names[index + 1] ?? "")
  )
}

const parseAge = (text: string): number | undefined => {
  let age: number | undefined
  const rest = text
    .replace(/^-| ago$/, "")
    .replace(/(\d+(?:[.,]\d\d?)?) ?([a-z]+),? ?/g, (term, amount: string, unit: string) => {
      const [, millis] = units.find(([names]) => names.test(unit)) ?? []
      if (millis === undefined) return term
      age = (age ?? 0) + Math.round(Number(amount.replace(",", ".")) * millis)
      return ""
    })
  return rest === "" ? age : undefined
}

/** `date` and `git log` print the year after the time, as in `Nov 28 22:00:00 UTC 2026` and `Nov 28 23:00:00 2026 +0100`. */
const toCommonForm = (text: string): string =>
  text
    .replace(/^date: /, "")
    .replace(/([ap])\. ?m\b\.?/, "$1m")
    .replace(/ (\d\d?:\d\d.*?) (\d{4})(?= |$)/, " $2 $1")

const timeOfDay =
  /(?:^|(?<=\d)t|,? (?:at )?)(\d\d?)(?=:| ?[ap]m)(?::(\d\d)(?::(\d\d)(?:[.,](\d+))?)?)? ?(?:([ap])m\b)? ?(.*)$/

const parseTimestamp = (text: string, now: number): Result.Result<Period, string> =>
  Result.gen(function* () {
    const time = timeOfDay.exec(text)
    if (time === null) return period(yield* parseDate(text.replace(/ utc$/, ""), now), dayMillis)
    if (time.index === 0) return yield* Result.fail("has no day: put a date, today or yesterday before it")
    const [, hours, minutes = "0", seconds, fraction, half, zone = ""] = time
    const offsetMinutes = yield* parseOffsetMinutes(zone)
    // `today` and `yesterday` are days in the given zone, whose date may differ from that in UTC.
    const midnight = yield* parseDate(text.slice(0, time.index), now + 60_000 * offsetMinutes)
    if (Number(hours) > (half ? 12 : 23) || Number(minutes) > 59 || Number(seconds) > 59)
      return yield* Result.fail("has a time of day that does not exist")
    const hour = half ? (Number(hours) % 12) + (half === "p" ? 12 : 0) : Number(hours)
    const minute = 60 * hour + Number(minutes) - offsetMinutes
    const millis = 1000 * Number(seconds ?? 0) + Number((fraction ?? "").padEnd(3, "0").slice(0, 3))
    // The dashboard shows whole seconds, so a time that was copied from there must include its run.
    return period(midnight + 60_000 * minute + millis, fraction === undefined ? 1000 : 1)
  })

/** Offsets in hours. Abbreviations with several meanings are left out, such as BST, CST, IST and PST. */
const namedZones: ReadonlyArray<readonly [number, string]> = [
  [-10, "hst"],
  [-9, "akst"],
  [-8, "akdt"],
  [-7, "mst pdt"],
  [-6, "mdt"],
  [-5, "est"],
  [-4, "edt"],
  [0, "wet"],
  [1, "cet wat west"],
  [2, "cat cest eet sast"],
  [3, "eat eest idt msk"],
  [5, "pkt"],
  [7, "wib"],
  [8, "awst hkt"],
  [9, "jst kst"],
  [9.5, "acst"],
  [10, "aest"],
  [10.5, "acdt"],
  [11, "aedt"],
  [12, "nzst"],
  [13, "nzdt"]
]

const parseOffsetMinutes = (zone: string): Result.Result<number, string> => {
  const named = namedZones.find(([, names]) => names.split(" ").includes(zone))
  if (named !== undefined) return Result.succeed(60 * named[0])
  const offset = /^(?:z|utc|gmt)? ?(?:([+-])(0?\d|1[0-4])(?::?([0-5]\d))?(?: \(.*\)| [a-z]{3,5})?)?$/.exec(zone)
  if (offset === null)
    return Result.fail("has an ambiguous or unknown time zone: write an offset such as +01:00, or none for UTC")
  const [, sign, hours = 0, minutes = 0] = offset
  return Result.succeed((sign === "-" ? -1 : 1) * (60 * Number(hours) + Number(minutes)))
}

/** Returns the day's midnight in UTC. */
const parseDate = (text: string, now: number): Result.Result<number, string> => {
  const daysAgo = ["today", "yesterday"].indexOf(text)
  if (daysAgo >= 0) return Result.succeed((Math.floor(now / dayMillis) - daysAgo) * dayMillis)
  const words = text
    .replace(/^(mon|tue|wed|thu|fri|sat|sun)[a-z]*,? |(?<=\d)(st|nd|rd|th)\b/g, "")
    .replace(/^(\d{4})(\d\d)(\d\d)$/, "$1-$2-$3")
    .split(/[-/., ]+/)
  const monthOf = (word: string): number => months.findIndex((month) => word.length > 2 && month.startsWith(word)) + 1
  const shape = words
    .map((word) => (/^\d{4}$/.test(word) ? "Y" : /^\d\d?$/.test(word) ? "n" : monthOf(word) ? "M" : "?"))
    .join("")
  const [a = 0, b = 0, c = 0] = words.map((word) => monthOf(word) || Number(word))
  if (shape === "Ynn" || shape === "YMn") return toMidnight(a, b, c)
  if (shape === "nMY" || (shape === "nnY" && (a > 12 || a === b))) return toMidnight(c, b, a)
  if (shape === "MnY" || (shape === "nnY" && b > 12)) return toMidnight(c, a, b)
  if (shape === "nnY")
    return Result.fail("is ambiguous, because either number could be the month: write it as YYYY-MM-DD")
  return Result.fail(
    /^[nM]{2,3}$/.test(shape) ? "is ambiguous without a four-digit year: write it as YYYY-MM-DD" : unreadable
  )
}

const toMidnight = (year: number, month: number, day: number): Result.Result<number, string> => {
  const date = new Date(Date.UTC(year, month - 1, day))
  const exists = date.getUTCFullYear() === year && date.getUTCMonth() === month - 1 && date.getUTCDate() === day
  return exists ? Result.succeed(date.getTime()) : Result.fail("is a date that does not exist")
}
