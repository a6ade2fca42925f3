/** Checks that every event is documented, and that every row of the documented table of event orders has a test. */
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "@effect/vitest"
import type { RunEvent } from "sluice/types"
import { fields, orders } from "./table.ts"

/** Every event type. The compiler checks that the list is complete. */
const tags: Readonly<Record<RunEvent["_tag"], true>> = {
  RunStarted: true,
  RunResumed: true,
  RunParked: true,
  RunStalled: true,
  StateEntered: true,
  AttemptStarted: true,
  AttemptFailed: true,
  AttemptInterrupted: true,
  Retried: true,
  BranchStarted: true,
  BranchRetried: true,
  BranchRecovered: true,
  BranchSucceeded: true,
  BranchFailed: true,
  BranchInterrupted: true,
  Joined: true,
  TransitionTaken: true,
  Waiting: true,
  Signalled: true,
  Emitted: true,
  Compensating: true,
  Compensated: true,
  CompensationFailed: true,
  RunFinished: true
}

it("the events reference documents every event type", () => {
  expect([...fields.keys()]).toEqual(Object.keys(tags))
})

it("every table of event sequences in `event-order.md` has a matching set of tests", () => {
  const tests = globSync("*.test.ts", { cwd: import.meta.dirname })
  const text = tests.map((file) => readFileSync(join(import.meta.dirname, file), "utf8")).join("\n")
  const held = [...text.matchAll(/^holdRows\("([^"]+)"/gm)].map(([, of]) => of)
  expect(held.toSorted()).toEqual([...new Set(orders.map(({ of }) => of))].toSorted())
})
