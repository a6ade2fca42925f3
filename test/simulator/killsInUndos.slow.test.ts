/** Plays scenarios in which a process ends while it is undoing work. */
import { expect, it } from "vitest"
import { generate } from "./life/generate.ts"
import type { Life, Step } from "./life/Life.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

const undoable = { undo: true } as const
const split: Step = { id: "S0", kind: "split", ...undoable }
const child = { steps: [{ id: "S0a", ...undoable }, { id: "S0z" }] }

const played = async (life: Life) => {
  const outcome = await withStorages((storages) => simulate({ retriesAtEnd: true, ...life }, storages))
  expect(outcome.violation, JSON.stringify(life)).toBeUndefined()
  return outcome
}

it.each<[string, Life]>([
  [
    "a kill while losers are undone",
    {
      steps: [{ id: "S0", kind: "split", child, join: "any", mixed: true }],
      events: [{ act: "kill", step: "S0a", on: "refund" }]
    }
  ],
  [
    "a kill while a failure is undone",
    {
      steps: [{ ...split, catch: "next" }],
      faults: [{ step: "S0" }],
      events: [{ act: "kill", step: "S0", on: "refund" }]
    }
  ],
  [
    "a shutdown while a signal undoes the work",
    {
      work: 10_000,
      steps: [{ id: "S0", child }],
      faults: [{ step: "S0a", how: "slow" }],
      events: [{ act: "halt", step: "S0a" }]
    }
  ],
  [
    "a kill while a signal undoes the work, with a pause pending",
    {
      steps: [{ id: "S2" }, { id: "S3", undo: true }],
      events: [
        { act: "halt", step: "S2", on: "answer" },
        { act: "pause", step: "S3" },
        { act: "kill", step: "S3", on: "refund" }
      ],
      retriesAtEnd: true
    }
  ],
  [
    "a shutdown while a signal undoes the work, with a pause pending",
    {
      orders: 2,
      steps: [{ id: "S0", undo: true }],
      lag: 40,
      grace: 0,
      events: [
        { act: "stop", of: "S0", step: "S0", on: "write", nth: 4 },
        { act: "halt", step: "S0" },
        { act: "pause", step: "S0" }
      ],
      retriesAtEnd: true
    }
  ],
  [
    "a kill before the catch of a wait whose deadline counts from its first visit",
    {
      steps: [
        { id: "S0" },
        { id: "S1", kind: "wait", undo: true, back: "S1", catch: "next", deadline: true, sinceFirst: true }
      ],
      approve: "early",
      faults: [{ step: "S1" }],
      events: [{ act: "kill", step: "S1", after: 150 }],
      retriesAtEnd: true
    }
  ],
  [
    "an outage during `undoAgain` that blocks a poison run",
    {
      steps: [{ id: "S0", kind: "wait", undo: true }],
      work: 2000,
      runTimeout: 30000,
      faults: [{ step: "S0", refund: true }],
      events: [{ act: "outage", down: 45000, step: "S0", on: "refund" }],
      poison: true
    }
  ],
  [
    "a shutdown while a signal undoes a poll that was waiting inside a guard",
    {
      steps: [{ guardedBy: "breaker", id: "S2", kind: "poll", undo: true }],
      events: [
        { act: "stop", step: "S2", on: "refund" },
        { act: "halt", step: "S2", after: 3000 }
      ],
      retriesAtEnd: true,
      grace: 0
    }
  ]
])("no invariant is violated after %s", async (_, life) => void (await played(life)))

it("generated scenarios kill a process during a refund, and violate no invariant", async () => {
  let hits = 0
  for (let n = 0; n < 200; n++) {
    const life = generate(n, { journal: "memory" })
    if (life.steps.length > 2 || !life.events?.some(({ act, on }) => act === "kill" && on === "refund")) continue
    if (/ refund .*\n.* -- kill/.test((await played(life)).trace.join("\n"))) hits++
  }
  expect(hits).toBeGreaterThanOrEqual(10)
})
