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
  "a completed task of a child in memory is undone once if its repetition is interrupted": interruptedRepeat({}),
  "so is a completed branch": interruptedRepeat({ kind: "split" }),
  "so is a completed item": interruptedRepeat({ kind: "forEach" }),
  "a run that is moved into a wait does not wake for the timer of its old state": {
    steps: [
      { id: "S0", remind: true },
      { id: "S1", kind: "wait" }
    ],
    grace: 0,
    events: [{ act: "deploy", change: "remove", of: "S0", step: "S0" }]
  },
  "a run that has timed out before a date waits for it after a retry": {
    steps: [{ id: "S0" }, { id: "S1", date: true }],
    runTimeout: 30_000,
    acts: [{ act: "retry" }]
  }
}

it.each(Object.entries(lives))("%s", async (_, life) => {
  const { violation } = await withStorages((storages) => play(life, storages))
  expect(violation).toBeUndefined()
})
