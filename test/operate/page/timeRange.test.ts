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

it.each([
  "Sat Nov 28 22:00:00 UTC 2026",
  "Sat Nov 28 10:00:00 PM UTC 2026",
  "Sat 28 Nov 23:00:00 CET 2026",
  "Sat 28 Nov 2026 05:00:00 PM EST",
  "Sun Nov 29 01:00:00 +03 2026",
  "Date:   Sat Nov 28 23:00:00 2026 +0100",
  "1795903200 +0100",
  "2026-11-28, 10:00:00 p.m.",
  "2026-11-28 22:00:00 +0000 UTC"
])("%j, as another program prints it, is two hours ago", (text) => expect(rangeOf(text)).toEqual(rangeOf("2h")))

it.each(["BST", "CST", "IST", "PST"])("the output of `date` is refused in the zone %s", (zone) =>
  expect(rangeOf(`Sat Nov 28 22:00:00 ${zone} 2026`)).toContain("ambiguous or unknown time zone")
)

it.each(["3M ago", "3 M AGO", "-3M", "1.5M", "1M 2d", "2d 1M", "1M2H", "３Ｍ"])(
  "%j could mean months, and is refused",
  (text) => expect(rangeOf(text)).toContain("minutes or months")
)

it.each(["1H60M", "1h60M", "119M60S", "120 MIN AGO"])("%j can only mean minutes", (text) =>
  expect(rangeOf(text)).toEqual(rangeOf("2h"))
)

it("a Unix time is refused only if it lies years ahead and also spells a date and an hour", () => {
  expect(rangeOf("2026112822")).toContain("2026-11-28 22:00")
  for (const text of ["9999999999", "2147483647", "2026112824", "2026023012", "1795112822"])
    expect(rangeOf(text)).toMatchObject({ first: 1000 * Number(text) })
})

it.each([
  ["yesterday 22:00 -11:00", 0, "2026-11-27T22:00-11:00"],
  ["yesterday 22:00 +13:00", 12, "2026-11-29T22:00+13:00"],
  ["today 9am EST", 0, "2026-11-28T09:00-05:00"]
])("%j takes its day from its own zone at %i:00 UTC", (text, hour, meant) =>
  expect(Result.merge(parseTimeRange(text, undefined, now + hour * 3_600_000))).toMatchObject({
    first: Date.parse(meant)
  })
)
