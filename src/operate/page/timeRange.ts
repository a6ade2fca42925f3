/** The filters `since` and `until` of the CLI and the dashboard, which select runs by when they entered their status. */
import { Result } from "effect"
import type { LoadedRun } from "../../durable/journal/Journal.ts"
import { type Period, parseTime } from "./parseTime.ts"

/** A failure is a sentence for the operator. */
export const parseTimeRange = (
  since: string | undefined,
  until: string | undefined,
  now: number
): Result.Result<Period, string> =>
  Result.gen(function* () {
    const parse = (text: string): Result.Result<Period, string> =>
      Result.mapError(parseTime(text, now), (problem) => `'${text}' ${problem}`)
    const first = since === undefined ? -Infinity : (yield* parse(since)).first
    const last = until === undefined ? Infinity : (yield* parse(until)).last
    return first <= last
      ? { first, last }
      : yield* Result.fail(`'${since}' is later than '${until}': swap the two times`)
  })

export const isInRange = ({ first, last }: Period, { since }: LoadedRun): boolean =>
  first <= since && Math.floor(since) <= last

/** Shows how the times were understood, because the operator may have meant another time zone. */
export const describeTimeRange = ({ first, last }: Period): string => {
  const describe = (word: string, at: number): string =>
    Number.isFinite(at) ? ` ${word} ${new Date(at).toISOString().slice(0, -5).replace("T", " ")} UTC` : ""
  return `Only runs that entered their status${describe("since", first)}${describe("until", last)}`
}
