/** Shrunk lives that have shown a fault. They stay when the seeds get other lives. */
import { expect, it } from "vitest"
import type { Life } from "./life/Life.ts"
import { play } from "./play.ts"
import { withStorages } from "./world/storages.ts"

const lives: Record<string, Life> = {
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
