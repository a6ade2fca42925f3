/**
 * Rare bugs that the search has found, and that are not fixed. Each needs at least two mishaps. If a test here fails
 * because its bug is gone, move the scenario to the file for its subject.
 */
import { expect, it } from "vitest"
import type { Life } from "../life/Life.ts"
import { play } from "../play.ts"
import { withStorages } from "../world/storages.ts"

it.each<[seed: number, cause: string, violation: string, shrunk: Life]>([
  [
    // An operator retries a failed child, and then its parent. The new child waits for the retried one, which passes a
    // `final` state and fails. The new child repeats the permanent steps under their keys, and is then rolled back.
    6336968224,
    "a new child undoes steps that its retried predecessor had made permanent",
    "final payment refunded",
    {
      steps: [
        {
          id: "S1",
          kind: "forEach",
          child: {
            steps: [
              { id: "S1a", undo: true, back: "S1a" },
              { id: "S1b", child: { steps: [{ id: "S1bb", kind: "once", undo: true }], inMemory: true }, final: true }
            ]
          }
        }
      ],
      faults: [{ step: "S1" }],
      acts: [{ act: "retryChild" }]
    }
  ],
  [
    // An operator retries a failed child, which completes, and then its parent. The new child repeats the calls of its
    // predecessor under their keys, although they had ended in a `final` exit. The parent's timeout interrupts one of
    // those calls, whose `unfinished` compensation refunds the permanent payment.
    6353394969,
    "a timeout undoes a repeated call that a retried predecessor had ended in a final exit",
    "final payment refunded",
    {
      steps: [
        {
          id: "S1",
          child: {
            steps: [
              {
                id: "S1a",
                kind: "split",
                child: {
                  steps: [{ id: "S1aa", undo: true, unfinished: true, refused: true, sharedRate: true }],
                  finalExit: true
                },
                back: "S1a"
              }
            ]
          },
          timeout: "all"
        }
      ],
      acts: [{ act: "retryChild", down: 100000 }]
    }
  ],
  [
    // A process is cut off for longer than its lease. Just after it is back, `retry` with `now` makes it take a run that
    // it is still executing. The old execution parks the run, so the journal rejects the new execution's transition. The
    // step is repeated under the same key, with the warning `run-taken`. The seed is one of `--forward`.
    6117087368,
    "a process that has lost its lease executes a run twice",
    "work starts again after its catch",
    {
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
      slowReads: 7,
      forward: "cancel"
    }
  ]
])("seed %i: %s", async (_seed, _cause, violation, life) => {
  const { trace } = await withStorages((storages) => play(life, storages, { settles: true }))
  expect(trace.find((line) => line.includes("VIOLATION"))).toContain(violation)
})
