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
  ]
])("seed %i: %s", async (_seed, _cause, violation, life) => {
  const { trace } = await withStorages((storages) => play(life, storages, { settles: true }))
  expect(trace.find((line) => line.includes("VIOLATION"))).toContain(violation)
})
