/** Scenarios about an operator's commands. */
import { itHolds, itHoldsOnceSettled, itHoldsWithPayments } from "./holds.ts"

itHolds({
  "a terminated parent frees its slot while its child's request is still under way": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", undo: true, byKey: true }] } }],
    orders: 3,
    limit: 2,
    faults: [{ step: "S0a" }, { step: "S0" }],
    events: [{ act: "suspend", step: "S0", on: "pay" }],
    forward: "retry"
  },
  "a run pays no second voucher if a signal handler blocks it just as its catch has paid the first": {
    steps: [{ id: "S0", undo: true, catch: "refuse", voucher: true, byKey: true }],
    faults: [
      { step: "tip", by: "tip" },
      { step: "S0", times: 99 }
    ],
    events: [{ act: "tip", step: "S0", after: 500 }],
    acts: [{ act: "skipSignal", stillDown: true }],
    forward: "retry",
    durable: true
  },
  "a forEach item whose failure was caught is not paid again when a retry changes the payload": {
    steps: [
      { id: "S0", undo: true, receipt: true },
      { id: "S1", kind: "forEach", undo: true, fallback: true },
      { id: "S2" }
    ],
    faults: [{ step: "S1", how: "after" }, { step: "S2" }],
    acts: [{ act: "retry" }]
  },
  "a step that did work before it was blocked does not silently repeat that work after another retry": {
    steps: [
      { id: "S0", undo: true, receipt: true },
      { id: "S1", kind: "poll", undo: true, remind: true },
      { id: "S2", child: { steps: [{ id: "S2a", undo: true }], inMemory: true } }
    ],
    acts: [{ act: "retry" }, { act: "cancel" }, { act: "retry" }]
  },
  "a retry with another payload does not pay a failed branch of `allSettled` again": {
    steps: [
      { id: "S0", undo: true, receipt: true },
      { id: "S1", kind: "split", undo: true, join: "allSettled" },
      { id: "S2" }
    ],
    faults: [{ step: "S1", how: "after" }, { step: "S2" }],
    acts: [{ act: "retry" }]
  },
  "a retry from an earlier step counts as the operator's choice even if its response is lost": {
    steps: [{ id: "S1", kind: "split", join: "allSettled", journal: true }],
    faults: [{ step: "S1" }],
    events: [{ act: "deploy", of: "S0", step: "S1", on: "written", nth: 4 }],
    acts: [{ act: "retryVisit", local: true }]
  },
  "a fork counts as the operator's choice even if its response is lost and the forked run ends quickly": {
    steps: [{ id: "S0", undo: true, unfinished: true }, { id: "S1" }],
    orders: 3,
    limit: 1,
    events: [
      { act: "deploy", of: "S1", step: "S1", on: "written", nth: 4 },
      { act: "cancel", step: "start" }
    ],
    acts: [{ act: "fork", local: true }]
  },
  "a plain retry keeps the idempotency key that a task received from an earlier retry with `visit`": {
    steps: [{ id: "S0", undo: true }, { id: "S1", retry: "long" }, { id: "S2" }],
    faults: [{ step: "S1" }, { step: "S2" }],
    events: [{ act: "retryVisit", step: "S1", after: 2000 }],
    acts: [{ act: "retry" }]
  },
  "a plain retry keeps the idempotency key that a branch received from an earlier retry with `from`": {
    steps: [{ id: "S0", undo: true }, { id: "S1", kind: "split", each: "long" }, { id: "S2" }],
    faults: [{ step: "S1", part: 1, times: 4 }, { step: "S2" }],
    rollback: "unlessTyped",
    events: [{ act: "cancel", step: "S2" }],
    acts: [{ act: "retryFrom", stillDown: true }, { act: "retry" }]
  }
})

itHoldsWithPayments({
  "cancelling without compensation reports an async step that may still finish after its `unfinished` compensation": {
    steps: [{ id: "S1", kind: "split", child: { steps: [{ id: "S1a", undo: true, unfinished: true, async: true }] } }],
    faults: [{ step: "S1", part: 1, how: "late" }, { step: "S1" }],
    events: [{ act: "suspend", step: "S1", on: "refund" }]
  },
  "cancelling without compensation reports a running async step that the engine does not wait for": {
    steps: [{ id: "S1", kind: "split", child: { steps: [{ id: "S1a", undo: true, async: true }] } }],
    faults: [{ step: "S1", part: 1, how: "late" }, { step: "S1" }],
    events: [{ act: "suspend", step: "S1", on: "refund" }]
  },
  "a retry warns about a caught forEach item that only the whole state's compensation covered": {
    steps: [
      { id: "S0", child: { steps: [{ id: "S0a", kind: "forEach", undo: true, joinPays: true, fallback: true }] } },
      { id: "S1" }
    ],
    faults: [{ step: "S0a", how: "after" }, { step: "S1" }],
    acts: [{ act: "retry" }]
  }
})

itHoldsOnceSettled({
  "`undoAgain` does not continue a parent that skipped its rollback, if its child's refund failed at an exit": {
    steps: [
      { id: "S0", child: { steps: [{ id: "S0a", undo: true, back: "S0a", slowLoop: true, overall: "refuse" }] } }
    ],
    rollback: "unlessTyped",
    faults: [{ step: "S0", refund: true }]
  },
  "`resume` repeats the failed step of a blocked run that has paused at its deadline": {
    steps: [
      {
        id: "S0",
        kind: "forEach",
        name: true,
        join: "any",
        eachTimeout: "date",
        child: {
          steps: [
            { id: "S0a", undo: true, byKey: true },
            { id: "S0z", date: true }
          ]
        }
      }
    ],
    runTimeout: 30_000,
    events: [{ act: "pause", step: "S0a" }],
    forward: "retry",
    durable: true
  },
  "a retry may repeat a payment that arrived and was refunded while its run was blocked": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", undo: true, byKey: true }] } }],
    undoTimeout: true,
    faults: [{ step: "S0a", how: "late" }],
    events: [{ act: "halt", step: "S0a" }],
    forward: "retry",
    durable: true
  },
  "`toUndo` of a terminated run has a commit of `Durable.once`": {
    steps: [{ id: "S1", kind: "once", undo: true }],
    events: [
      { act: "kill", step: "S1", on: "pay" },
      { act: "suspend", step: "S1", on: "pay" }
    ],
    forward: "retry"
  }
})

itHoldsOnceSettled({
  "a new child undoes no step that its retried predecessor has made permanent": {
    steps: [
      {
        id: "S1",
        kind: "forEach",
        child: {
          steps: [
            { id: "S1a", undo: true, back: "S1a" },
            { id: "S1b", child: { steps: [{ id: "S1bb", kind: "once", undo: true }], inMemory: true }, final: true }
          ]
        }
      }
    ],
    faults: [{ step: "S1" }],
    acts: [{ act: "retryChild" }]
  },
  "a timeout undoes no call that a retried predecessor has ended in a final exit": {
    steps: [
      {
        id: "S1",
        child: {
          steps: [
            {
              id: "S1a",
              kind: "split",
              child: {
                steps: [{ id: "S1aa", undo: true, unfinished: true, refused: true, sharedRate: true }],
                finalExit: true
              },
              back: "S1a"
            }
          ]
        },
        timeout: "all"
      }
    ],
    acts: [{ act: "retryChild", down: 100000 }]
  }
})
