/** The simulator accepts outcomes that look like faults, but that the manual describes. */
import { expect, it } from "vitest"
import type { Life } from "./life/Life.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

it.each<[string, Life, RegExp]>([
  [
    "a catch's error loses its class in `Schema.Unknown`, so a shutdown repeats the step",
    {
      steps: [{ id: "S0", catch: "refuse", voucher: true }],
      faults: [{ step: "S0" }],
      events: [{ act: "stop", step: "S0" }],
      anyFailure: true,
      forward: "retry",
      grace: 100
    },
    /the bank refuses.*has ended.*S0: has paid \[x\]/s
  ],
  [
    "a final state keeps the branches that the `rollback` option has spared",
    {
      steps: [
        { id: "S0", kind: "forEach", undo: true, catch: "next", each: "short" },
        { id: "S1", final: true }
      ],
      rollback: "unlessTyped",
      faults: [{ step: "S0", times: 99 }],
      events: [{ act: "cancel", step: "S1" }]
    },
    /o-1 is cancelled in S1, to undo \[\]/
  ],
  [
    "an added compensation does not undo the earlier steps of an in-memory child",
    {
      steps: [
        { id: "S0", child: { steps: [{ id: "S0a", kind: "forEach", sharedRate: true }], inMemory: true } },
        { id: "S3", child: { steps: [{ id: "S3a", undo: true }], inMemory: true } }
      ],
      events: [{ act: "deploy", change: "undo", of: "S0a", step: "S0" }]
    },
    /o-1 is failed in S3, to undo \[\]/
  ]
])("%s", async (_, life, outcome) => {
  const { trace, violation } = await withStorages((storages) => simulate(life, storages))
  expect(violation).toBeUndefined()
  expect(trace.join("\n")).toMatch(outcome)
  expect(trace.join("\n")).not.toContain("refund o-1/S0")
})
