/**
 * Stops a reminder that keeps returning `stay.after` with the same date.
 *
 * That date has passed, so the reminder fires again immediately, and ahead of every later signal and deadline. A correct
 * program does that too, for example if two instalments are due on one day. So only a long series is an error.
 */
import { Duration } from "effect"
import type { Limit } from "../../base/numericValidation.ts"
import type { StalledDates, StoredTimer } from "../model/waiting.ts"
import { instantOf, type LimitLocation, throwIfInvalidLimit } from "../time/time.ts"

const maxStalledDates = 10

/** Returns the timer's `stalled` after a call that returned `stay.after(next)`. Throws `InvalidLimit` if there are too many. */
export const countStalledDates = (
  { at, stalled, tries }: StoredTimer & { readonly at: number },
  next: Limit,
  run: LimitLocation
): StalledDates | undefined => {
  if (Duration.isDuration(next)) return undefined
  const date = instantOf(next, at)
  if (date > (stalled?.at ?? at)) return undefined
  // A reminder that catches up may begin long before its first call, and `at` is not its date if the call was retried.
  if (date > at || tries !== undefined) return stalled
  const count = (stalled?.count ?? 0) + 1
  const problem = `\`stay.after\` got a date that does not advance ${count} times, most recently ${new Date(date).toISOString()}: return a later date, \`stay()\` to end the reminder, or \`stay.after(0)\` to call it again immediately`
  throwIfInvalidLimit(count < maxStalledDates ? [] : [problem], run)
  return { at: stalled?.at ?? at, count }
}
