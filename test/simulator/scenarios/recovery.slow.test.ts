/** Scenarios about work that is repeated or undone, mostly after a crash or a shutdown. */
import { Effect } from "effect"
import { expect, it, onTestFinished, vi } from "vitest"
import { Auditor } from "../Auditor.ts"
import type { Life } from "../life/Life.ts"
import { simulate } from "../play.ts"
import { withStorages } from "../world/storages.ts"
import { itHolds, itHoldsWithoutLimits } from "./holds.ts"

itHolds({
  "a date ends a step of `Durable.once` that cannot commit during an outage": {
    steps: [{ id: "S1" }, { id: "S2", kind: "once", timeout: "date" }],
    events: [{ act: "outage", down: 100000, step: "S1", on: "answer", after: 50 }]
  },
  "a join whose items have all been undone leaves no line": {
    steps: [{ id: "S1", kind: "forEach", undo: true, joinPays: true, fallback: true }],
    faults: [{ step: "S1", part: 2 }, { step: "S1", part: 1 }, { step: "S1" }],
    appends: "update"
  },
  "a poison run in its first, final state stays blocked at its deadline, also after a planned start": {
    steps: [{ id: "S0", final: true }],
    startAt: true,
    events: [{ act: "kill", step: "S0" }],
    poison: true,
    runTimeout: 30000
  },
  "a poison run in its first, final state stays blocked at its deadline": {
    steps: [{ id: "S0", sharedRate: true, final: true }],
    twoWorkers: true,
    events: [{ act: "kill", step: "S0" }],
    slowReads: 7,
    poison: true,
    runTimeout: 30000
  },
  "a retry keeps an item's payment if the write of its undo has overtaken that of another item": {
    steps: [{ id: "S1", kind: "forEach", undo: true, each: "short", name: true }],
    faults: [
      { step: "S1", part: 2 },
      { step: "S1", times: 99 }
    ],
    events: [{ act: "slowWrite", step: "S1" }],
    acts: [{ act: "retry", stillDown: true }],
    retriesAtEnd: true
  },
  "a shutdown during a catch repeats only the catch": {
    steps: [{ id: "S0", catch: "refuse", voucher: true }],
    faults: [{ step: "S0" }],
    events: [{ act: "stop", step: "S0" }],
    grace: 100
  },
  "a shutdown repeats no failed work while its catch's transition waits for a signal handler": {
    steps: [{ id: "S2", catch: "refuse" }],
    grace: 100,
    faults: [{ step: "S2" }],
    events: [
      { act: "stop", step: "S2" },
      { act: "tip", step: "S2" }
    ],
    retriesAtEnd: true
  },
  "a second shutdown repeats no voucher while its catch's transition waits for a signal handler": {
    steps: [{ id: "S2", catch: "next", undo: true, voucher: true }, { id: "S3" }],
    grace: 100,
    faults: [{ step: "S2", how: "after", times: 99 }],
    events: [
      { act: "stop", step: "S2", after: 450 },
      { act: "tip", step: "S2", after: 1900 },
      { act: "stop", step: "S2", after: 1900 }
    ],
    retriesAtEnd: true
  },
  "a parent warns if the grace period after a crash makes its timer undo children that had ended": {
    retriesAtEnd: true,
    steps: [
      {
        id: "S0",
        undo: true,
        kind: "split",
        child: { steps: [{ id: "S0a", undo: true }, { id: "S0z" }] },
        mixed: true,
        join: "allSettled",
        fallback: true,
        giveUp: "next"
      }
    ],
    faults: [{ step: "S0", part: 2 }],
    events: [{ act: "kill", step: "S0", on: "refund" }]
  },
  "a retry that follows an undo may charge again after a crash in that undo": {
    steps: [{ id: "S2", undo: true, undoFirst: true, retry: "short" }],
    faults: [{ step: "S2", how: "after" }],
    events: [{ act: "kill", step: "S2", on: "refund" }],
    retriesAtEnd: true
  },
  "a retry that follows a timeout and an undo may charge again after a crash in that undo": {
    steps: [{ id: "S0", undo: true, undoFirst: true, timeout: "attempt", retry: "long" }],
    faults: [{ step: "S0", how: "late" }],
    events: [{ act: "kill", step: "S0", on: "refund" }],
    retriesAtEnd: true
  },
  "a shutdown does not lose track of an unfinished branch whose result has not been written yet": {
    steps: [{ id: "S0" }, { id: "S3", kind: "split", undo: true, async: true, join: "any" }],
    lag: 40,
    grace: 0,
    events: [
      { act: "deploy", of: "S3", step: "S0" },
      { act: "stop", step: "S3" }
    ],
    appends: "append"
  },
  "a branch whose failure was caught does not run again after a crash": {
    steps: [{ id: "S0", kind: "split", journal: true, fallback: true, joinPays: true, concurrency: 1 }],
    faults: [{ step: "S0", part: 0, times: 1 }],
    events: [{ act: "kill", step: "S0", on: "pay", nth: 3 }]
  },
  "a step that succeeds too late for a shutdown is undone once": {
    steps: [{ id: "S0", undo: true, async: true }],
    work: 2000,
    faults: [{ step: "S0", how: "slow" }, { step: "S0" }]
  },
  // From seed 7974970476.
  "a rollback under short calls of `work` ends, although two crashes each begin its grace period again": {
    retriesAtEnd: true,
    work: 2000,
    steps: [{ id: "S0", undo: true, kind: "forEach", name: true }],
    faults: [{ step: "S0", how: "slow" }],
    events: [
      { act: "halt", step: "S0" },
      { act: "kill", step: "S0", on: "refund", nth: 2 },
      { act: "kill", step: "S0", on: "refund", down: 100000 }
    ]
  },
  "forEach items in an in-memory run keep their idempotency keys even if the handler mutates them": {
    steps: [{ id: "S1", kind: "forEach", retry: "long", mutates: true }],
    noJournal: true,
    faults: [{ step: "S1", how: "after" }]
  },
  "a `Durable.once` payment is undone exactly once if the run is cancelled while the step is restarting": {
    steps: [{ id: "S0", kind: "once", undo: true }, { id: "S1" }],
    lag: 40,
    events: [
      { act: "deploy", of: "S0", hard: true, step: "S0", on: "pay" },
      { act: "cancel", step: "start", after: 1400 }
    ]
  },
  "a failed refund of a step that succeeded late can be retried": {
    steps: [{ id: "S1", undo: true, async: true, timeout: "all" }],
    faults: [
      { step: "S1", how: "slow" },
      { step: "S1", refund: true }
    ],
    acts: [{ act: "retry" }]
  },
  "a branch that completed before a crash is undone once": {
    steps: [{ id: "S1", kind: "split", undo: true, async: true, join: "any" }],
    faults: [{ step: "S1", how: "late" }],
    events: [{ act: "deploy", of: "S1", hard: true, step: "S1", after: 3000 }]
  }
})

itHoldsWithoutLimits({
  "a shutdown during the refund of an item that timed out gives the item no further attempt": {
    steps: [{ id: "S0", kind: "forEach", undo: true, each: "short", fallback: true }],
    grace: 100,
    faults: [{ step: "S0", how: "late", times: 3 }],
    events: [{ act: "stop", step: "S0", on: "refund" }]
  },
  "no undone branch executes again if a shutdown follows a failed refund": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", kind: "split", undo: true, fallback: true }] } }],
    grace: 100,
    faults: [
      { step: "S0", times: 99 },
      { step: "S0", refund: true }
    ],
    events: [{ act: "stop", step: "S0", on: "refund" }]
  },
  "a defect is not repeated after its work was undone": {
    steps: [{ id: "S0", kind: "forEach", undo: true, refused: true }],
    events: [{ act: "stop", step: "S0", on: "refund" }],
    grace: 100
  },
  "a process that was cut off commits nothing after the rollback": {
    steps: [
      {
        id: "S1",
        kind: "split",
        child: { steps: [{ id: "S1a", kind: "once", undo: true }] }
      }
    ],
    events: [
      { act: "cutOff", step: "S1", on: "pay" },
      { act: "cancel", step: "S1a", after: 50 }
    ]
  }
})

it("a terminated run lists a step that has an undo, despite a crash during a slow read", async () => {
  const life: Life = {
    steps: [{ id: "S0", undo: true, async: true }],
    events: [
      { act: "terminate", step: "S0" },
      { act: "kill", step: "S0", after: 6001 }
    ],
    slowReads: 3,
    retriesAtEnd: true
  }
  const violatedLaw = async () => (await withStorages((storages) => simulate(life, storages))).violation?.law
  expect(await violatedLaw()).toBeUndefined()

  const { report } = Auditor.prototype
  const plantedBug = vi.spyOn(Auditor.prototype, "report").mockImplementation(function (this: Auditor, order) {
    return Effect.map(report.call(this, order), (found) => found && { ...found, toUndo: [] })
  })
  onTestFinished(() => plantedBug.mockRestore())
  expect(await violatedLaw()).toBe("rolled back, and a payment stays")
})

it("a process drops a pending journal write once it no longer owns the run", async () => {
  const life: Life = {
    steps: [{ id: "S0", kind: "forEach", undo: true, each: "short" }],
    stream: true,
    faults: [{ step: "S0", how: "late", times: 99 }],
    events: [
      { act: "cancel", step: "S0", on: "pay", nth: 3 },
      { act: "tip", local: true, step: "S0", nth: 2 },
      { act: "cutOff", step: "S0", on: "pay", nth: 2 }
    ]
  }
  expect((await withStorages((storages) => simulate(life, storages))).violation).toBeUndefined()
})

itHoldsWithoutLimits({
  "a process does not begin a child that it claimed before it was cut off for longer than its lease": {
    steps: [
      {
        id: "S0",
        child: {
          steps: [
            { id: "S0a", retry: "long", catch: "next" },
            { id: "S0b", child: { steps: [{ id: "S0bb" }] } }
          ]
        }
      }
    ],
    lag: 5,
    twoWorkers: true,
    faults: [
      { step: "S0", times: 2 },
      { step: "S0", how: "after", times: 99 }
    ],
    events: [
      { act: "cutOff", step: "S0", on: "written", after: 8000 },
      { act: "tip", step: "S0", after: 500 },
      { act: "retryNow", step: "S0", on: "pay" }
    ],
    slowReads: 7
  }
})
