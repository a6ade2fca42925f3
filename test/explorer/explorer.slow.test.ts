/** Runs a small, deterministic sample of `npm run explore`. */
import { expect, it } from "vitest"
import { search } from "./search.ts"

// `problemOf` in workflows.ts lists all the invariants that are checked.
it("random workflows compensate the right side effects in every explored order of events", async () => {
  // With this seed, just 14 workflows cover every kind of work with every policy that can wrap it.
  expect(await Array.fromAsync(search(4393, { shapes: 14, processes: 40, surprises: 3 }))).toEqual([])
})
