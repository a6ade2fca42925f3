/** Regression tests: shrunk simulator scenarios with child workflows that once exposed a bug. */
import { expect, it } from "vitest"
import type { Life, Step } from "./life/Life.ts"
import { play } from "./play.ts"
import { withStorages } from "./world/storages.ts"

const cancelledAndTerminated = (step: Partial<Step>): Life => ({
  steps: [{ id: "S1", child: { steps: [{ id: "S1a", undo: true, async: true }] }, ...step }],
  events: [
    { act: "cancelChild", step: "S1a" },
    { act: "suspend", step: "S1" }
  ]
})

const lives: Record<string, Life> = {
  "the simulator does not report a run as stuck while a `Durable.once` step fails through nested retries": {
    steps: [
      { id: "S0" },
      {
        id: "S1",
        child: {
          steps: [
            {
              id: "S1a",
              child: { steps: [{ id: "S1aa", kind: "once", retry: "long" }], inMemory: true },
              retry: "long",
              guard: "again"
            }
          ],
          inMemory: true
        },
        retry: "short"
      }
    ],
    faults: [{ step: "S1a", times: 99 }]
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
  "an event stream may start with a join whose branch events were deleted by `keep.visits`": {
    steps: [
      { id: "S0", kind: "split" },
      { id: "S1", child: { steps: [{ id: "S1b" }] } },
      { id: "S2", kind: "wait" }
    ],
    keepVisits: true,
    stream: true
  },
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
  "cancelling without compensation reports an async step that may still finish after its `unfinished` compensation": {
    steps: [{ id: "S1", kind: "split", child: { steps: [{ id: "S1a", undo: true, unfinished: true, async: true }] } }],
    faults: [{ step: "S1", part: 1, how: "late" }, { step: "S1" }],
    events: [{ act: "suspend", step: "S1", on: "refund" }]
  },
  "cancelling without compensation reports a running async step that the engine does not wait for": {
    steps: [{ id: "S1", kind: "split", child: { steps: [{ id: "S1a", undo: true, async: true }] } }],
    faults: [{ step: "S1", part: 1, how: "late" }, { step: "S1" }],
    events: [{ act: "suspend", step: "S1", on: "refund" }]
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
  "a retry warns about a caught forEach item that only the whole state's compensation covered": {
    steps: [
      { id: "S0", child: { steps: [{ id: "S0a", kind: "forEach", undo: true, joinPays: true, fallback: true }] } },
      { id: "S1" }
    ],
    faults: [{ step: "S0a", how: "after" }, { step: "S1" }],
    acts: [{ act: "retry" }]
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
  "a rollback reports the items that old code paid while their compensation was being deployed": {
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
}

it.each(Object.entries(lives))(
  "a simulation with child workflows violates no invariant (regression: %s)",
  async (_, life) => {
    const { payments, violation } = await withStorages((storages) => play(life, storages))
    expect(violation).toBeUndefined()
    expect(payments).toBeGreaterThan(0)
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
      const { payments } = await play(life, storages)
      expect(await play({ ...life, work: 2000 }, storages)).toMatchObject({ payments, violation: undefined })
    })
)
