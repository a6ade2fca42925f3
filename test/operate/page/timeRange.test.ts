/** A time filter understands what people type, or says why it does not. It never guesses. */
import { Result } from "effect"
import { expect, it } from "vitest"
import { parseTimeRange } from "../../../src/operate/page/timeRange.ts"

const now = Date.parse("2026-11-29T00:00:00Z")

const rangeOf = (since?: string, until?: string) => Result.merge(parseTimeRange(since, until, now))

it.each([
  ...["2h", " 2 H ", "2 hours ago", "-2h", "120m", "1h60m", "1 hr, 60 mins", "1.5h 1800s", "1,5h30min", "2\u00a0hours"],
  ...[
    "2026-11-28T22:00:00.000Z",
    "2026-11-28 22:00",
    "2026-11-28 22:00:00 UTC",
    "2026-11-28T23:00+01:00",
    "2026-11-28 17:00:00-05"
  ],
  ...["2026-11-29 03:30 +0530", "28.11.2026, 22:00", "11/28/2026 10:00 PM", "yesterday 22:00", "Yesterday at 10pm"],
  ...[
    "Sat, 28 Nov 2026 22:00:00 GMT",
    "Sat Nov 28 2026 23:00:00 GMT+0100 (Central European Standard Time)",
    "1795903200",
    "1795903200000"
  ]
])("%j is two hours ago", (text) => expect(rangeOf(text)).toEqual({ first: now - 7_200_000, last: Infinity }))

it.each([
  "2026-11-28",
  "2026/11/28",
  "20261128",
  "2026–11–28",
  "28/11/2026",
  "28-Nov-2026",
  "November 28th, 2026",
  "yesterday"
])("%j is a whole day in UTC", (text) =>
  expect(rangeOf(text, text)).toEqual({ first: now - 86_400_000, last: now - 1 })
)

it.each([
  ["01/02/2026", "ambiguous"],
  ["1.2.2026 10:00", "ambiguous"],
  ["28/11/26", "four-digit year"],
  ["Nov 28", "four-digit year"],
  ["2026-02-30", "does not exist"],
  ["2026-11-28 25:00", "does not exist"],
  ["2026-11-28 22:00 CST", "time zone"],
  ["22:00", "no day"],
  ["2M", "minutes or months"],
  ["999999999999d", "too long ago"],
  ...["", "2", "2 months", "1,000s", "last night"].map((text) => [text, "such as 2h"])
])("%j is refused", (text, why) => expect(rangeOf(undefined, text)).toContain(why))

it("a range that ends before it begins is refused", () => expect(rangeOf("1h", "2h")).toContain("swap"))
