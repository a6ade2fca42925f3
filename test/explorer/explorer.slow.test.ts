/** Runs a small, deterministic sample of `npm run explore`. */
import { expect, it } from "vitest"
import { search } from "./search.ts"

it("a random workflow has side effects that match its outcome in every explored order of events", () => {
  // With this seed, just 14 workflows cover every kind of work with every policy that can wrap it.
  expect([...search(4393, { shapes: 14, processes: 40, surprises: 3 })]).toEqual([])
})
