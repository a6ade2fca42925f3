/** The next process tries a failed compensation again, so a parked run must not replay its failure. */
import { expect, it } from "vitest"
import { limitsOf } from "./holds.ts"

it("undone branches execute again if a shutdown follows a failed refund, and the next process makes the refund", async () => {
  const limits = await limitsOf({
    steps: [
      { id: "S0", child: { steps: [{ id: "S0a", kind: "split", undo: true, unfinished: true, fallback: true }] } }
    ],
    grace: 100,
    faults: [
      { step: "S0", times: 99 },
      { step: "S0", refund: true }
    ],
    events: [{ act: "stop", step: "S0", on: "refund" }]
  })
  expect(limits).toEqual(["a shutdown after a branch's failed refund"])
})
