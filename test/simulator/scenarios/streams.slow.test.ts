/** Scenarios about a run's stream of events. */
import { expect, it } from "vitest"
import type { Life } from "../life/Life.ts"
import { simulate } from "../play.ts"
import { withStorages } from "../world/storages.ts"
import { itHolds, itHoldsWithPayments } from "./holds.ts"

itHolds({
  "a hedge's losing attempt does not discard the events of the results that it has reused": {
    steps: [{ id: "S0", kind: "forEach", guard: "hedge", guardedBy: "bulkhead", journal: true }],
    stream: true
  },
  "cancelling a run without compensation during a stream read does not reuse an interrupted request's idempotency key":
    {
      steps: [{ id: "S0", kind: "wait", async: "aborts", request: "keep" }],
      lag: 5,
      events: [
        { act: "kill", step: "S0", on: "pay" },
        { act: "terminate", step: "S0", on: "write" }
      ],
      stream: true
    },
  "cancelling a run during a stream read loses no events of branches whose results are stored": {
    steps: [
      { id: "S0", retry: "long" },
      { id: "S1", kind: "split", journal: true }
    ],
    database: "SQLite",
    faults: [{ step: "S0" }],
    events: [
      { act: "tip", transaction: "commit", step: "S0" },
      { act: "terminate", step: "S1" }
    ],
    stream: true,
    slowReads: 7
  }
})

itHoldsWithPayments({
  "an event stream may start with a join whose branch events were deleted by `keep.visits`": {
    steps: [
      { id: "S0", kind: "split" },
      { id: "S1", child: { steps: [{ id: "S1b" }] } },
      { id: "S2", kind: "wait" }
    ],
    keepVisits: true,
    stream: true
  }
})

// An operator retries the run after the results of some items were saved.
it.each<Life>([
  { steps: [{ id: "S2", kind: "forEach", timeout: "attempt", journal: true }], faults: [{ step: "S2", how: "late" }] },
  {
    steps: [{ id: "S0", kind: "forEach", undo: true }],
    faults: [{ step: "S0", part: 2, how: "after" }]
  },
  { steps: [{ id: "S0", kind: "forEach", journal: true }], faults: [{ step: "S0", part: 2, times: 2 }] }
])(
  "retrying a run makes finished `forEach` items emit their events to the run's stream again (simulator scenario: %j)",
  async (life) => {
    const acts = [{ act: "retry" }, { act: "retry" }] as const
    const { violation } = await withStorages((storages) => simulate({ ...life, acts, stream: true }, storages))
    expect(violation).toBeUndefined()
  }
)
