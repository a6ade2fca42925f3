/** Scenarios about child workflows. */
import { expect, it } from "vitest"
import type { Life } from "../life/Life.ts"
import { simulate } from "../play.ts"
import { withStorages } from "../world/storages.ts"
import { itHolds, itHoldsWithoutLimits, itHoldsWithPayments } from "./holds.ts"

itHoldsWithPayments({
  "a child whose first state is final continues after a restart, ahead of a later signal to its parent": {
    slots: 1,
    orders: 2,
    grace: 0,
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", kind: "poll", final: true }] } }],
    events: [
      { act: "stop", step: "S0a" },
      { act: "halt", step: "S0a", after: 50 }
    ]
  },
  "a blocked child that has timed out is refunded if its parent was cancelled while no worker ran": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", undo: true, remind: true, refused: true }], expires: true } }],
    limit: 1,
    events: [
      { act: "deploy", change: "fewerTimers", of: "S0a", down: 100_000, step: "S0a" },
      { act: "cancel", step: "S0", after: 60_200 }
    ]
  },
  "a parent that is paused during a shutdown keeps the children that ended in time": {
    grace: 0,
    steps: [
      {
        id: "S0",
        kind: "split",
        child: { steps: [{ id: "S0a", undo: true }, { id: "S0z" }] },
        mixed: true,
        timeout: "all",
        join: "allSettled",
        catch: "next"
      }
    ],
    faults: [{ step: "S0", part: 2 }],
    events: [
      { step: "S0z", act: "stop" },
      { step: "S0z", act: "pause" },
      { act: "slowWrite", step: "S0z", nth: 2 }
    ]
  },
  "a run may stay blocked if every child polls for longer than its branch's timeout": {
    steps: [
      {
        eachTimeout: "date",
        id: "S1",
        kind: "forEach",
        child: { steps: [{ id: "S1a", kind: "poll", undo: true }] },
        concurrency: 1,
        name: true
      }
    ],
    retriesAtEnd: true
  },
  "a child whose rollback was cut short along with its parent does not count as a cleanly cancelled branch": {
    steps: [
      {
        id: "S0",
        kind: "split",
        child: { steps: [{ id: "S0a", undo: true, guard: "hedge" }] },
        join: "allSettled"
      }
    ],
    events: [{ act: "terminate", step: "S0", on: "answer" }]
  }
})

itHoldsWithoutLimits({
  "a child that a former owner creates after the rollback cancels itself": {
    steps: [{ id: "S0", child: { steps: [{ id: "S0a", undo: true }, { id: "S0b" }, { id: "S0z" }] } }],
    runTimeout: 3000,
    faults: [{ step: "S0b" }],
    events: [
      { act: "cutOff", step: "S0", on: "written" },
      { act: "slowWrite", down: 45000, step: "S0", on: "write", nth: 4 }
    ],
    retriesAtEnd: true
  },
  "a child keeps paying after an operator has taken its waiting parent back a step": {
    work: 10_000,
    steps: [
      {
        id: "S2",
        child: { steps: [{ id: "S2a", child: { steps: [{ id: "S2aa", kind: "split", concurrency: 1 }] } }] }
      }
    ],
    faults: [{ step: "S2a", how: "slow", times: 99 }],
    acts: [{ act: "retryVisit", repeat: true }]
  },
  "a child that entered its final state before a Halt signal may ship": {
    retriesAtEnd: true,
    work: 2000,
    steps: [{ id: "S0", child: { steps: [{ id: "S0a" }, { id: "S0z", final: true }] } }],
    events: [
      { step: "S0a", act: "stop", down: 20000 },
      { step: "S0a", act: "halt", after: 1000 }
    ]
  }
})

// The children roll back because the parent's step has timed out.
it("child workflows do not start over when a worker unloads their parent from memory during their rollback", async () => {
  const child = {
    steps: [
      { id: "S0a", undo: true },
      { id: "S0b", retry: "long" }
    ]
  } as const
  const life: Life = {
    steps: [{ id: "S0", kind: "forEach", child, undo: true, timeout: "all", catch: "refuse", name: true }],
    lag: 40,
    work: 2000,
    faults: [{ step: "S0b", times: 99 }]
  }
  const { payments, violation } = await withStorages((storages) => simulate(life, storages))
  expect({ payments, violation }).toEqual({ payments: 3, violation: undefined })
})

it.each([
  { guard: "again" },
  { guard: "hedge" },
  { guard: "again", kind: "split" },
  { guard: "hedge", kind: "forEach", join: "any" }
] as const)(
  "a child workflow performs the same number of side effects whether or not its waiting parent stays in memory (step: %j)",
  (features) =>
    withStorages(async (storages) => {
      const child = {
        steps: [
          { id: "S0a", undo: true },
          { id: "S0b", retry: "long" }
        ]
      } as const
      const life: Life = { steps: [{ id: "S0", child, ...features }], faults: [{ step: "S0b", times: 99 }] }
      const { payments } = await simulate(life, storages)
      expect(await simulate({ ...life, work: 2000 }, storages)).toMatchObject({ payments, violation: undefined })
    })
)

itHoldsWithoutLimits({
  // A process takes over a parent after a shutdown, and cancels it just as its next child is due.
  "the simulator allows for the journal calls between a process's own cancellation and a child's first step": {
    steps: [
      {
        id: "S0",
        kind: "split",
        child: { steps: [{ id: "S0a", child: { steps: [{ id: "S0ab" }, { id: "S0az" }] }, guard: "delay" }] },
        remind: true,
        concurrency: 1
      }
    ],
    lag: 40,
    events: [
      { act: "stop", of: "S0", step: "S0", on: "pay", nth: 3 },
      { act: "cancel", step: "S0az", after: 3000 }
    ],
    retriesAtEnd: true,
    grace: 0
  }
})

itHolds({
  "a child that reaches a final state after its parent's timeout is cancelled before that work": {
    slots: 1,
    orders: 2,
    steps: [
      {
        id: "S0",
        child: {
          steps: [
            { id: "S0a", undo: true },
            { id: "S0z", final: true }
          ]
        },
        timeout: "date",
        catch: "next"
      }
    ],
    faults: [{ step: "S0a", how: "slow" }],
    events: [{ step: "S0a", act: "kill", down: 100000 }]
  },
  "a grandchild that is stopped before its first, final state does not begin that work when it is loaded again": {
    steps: [
      {
        id: "S0",
        kind: "forEach",
        child: { steps: [{ id: "S0a", child: { steps: [{ id: "S0aa", retry: "long", final: true }] } }] },
        join: "within"
      }
    ],
    faults: [{ step: "S0aa", times: 99 }],
    events: [{ act: "overload", down: 20000, step: "", on: "write" }]
  },
  "a child that is blocked in final work can be cancelled after its parent's rollback has timed out": {
    undoTimeout: true,
    steps: [{ id: "S0", child: { steps: [{ id: "S0z", final: true }] } }],
    faults: [{ step: "S0" }]
  },
  "a cancelled run starts no call that a bulkhead has held back": {
    steps: [
      {
        id: "S0",
        kind: "forEach",
        child: { steps: [{ guardedBy: "bulkhead", id: "S0a", child: { steps: [{ id: "S0az" }] } }] }
      }
    ],
    lag: 40,
    events: [{ act: "cancel", step: "S0a", nth: 2 }]
  },
  "a child whose reminder has begun finishes its final work": {
    steps: [
      {
        id: "S1",
        kind: "forEach",
        child: { steps: [{ id: "S1a", undo: true, final: true, remind: true }] },
        join: "within"
      }
    ],
    work: 2000,
    events: [{ act: "outage", down: 100000, step: "S1", on: "written", nth: 2 }]
  },
  "a child's refusal counts as a success for `until`": {
    steps: [
      { id: "S1", back: "S0", date: true },
      {
        id: "S2",
        kind: "split",
        child: { steps: [{ giveUp: "refuse", id: "S2a" }] },
        join: "within",
        until: "second",
        mixed: true
      }
    ],
    phases: 40000
  },
  "a phase's deadline waits for a child that is blocked in its final work": {
    retriesAtEnd: true,
    steps: [
      { id: "S0", child: { steps: [{ id: "S0z", final: true }] }, giveUp: "next" },
      { giveUp: "refuse", id: "S1", date: true }
    ],
    faults: [{ step: "S0z" }],
    phases: 50000
  }
})
