/** Scenarios about guards that delay their work, or run it more than once. */
import { expect, it } from "vitest"
import type { Life, Step } from "../life/Life.ts"
import { simulate } from "../play.ts"
import { withStorages } from "../world/storages.ts"
import { itHoldsWithoutLimits } from "./holds.ts"

const hedged: Step = { id: "S0", undo: true, guard: "hedge" }

it.each<[string, Life, number]>([
  ["a task", { steps: [hedged] }, 1],
  [
    "an async task before a final state",
    {
      steps: [
        { ...hedged, async: true },
        { id: "S1", final: true }
      ]
    },
    2
  ],
  ["a split and its join", { steps: [{ ...hedged, kind: "split", joinPays: true }] }, 4],
  ["a call", { steps: [{ ...hedged, child: { steps: [{ id: "S0a", undo: true }] } }] }, 1],
  ["a task that loses both answers", { steps: [hedged], faults: [{ step: "S0", how: "after", times: 2 }] }, 1],
  [
    "a task that outlasts every `Durable.work` call",
    { steps: [hedged], work: 2000, faults: [{ step: "S0", how: "slow", times: 99 }] },
    1
  ]
])("a hedge around %s makes each payment once, and refunds none", async (_, life, count) => {
  const { ledger, violation } = await withStorages((storages) => simulate({ ...life, retriesAtEnd: true }, storages))
  expect(violation).toBeUndefined()
  expect(ledger.filter((line) => !line.endsWith("is paid"))).toEqual(["o-1 is done"])
  expect(ledger).toHaveLength(count + 1)
})

itHoldsWithoutLimits({
  "steps that `work` cuts off while they wait for a rate limiter do not use up its tokens": {
    orders: 3,
    steps: [{ id: "S1", kind: "split", child: { steps: [{ id: "S1b", guardedBy: "limiter" }] } }],
    work: 2000
  },
  "a guard's second attempt keeps its number if a call to `work` cuts it off": {
    steps: [{ id: "S0", guard: "again" }],
    work: 2000,
    orders: 3,
    limit: 2,
    faults: [
      { step: "S0", times: 2 },
      { step: "S0", how: "late" }
    ]
  },
  "a hedge's second attempt starts no item while the list is being written": {
    steps: [{ id: "S0", kind: "forEach", guard: "hedge" }],
    events: [
      { act: "kill", step: "S0", on: "pay" },
      { act: "overload", step: "", on: "write" }
    ]
  },
  "a hedged forEach pays no more often because calls of `work` cut it off": {
    steps: [{ ...hedged, kind: "forEach", catch: "next", voucher: true, concurrency: 2 }],
    work: 2000,
    faults: [{ step: "S0", part: 1, how: "after", times: 99 }]
  },
  "a shutdown in a hedged call costs no further child": {
    steps: [{ id: "S0", kind: "split", child: { steps: [{ id: "S0a" }] }, guard: "hedge", concurrency: 2 }],
    lag: 40,
    faults: [{ step: "S0", how: "after", times: 99 }],
    events: [{ act: "stop", step: "S0", nth: 3 }],
    grace: 100
  },
  "a hedged item keeps its undo record across a crash": {
    steps: [{ id: "S0", kind: "forEach", undo: true, guard: "hedge", joinPays: true }],
    lag: 5,
    faults: [{ step: "S0", how: "after", times: 99 }],
    events: [
      { act: "terminate", step: "S0" },
      { act: "kill", step: "S0", on: "written", nth: 2, after: 500 }
    ]
  },
  "a guard's replayed failure counts as an attempt": {
    steps: [{ id: "S0", undo: true, undoFirst: true, retry: "long", sharedRate: true }],
    grace: 100,
    faults: [{ step: "S0" }],
    events: [{ act: "stop", step: "S0" }],
    slowReads: 3,
    backsOff: true
  }
})
