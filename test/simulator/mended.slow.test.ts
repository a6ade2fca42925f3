/** Shrunk lives that have shown a fault. They stay when the seeds get other lives. */
import { expect, it } from "vitest"
import type { Life, Step } from "./life/Life.ts"
import { play } from "./play.ts"
import { withStorages } from "./world/storages.ts"

/** The worker loses its run while one branch undoes its child. The next execution interrupts the others in a step that they had completed. */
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
  "a run whose timeouts cut off slow requests for minutes is not taken for one that never ends": {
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
  "a termination during the read of a stream gives the key of a cut-off request to no other one": {
    steps: [{ id: "S0", kind: "wait", async: "aborts", request: "keep" }],
    lag: 5,
    events: [
      { act: "kill", step: "S0", on: "pay" },
      { act: "suspend", step: "S0", on: "write" }
    ],
    stream: true
  },
  "a cancelled run whose rollback is switched off lists both payments of its hedge": {
    steps: [{ id: "S1", undo: true, unfinished: true, async: true, guard: "hedge" }],
    rollback: "never",
    events: [{ act: "cancel", step: "S1", on: "written" }]
  },
  "a job owes no tick from before its first process has stored it": {
    steps: [{ id: "S2", child: { steps: [{ id: "S2a" }] } }],
    job: {},
    events: [{ act: "deploy", of: "S2", down: 10000, step: "start" }],
    slowReads: 3
  },
  "a stop during the read of a stream loses no events of stored branches": {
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
  "a caught item of Join.all gets no new key with another payload": {
    steps: [
      { id: "S0", undo: true, receipt: true },
      { id: "S1", kind: "forEach", undo: true, fallback: true },
      { id: "S2" }
    ],
    faults: [{ step: "S1", how: "after" }, { step: "S2" }],
    acts: [{ act: "retry" }]
  },
  "a request whose signal a migration has removed does not wake its run again and again": {
    steps: [
      { id: "S1", kind: "wait", undo: true, unfinished: true, request: "drop" },
      { id: "S2", kind: "wait" }
    ],
    events: [{ act: "deploy", change: "remove", of: "S1", hard: true, step: "S1" }]
  },
  "a stop removes no unfinished branch whose value is not written yet": {
    steps: [{ id: "S0" }, { id: "S3", kind: "split", undo: true, async: true, join: "any" }],
    lag: 40,
    grace: 0,
    events: [
      { act: "deploy", change: "unfinished", of: "S3", step: "S0" },
      { act: "stop", step: "S3" }
    ],
    appends: "append"
  },
  "a branch does not work again after its catch": {
    steps: [{ id: "S0", kind: "split", journal: true, fallback: true, joinPays: true, concurrency: 1 }],
    faults: [{ step: "S0", part: 0, times: 1 }],
    events: [{ act: "kill", step: "S0", on: "pay", nth: 3 }]
  },
  "a signal that is sent again after `keep.visits` has deleted its step is taken once": {
    steps: [
      { id: "S0", back: "S0" },
      { id: "S1", date: true }
    ],
    keepVisits: true,
    events: [{ act: "tip", again: 40000, step: "S0" }]
  },
  "a hedge that no call of `work` can finish has a step to undo for each start": {
    steps: [{ id: "S1", undo: true, unfinished: true, guard: "hedge" }],
    work: 2000,
    faults: [{ step: "S1", how: "slow", times: 99 }]
  },
  "a target that was chosen too late for a stop is undone before the unfinished work": {
    steps: [{ id: "S0", undo: true, unfinished: true, async: true }],
    work: 2000,
    faults: [{ step: "S0", how: "slow" }, { step: "S0" }]
  },
  "a request that a dead process has handled, and a paused run has refused, is not handled again": {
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
  "a request that a lost process has handled keeps the key of its wait when the run times out": {
    steps: [{ id: "S0", kind: "wait", request: "keep" }],
    runTimeout: 3000,
    approve: "early",
    events: [{ act: "cutOff", step: "S0" }],
    acts: [{ act: "retry" }]
  },
  "a child that has completed stays when a deploy removes its step": {
    steps: [{ id: "S2" }, { id: "S3", child: { steps: [{ id: "S3a", kind: "once", undo: true }] } }],
    events: [{ act: "kill", step: "S3", on: "pay" }],
    acts: [{ act: "deploy", change: "remove", of: "S3" }]
  },
  "the work that a step has done before it was blocked is in doubt after the next retry": {
    steps: [
      { id: "S0", undo: true, receipt: true },
      { id: "S1", kind: "poll", undo: true, remind: true },
      { id: "S2", child: { steps: [{ id: "S2a", undo: true }], inMemory: true } }
    ],
    acts: [{ act: "retry" }, { act: "cancel" }, { act: "retry" }]
  },
  "`unfinished` of the state to which a run has moved does not get the key of the old one": {
    steps: [{ id: "S1" }, { id: "S2", undo: true, unfinished: true }],
    events: [{ act: "deploy", change: "remove", of: "S1", hard: true, step: "S1", on: "answer" }],
    acts: [{ act: "cancel" }]
  },
  "nor does that of a wait": {
    steps: [
      { id: "S1", kind: "poll" },
      { id: "S2", kind: "wait", undo: true, unfinished: true, deadline: true }
    ],
    approve: "late",
    events: [{ act: "deploy", change: "remove", of: "S1", step: "S1" }],
    acts: [{ act: "retryVisit" }]
  },
  "the items of a repeated child keep their keys when their columns come in another order": {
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
  "a child in memory that a crash has cut off may have worked, too": {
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
  "a result of `once` that the old version has committed is migrated": {
    steps: [{ id: "S3", kind: "once", undo: true }, { id: "S4" }],
    events: [{ act: "deploy", change: "field", of: "S3", hard: true, step: "S3", on: "pay" }]
  },
  "such a result is undone if it has the old payload of an exit": {
    steps: [{ id: "S3", kind: "once", undo: true }],
    events: [{ act: "deploy", change: "field", of: "S3", hard: true, step: "S3", on: "pay" }]
  },
  "a child in memory calls no child of its own again with another payload": {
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
  "a renamed step keeps its key in a retry by a client without the migration": {
    steps: [{ id: "S0", undo: true }, { id: "S1" }, { id: "S2" }],
    faults: [{ step: "S2" }],
    acts: [{ act: "deploy", change: "rename", of: "S1" }, { act: "retry" }]
  },
  "a completed task of a child in memory is undone once if its repetition is interrupted": interruptedRepeat({}),
  "so is a completed branch": interruptedRepeat({ kind: "split" }),
  "so is a completed item": interruptedRepeat({ kind: "forEach" }),
  "a hedge whose loser cannot be refunded fails, and names the payment": {
    steps: [{ id: "S0", kind: "split", undo: true, unfinished: true, guard: "hedge", joinPays: true }],
    rollback: "never",
    faults: [{ step: "S0", refund: true }],
    acts: [{ act: "retry" }]
  },
  "a call of `work` ends while a child in memory waits for its cancelled durable child": {
    steps: [
      { id: "S0", child: { steps: [{ id: "S0a" }, { id: "S0b" }] } },
      { id: "S1", kind: "forEach", concurrency: 2 },
      { id: "S2" },
      { id: "S3", child: { steps: [{ id: "S3a", child: { steps: [{ id: "S3ab", kind: "poll" }] } }], inMemory: true } }
    ],
    work: 10_000,
    events: [{ act: "halt", step: "S0b", after: 8000 }]
  },
  "a reminder that a deploy moves behind a compensation is not sent again": {
    steps: [{ id: "S0", kind: "wait", remind: true }],
    events: [{ act: "deploy", change: "undo", of: "S0", step: "S0", on: "pay" }]
  },
  "a run does not wake for a deadline that its wait no longer has": {
    steps: [{ id: "S0", kind: "wait", remind: true }],
    events: [{ act: "deploy", change: "undo", of: "S0", step: "start", after: 100 }]
  },
  "a child in memory with another payload blocks its durable parent": {
    steps: [
      {
        id: "S1",
        child: { inMemory: true, steps: [{ id: "S1a", undo: true, receipt: true }, { id: "S1b" }] },
        retry: "long"
      }
    ],
    faults: [{ step: "S1b", how: "after" }]
  },
  "a child with another payload warns of the reminder of a step that was undone": {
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
  "a child with another payload warns in a run without a journal": {
    steps: [{ id: "S1", child: { steps: [{ id: "S1a", undo: true, receipt: true }, { id: "S1b" }] }, retry: "long" }],
    noJournal: true,
    faults: [{ step: "S1b", how: "after" }]
  },
  "unfinished work of a removed state is not undone by the state to which its run has moved": {
    steps: [
      { id: "S0", kind: "poll", undo: true, unfinished: true },
      { id: "S1", undo: true, unfinished: true }
    ],
    events: [
      { act: "halt", step: "S0", nth: 2 },
      { act: "deploy", change: "remove", of: "S0", hard: true, step: "S0", nth: 2 }
    ]
  },
  "a signal that was put back keeps its key after a retry": {
    steps: [{ id: "S0", undo: true }, { id: "S1", kind: "wait", catch: "next" }, { id: "S3" }],
    faults: [{ step: "S1", how: "after" }, { step: "S3" }],
    acts: [{ act: "retry" }]
  },
  "two workers leave a run blocked that a migration would end with unfinished work": {
    steps: [{ id: "S0" }, { id: "S1", undo: true, unfinished: true, retry: "long" }],
    twoWorkers: true,
    faults: [{ step: "S1" }],
    events: [{ act: "deploy", change: "remove", of: "S1", step: "S1" }]
  },
  "items in memory keep their keys when their work changes them": {
    steps: [{ id: "S1", kind: "forEach", retry: "long", mutates: true }],
    noJournal: true,
    faults: [{ step: "S1", how: "after" }]
  },
  "a run that is moved into a wait does not wake for the timer of its old state": {
    steps: [
      { id: "S0", remind: true },
      { id: "S1", kind: "wait" }
    ],
    grace: 0,
    events: [{ act: "deploy", change: "remove", of: "S0", step: "S0" }]
  },
  "a run that is moved out of its wait warns of the approval that it drops": {
    steps: [{ id: "S0", kind: "wait" }, { id: "S1" }],
    orders: 3,
    events: [{ act: "deploy", change: "remove", of: "S0", step: "S0" }]
  },
  "a debit that was committed in a crash is undone, although a deploy has added `unfinished`": {
    steps: [{ id: "S0", kind: "once", undo: true, retry: "long" }],
    faults: [{ step: "S0" }],
    events: [
      { act: "deploy", change: "unfinished", of: "S0", hard: true, step: "S0", on: "pay" },
      { act: "cancel", step: "start", after: 8000 }
    ]
  },
  "it is undone once if the cancellation comes while its step restarts": {
    steps: [{ id: "S0", kind: "once", undo: true }, { id: "S1" }],
    lag: 40,
    events: [
      { act: "deploy", change: "unfinished", of: "S0", hard: true, step: "S0", on: "pay" },
      { act: "cancel", step: "start", after: 1400 }
    ]
  },
  "a run that has timed out before a date waits for it after a retry": {
    steps: [{ id: "S0" }, { id: "S1", date: true }],
    runTimeout: 30_000,
    acts: [{ act: "retry" }]
  },
  "a failed refund of a late success is retried after `unfinished`": {
    steps: [{ id: "S1", undo: true, unfinished: true, async: true, timeout: "all" }],
    faults: [
      { step: "S1", how: "slow" },
      { step: "S1", refund: true }
    ],
    acts: [{ act: "retry" }]
  },
  "a branch that has completed before a crash is not undone as unfinished": {
    steps: [{ id: "S1", kind: "split", undo: true, unfinished: true, async: true, join: "any" }],
    faults: [{ step: "S1", how: "late" }],
    events: [{ act: "deploy", of: "S1", hard: true, step: "S1", after: 3000 }]
  },
  "a late success of the old version is undone once by the new one": {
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
  "a hedge whose starts both fail names both payments that the option `rollback` keeps": {
    steps: [{ id: "S0", undo: true, unfinished: true, guard: "hedge" }],
    rollback: "unlessTyped",
    faults: [{ step: "S0", how: "after", times: 2 }]
  },
  "a retry after a hedge whose starts both have failed leaves one payment": {
    steps: [{ id: "S0", undo: true, unfinished: true, guard: "hedge" }],
    rollback: "unlessTyped",
    faults: [{ step: "S0", how: "after", times: 2 }],
    acts: [{ act: "retry" }]
  },
  "a retry repeats the failed refund of a hedge's winner, which `unfinished` has refunded since": {
    steps: [{ id: "S0", undo: true, unfinished: true, guard: "hedge" }],
    faults: [{ step: "S0", refund: true, times: 2 }],
    acts: [{ act: "retry" }]
  },
  "the payment of a failed handler is undone if its request is dropped, and the deadline ends the wait": {
    steps: [{ id: "S0", kind: "wait", undo: true, unfinished: true, retry: "long", deadline: true, request: "drop" }],
    faults: [{ step: "S0", how: "after" }]
  },
  "a retry does not pay a failed item of `allSettled` again after a deploy has changed its row": {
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
  "a rewind whose answer is lost counts as the choice of its operator": {
    steps: [{ id: "S1", kind: "split", join: "allSettled", journal: true }],
    faults: [{ step: "S1" }],
    events: [{ act: "deploy", of: "S0", step: "S1", on: "written", nth: 4 }],
    acts: [{ act: "retryVisit", local: true }]
  },
  "so does a fork that ends before its operator gives up": {
    steps: [{ id: "S0", undo: true, unfinished: true }, { id: "S1" }],
    orders: 3,
    limit: 1,
    events: [
      { act: "deploy", of: "S1", step: "S1", on: "written", nth: 4 },
      { act: "cancel", step: "start" }
    ],
    acts: [{ act: "fork", local: true }]
  },
  "an unnamed item of a child in memory keeps its key if its properties come in another order": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", kind: "forEach", source: "table" }], inMemory: true } }],
    keyOrder: true,
    events: [{ act: "kill", step: "S0a", on: "answer" }]
  },
  "an item of a child in memory is not paid again after a deploy has named it": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", kind: "forEach", source: "table" }], inMemory: true } }],
    events: [{ act: "deploy", change: "name", of: "S0a", hard: true, step: "S0a", on: "answer" }]
  },
  "an item of a child in memory does not pay again by a child of its own if its row has changed": {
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
  "a signal to a run that is on its way back to its queue starts only one search": {
    steps: [{ id: "S0", kind: "once", back: "S0" }],
    lag: 5,
    orders: 3,
    limit: "rate",
    events: [{ act: "tip", order: 2, step: "S0", on: "written", nth: 2 }]
  },
  "a retry does not use the refunded key of a child in memory whose visit an operator has repeated": {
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
  "a retry does not use the refunded key of a child in memory whose visit an operator has left": {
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
  "a retry keeps the key that a task has got by `visit`": {
    steps: [{ id: "S0", undo: true }, { id: "S1", retry: "long" }, { id: "S2" }],
    faults: [{ step: "S1" }, { step: "S2" }],
    events: [{ act: "retryVisit", step: "S1", after: 2000 }],
    acts: [{ act: "retry" }]
  },
  "a retry keeps the keys that a durable child has got by `visit`": {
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
  "a retry keeps the key that a branch has got by `from`": {
    steps: [{ id: "S0", undo: true }, { id: "S1", kind: "split", each: "long" }, { id: "S2" }],
    faults: [{ step: "S1", part: 1, times: 4 }, { step: "S2" }],
    rollback: "unlessTyped",
    events: [{ act: "cancel", step: "S2" }],
    acts: [{ act: "retryFrom", stillDown: true }, { act: "retry" }]
  },
  "a retry converts the payload of a visit that an operator has repeated before its run was migrated": {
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
  "a retry after a migration converts the payload of a task that an operator has repeated": {
    steps: [
      { id: "S0", undo: true },
      { id: "S1", retry: "long" }
    ],
    faults: [{ step: "S1", times: 99 }],
    events: [{ act: "retryVisit", step: "S1", after: 2000 }],
    acts: [{ act: "deploy", change: "rowField", of: "S1" }, { act: "retry" }]
  },
  "a retry repeats the last child of a guard, also if the run was parked after the first one had failed": {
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
  "a migration ends no run in silence whose `once` has committed": {
    steps: [{ id: "S0" }, { id: "S1", kind: "once", undo: true }],
    events: [{ act: "deploy", change: "remove", of: "S1", hard: true, step: "S1", on: "pay" }]
  },
  "a migration to a wait loses no step that `once` has committed": {
    steps: [{ id: "S0" }, { id: "S1", kind: "once", undo: true }, { id: "S2", kind: "wait" }],
    events: [{ act: "deploy", change: "remove", of: "S1", hard: true, step: "S1", on: "pay" }]
  },
  "a migration ends no run whose child still works": {
    steps: [{ id: "S0" }, { id: "S1", child: { steps: [{ id: "S1a", kind: "poll" }] } }],
    twoWorkers: true,
    orders: 2,
    limit: 1,
    events: [{ act: "deploy", change: "remove", of: "S1", step: "S0" }]
  }
}

it.each(Object.entries(lives))("%s", async (_, life) => {
  const { violation } = await withStorages((storages) => play(life, storages))
  expect(violation).toBeUndefined()
})

it("a caught timeout does not start again if the run parks while it undoes the children that were spared", async () => {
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

it("a change that waits for a batch of events is not written after its process has lost the run", async () => {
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

it("unfinished work is not left behind by a state that a migration has put in its place", async () => {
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
] as const)("a parent with %o fails if its child in memory could not refund", async (step) => {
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
})

it("a retry does not take the child of a doubted item for one that has begun", async () => {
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

it.each<Life>([
  { steps: [{ id: "S2", kind: "forEach", timeout: "attempt", journal: true }], faults: [{ step: "S2", how: "late" }] },
  {
    steps: [{ id: "S0", kind: "forEach", undo: true }],
    rollback: "unlessTyped",
    faults: [{ step: "S0", part: 2, how: "after" }]
  },
  { steps: [{ id: "S0", kind: "forEach", journal: true }], faults: [{ step: "S0", part: 2, times: 2 }] }
])("each retry emits the events of the stored branches again: %j", async (life) => {
  const acts = [{ act: "retry" }, { act: "retry" }] as const
  const { violation } = await withStorages((storages) => play({ ...life, acts, stream: true }, storages))
  expect(violation).toBeUndefined()
})

it.each<[string, Life]>([
  [
    "a child is compared with those of all earlier visits that resemble its call",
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
    "the events of a `once` are kept if a migration gives its result another target",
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
])("%s", async (_, life) => {
  const { violation } = await withStorages((storages) => play(life, storages))
  expect(violation).toBeUndefined()
})
