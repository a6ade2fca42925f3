/** Scenarios about guards that run their work more than once. */
import { itHolds, itHoldsOnceSettled } from "./holds.ts"

itHolds({
  "a cancelled run with rollback disabled lists both payments of its hedged step as work to undo": {
    steps: [{ id: "S1", undo: true, unfinished: true, async: true, guard: "hedge" }],
    rollback: "never",
    events: [{ act: "cancel", step: "S1", on: "written" }]
  },
  "a hedged step that outlasts every `Durable.work` call lists each of its attempts as work to undo": {
    steps: [{ id: "S1", undo: true, unfinished: true, guard: "hedge" }],
    work: 2000,
    faults: [{ step: "S1", how: "slow", times: 99 }]
  },
  "a run reports the payment of a hedge's losing attempt if that payment cannot be refunded": {
    steps: [{ id: "S0", kind: "split", undo: true, unfinished: true, guard: "hedge", joinPays: true }],
    rollback: "never",
    faults: [{ step: "S0", refund: true }],
    acts: [{ act: "retry" }]
  },
  "when both attempts of a hedge fail and rollback is disabled, the run lists both payments": {
    steps: [{ id: "S0", undo: true, unfinished: true, guard: "hedge" }],
    rollback: "unlessTyped",
    faults: [{ step: "S0", how: "after", times: 2 }]
  },
  "retrying a run after both attempts of a hedge have failed leaves exactly one payment": {
    steps: [{ id: "S0", undo: true, unfinished: true, guard: "hedge" }],
    rollback: "unlessTyped",
    faults: [{ step: "S0", how: "after", times: 2 }],
    acts: [{ act: "retry" }]
  },
  "a retry safely repeats the failed refund of a hedge's winner that `unfinished` has since refunded": {
    steps: [{ id: "S0", undo: true, unfinished: true, guard: "hedge" }],
    faults: [{ step: "S0", refund: true, times: 2 }],
    acts: [{ act: "retry" }]
  }
})

itHoldsOnceSettled({
  "a hedge that chose a final state still owes both payments if the refund of its losing attempt fails": {
    steps: [
      {
        id: "S1",
        child: {
          steps: [
            {
              id: "S1a",
              child: {
                steps: [
                  { id: "S1aa", final: true },
                  { id: "S1ab", undo: true, back: "S1aa", guard: "hedge", byKey: true }
                ]
              }
            }
          ]
        }
      }
    ],
    faults: [{ step: "S1", refund: true, times: 99 }]
  },
  "a hedged item keeps its undo record across a crash": {
    steps: [{ id: "S0", kind: "forEach", undo: true, unfinished: true, guard: "hedge", joinPays: true }],
    lag: 5,
    faults: [{ step: "S0", how: "after", times: 99 }],
    events: [
      { act: "suspend", step: "S0" },
      { act: "kill", step: "S0", on: "written", nth: 2, after: 500 }
    ]
  },
  "a guard's replayed failure counts as an attempt": {
    steps: [{ id: "S0", undo: true, undoFirst: true, retry: "long", byKey: true, sharedRate: true }],
    grace: 100,
    faults: [{ step: "S0" }],
    events: [{ act: "stop", step: "S0" }],
    slowReads: 3,
    backsOff: true
  }
})
