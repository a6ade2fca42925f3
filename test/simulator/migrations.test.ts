/**
 * Scenarios in which a deploy changes the meaning of stored values, so a migration must convert each value exactly
 * once.
 */
import { expect, it } from "vitest"
import type { Change, Life } from "./life/Life.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

const deploy = (change: Change) => ({ act: "deploy", change, step: "S0" }) as const

const staying = (change: Change): Life => ({
  steps: [
    { id: "S0", undo: true },
    { id: "S1", kind: "wait" }
  ],
  events: [
    { act: "tip", step: "S0", after: 500 },
    { ...deploy(change), after: 1000 },
    { act: "move", step: "S0", after: 1500 },
    { act: "tip", step: "S0", after: 4000 }
  ]
})

it.each<[string, Life]>([
  ["prices", staying("unit")],
  ["a store value that gains a field", staying("stamp")],
  ["a signal with a renamed field", staying("iban")],
  [
    "the deadline of a renamed state",
    {
      steps: [
        { id: "S0", kind: "wait", deadline: true, sinceFirst: true },
        { id: "S1", back: "S0", date: true }
      ],
      events: [{ ...deploy("rename"), of: "S0", on: "answer", after: 500 }]
    }
  ],
  [
    "the result of `once` after a crash",
    {
      database: "SQLite",
      steps: [{ id: "S0", kind: "once" }, { id: "S1" }],
      events: [{ ...deploy("unit"), hard: true, on: "write" }]
    }
  ],
  [
    "the result of `once` in a retry",
    {
      database: "SQLite",
      steps: [{ id: "S0", undo: true }, { id: "S1", kind: "once" }, { id: "S2" }],
      faults: [{ step: "S2", times: 99 }],
      acts: [deploy("unit"), deploy("unit"), { act: "retry" }]
    }
  ]
])(
  "a migration converts a run's data to the new version exactly once in a simulated deploy (data: %s)",
  async (_, life) => {
    const { trace, violation } = await withStorages((storages) => simulate({ ...life, unchecked: true }, storages))
    expect(violation).toBeUndefined()
    expect(trace.at(-1)).toContain("o-1 is done")
  }
)
