/** Scenarios that meet a limit which the manual states. */
import { expect, it } from "vitest"
import type { Life } from "../life/Life.ts"
import { itHoldsWithoutLimits, limitsOf } from "./holds.ts"

it.each<[string, Life]>([
  [
    "an undo by hand, for work that was not stored before a deploy",
    {
      steps: [{ id: "S0", kind: "forEach", name: true, sharedRate: true }, { id: "S1" }],
      events: [
        { act: "deploy", change: "undo", of: "S0", hard: true, step: "S1" },
        { act: "cancel", step: "S1" }
      ],
      retriesAtEnd: true
    }
  ],
  [
    // The child's rollback fails, so no retry of its blocked parent can succeed.
    "an undo by hand, for work that was not stored before a deploy",
    {
      steps: [
        {
          id: "S0",
          kind: "forEach",
          child: { steps: [{ id: "S0a", kind: "split" }, { id: "S0b" }] },
          join: "allSettled",
          name: true,
          until: "second"
        }
      ],
      faults: [{ step: "S0", part: 2 }],
      events: [{ act: "deploy", change: "undo", of: "S0a", hard: true, step: "S0b" }],
      retriesAtEnd: true
    }
  ],
  [
    // The parent's timeout cancels a blocked grandchild, which the new code has not continued.
    "an undo by hand, for a branch that a deploy has added",
    {
      steps: [
        {
          id: "S2",
          child: {
            steps: [{ id: "S2a", child: { steps: [{ id: "S2aa", kind: "split", undo: true }] } }]
          },
          timeout: "attempt",
          catch: "next"
        }
      ],
      faults: [{ step: "S2aa" }],
      events: [{ act: "deploy", change: "moreBranches", of: "S2aa", step: "S2" }],
      retriesAtEnd: true
    }
  ],
  [
    "a slow charge reached the bank after its refund, with a warning",
    {
      steps: [{ id: "S1", undo: true, back: "S0", async: true, undoGrace: "none", sharedRate: true }],
      work: 10000,
      slots: 1,
      orders: 3,
      faults: [{ step: "S1", how: "late" }],
      events: [{ act: "cancel", step: "S1" }],
      retriesAtEnd: true
    }
  ],
  [
    "an undo by hand, for an invalid result",
    {
      steps: [{ id: "S2", undo: true, receipt: true, refused: true }, { id: "S3" }],
      orders: 2,
      events: [{ act: "cancel", step: "S3" }],
      acts: [
        { act: "deploy", change: "iban", of: "S1" },
        { act: "retry", order: 1 }
      ],
      retriesAtEnd: true
    }
  ],
  [
    "stored branches that a migration's new state cannot read",
    {
      unchecked: true,
      steps: [
        { id: "S1", kind: "split", child: { steps: [{ id: "S1a", undo: true }] }, approval: true },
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
      steps: [{ id: "S2", child: { steps: [{ id: "S2a", kind: "split", undo: true, concurrency: 1 }] } }],
      faults: [{ step: "S2a", how: "slow" }],
      events: [
        { act: "stop", step: "S2a" },
        { act: "halt", step: "S2a", after: 50 }
      ]
    }
  ],
  [
    "a catch that fails has given its children up",
    {
      retriesAtEnd: true,
      steps: [
        {
          id: "S0",
          kind: "split",
          child: { steps: [{ id: "S0a", undo: true }, { id: "S0z" }] },
          join: "any"
        }
      ],
      faults: [{ step: "S0", refund: true, times: 99 }],
      events: [{ step: "S0z", act: "halt" }]
    }
  ],
  [
    "a call slips through just after a 429",
    {
      steps: [{ id: "S0", kind: "forEach", undo: true, fallback: true, name: true, sharedRate: true }],
      faults: [{ step: "S0" }],
      events: [
        { act: "slowWrite", down: 12000, step: "", on: "write" },
        { act: "lock", down: 3000, step: "S0" }
      ],
      retriesAtEnd: true,
      backsOff: true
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
    // The runs time out while they are in memory without a slot.
    "a rollback between the calls of a guarded poll",
    {
      slots: 1,
      orders: 3,
      steps: [{ id: "S2", kind: "poll", undo: true, guard: "delay" }],
      runTimeout: 3000,
      retriesAtEnd: true
    }
  ]
])("recognises a stated limit: %s", async (limit, life) => expect(await limitsOf(life)).toEqual([limit]))

itHoldsWithoutLimits({
  "a signal that a migration removes is listed, even if the process dies before its warning": {
    unchecked: true,
    steps: [{ id: "S1", kind: "wait" }, { id: "S2" }, { id: "S3", back: "S2" }],
    events: [
      { act: "deploy", change: "remove", of: "S1", hard: true, step: "S1", on: "written", nth: 2 },
      { act: "kill", step: "S2", on: "written", nth: 2 }
    ],
    stream: true
  },
  "a late join repeats no undone branch after a crash during its refund": {
    retriesAtEnd: true,
    grace: 100,
    work: 10000,
    steps: [{ id: "S0", kind: "split", undo: true, join: "within" }],
    events: [
      { step: "S0", act: "stop", down: 100000 },
      { act: "kill", step: "S0", on: "refund" }
    ]
  },
  "a step of `Durable.once` is refunded if a deploy outdates its exit's payload during a pause after a crash": {
    unchecked: true,
    steps: [{ id: "S2" }, { id: "S3", kind: "once", undo: true }],
    events: [
      { act: "kill", down: 10000, step: "S3", on: "write" },
      { act: "deploy", change: "rowField", of: "S3", step: "S3", after: 20000 },
      { act: "pause", step: "S2", after: 3000 }
    ]
  }
})
