/**
 * Checks that idempotency keys and journal writes still match trace.tsv. If this fails, run
 * `npm run trace -- --show NAME` here and on the previous commit, and compare. A commit that changes trace.tsv must
 * explain why.
 */
import { Array } from "effect"
import { describe, expect, it } from "vitest"
import { local, shareOneIn } from "../../support/shares.ts"
import { places } from "../places.ts"
import { stories } from "./stories.ts"
import { lineOf, readTrace } from "./trace.ts"

const lines = readTrace()
const shareOf = shareOneIn(20)

describe("the snapshot in trace.tsv", () => {
  it.each(Object.entries(Array.groupBy(shareOf(lines), ({ name }) => name.split(" / ")[0]!)))(
    "executing a scenario again produces the idempotency keys and journal writes that the snapshot lists (scenario group: %s)",
    async (_, before) => {
      const changed = []
      for (const line of before) {
        const { keys, moment, name, writes } = await lineOf(line)
        if (keys !== line.keys || writes !== line.writes)
          changed.push(`${name}, ${moment}: other ${keys === line.keys ? "writes" : "keys"}`)
      }
      expect(changed).toEqual([])
    }
  )

  local.it("the snapshot covers every hand-written scenario and every kind of handler in the test matrix", () => {
    const words = new Set(lines.flatMap(({ name }) => name.split(" / ")))
    expect([...Object.keys(stories), ...Object.keys(places)].filter((name) => !words.has(name))).toEqual([])
  })
})
