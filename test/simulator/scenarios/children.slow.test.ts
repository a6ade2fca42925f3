/** Scenarios about child workflows. */
import { expect, it } from "vitest"
import type { Life, Step } from "../life/Life.ts"
import { simulate } from "../play.ts"
import { withStorages } from "../world/storages.ts"
import { itHolds, itHoldsOnceSettled, itHoldsWithPayments } from "./holds.ts"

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

const cancelledAndTerminated = (step: Partial<Step>): Life => ({
  steps: [{ id: "S1", child: { steps: [{ id: "S1a", undo: true, async: true }] }, ...step }],
  events: [
    { act: "cancelChild", step: "S1a" },
    { act: "suspend", step: "S1" }
  ]
})

itHolds({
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
  "a completed task of an in-memory child is undone only once if it is interrupted while being repeated":
    interruptedRepeat({}),
  "a completed branch of an in-memory child is undone only once if it is interrupted while being repeated":
    interruptedRepeat({ kind: "split" }),
  "a completed item of an in-memory child is undone only once if it is interrupted while being repeated":
    interruptedRepeat({ kind: "forEach" }),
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
  "repeated retries do not duplicate a child's payments when several earlier steps made similar calls": {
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
})

itHoldsWithPayments({
  "a run may stay blocked if every child polls for longer than its branch's timeout": {
    steps: [
      {
        eachTimeout: "date",
        id: "S1",
        kind: "forEach",
        child: { steps: [{ id: "S1a", kind: "poll", undo: true, byKey: true }] },
        retry: "short",
        concurrency: 1,
        name: true
      }
    ],
    forward: "retry",
    durable: true
  },
  "a run warns about each refunded item that its in-memory child no longer lists as unpaid": {
    steps: [
      {
        id: "S0",
        child: {
          steps: [{ id: "S0a", kind: "forEach", undo: true, source: "stream", list: "unpaid" }, { id: "S0b" }],
          inMemory: true
        }
      }
    ],
    grace: 0,
    events: [{ act: "deploy", of: "S0b", step: "S0b" }]
  },
  "a child's work that was undone as unfinished and then redone is not repeated again for a different input": {
    steps: [
      { id: "S1", undo: true, receipt: true },
      { id: "S2", child: { steps: [{ id: "S2a", child: { steps: [{ id: "S2aa", undo: true, unfinished: true }] } }] } }
    ],
    events: [{ act: "cancelChild", step: "S2a" }],
    acts: [{ act: "retryChild" }]
  },
  "a cancelled child is undone when its parent is cancelled without compensation and then retried":
    cancelledAndTerminated({}),
  "a cancelled child in a split is undone when its parent is cancelled without compensation and then retried":
    cancelledAndTerminated({ kind: "split" }),
  "a cancelled child that loses a `Join.any` is undone when its parent is cancelled without compensation and retried":
    cancelledAndTerminated({
      kind: "forEach",
      join: "any"
    }),
  "retrying an old child does not duplicate the work of the child that its in-memory parent started instead": {
    steps: [
      {
        id: "S1",
        child: {
          steps: [{ id: "S1a", child: { steps: [{ id: "S1aa", back: "S1aa", refused: true }] }, guard: "hedge" }],
          inMemory: true
        }
      }
    ],
    acts: [{ act: "resolveChild" }, { act: "retryChild" }]
  },
  "a child whose rollback was cut short along with its parent does not count as a cleanly cancelled branch": {
    steps: [
      {
        id: "S0",
        kind: "split",
        child: { steps: [{ id: "S0a", undo: true, unfinished: true, guard: "hedge" }] },
        join: "allSettled"
      }
    ],
    events: [{ act: "suspend", step: "S0", on: "answer" }]
  },
  "resuming a run that was removed from memory while it waited does not cancel the child started by a hedge's second attempt":
    {
      steps: [
        {
          id: "S2",
          child: {
            steps: [{ id: "S2a", child: { steps: [{ id: "S2aa", kind: "poll", undo: true }] }, guard: "hedge" }]
          }
        }
      ],
      work: 10000,
      faults: [{ step: "S2" }]
    },
  "an in-memory child's timer does not fire again after the parent is removed from memory between retries of the call":
    {
      steps: [
        {
          id: "S0",
          retry: "long",
          child: {
            steps: [
              { id: "S0a", undo: true, receipt: true },
              { id: "S0b", kind: "poll", undo: true, remind: true },
              { id: "S0c" }
            ],
            inMemory: true
          }
        }
      ],
      faults: [{ step: "S0c" }]
    },
  "the losing branches of a join in an in-memory child are not paid again when the payload changes": {
    steps: [
      {
        id: "S0",
        child: {
          steps: [
            {
              id: "S0a",
              child: {
                steps: [
                  { id: "S0aa", undo: true, receipt: true },
                  { id: "S0ab", kind: "split", undo: true, join: "any" }
                ],
                inMemory: true
              }
            }
          ]
        }
      }
    ],
    acts: [{ act: "retry" }]
  },
  "a child's work that succeeded after an undone attempt is not repeated under a new idempotency key": {
    steps: [
      { id: "S0", undo: true, receipt: true },
      { id: "S3", child: { steps: [{ id: "S3a", undo: true, unfinished: true }] } }
    ],
    faults: [{ step: "S3" }],
    acts: [{ act: "retryChild" }]
  },
  "a child that ended once and was then resumed does not keep waking its parent": {
    steps: [
      { id: "S0", child: { steps: [{ id: "S0a" }] } },
      { id: "S3", child: { steps: [{ id: "S3b" }] } }
    ],
    events: [{ act: "suspend", step: "S3b" }]
  }
})

itHoldsOnceSettled({
  "a child keeps paying after an operator has taken its waiting parent back a step": {
    work: 10_000,
    steps: [
      {
        id: "S2",
        child: { steps: [{ id: "S2a", child: { steps: [{ id: "S2aa", kind: "split", concurrency: 1 }] } }] }
      }
    ],
    faults: [{ step: "S2a", how: "slow", times: 99 }],
    acts: [{ act: "retryVisit" }]
  },
  "a child that entered its final state before a Halt signal may ship": {
    forward: "retry",
    durable: true,
    work: 2000,
    steps: [{ id: "S0", child: { steps: [{ id: "S0a" }, { id: "S0z", final: true }] } }],
    events: [
      { step: "S0a", act: "stop", down: 20000 },
      { step: "S0a", act: "halt", after: 1000 }
    ]
  },
  "a restarted in-memory child with another input blocks before it pays": {
    steps: [
      {
        id: "S1",
        child: {
          steps: [
            {
              id: "S1b",
              kind: "forEach",
              child: {
                steps: [{ id: "S1ba", kind: "poll", undo: true, guard: "delay", byKey: true }],
                inMemory: true
              },
              source: "table",
              name: true
            }
          ]
        }
      }
    ],
    work: 10000,
    extra: "changing",
    events: [{ act: "cutOff", step: "S1b", after: 500 }]
  },
  "a restarted in-memory child with another input blocks before it repeats a reminder": {
    steps: [
      {
        id: "S0",
        kind: "forEach",
        child: {
          steps: [{ id: "S0a", undo: true, unfinished: true, remind: true, sharedRate: true }],
          inMemory: true
        },
        source: "stream",
        name: true
      }
    ],
    extra: "changing",
    events: [{ act: "cutOff", step: "S0a" }]
  },
  "a child that is retried alone need not stop": {
    steps: [
      { id: "S0", undo: true, final: true },
      { id: "S2", child: { steps: [{ id: "S2a", child: { steps: [{ id: "S2ab" }, { id: "S2az" }] } }] } }
    ],
    faults: [{ step: "S2ab" }],
    events: [
      { act: "stop", step: "S2az", down: 10000 },
      { act: "cancel", step: "S2az", after: 3000 }
    ],
    acts: [{ act: "retryChild" }]
  },
  "an in-memory child's steps are final when the delay before a final state begins": {
    steps: [
      { id: "S2", child: { steps: [{ id: "S2b", undo: true }, { id: "S2z" }], inMemory: true } },
      { id: "S3", final: true, date: true }
    ],
    events: [
      { act: "move", step: "S3" },
      { act: "cancel", step: "S2z", after: 3000 }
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
    steps: [
      { id: "S0", kind: "forEach", child, undo: true, retry: "short", timeout: "all", catch: "refuse", name: true }
    ],
    rollback: "never",
    lag: 40,
    work: 2000,
    faults: [{ step: "S0b", times: 99 }]
  }
  const { payments, violation } = await withStorages((storages) => simulate(life, storages))
  expect({ payments, violation }).toEqual({ payments: 3, violation: undefined })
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
    const { trace, violation } = await withStorages((storages) => simulate(life, storages))
    expect(trace.at(-1)).toMatch(/o-1 is failed .* to undo \[\{.*CompensationFailed/)
    expect(violation).toBeUndefined()
  }
)

it.each([
  { guard: "again" },
  { guard: "hedge" },
  { guard: "again", kind: "split" },
  { guard: "hedge", kind: "forEach", join: "any" },
  { guard: "again", retry: "long" }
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

itHoldsOnceSettled({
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
    forward: "retry",
    grace: 0
  }
})
