/**
 * Regression tests: shrunk simulator scenarios that once exposed a bug. They are written out, because the scenario for
 * a seed changes when the generator does.
 */
import { expect, it } from "vitest"
import type { Life, Step } from "./life/Life.ts"
import { play } from "./play.ts"
import { withStorages } from "./world/storages.ts"

/**
 * The worker loses its run while one branch is rolling back its child. On recovery, the other branches are interrupted
 * while repeating a step that they had already completed.
 */
const interruptedRepeat = (last: Pick<Step, "kind">): Life => ({
  steps: [
    {
      id: "S0",
      kind: "split",
      child: {
        steps: [
          { id: "S0a", undo: true, unfinished: true },
          { id: "S0b", undo: true, unfinished: true, ...last }
        ],
        inMemory: true
      }
    }
  ],
  faults: [
    { step: "S0a", how: "late" },
    { step: "S0", times: 99 }
  ],
  events: [{ act: "cutOff", step: "S0a", on: "refund" }]
})

const lives: Record<string, Life> = {
  "a run starts if it gets its turn while another worker is publishing the rate limit": {
    steps: [{ id: "S3", undo: true }],
    twoWorkers: true,
    orders: 2,
    limit: "rate",
    slots: 1,
    events: [{ act: "cancel", step: "start" }],
    slowReads: 7
  },
  "a migration's refund shares its key with the `unfinished` compensation": {
    steps: [{ id: "S0", undo: true, async: true, byKey: true }],
    grace: 100,
    events: [
      { act: "cancel", step: "S0" },
      { act: "deploy", change: "rename", of: "S0", step: "S0" }
    ]
  },
  "the simulator does not report a run as stuck while its slow requests keep timing out for minutes": {
    steps: [
      {
        id: "S0",
        kind: "split",
        each: "long",
        retry: "long",
        child: { steps: [{ id: "S0a", retry: "long", timeout: "attempt" }] }
      }
    ],
    faults: [{ step: "S0a", how: "late", times: 99 }],
    noJournal: true
  },
  "cancelling a run without compensation during a stream read does not reuse an interrupted request's idempotency key":
    {
      steps: [{ id: "S0", kind: "wait", async: "aborts", request: "keep" }],
      lag: 5,
      events: [
        { act: "kill", step: "S0", on: "pay" },
        { act: "suspend", step: "S0", on: "write" }
      ],
      stream: true
    },
  "a cancelled run with rollback disabled lists both payments of its hedged step as work to undo": {
    steps: [{ id: "S1", undo: true, unfinished: true, async: true, guard: "hedge" }],
    rollback: "never",
    events: [{ act: "cancel", step: "S1", on: "written" }]
  },
  "a scheduled job need not run the ticks from before it was first stored in the journal": {
    steps: [{ id: "S2", child: { steps: [{ id: "S2a" }] } }],
    job: {},
    events: [{ act: "deploy", of: "S2", down: 10000, step: "start" }],
    slowReads: 3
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
      { act: "suspend", step: "S1" }
    ],
    stream: true,
    slowReads: 7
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
  "a pending request does not keep waking its run after a migration has removed the request's signal": {
    steps: [
      { id: "S1", kind: "wait", undo: true, unfinished: true, request: "drop" },
      { id: "S2", kind: "wait" }
    ],
    events: [{ act: "deploy", change: "remove", of: "S1", hard: true, step: "S1" }]
  },
  "a shutdown does not lose track of an unfinished branch whose result has not been written yet": {
    steps: [{ id: "S0" }, { id: "S3", kind: "split", undo: true, async: true, join: "any" }],
    lag: 40,
    grace: 0,
    events: [
      { act: "deploy", change: "unfinished", of: "S3", step: "S0" },
      { act: "stop", step: "S3" }
    ],
    appends: "append"
  },
  "a branch whose failure was caught does not run again after a crash": {
    steps: [{ id: "S0", kind: "split", journal: true, fallback: true, joinPays: true, concurrency: 1 }],
    faults: [{ step: "S0", part: 0, times: 1 }],
    events: [{ act: "kill", step: "S0", on: "pay", nth: 3 }]
  },
  "a resent signal is handled only once, even after `keep.visits` has deleted the step that handled it": {
    steps: [
      { id: "S0", back: "S0" },
      { id: "S1", date: true }
    ],
    keepVisits: true,
    events: [{ act: "tip", again: 40000, step: "S0" }]
  },
  "a hedged step that outlasts every `Durable.work` call lists each of its attempts as work to undo": {
    steps: [{ id: "S1", undo: true, unfinished: true, guard: "hedge" }],
    work: 2000,
    faults: [{ step: "S1", how: "slow", times: 99 }]
  },
  "a step that succeeds too late for a shutdown is compensated as completed before its unfinished work is undone": {
    steps: [{ id: "S0", undo: true, unfinished: true, async: true }],
    work: 2000,
    faults: [{ step: "S0", how: "slow" }, { step: "S0" }]
  },
  "a request handled just before a crash, and then rejected by the paused run, is not handled again": {
    steps: [
      { id: "S0", kind: "forEach", undo: true },
      { id: "S1", retry: "long" }
    ],
    tipReply: true,
    faults: [{ step: "S1", times: 99 }],
    events: [
      { act: "pause", step: "S0" },
      { act: "tip", again: 40000, step: "S0", on: "pay" },
      { act: "kill", step: "S0", on: "write", nth: 4 }
    ]
  },
  "a request handled by a disconnected process keeps its idempotency key when the run times out and is retried": {
    steps: [{ id: "S0", kind: "wait", request: "keep" }],
    runTimeout: 3000,
    approve: "early",
    events: [{ act: "cutOff", step: "S0" }],
    acts: [{ act: "retry" }]
  },
  "a completed child workflow is not undone when a deploy removes the state that called it": {
    steps: [{ id: "S2" }, { id: "S3", child: { steps: [{ id: "S3a", kind: "once", undo: true }] } }],
    events: [{ act: "kill", step: "S3", on: "pay" }],
    acts: [{ act: "deploy", change: "remove", of: "S3" }]
  },
  "a step that did work before it was blocked does not silently repeat that work after another retry": {
    steps: [
      { id: "S0", undo: true, receipt: true },
      { id: "S1", kind: "poll", undo: true, remind: true },
      { id: "S2", child: { steps: [{ id: "S2a", undo: true }], inMemory: true } }
    ],
    acts: [{ act: "retry" }, { act: "cancel" }, { act: "retry" }]
  },
  "when a migration moves a run, the new state's `unfinished` compensation does not get the old state's key": {
    steps: [{ id: "S1" }, { id: "S2", undo: true, unfinished: true }],
    events: [{ act: "deploy", change: "remove", of: "S1", hard: true, step: "S1", on: "answer" }],
    acts: [{ act: "cancel" }]
  },
  "when a migration moves a run into a wait, the wait's `unfinished` compensation does not get the old state's key": {
    steps: [
      { id: "S1", kind: "poll" },
      { id: "S2", kind: "wait", undo: true, unfinished: true, deadline: true }
    ],
    approve: "late",
    events: [{ act: "deploy", change: "remove", of: "S1", step: "S1" }],
    acts: [{ act: "retryVisit" }]
  },
  "the items of a retried child keep their idempotency keys when their properties arrive in a different order": {
    steps: [
      {
        id: "S0",
        kind: "split",
        child: { steps: [{ id: "S0a", kind: "forEach", catch: "next", voucher: true, source: "stream" }] },
        retry: "short"
      }
    ],
    keyOrder: true,
    noJournal: true,
    faults: [{ step: "S0", times: 99 }]
  },
  "an in-memory child that was interrupted by a crash does not pay twice when its parent is retried": {
    steps: [
      { id: "S0", undo: true, receipt: true },
      { id: "S1", child: { steps: [{ id: "S1a" }], inMemory: true } }
    ],
    events: [
      { act: "kill", step: "S1", on: "pay" },
      { act: "cancel", step: "S1", on: "pay" }
    ],
    acts: [{ act: "retry" }]
  },
  "a `Durable.once` result committed by the old version is migrated after a deploy": {
    steps: [{ id: "S3", kind: "once", undo: true }, { id: "S4" }],
    events: [{ act: "deploy", change: "field", of: "S3", hard: true, step: "S3", on: "pay" }]
  },
  "a `Durable.once` result that holds an exit's old payload is undone after a deploy": {
    steps: [{ id: "S3", kind: "once", undo: true }],
    events: [{ act: "deploy", change: "field", of: "S3", hard: true, step: "S3", on: "pay" }]
  },
  "a retried in-memory child does not call its own child a second time with a different payload": {
    steps: [
      {
        id: "S2",
        child: {
          steps: [
            { id: "S2a", undo: true, receipt: true },
            { id: "S2b", child: { steps: [{ id: "S2ba" }] } }
          ],
          inMemory: true
        }
      }
    ],
    acts: [{ act: "retry" }]
  },
  "a renamed step keeps its idempotency key when a client without the migration retries the run": {
    steps: [{ id: "S0", undo: true }, { id: "S1" }, { id: "S2" }],
    faults: [{ step: "S2" }],
    acts: [{ act: "deploy", change: "rename", of: "S1" }, { act: "retry" }]
  },
  "a completed task of an in-memory child is undone only once if it is interrupted while being repeated":
    interruptedRepeat({}),
  "a completed branch of an in-memory child is undone only once if it is interrupted while being repeated":
    interruptedRepeat({ kind: "split" }),
  "a completed item of an in-memory child is undone only once if it is interrupted while being repeated":
    interruptedRepeat({ kind: "forEach" }),
  "a run reports the payment of a hedge's losing attempt if that payment cannot be refunded": {
    steps: [{ id: "S0", kind: "split", undo: true, unfinished: true, guard: "hedge", joinPays: true }],
    rollback: "never",
    faults: [{ step: "S0", refund: true }],
    acts: [{ act: "retry" }]
  },
  "a `Durable.work` call returns even while an in-memory child is waiting for its cancelled durable child": {
    steps: [
      { id: "S0", child: { steps: [{ id: "S0a" }, { id: "S0b" }] } },
      { id: "S1", kind: "forEach", concurrency: 2 },
      { id: "S2" },
      { id: "S3", child: { steps: [{ id: "S3a", child: { steps: [{ id: "S3ab", kind: "poll" }] } }], inMemory: true } }
    ],
    work: 10_000,
    events: [{ act: "halt", step: "S0b", after: 8000 }]
  },
  "a timer that has already fired does not fire again after a deploy adds a compensation to its state": {
    steps: [{ id: "S0", kind: "wait", remind: true }],
    events: [{ act: "deploy", change: "undo", of: "S0", step: "S0", on: "pay" }]
  },
  "a waiting run does not wake for an outdated timer after a deploy adds a compensation to its state": {
    steps: [{ id: "S0", kind: "wait", remind: true }],
    events: [{ act: "deploy", change: "undo", of: "S0", step: "start", after: 100 }]
  },
  "a durable parent is blocked rather than pay twice when its in-memory child repeats with a different payload": {
    steps: [
      {
        id: "S1",
        child: { inMemory: true, steps: [{ id: "S1a", undo: true, receipt: true }, { id: "S1b" }] },
        retry: "long"
      }
    ],
    faults: [{ step: "S1b", how: "after" }]
  },
  "an in-memory run warns when a retried child with a different payload repeats the timer of an undone step": {
    steps: [
      {
        id: "S1",
        child: {
          steps: [
            { id: "S1a", undo: true, receipt: true },
            { id: "S1b", undo: true, unfinished: true, retry: "long", remind: true }
          ]
        },
        retry: "long"
      }
    ],
    noJournal: true,
    faults: [{ step: "S1b", times: 99 }]
  },
  "an in-memory run warns when a retried child repeats a step with a different payload": {
    steps: [{ id: "S1", child: { steps: [{ id: "S1a", undo: true, receipt: true }, { id: "S1b" }] }, retry: "long" }],
    noJournal: true,
    faults: [{ step: "S1b", how: "after" }]
  },
  "a removed state's unfinished work is not undone by the compensation of the state that the run migrates to": {
    steps: [
      { id: "S0", kind: "poll", undo: true, unfinished: true },
      { id: "S1", undo: true, unfinished: true }
    ],
    events: [
      { act: "halt", step: "S0", nth: 2 },
      { act: "deploy", change: "remove", of: "S0", hard: true, step: "S0", nth: 2 }
    ]
  },
  "a signal whose handler failed keeps its idempotency key when the run is retried": {
    steps: [{ id: "S0", undo: true }, { id: "S1", kind: "wait", catch: "next" }, { id: "S3" }],
    faults: [{ step: "S1", how: "after" }, { step: "S3" }],
    acts: [{ act: "retry" }]
  },
  "with two workers, a run stays blocked if its migration would end it with unfinished work": {
    steps: [{ id: "S0" }, { id: "S1", undo: true, unfinished: true, retry: "long" }],
    twoWorkers: true,
    faults: [{ step: "S1" }],
    events: [{ act: "deploy", change: "remove", of: "S1", step: "S1" }]
  },
  "forEach items in an in-memory run keep their idempotency keys even if the handler mutates them": {
    steps: [{ id: "S1", kind: "forEach", retry: "long", mutates: true }],
    noJournal: true,
    faults: [{ step: "S1", how: "after" }]
  },
  "a run that migrates into a wait does not wake for a timer of its old state": {
    steps: [
      { id: "S0", remind: true },
      { id: "S1", kind: "wait" }
    ],
    grace: 0,
    events: [{ act: "deploy", change: "remove", of: "S0", step: "S0" }]
  },
  "a run that migrates out of a wait logs a warning about the signal that it drops": {
    steps: [{ id: "S0", kind: "wait" }, { id: "S1" }],
    orders: 3,
    events: [{ act: "deploy", change: "remove", of: "S0", step: "S0" }]
  },
  "a `Durable.once` payment committed just before a crash is undone, even after a deploy adds `unfinished`": {
    steps: [{ id: "S0", kind: "once", undo: true, retry: "long" }],
    faults: [{ step: "S0" }],
    events: [
      { act: "deploy", change: "unfinished", of: "S0", hard: true, step: "S0", on: "pay" },
      { act: "cancel", step: "start", after: 8000 }
    ]
  },
  "a `Durable.once` payment is undone exactly once if the run is cancelled while the step is restarting": {
    steps: [{ id: "S0", kind: "once", undo: true }, { id: "S1" }],
    lag: 40,
    events: [
      { act: "deploy", change: "unfinished", of: "S0", hard: true, step: "S0", on: "pay" },
      { act: "cancel", step: "start", after: 1400 }
    ]
  },
  "a run that timed out before a delayed transition still waits for that date after a retry": {
    steps: [{ id: "S0" }, { id: "S1", date: true }],
    runTimeout: 30_000,
    acts: [{ act: "retry" }]
  },
  "a failed refund of a step that succeeded late can be retried after the `unfinished` compensation has run": {
    steps: [{ id: "S1", undo: true, unfinished: true, async: true, timeout: "all" }],
    faults: [
      { step: "S1", how: "slow" },
      { step: "S1", refund: true }
    ],
    acts: [{ act: "retry" }]
  },
  "a branch that completed before a crash is not compensated as unfinished work": {
    steps: [{ id: "S1", kind: "split", undo: true, unfinished: true, async: true, join: "any" }],
    faults: [{ step: "S1", how: "late" }],
    events: [{ act: "deploy", of: "S1", hard: true, step: "S1", after: 3000 }]
  },
  "a step that succeeds late under the old version is undone exactly once by the new version": {
    steps: [
      { id: "S0", undo: true },
      {
        id: "S1",
        kind: "poll",
        undo: true,
        unfinished: true,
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
  },
  "a failed signal handler's payment is undone if its request is dropped and the wait times out": {
    steps: [{ id: "S0", kind: "wait", undo: true, unfinished: true, retry: "long", deadline: true, request: "drop" }],
    faults: [{ step: "S0", how: "after" }]
  },
  "a retry does not pay a failed `allSettled` item again after a deploy has changed the item's fields": {
    steps: [{ id: "S1", kind: "forEach", undo: true, join: "allSettled", each: "long" }, { id: "S2" }],
    faults: [{ step: "S1", how: "slow", times: 99 }],
    events: [{ act: "cancel", step: "S2" }],
    acts: [{ act: "deploy", change: "rowField", of: "S2" }, { act: "retry" }]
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
  "an unnamed item of an in-memory child keeps its idempotency key if its properties arrive in a different order": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", kind: "forEach", source: "table" }], inMemory: true } }],
    keyOrder: true,
    events: [{ act: "kill", step: "S0a", on: "answer" }]
  },
  "an item of an in-memory child is not paid again after a deploy gives the item a name": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", kind: "forEach", source: "table" }], inMemory: true } }],
    events: [{ act: "deploy", change: "name", of: "S0a", hard: true, step: "S0a", on: "answer" }]
  },
  "an item of an in-memory child does not pay again through a nested child when the item's data has changed": {
    steps: [
      {
        id: "S0",
        child: {
          steps: [
            {
              id: "S0a",
              kind: "forEach",
              source: "table",
              name: true,
              child: { steps: [{ id: "S0aa" }], inMemory: true }
            }
          ],
          inMemory: true
        },
        retry: "short"
      }
    ],
    extra: "changing",
    faults: [{ step: "S0aa", how: "after" }]
  },
  "a signal sent to a run that is returning to its queue does not make the worker poll endlessly": {
    steps: [{ id: "S0", kind: "once", back: "S0" }],
    lag: 5,
    orders: 3,
    limit: "rate",
    events: [{ act: "tip", order: 2, step: "S0", on: "written", nth: 2 }]
  },
  "a retry does not reuse an in-memory child's refunded key after an operator has repeated the calling step": {
    steps: [
      {
        id: "S0",
        kind: "forEach",
        child: {
          steps: [{ id: "S0a", child: { steps: [{ id: "S0aa", undo: true, unfinished: true }], inMemory: true } }],
          inMemory: true
        },
        source: "stream",
        name: true
      }
    ],
    extra: "changing",
    events: [{ act: "cutOff", step: "S0aa" }],
    acts: [{ act: "retryVisit" }, { act: "retry" }]
  },
  "a retry does not reuse an in-memory child's refunded key after an operator has rewound past the calling step": {
    steps: [
      { id: "S0" },
      {
        id: "S1",
        kind: "forEach",
        child: {
          steps: [{ id: "S1a", child: { steps: [{ id: "S1aa", undo: true, unfinished: true }], inMemory: true } }],
          inMemory: true
        },
        source: "stream",
        name: true
      }
    ],
    extra: "changing",
    events: [
      { act: "cutOff", step: "S1aa" },
      { act: "cancel", step: "S0", nth: 2 }
    ],
    acts: [{ act: "retryVisit" }, { act: "retry" }]
  },
  "a plain retry keeps the idempotency key that a task received from an earlier retry with `visit`": {
    steps: [{ id: "S0", undo: true }, { id: "S1", retry: "long" }, { id: "S2" }],
    faults: [{ step: "S1" }, { step: "S2" }],
    events: [{ act: "retryVisit", step: "S1", after: 2000 }],
    acts: [{ act: "retry" }]
  },
  "a plain retry keeps the idempotency keys that a durable child received from an earlier retry with `visit`": {
    steps: [
      { id: "S0" },
      {
        id: "S1",
        child: {
          steps: [
            { id: "S1a", undo: true },
            { id: "S1b", retry: "long" }
          ]
        }
      },
      { id: "S2" }
    ],
    faults: [{ step: "S1b" }, { step: "S2" }],
    events: [{ act: "retryVisit", step: "S1b", after: 2000 }],
    acts: [{ act: "retry" }]
  },
  "a plain retry keeps the idempotency key that a branch received from an earlier retry with `from`": {
    steps: [{ id: "S0", undo: true }, { id: "S1", kind: "split", each: "long" }, { id: "S2" }],
    faults: [{ step: "S1", part: 1, times: 4 }, { step: "S2" }],
    rollback: "unlessTyped",
    events: [{ act: "cancel", step: "S2" }],
    acts: [{ act: "retryFrom", stillDown: true }, { act: "retry" }]
  },
  "a retry migrates the payload of a split that an operator repeated before the run was migrated": {
    steps: [
      {
        id: "S1",
        kind: "split",
        child: { steps: [{ id: "S1a", kind: "poll", undo: true }], inMemory: true },
        concurrency: 1
      }
    ],
    events: [{ act: "deploy", change: "rowField", of: "S1", step: "S1" }],
    acts: [{ act: "retryVisit" }, { act: "retry" }]
  },
  "a retry after a deploy migrates the payload of a task that an operator had repeated": {
    steps: [
      { id: "S0", undo: true },
      { id: "S1", retry: "long" }
    ],
    faults: [{ step: "S1", times: 99 }],
    events: [{ act: "retryVisit", step: "S1", after: 2000 }],
    acts: [{ act: "deploy", change: "rowField", of: "S1" }, { act: "retry" }]
  },
  "a retry repeats a guard's last child call, even if the waiting parent was removed from memory after the first call failed":
    {
      steps: [
        { id: "S0", child: { steps: [{ id: "S0a" }] } },
        {
          id: "S1",
          kind: "forEach",
          child: { steps: [{ id: "S1a", kind: "split", undo: true, unfinished: true, retry: "short", each: "short" }] },
          date: true,
          guard: "hedge"
        }
      ],
      twoWorkers: true,
      grace: 100,
      faults: [{ step: "S1", how: "after", times: 99 }],
      events: [{ act: "deploy", of: "S2", down: 100000, step: "S0a" }],
      acts: [{ act: "retry" }]
    },
  "a migration does not silently end a run whose `Durable.once` step has already committed": {
    steps: [{ id: "S0" }, { id: "S1", kind: "once", undo: true }],
    events: [{ act: "deploy", change: "remove", of: "S1", hard: true, step: "S1", on: "pay" }]
  },
  "migrating a run into a wait does not lose a step that `Durable.once` has already committed": {
    steps: [{ id: "S0" }, { id: "S1", kind: "once", undo: true }, { id: "S2", kind: "wait" }],
    events: [{ act: "deploy", change: "remove", of: "S1", hard: true, step: "S1", on: "pay" }]
  },
  "a migration does not end a run whose child workflow is still running": {
    steps: [{ id: "S0" }, { id: "S1", child: { steps: [{ id: "S1a", kind: "poll" }] } }],
    twoWorkers: true,
    orders: 2,
    limit: 1,
    events: [{ act: "deploy", change: "remove", of: "S1", step: "S0" }]
  }
}

it.each(Object.entries(lives))(
  "a simulation that once exposed a bug violates no invariant (regression: %s)",
  async (_, life) => {
    const { violation } = await withStorages((storages) => play(life, storages))
    expect(violation).toBeUndefined()
  }
)

// The children roll back because the parent's step has timed out.
it("child workflows do not start over when a worker unloads their parent from memory during their rollback", async () => {
  const child = {
    steps: [
      { id: "S0a", undo: true },
      { id: "S0b", retry: "long" }
    ]
  } as const
  const life: Life = {
    steps: [
      { id: "S0", kind: "forEach", child, undo: true, retry: "short", timeout: "all", catch: "refuse", name: true }
    ],
    rollback: "never",
    lag: 40,
    work: 2000,
    faults: [{ step: "S0b", times: 99 }]
  }
  const { payments, violation } = await withStorages((storages) => play(life, storages))
  expect({ payments, violation }).toEqual({ payments: 3, violation: undefined })
})

it("a process drops a pending journal write once it no longer owns the run", async () => {
  const life: Life = {
    steps: [{ id: "S0", kind: "forEach", undo: true, unfinished: true, each: "short" }],
    stream: true,
    faults: [{ step: "S0", how: "late", times: 99 }],
    events: [
      { act: "cancel", step: "S0", on: "pay", nth: 3 },
      { act: "tip", local: true, step: "S0", nth: 2 },
      { act: "cutOff", step: "S0", on: "pay", nth: 2 }
    ]
  }
  expect((await withStorages((storages) => play(life, storages))).violation).toBeUndefined()
})

// The deploy interrupts the step while it is making a payment.
it("a run violates none of the simulator's invariants if a deploy removes the state that the run is executing", async () => {
  const life: Life = {
    steps: [
      { id: "S2", kind: "wait", undo: true, unfinished: true },
      { id: "S3", kind: "wait" }
    ],
    grace: 100,
    events: [{ act: "deploy", change: "remove", of: "S2", step: "S2" }]
  }
  const { trace, violation } = await withStorages((storages) => play(life, storages))
  expect(trace.join("\n")).toContain("pay o-1/S2")
  expect(violation).toBeUndefined()
})

it.each([
  { catch: "next" },
  { kind: "forEach", join: "allSettled" },
  { kind: "split", join: "any", catch: "next" }
] as const)(
  "a parent workflow fails with `CompensationFailed` if a compensation fails in its non-durable child (options of the calling step: %o)",
  async (step) => {
    const life: Life = {
      steps: [{ id: "S0", child: { steps: [{ id: "S0a", undo: true }, { id: "S0b" }], inMemory: true }, ...step }],
      faults: [
        { step: "S0b", times: 99 },
        { step: "S0", refund: true, times: 99 }
      ]
    }
    const { trace, violation } = await withStorages((storages) => play(life, storages))
    expect(trace.at(-1)).toMatch(/o-1 is failed .* to undo \[\{.*CompensationFailed/)
    expect(violation).toBeUndefined()
  }
)

// The deploy gives names to items that had none.
// Their child workflows might repeat their payments, so even a retry leaves the run blocked.
it("a run is blocked if a deploy changes how its unfinished `forEach` items are identified", async () => {
  const life: Life = {
    steps: [
      {
        id: "S0",
        kind: "forEach",
        child: { steps: [{ id: "S0a", kind: "forEach", undo: true, unfinished: true }], inMemory: true },
        concurrency: 2
      }
    ],
    grace: 0,
    events: [{ act: "deploy", change: "name", of: "S0", step: "S0", on: "answer" }],
    acts: [{ act: "retry" }]
  }
  const { blocked, violation } = await withStorages((storages) => play(life, storages))
  expect(blocked).toContain("may be the same")
  expect(violation).toBeUndefined()
})

// An operator retries the run after the results of some items were saved.
it.each<Life>([
  { steps: [{ id: "S2", kind: "forEach", timeout: "attempt", journal: true }], faults: [{ step: "S2", how: "late" }] },
  {
    steps: [{ id: "S0", kind: "forEach", undo: true }],
    rollback: "unlessTyped",
    faults: [{ step: "S0", part: 2, how: "after" }]
  },
  { steps: [{ id: "S0", kind: "forEach", journal: true }], faults: [{ step: "S0", part: 2, times: 2 }] }
])(
  "retrying a run makes finished `forEach` items emit their events to the run's stream again (simulator scenario: %j)",
  async (life) => {
    const acts = [{ act: "retry" }, { act: "retry" }] as const
    const { violation } = await withStorages((storages) => play({ ...life, acts, stream: true }, storages))
    expect(violation).toBeUndefined()
  }
)

it.each<[string, Life]>([
  [
    "repeated retries do not duplicate a child's payments when several earlier steps made similar calls",
    {
      steps: [
        {
          id: "S0",
          child: {
            steps: [
              { id: "S0a", undo: true, receipt: true },
              {
                id: "S0b",
                kind: "forEach",
                child: { steps: [{ id: "S0ba", undo: true, unfinished: true }, { id: "S0bb" }] },
                remind: true
              }
            ]
          }
        }
      ],
      runTimeout: 30000,
      faults: [{ step: "S0b" }],
      acts: [{ act: "retry" }, { act: "retry" }]
    }
  ],
  [
    "a payment stays final after a deploy has removed the final state",
    {
      steps: [
        { id: "S0", undo: true },
        { id: "S1", retry: "long", remind: true }
      ],
      faults: [{ step: "S1", times: 99 }],
      events: [{ act: "deploy", change: "final", of: "S1", step: "S1", on: "answer" }],
      acts: [{ act: "deploy", change: "remove", of: "S1" }]
    }
  ],
  [
    "a `Durable.once` step's events are kept if a migration redirects its result to a different target",
    {
      steps: [{ id: "S0", undo: true }, { id: "S1", kind: "once" }, { id: "S2" }],
      events: [
        { act: "deploy", change: "remove", of: "S2", step: "S1" },
        { act: "cancel", step: "S1", on: "write" }
      ],
      acts: [{ act: "retry" }],
      stream: true
    }
  ]
])("replaying a past failure in the simulator violates no invariant (regression: %s)", async (_, life) => {
  const { violation } = await withStorages((storages) => play(life, storages))
  expect(violation).toBeUndefined()
})
