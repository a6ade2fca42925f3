/** If this fails, `npm run trace -- --show NAME` prints a play, here and in the last commit. A change of the trace needs a reason in its commit. */
import { Array } from "effect"
import { describe, expect, it } from "vitest"
import { local, shareOf } from "../../support/shares.ts"
import { places } from "../places.ts"
import { stories } from "./stories.ts"
import { lineOf, readTrace } from "./trace.ts"

const lines = readTrace()

describe("the trace", () => {
  it.each(Object.entries(Array.groupBy(shareOf(lines), ({ name }) => name.split(" / ")[0]!)))(
    "has the same keys and writes as before: %s",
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

  local.it("has each story, and each place of the laws", () => {
    const words = new Set(lines.flatMap(({ name }) => name.split(" / ")))
    expect([...Object.keys(stories), ...Object.keys(places)].filter((name) => !words.has(name))).toEqual([])
  })
})
