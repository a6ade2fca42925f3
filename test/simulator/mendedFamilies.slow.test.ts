/** Shrunk lives with child workflows that have shown a fault. */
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
  "a run whose `once` fails through nested retries for minutes is no stalled run": {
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
  "a run names each refunded item that has left the unpaid ones of its child in memory": {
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
  "work that was undone as unfinished and then repeated is not done once more for another input": {
    steps: [
      { id: "S1", undo: true, receipt: true },
      { id: "S2", child: { steps: [{ id: "S2a", child: { steps: [{ id: "S2aa", undo: true, unfinished: true }] } }] } }
    ],
    events: [{ act: "cancelChild", step: "S2a" }],
    acts: [{ act: "retryChild" }]
  },
  "a cancelled child that is terminated with its parent is undone after a retry": cancelledAndTerminated({}),
  "a cancelled child in a split is undone after a termination and a retry": cancelledAndTerminated({ kind: "split" }),
  "a cancelled child whose sibling wins is undone after a termination and a retry": cancelledAndTerminated({
    kind: "forEach",
    join: "any"
  }),
  "a stream may begin with a join whose branches were deleted with their visit": {
    steps: [
      { id: "S0", kind: "split" },
      { id: "S1", child: { steps: [{ id: "S1b" }] } },
      { id: "S2", kind: "wait" }
    ],
    keepVisits: true,
    stream: true
  },
  "a child that a parent in memory has called again is not retried beside its successor": {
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
  "a termination also names a Promise that may outlast its `unfinished`": {
    steps: [{ id: "S1", kind: "split", child: { steps: [{ id: "S1a", undo: true, unfinished: true, async: true }] } }],
    faults: [{ step: "S1", part: 1, how: "late" }, { step: "S1" }],
    events: [{ act: "suspend", step: "S1", on: "refund" }]
  },
  "a termination names the Promise for which it does not wait": {
    steps: [{ id: "S1", kind: "split", child: { steps: [{ id: "S1a", undo: true, async: true }] } }],
    faults: [{ step: "S1", part: 1, how: "late" }, { step: "S1" }],
    events: [{ act: "suspend", step: "S1", on: "refund" }]
  },
  "a child whose undo was terminated with its parent counts as no cancelled branch": {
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
  "a retry warns of a caught item that only the compensation of its state has covered": {
    steps: [
      { id: "S0", child: { steps: [{ id: "S0a", kind: "forEach", undo: true, joinPays: true, fallback: true }] } },
      { id: "S1" }
    ],
    faults: [{ step: "S0a", how: "after" }, { step: "S1" }],
    acts: [{ act: "retry" }]
  },
  "a waking does not cancel the child of the second start of a hedge": {
    steps: [
      {
        id: "S2",
        child: { steps: [{ id: "S2a", child: { steps: [{ id: "S2aa", kind: "poll", undo: true }] }, guard: "hedge" }] }
      }
    ],
    work: 10000,
    faults: [{ step: "S2" }]
  },
  "the reminder of a child in memory is not sent again after the retry of its call has parked": {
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
  "the losers of a join in a child in memory are not paid again for another payload": {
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
  "a rollback names the items that old code has paid during the deploy of their compensation": {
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
  "work that has succeeded after an undone attempt is not repeated under a new key": {
    steps: [
      { id: "S0", undo: true, receipt: true },
      { id: "S3", child: { steps: [{ id: "S3a", undo: true, unfinished: true }] } }
    ],
    faults: [{ step: "S3" }],
    acts: [{ act: "retryChild" }]
  },
  "the earlier end of a child that continues does not wake its parent again and again": {
    steps: [
      { id: "S0", child: { steps: [{ id: "S0a" }] } },
      { id: "S3", child: { steps: [{ id: "S3b" }] } }
    ],
    events: [{ act: "suspend", step: "S3b" }]
  }
}

it.each(Object.entries(lives))("%s", async (_, life) => {
  const { payments, violation } = await withStorages((storages) => play(life, storages))
  expect(violation).toBeUndefined()
  expect(payments).toBeGreaterThan(0)
})

it.each([
  { guard: "again" },
  { guard: "hedge" },
  { guard: "again", kind: "split" },
  { guard: "hedge", kind: "forEach", join: "any" },
  { guard: "again", retry: "long" }
] as const)("a guard starts a failing child no more often if its run is parked meanwhile: %j", (features) =>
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
