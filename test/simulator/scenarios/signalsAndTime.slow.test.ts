/** Scenarios about signals, queues and timers. */
import { itHolds, itHoldsWithPayments } from "./holds.ts"

itHolds({
  "a deadline ends a join that waits for a failed branch's undo after a crash": {
    steps: [
      {
        giveUp: "refuse",
        id: "S0",
        kind: "split",
        undo: true,
        child: { steps: [{ id: "S0a", undo: true }, { id: "S0z" }] },
        mixed: true,
        join: "allSettled"
      }
    ],
    faults: [{ step: "S0", part: 2, times: 99 }],
    events: [{ step: "S0z", act: "kill" }]
  },
  "a timer's date that was never stored may come after the run's timeout": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", overall: "refuse", overallDate: true }], expires: true } }],
    faults: [{ step: "S0", times: 99 }],
    events: [{ act: "cutOff", step: "S0a" }]
  },
  "a deadline ends a state that has timed out, if an outage keeps its catch from starting": {
    steps: [{ id: "S0", timeout: "all", catch: "next", giveUp: "refuse" }],
    faults: [{ step: "S0", how: "late" }],
    events: [{ act: "outage", down: 100000, step: "S0" }],
    phases: 40000
  },
  "a step that was undone leaves the history with its records, if the run keeps few visits": {
    steps: [{ id: "S1", undo: true, catch: "next" }, { id: "S2" }, { id: "S3", date: true }],
    keepVisits: true,
    faults: [{ step: "S1", how: "after" }]
  },
  "the sender of a request waits while a slow worker holds the blocked run": {
    steps: [{ id: "S0" }, { id: "S1" }, { id: "S2", undo: true, catch: "next" }],
    tipReply: true,
    faults: [{ step: "tip", by: "tip" }, { step: "S2", refund: true, how: "after", times: 2 }, { step: "S2" }],
    events: [
      { act: "cancel", step: "S2", on: "write", nth: 4, after: 3000 },
      { act: "kill", step: "S0", on: "pay" },
      { act: "tip", step: "S2", after: 500 },
      { act: "overload", down: 12000, step: "S2", on: "refund" },
      { act: "kill", step: "S0" },
      { act: "kill", step: "S2", on: "refund" }
    ]
  },
  "a run stays blocked past its state's deadline if an undo has failed as well as a reminder": {
    steps: [{ id: "S0", kind: "split", undo: true, join: "allSettled", remind: true, giveUp: "refuse" }],
    faults: [{ step: "S0", refund: true, times: 99 }, { step: "S0" }, { step: "S0", by: "reminder" }]
  },
  "the simulator does not judge the deadline of a run that a left-over signal has only just started": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0a" }, { id: "S0b", child: { steps: [{ id: "S0ba" }] } }] } }],
    lag: 40,
    work: 2000,
    events: [
      { act: "overload", down: 45000, step: "", on: "write" },
      { act: "lock", down: 3000, step: "", on: "write" }
    ],
    letters: "alone",
    retriesAtEnd: true
  },
  "no signal overtakes those that arrived while their run was being claimed": {
    steps: [{ id: "S2" }],
    lag: 5,
    startAt: true,
    events: [{ act: "deploy", step: "burst" }],
    slowReads: 7,
    retriesAtEnd: true,
    bursts: [
      { act: "Say", after: 20000 },
      { act: "Say" },
      { act: "Answer" },
      { act: "Bye" },
      { act: "Say" },
      { act: "Answer" },
      { act: "Say" },
      { act: "Bye" },
      { act: "Answer", local: true, after: 20000 },
      { act: "Bye" },
      { act: "Answer" },
      { act: "Say" },
      { act: "Bye" }
    ]
  },
  "a run starts if it gets its turn while another worker is publishing the rate limit": {
    steps: [{ id: "S3", undo: true }],
    twoWorkers: true,
    orders: 2,
    limit: "rate",
    slots: 1,
    events: [{ act: "cancel", step: "start" }],
    slowReads: 7
  },
  "the simulator does not report a run as stuck while its slow requests keep timing out for minutes": {
    steps: [
      {
        id: "S0",
        kind: "split",
        each: "long",
        retry: "long",
        eachTimeout: "attempt"
      }
    ],
    faults: [{ step: "S0", how: "late", times: 99 }],
    noJournal: true
  },
  "a scheduled job need not run the ticks from before it was first stored in the journal": {
    steps: [{ id: "S2", child: { steps: [{ id: "S2a" }] } }],
    job: {},
    events: [{ act: "deploy", of: "S2", down: 10000, step: "start" }],
    slowReads: 3
  },
  "a resent signal is handled only once, even after `keep.visits` has deleted the step that handled it": {
    steps: [
      { id: "S0", back: "S0" },
      { id: "S1", date: true }
    ],
    keepVisits: true,
    events: [{ act: "tip", again: 40000, step: "S0" }]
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
  "a signal whose handler failed keeps its idempotency key when the run is retried": {
    steps: [{ id: "S0", undo: true }, { id: "S1", kind: "wait", request: "keep" }, { id: "S3" }],
    faults: [{ step: "S1", how: "after" }],
    acts: [{ act: "retry" }]
  },
  "a failed signal handler's payment is undone if its request is dropped and the wait times out": {
    steps: [{ id: "S0", kind: "wait", undo: true, retry: "long", deadline: true, request: "drop" }],
    faults: [{ step: "S0", how: "after" }]
  },
  "a signal sent to a run that is returning to its queue does not make the worker poll endlessly": {
    steps: [{ id: "S0", kind: "once", back: "S0" }],
    lag: 5,
    orders: 3,
    limit: "rate",
    events: [{ act: "tip", order: 2, step: "S0", on: "written", nth: 2 }]
  }
})

itHoldsWithPayments({
  "the simulator does not report a run as stuck while a `Durable.once` step fails through nested retries": {
    steps: [
      { id: "S0" },
      {
        id: "S1",
        child: {
          steps: [
            {
              id: "S1a",
              child: { steps: [{ id: "S1aa", kind: "once", retry: "long", guard: "again" }] },
              guard: "again"
            }
          ]
        }
      }
    ],
    faults: [{ step: "S1a", times: 99 }]
  }
})

itHolds({
  "a deadline ends a race whose losers are being refunded": {
    steps: [{ giveUp: "refuse", id: "S0", undo: true, kind: "forEach", join: "any" }],
    phases: 500
  }
})
