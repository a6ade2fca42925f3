/** A part of what `npm run explore` does, the same each time. */
import { expect, it } from "vitest"
import { search } from "./search.ts"

it("whatever happens to a run, in whatever order, partners have done what it says", () => {
  // With this seed, so few workflows have every kind of work with every policy that may stand around it.
  expect([...search(4393, { shapes: 14, processes: 40, surprises: 3 })]).toEqual([])
})
