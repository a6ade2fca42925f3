/** Scenarios about deploys and migrations. */
import { expect, it } from "vitest"
import type { Life } from "../life/Life.ts"
import { simulate } from "../play.ts"
import { withStorages } from "../world/storages.ts"
import { itHolds, itHoldsWithoutLimits, itHoldsWithPayments } from "./holds.ts"

itHolds({
  "a forEach over a Stream can be cancelled after a deploy has made it final": {
    steps: [{ id: "S3", kind: "forEach", source: "stream", sharedRate: true }],
    work: 2000,
    events: [{ act: "deploy", change: "final", of: "S3", step: "S3" }]
  },
  "a first final state may have begun if a deploy has killed its worker": {
    steps: [{ id: "S0", undo: true, final: true }],
    lag: 40,
    events: [
      { act: "deploy", of: "S1", hard: true, step: "start" },
      { act: "cancel", step: "start" }
    ]
  },
  "a run stays blocked, and can be cancelled, if a migration changes its unnamed items": {
    steps: [{ id: "S0", kind: "forEach" }],
    faults: [{ step: "S0" }],
    acts: [{ act: "deploy", change: "rowField", of: "S0" }],
    retriesAtEnd: true
  },
  "a run stays blocked, and can be cancelled, if two deploys replace its failed reminder": {
    orders: 2,
    steps: [{ id: "S2", child: { steps: [{ id: "S2b", remind: true, sharedRate: true }] } }],
    faults: [{ step: "S2b", by: "reminder" }],
    acts: [
      { act: "deploy", change: "moreTimers", of: "S2b" },
      { act: "deploy", change: "fewerTimers", of: "S2b" }
    ],
    retriesAtEnd: true
  },
  "an undo that covers a new loop does not undo the step of a removed state": {
    steps: [{ id: "S0" }, { id: "S1", undo: true, back: "S0" }],
    orders: 3,
    faults: [{ step: "S1", times: 99 }],
    events: [{ act: "deploy", change: "remove", of: "S0", step: "S1" }]
  },
  "history redacts the steps of a version that never stored its schemas": {
    steps: [{ id: "S1", undo: true }],
    events: [{ act: "deploy", change: "stamp", of: "S1", step: "start" }],
    slowReads: 3
  },
  "a migration's refund shares its key with the state's undo": {
    unchecked: true,
    steps: [{ id: "S0", undo: true, async: true }],
    grace: 100,
    events: [
      { act: "cancel", step: "S0" },
      { act: "deploy", change: "rename", of: "S0", step: "S0" }
    ]
  },
  "a removed state's commit is not undone by the compensation of the loop that replaces it": {
    steps: [
      { id: "S1", kind: "once" },
      { id: "S2", kind: "once", undo: true, back: "S2" }
    ],
    events: [{ act: "deploy", change: "remove", of: "S1", hard: true, step: "S1", on: "pay" }],
    retriesAtEnd: true
  },
  "a pending request does not keep waking its run after a migration has removed the request's signal": {
    unchecked: true,
    steps: [
      { id: "S1", kind: "wait", undo: true, request: "drop" },
      { id: "S2", kind: "wait" }
    ],
    events: [{ act: "deploy", change: "remove", of: "S1", hard: true, step: "S1" }]
  },
  "a completed child workflow is not undone when a deploy removes the state that called it": {
    unchecked: true,
    steps: [{ id: "S2" }, { id: "S3", child: { steps: [{ id: "S3a", kind: "once", undo: true }] } }],
    events: [{ act: "kill", step: "S3", on: "pay" }],
    acts: [{ act: "deploy", change: "remove", of: "S3" }]
  },
  "when a migration moves a run, the new state's undo does not get the old state's key": {
    unchecked: true,
    steps: [{ id: "S1" }, { id: "S2", undo: true }],
    events: [{ act: "deploy", change: "remove", of: "S1", hard: true, step: "S1", on: "answer" }],
    acts: [{ act: "cancel" }]
  },
  "when a migration moves a run into a wait, the wait's undo does not get the old state's key": {
    unchecked: true,
    steps: [
      { id: "S1", kind: "poll" },
      { id: "S2", kind: "wait", undo: true, deadline: true }
    ],
    approve: "late",
    events: [{ act: "deploy", change: "remove", of: "S1", step: "S1" }],
    acts: [{ act: "retryVisit", repeat: true }]
  },
  "a `Durable.once` result committed by the old version is migrated after a deploy": {
    unchecked: true,
    steps: [{ id: "S3", kind: "once", undo: true }, { id: "S4" }],
    events: [{ act: "deploy", change: "field", of: "S3", hard: true, step: "S3", on: "pay" }]
  },
  "a `Durable.once` result that holds an exit's old payload is undone after a deploy": {
    unchecked: true,
    steps: [{ id: "S3", kind: "once", undo: true }],
    events: [{ act: "deploy", change: "field", of: "S3", hard: true, step: "S3", on: "pay" }]
  },
  "a renamed step keeps its idempotency key when a client without the migration retries the run": {
    unchecked: true,
    steps: [{ id: "S0", undo: true }, { id: "S1" }, { id: "S2" }],
    faults: [{ step: "S2" }],
    acts: [{ act: "deploy", change: "rename", of: "S1" }, { act: "retry" }]
  },
  "a timer that has already fired does not fire again after a deploy adds a compensation to its state": {
    unchecked: true,
    steps: [{ id: "S0", kind: "wait", remind: true }],
    events: [{ act: "deploy", change: "undo", of: "S0", step: "S0", on: "pay" }]
  },
  "a waiting run does not wake for an outdated timer after a deploy adds a compensation to its state": {
    unchecked: true,
    steps: [{ id: "S0", kind: "wait", remind: true }],
    events: [{ act: "deploy", change: "undo", of: "S0", step: "start", after: 100 }]
  },
  "a removed state's unfinished work is not undone by the compensation of the state that the run migrates to": {
    unchecked: true,
    steps: [
      { id: "S0", kind: "poll", undo: true },
      { id: "S1", undo: true }
    ],
    events: [
      { act: "halt", step: "S0", nth: 2 },
      { act: "deploy", change: "remove", of: "S0", hard: true, step: "S0", nth: 2 }
    ]
  },
  "with two workers, a run stays blocked if its migration would end it with unfinished work": {
    unchecked: true,
    steps: [{ id: "S0" }, { id: "S1", undo: true, retry: "long" }],
    twoWorkers: true,
    faults: [{ step: "S1" }],
    events: [{ act: "deploy", change: "remove", of: "S1", step: "S1" }]
  },
  "a run that migrates into a wait does not wake for a timer of its old state": {
    unchecked: true,
    steps: [
      { id: "S0", remind: true },
      { id: "S1", kind: "wait" }
    ],
    grace: 0,
    events: [{ act: "deploy", change: "remove", of: "S0", step: "S0" }]
  },
  "a run that migrates out of a wait logs a warning about the signal that it drops": {
    unchecked: true,
    steps: [{ id: "S0", kind: "wait" }, { id: "S1" }],
    orders: 3,
    events: [{ act: "deploy", change: "remove", of: "S0", step: "S0" }]
  },
  "a `Durable.once` payment committed just before a crash is undone": {
    steps: [{ id: "S0", kind: "once", undo: true, retry: "long" }],
    faults: [{ step: "S0" }],
    events: [
      { act: "deploy", of: "S0", hard: true, step: "S0", on: "pay" },
      { act: "cancel", step: "start", after: 8000 }
    ]
  },
  "a step that succeeds late under the old version is undone exactly once by the new version": {
    unchecked: true,
    steps: [
      { id: "S0", undo: true },
      {
        id: "S1",
        kind: "poll",
        undo: true,
        undoRetry: "long",
        back: "S0",
        async: true,
        retry: "short",
        timeout: "attempt"
      }
    ],
    twoWorkers: true,
    grace: 100,
    faults: [{ step: "S1", how: "late", times: 99 }],
    events: [
      { act: "deploy", change: "rowField", of: "S1", step: "S1", on: "pay" },
      { act: "deploy", of: "S0", step: "S0", on: "refund" },
      { act: "kill", step: "S0" }
    ]
  },
  "a retry after a deploy migrates the payload of a task that an operator had repeated": {
    unchecked: true,
    steps: [
      { id: "S0", undo: true },
      { id: "S1", retry: "long" }
    ],
    faults: [{ step: "S1", times: 99 }],
    events: [{ act: "retryVisit", repeat: true, step: "S1", after: 2000 }],
    acts: [{ act: "deploy", change: "rowField", of: "S1" }, { act: "retry" }]
  },
  "a migration does not silently end a run whose `Durable.once` step has already committed": {
    unchecked: true,
    steps: [{ id: "S0" }, { id: "S1", kind: "once", undo: true }],
    events: [{ act: "deploy", change: "remove", of: "S1", hard: true, step: "S1", on: "pay" }]
  },
  "migrating a run into a wait does not lose a step that `Durable.once` has already committed": {
    unchecked: true,
    steps: [{ id: "S0" }, { id: "S1", kind: "once", undo: true }, { id: "S2", kind: "wait" }],
    events: [{ act: "deploy", change: "remove", of: "S1", hard: true, step: "S1", on: "pay" }]
  },
  "a migration does not end a run whose child workflow is still running": {
    unchecked: true,
    steps: [{ id: "S0" }, { id: "S1", child: { steps: [{ id: "S1a", kind: "poll" }] } }],
    twoWorkers: true,
    orders: 2,
    limit: 1,
    events: [{ act: "deploy", change: "remove", of: "S1", step: "S0" }]
  },
  "a payment stays final after a deploy has removed the final state": {
    unchecked: true,
    steps: [
      { id: "S0", undo: true },
      { id: "S1", retry: "long", remind: true }
    ],
    faults: [{ step: "S1", times: 99 }],
    events: [{ act: "deploy", change: "final", of: "S1", step: "S1", on: "answer" }],
    acts: [{ act: "deploy", change: "remove", of: "S1" }]
  },
  "a `Durable.once` step's events are kept if a migration redirects its result to a different target": {
    unchecked: true,
    steps: [{ id: "S0", undo: true }, { id: "S1", kind: "once" }, { id: "S2" }],
    events: [
      { act: "deploy", change: "remove", of: "S2", step: "S1" },
      { act: "cancel", step: "S1", on: "write" }
    ],
    acts: [{ act: "retry" }],
    stream: true
  }
})

itHoldsWithPayments({
  "a rollback reports the items that old code paid while their compensation was being deployed": {
    unchecked: true,
    steps: [
      {
        id: "S0",
        kind: "forEach",
        child: { steps: [{ id: "S0a", kind: "forEach", back: "S0a", concurrency: 2, source: "loaded" }] },
        concurrency: 1
      },
      { id: "S1", date: true },
      { id: "S2", kind: "split", child: { steps: [{ id: "S2a", kind: "poll" }] }, timeout: "attempt", concurrency: 2 }
    ],
    twoWorkers: true,
    limit: 1,
    events: [{ act: "deploy", change: "undo", of: "S0a", step: "S0a" }]
  }
})

itHoldsWithoutLimits({
  "code without `.journal` waits for the rate although a value is stored": {
    unchecked: true,
    steps: [{ id: "S0", kind: "forEach", sharedRate: true }],
    twoWorkers: true,
    work: 2000,
    events: [{ act: "kill", step: "start" }],
    acts: [{ act: "deploy", change: "undo", of: "S0", down: 10000 }]
  },
  "`toUndo` of a terminated run has an added compensation": {
    steps: [{ id: "S1", kind: "forEach", each: "long", name: true }, { id: "S2" }],
    faults: [{ step: "S1" }],
    events: [
      { act: "terminate", step: "S2" },
      { act: "deploy", change: "undo", of: "S1", hard: true, step: "S2" }
    ],
    retriesAtEnd: true
  },
  "a migration from a split into a forEach blocks with its real reason": {
    steps: [
      { id: "S1", kind: "split", child: { steps: [{ id: "S1a", kind: "poll" }] }, concurrency: 1 },
      { id: "S2", kind: "forEach", name: true }
    ],
    events: [{ act: "deploy", change: "remove", of: "S1", step: "S1" }],
    retriesAtEnd: true
  }
})

itHoldsWithoutLimits({
  // An outage lets the new process convert a store key of a run that keeps its version. In virtual time, the surviving
  // old process is always first to claim that run.
  "an old and a new process do not block and unblock a run forever": {
    unchecked: true,
    steps: [
      { id: "S1", kind: "wait" },
      { id: "S2", date: true }
    ],
    twoWorkers: true,
    events: [
      { act: "deploy", change: "unit", of: "S1", hard: true, step: "S1", on: "answer" },
      { act: "tip", step: "S1" },
      { act: "tip", step: "S1", after: 3000 },
      { act: "outage", step: "S1", after: 500 }
    ]
  }
})

// The deploy interrupts the step while it is making a payment.
it("a run violates none of the simulator's invariants if a deploy removes the state that the run is executing", async () => {
  const life: Life = {
    unchecked: true,
    steps: [
      { id: "S2", kind: "wait", undo: true },
      { id: "S3", kind: "wait" }
    ],
    grace: 100,
    events: [{ act: "deploy", change: "remove", of: "S2", step: "S2" }]
  }
  const { trace, violation } = await withStorages((storages) => simulate(life, storages))
  expect(trace.join("\n")).toContain("pay o-1/S2")
  expect(violation).toBeUndefined()
})

// The deploy gives names to items that had none.
it("a run continues with its keys if a deploy changes how its unfinished `forEach` items are named", async () => {
  const life: Life = {
    unchecked: true,
    steps: [
      {
        id: "S0",
        kind: "forEach",
        child: { steps: [{ id: "S0a", kind: "forEach", undo: true }] },
        concurrency: 2
      }
    ],
    grace: 0,
    events: [{ act: "deploy", change: "name", of: "S0", step: "S0", on: "answer" }],
    acts: [{ act: "retry" }]
  }
  const { blocks, violation } = await withStorages((storages) => simulate(life, storages))
  expect(blocks).toEqual([])
  expect(violation).toBeUndefined()
})

itHolds({
  "a deploy gives a join function's payment no compensation": {
    steps: [{ id: "S0", kind: "forEach", undo: true, joinPays: true }, { id: "S2", kind: "wait" }, { id: "S3" }],
    grace: 100,
    faults: [{ step: "S3", times: 99 }],
    events: [{ act: "deploy", of: "S3", step: "S3" }]
  }
})
