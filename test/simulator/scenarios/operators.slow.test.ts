/** Scenarios about an operator's commands. */
import { itHolds, itHoldsWithoutLimits, itHoldsWithPayments } from "./holds.ts"

itHolds({
  "a child that is blocked in final work can be cancelled after its parent was resolved": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0z", final: true }] } }],
    undoTimeout: true,
    faults: [{ step: "S0z" }],
    events: [{ act: "cancel", step: "S0z" }],
    acts: [{ act: "resolve" }]
  },
  "a cancellation in a transaction stops final work that is blocked": {
    steps: [{ id: "S0", final: true }],
    database: "PostgreSQL",
    faults: [{ step: "S0" }],
    acts: [{ act: "cancel", transaction: "commit" }]
  },
  "a fork repeats the unfinished step of a run whose payload a deploy has outdated": {
    steps: [{ id: "S0", kind: "split" }],
    job: {},
    events: [
      { act: "terminate", step: "S0", on: "pay" },
      { act: "cutOff", step: "S0", nth: 4 },
      { act: "deploy", change: "unit", of: "S0", step: "bill", on: "pay" },
      { act: "kill", step: "start" }
    ],
    acts: [{ act: "fork" }]
  },
  "a retry with `visit` does the final work for which a cancellation waits": {
    steps: [{ id: "S0", final: true }],
    faults: [{ step: "S0" }],
    events: [{ act: "cancel", step: "start" }],
    acts: [{ act: "retryVisit" }]
  },
  "a guarded parent's children may poll before it warns that it has not paused": {
    steps: [{ id: "S0", kind: "forEach", guardedBy: "bulkhead", child: { steps: [{ id: "S0b", kind: "poll" }] } }],
    events: [{ act: "pause", step: "S0b", after: 3000 }]
  },
  "a retry after the deadline replaces the timeout of `start`, so a longer delay blocks the run": {
    steps: [
      { id: "S1", kind: "forEach", final: true, journal: true },
      { id: "S2", date: true }
    ],
    localStart: true,
    runTimeout: 3000,
    events: [{ act: "slowAnswer", down: 20000, step: "S1" }],
    retriesAtEnd: true
  },
  "a retry after the deadline replaces the timeout of `start`, even if a failure had blocked the run": {
    steps: [
      { id: "S0" },
      { giveUp: "next", id: "S2", child: { steps: [{ id: "S2a", child: { steps: [{ id: "S2ab", kind: "poll" }] } }] } }
    ],
    localStart: true,
    runTimeout: 3000,
    faults: [{ step: "S0" }],
    events: [{ act: "deploy", change: "final", of: "S0", step: "S0" }],
    retriesAtEnd: true
  },
  "a terminated parent frees its slot while its child's request is still under way": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", undo: true }] } }],
    orders: 3,
    limit: 2,
    faults: [{ step: "S0a" }, { step: "S0" }],
    events: [{ act: "terminate", step: "S0", on: "pay" }],
    retriesAtEnd: true
  },
  "a run pays no second voucher if a signal handler blocks it just as its catch has paid the first": {
    steps: [{ id: "S0", undo: true, catch: "refuse", voucher: true }],
    faults: [
      { step: "tip", by: "tip" },
      { step: "S0", times: 99 }
    ],
    events: [{ act: "tip", step: "S0", after: 500 }],
    acts: [{ act: "skipSignal", stillDown: true }],
    retriesAtEnd: true
  },
  "a retry from an earlier step counts as the operator's choice even if its response is lost": {
    steps: [{ id: "S1", kind: "split", join: "allSettled", journal: true }, { id: "S2" }],
    faults: [{ step: "S2" }],
    events: [{ act: "deploy", of: "S0", step: "S2", on: "written", nth: 2 }],
    acts: [{ act: "retryVisit", repeat: true, local: true }]
  },
  "a fork counts as the operator's choice even if its response is lost and the forked run ends quickly": {
    steps: [{ id: "S0", undo: true }, { id: "S1" }],
    orders: 3,
    limit: 1,
    events: [
      { act: "deploy", of: "S1", step: "S1", on: "written", nth: 4 },
      { act: "cancel", step: "start" }
    ],
    acts: [{ act: "fork", repeat: true, local: true }]
  }
})

itHoldsWithPayments({
  "cancelling without compensation reports an async step that may still finish after its undo": {
    steps: [{ id: "S1", kind: "split", child: { steps: [{ id: "S1a", undo: true, async: true }] } }],
    faults: [{ step: "S1", part: 1, how: "late" }, { step: "S1" }],
    events: [{ act: "terminate", step: "S1", on: "refund" }]
  },
  "cancelling without compensation reports a running async step that the engine does not wait for": {
    steps: [{ id: "S1", kind: "split", child: { steps: [{ id: "S1a", undo: true, undoGrace: "none", async: true }] } }],
    faults: [{ step: "S1", part: 1, how: "late" }, { step: "S1" }],
    events: [{ act: "terminate", step: "S1", on: "refund" }]
  }
})

itHoldsWithoutLimits({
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
            { id: "S0a", undo: true },
            { id: "S0z", date: true }
          ]
        }
      }
    ],
    runTimeout: 30_000,
    events: [{ act: "pause", step: "S0a" }],
    retriesAtEnd: true
  },
  "a retry may repeat a payment that arrived and was refunded while its run was blocked": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", undo: true }] } }],
    undoTimeout: true,
    faults: [{ step: "S0a", how: "late" }],
    events: [{ act: "halt", step: "S0a" }],
    retriesAtEnd: true
  },
  "`toUndo` of a terminated run has a commit of `Durable.once`": {
    steps: [{ id: "S1", kind: "once", undo: true }],
    events: [
      { act: "kill", step: "S1", on: "pay" },
      { act: "terminate", step: "S1", on: "pay" }
    ],
    retriesAtEnd: true
  }
})
