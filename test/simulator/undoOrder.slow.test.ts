/**
 * Work can be both completed and unfinished: its result fails validation, and the repeated attempt does not end. The
 * run must undo it all the same.
 */
import { expect, it } from "vitest"
import type { Life, Step } from "./life/Life.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

const charge: Step = { id: "S0", undo: true, refused: true }

const failsOnRetry = (step: Step, part = 0): Life => ({
  steps: [step],
  faults: [
    { step: "S0", part, how: "slow" },
    { step: "S0", part }
  ],
  acts: [{ act: "retry", stillDown: true }]
})

const refundsOf = async (life: Life) => {
  const { trace, violation } = await withStorages((storages) => simulate(life, storages))
  expect(violation).toBeUndefined()
  return trace.flatMap((line) => /refund o-1\/(\S+)/.exec(line)?.[1] ?? [])
}

it.each<[string, Life, string]>([
  ["a task fails", failsOnRetry(charge), "S0:/x"],
  ["a poll fails", failsOnRetry({ ...charge, kind: "poll" }), "S0:/x"],
  ["a branch fails", failsOnRetry({ ...charge, kind: "split" }, 1), "S0:/1"],
  ["an item fails", failsOnRetry({ ...charge, kind: "forEach" }, 1), "S0:/1"],
  ["a task fails into its catch", failsOnRetry({ ...charge, catch: "next" }), "S0:/x"],
  ["a branch fails into its catch", failsOnRetry({ ...charge, kind: "split", fallback: true }, 1), "S0:/1"],
  ["a branch fails and the join goes on", failsOnRetry({ ...charge, kind: "split", join: "allSettled" }, 1), "S0:/1"],
  [
    "a task fails and the rollback crashes",
    { ...failsOnRetry(charge), events: [{ act: "kill", step: "S0", on: "refund" }] },
    "S0:/x"
  ],
  [
    "a task is cancelled",
    { steps: [charge], events: [{ act: "cancel", step: "S0", nth: 2 }], retriesAtEnd: true },
    "S0:/x"
  ],
  ["a wait gets no signal", { steps: [{ ...charge, kind: "wait", request: "drop" }], retriesAtEnd: true }, "S0:/ok1"]
])("a result that failed validation is refunded once if, after a retry, %s", async (_, life, payment) => {
  expect(await refundsOf(life)).toContain(payment)
})

it("unfinished work is undone before the results of other steps and branches", async () => {
  const step = { undo: true } as const
  const refunds = await refundsOf({
    steps: [
      { ...step, id: "S0" },
      { ...step, id: "S1", kind: "split", concurrency: 1 },
      { ...step, id: "S2", kind: "split", concurrency: 1 }
    ],
    faults: [{ step: "S2", part: 1, how: "after" }]
  })
  expect(refunds).toEqual(["S2:/1", "S2:/0", "S1:/2", "S1:/1", "S1:/0", "S0:/x"])
})
