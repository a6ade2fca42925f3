/** Scenarios that meet a limit which the manual states. */
import { expect, it } from "vitest"
import type { Life } from "../life/Life.ts"
import { itHoldsOnceSettled, limitsOf } from "./holds.ts"

it.each<[string, Life]>([
  [
    "a retry cannot repeat a child that was cut off, with a warning",
    {
      steps: [
        {
          id: "S1",
          child: {
            steps: [
              {
                id: "S1b",
                child: {
                  steps: [
                    { id: "S1ba", kind: "poll" },
                    { id: "S1bb", kind: "poll", undo: true, final: true, byKey: true }
                  ]
                }
              }
            ]
          },
          timeout: "attempt",
          catch: "next"
        }
      ],
      faults: [{ step: "S1b", refund: true }],
      forward: "retry",
      durable: "later"
    }
  ],
  [
    // From seed 7947044512. Here the child ends, so the payment under the old key is refunded.
    "renamed items of an in-memory child",
    {
      steps: [
        { id: "S1", child: { steps: [{ id: "S1a", kind: "forEach", undo: true, unfinished: true }], inMemory: true } }
      ],
      events: [{ act: "deploy", change: "name", of: "S1a", hard: true, step: "S1a", on: "pay" }]
    }
  ],
  [
    "renamed items of an in-memory child",
    {
      steps: [
        {
          id: "S0",
          kind: "forEach",
          child: { steps: [{ id: "S0a", kind: "forEach", undo: true, byKey: true }], inMemory: true }
        }
      ],
      work: 2000,
      faults: [{ step: "S0", how: "late", times: 99 }],
      events: [{ act: "deploy", change: "name", of: "S0a", step: "S0a" }]
    }
  ],
  [
    "a deploy changed the unnamed items of a restarted in-memory child",
    {
      steps: [{ id: "S1", child: { steps: [{ id: "S1a", kind: "forEach", undo: true }], inMemory: true } }],
      events: [{ act: "deploy", change: "rowField", of: "S0", hard: true, step: "S1", on: "pay" }]
    }
  ],
  [
    "a deploy changed the unnamed items of a restarted in-memory child",
    {
      steps: [{ id: "S1", child: { steps: [{ id: "S1a", kind: "forEach" }], inMemory: true } }],
      events: [{ act: "deploy", change: "rowField", of: "S0", hard: true, step: "S1", on: "pay" }]
    }
  ],
  [
    "a retried child sends a reminder again after a deploy changed its duration",
    {
      steps: [
        {
          id: "S0",
          child: { steps: [{ id: "S0b", child: { steps: [{ id: "S0ba" }] }, remind: true }] },
          retry: "long",
          timeout: "attempt"
        }
      ],
      faults: [{ step: "S0b", times: 99 }],
      events: [{ act: "deploy", change: "laterTimer", of: "S0b", step: "S0b" }],
      forward: "cancel"
    }
  ],
  [
    "a shutdown in a hedged call",
    {
      steps: [{ id: "S0", kind: "split", child: { steps: [{ id: "S0a" }] }, guard: "hedge", concurrency: 2 }],
      lag: 40,
      faults: [{ step: "S0", how: "after", times: 99 }],
      events: [{ act: "stop", step: "S0", nth: 3 }],
      grace: 100
    }
  ],
  [
    "an undo by hand, for work that was not stored before a deploy",
    {
      steps: [{ id: "S0", kind: "forEach", name: true, sharedRate: true }, { id: "S1" }],
      events: [
        { act: "deploy", change: "undo", of: "S0", hard: true, step: "S1" },
        { act: "cancel", step: "S1" }
      ],
      forward: "retry"
    }
  ],
  [
    // From seed 8152776631. The child's rollback fails, so no retry of its blocked parent can succeed.
    "an undo by hand, for work that was not stored before a deploy",
    {
      steps: [
        {
          id: "S0",
          kind: "forEach",
          child: { steps: [{ id: "S0a", kind: "split" }] },
          join: "allSettled",
          name: true,
          until: "second"
        }
      ],
      events: [{ act: "deploy", change: "undo", of: "S0a", hard: true, step: "S0a" }],
      forward: "retry"
    }
  ],
  [
    // From seed 7855563999. The parent's timeout cancels a blocked grandchild, which the new code has not continued.
    "an undo by hand, for a branch that a deploy has added",
    {
      steps: [
        {
          id: "S2",
          child: {
            steps: [{ id: "S2a", child: { steps: [{ id: "S2aa", kind: "split", undo: true, unfinished: true }] } }]
          },
          retry: "short",
          timeout: "attempt"
        }
      ],
      faults: [{ step: "S2aa" }],
      events: [{ act: "deploy", change: "moreBranches", of: "S2aa", step: "S2" }],
      forward: "retry"
    }
  ],
  [
    "an undo by hand, for a Promise that outlived its process",
    {
      steps: [{ id: "S0", undo: true, async: true }],
      lag: 40,
      work: 10000,
      runTimeout: 3000,
      faults: [{ step: "S0", how: "late" }],
      forward: "cancel"
    }
  ],
  [
    "an undo by hand, for a Promise that outlived its process",
    {
      steps: [{ id: "S0", child: { steps: [{ id: "S0b", undo: true, async: true, catch: "refuse" }] } }],
      work: 10000,
      faults: [{ step: "S0b", how: "late" }, { step: "S0b" }],
      forward: "retry"
    }
  ],
  [
    "a slow charge reached the bank after its refund, with a warning",
    {
      steps: [{ id: "S1", undo: true, back: "S0", async: true, byKey: true, sharedRate: true }],
      work: 10000,
      slots: 1,
      orders: 3,
      faults: [{ step: "S1", how: "late" }],
      events: [{ act: "cancel", step: "S1" }],
      forward: "retry",
      durable: "later"
    }
  ],
  [
    // From seed 7770888206. A catch lets the run finish, so the charge is in the `toUndo` of a run that is done.
    "a slow charge reached the bank after its refund, with a warning",
    {
      steps: [
        { id: "S0" },
        {
          id: "S1",
          kind: "forEach",
          undo: true,
          unfinished: true,
          async: true,
          retry: "short",
          guard: "hedge",
          catch: "next",
          sharedRate: true
        }
      ],
      work: 2000,
      orders: 3,
      faults: [
        { step: "S1", how: "late" },
        { step: "S1", times: 99 }
      ]
    }
  ],
  [
    "an undo by hand, for an invalid result",
    {
      steps: [{ id: "S2", undo: true, refused: true }, { id: "S3" }],
      orders: 2,
      events: [{ act: "cancel", step: "S3" }],
      acts: [
        { act: "deploy", change: "iban", of: "S1" },
        { act: "retry", order: 1 }
      ],
      forward: "retry"
    }
  ],
  [
    "an undo by hand, for a request that outlived its parent's rollback",
    {
      undoTimeout: true,
      forward: "retry",
      durable: true,
      steps: [
        {
          id: "S0",
          child: { steps: [{ id: "S0a", undo: true, byKey: true, async: true }] },
          kind: "split",
          join: "within"
        }
      ],
      faults: [{ step: "S0a", how: "slow", times: 3 }]
    }
  ],
  // On 0.5.0, this one calls the children again and again, for as long as the bank fails.
  [
    "a shutdown in a hedged call",
    {
      steps: [
        {
          id: "S0",
          kind: "split",
          child: {
            steps: [{ id: "S0a", kind: "poll", undo: true, undoFirst: true, retry: "long", remind: true, byKey: true }]
          },
          guard: "hedge",
          concurrency: 2
        }
      ],
      lag: 40,
      work: 10000,
      faults: [{ step: "S0", how: "after", times: 40 }],
      events: [{ act: "stop", step: "S0", nth: 3, after: 50 }],
      grace: 100
    }
  ],
  [
    "an undo by hand, for a compensation that a deploy removed",
    {
      steps: [
        { id: "S0", child: { steps: [{ id: "S0b", child: { steps: [{ id: "S0ba", undo: true }] } }], inMemory: true } },
        { id: "S1" }
      ],
      grace: 0,
      events: [{ act: "deploy", change: "remove", of: "S0", step: "S0" }]
    }
  ],
  [
    "stored branches that a migration's new state cannot read",
    {
      steps: [
        { id: "S1", kind: "split", child: { steps: [{ id: "S1a", undo: true, unfinished: true }] }, approval: true },
        { id: "S2", kind: "forEach", undo: true }
      ],
      work: 10000,
      approve: "early",
      events: [{ act: "deploy", change: "remove", of: "S1", step: "S1" }]
    }
  ],
  [
    "a child finishes its step during a shutdown",
    {
      steps: [
        {
          id: "S2",
          child: { steps: [{ id: "S2a", kind: "split", undo: true, unfinished: true, joinPays: true, each: "long" }] }
        }
      ],
      orders: 2,
      startAt: true,
      limit: "rate",
      slots: 1,
      faults: [{ step: "S2a", times: 2 }, { step: "S2" }],
      events: [
        { act: "deploy", of: "S2a", step: "S2a" },
        { act: "halt", step: "S2", on: "refund", nth: 2 }
      ]
    }
  ],
  [
    "a crash before the warning about a dropped signal",
    {
      steps: [{ id: "S1", kind: "wait" }, { id: "S2" }, { id: "S3", back: "S2" }],
      events: [
        { act: "deploy", change: "remove", of: "S1", hard: true, step: "S1", on: "written", nth: 2 },
        { act: "kill", step: "S2", on: "written", nth: 2 }
      ],
      stream: true
    }
  ],
  [
    "a retry restarts work that a signal had ended",
    {
      forward: "retry",
      durable: true,
      steps: [
        {
          id: "S0",
          kind: "split",
          child: { steps: [{ id: "S0a", undo: true, byKey: true }, { id: "S0z" }] },
          join: "any"
        }
      ],
      faults: [{ step: "S0", refund: true, times: 99 }],
      events: [{ step: "S0z", act: "halt" }]
    }
  ],
  [
    "a retry restarts work that a signal had ended",
    {
      forward: "retry",
      durable: true,
      work: 2000,
      steps: [
        {
          id: "S0",
          kind: "split",
          child: { steps: [{ id: "S0a", undo: true, undoRetry: "long" }, { id: "S0z" }] },
          join: "allSettled",
          until: "second"
        }
      ],
      faults: [{ step: "S0", refund: true, times: 99 }],
      events: [{ act: "halt", step: "S0z", after: 50 }]
    }
  ],
  [
    "a call slips through just after a 429",
    {
      steps: [{ id: "S0", kind: "forEach", undo: true, fallback: true, name: true, byKey: true, sharedRate: true }],
      faults: [{ step: "S0" }],
      events: [
        { act: "slowWrite", down: 12000, step: "", on: "write" },
        { act: "lock", down: 12000, step: "S0" }
      ],
      forward: "retry",
      durable: "later",
      backsOff: true
    }
  ],
  [
    "a call slips through just after a 429",
    {
      steps: [{ id: "S1" }, { id: "S2", undo: true, undoFirst: true, byKey: true, sharedRate: true }],
      lag: 40,
      orders: 3,
      faults: [{ step: "S2" }, { step: "S2", refund: true }],
      events: [{ act: "outage", step: "burst", on: "answer", nth: 7 }],
      backsOff: true,
      bursts: [
        { act: "Bye", request: true },
        { act: "Answer" },
        { act: "Answer" },
        { act: "Bye" },
        { act: "Answer" },
        { act: "Bye" },
        { act: "Answer" }
      ]
    }
  ],
  [
    "a signal between the calls of a guarded poll",
    {
      steps: [{ id: "S0" }, { id: "S1", kind: "poll", guard: "delay" }],
      orders: 3,
      slots: 1,
      events: [{ act: "tip", step: "S1" }]
    }
  ],
  [
    // From seed 7749131952. The runs time out while they are in memory without a slot.
    "a rollback between the calls of a guarded poll",
    {
      slots: 1,
      orders: 3,
      steps: [{ id: "S2", kind: "poll", undo: true, guard: "delay", byKey: true }],
      runTimeout: 3000,
      forward: "retry",
      durable: "later"
    }
  ],
  [
    "a former owner created a child after the rollback, with a warning",
    {
      steps: [{ id: "S0", child: { steps: [{ id: "S0a", undo: true }, { id: "S0b" }, { id: "S0z" }] } }],
      runTimeout: 3000,
      faults: [{ step: "S0b" }],
      events: [
        { act: "cutOff", step: "S0", on: "written" },
        { act: "slowWrite", down: 45000, step: "S0", on: "write", nth: 4 }
      ],
      forward: "retry",
      durable: "later"
    }
  ]
])("recognises a stated limit: %s", async (limit, life) => expect(await limitsOf(life)).toEqual([limit]))

itHoldsOnceSettled({
  "a late join repeats no undone branch after a crash during its refund": {
    forward: "retry",
    durable: true,
    grace: 100,
    work: 10000,
    steps: [{ id: "S0", kind: "split", undo: true, byKey: true, join: "within" }],
    events: [
      { step: "S0", act: "stop", down: 100000 },
      { act: "kill", step: "S0", on: "refund" }
    ]
  },
  "a step of `Durable.once` is refunded if a deploy outdates its exit's payload during a pause after a crash": {
    steps: [{ id: "S2" }, { id: "S3", kind: "once", undo: true }],
    events: [
      { act: "kill", down: 10000, step: "S3", on: "write" },
      { act: "deploy", change: "rowField", of: "S3", step: "S3", after: 20000 },
      { act: "pause", step: "S2", after: 3000 }
    ]
  }
})
