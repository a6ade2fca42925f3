/** Runs fixed scenarios, including charges that take effect after their step was interrupted. */
import { expect, it } from "vitest"
import { generate } from "./life/generate.ts"
import type { Life, Step } from "./life/Life.ts"
import { simulate } from "./play.ts"
import { withStorages } from "./world/storages.ts"

const played = (life: Life) => withStorages((storages) => simulate(life, storages))

it("ten simulated scenarios violate no invariant, and make refunds", async () => {
  let refunds = 0
  for (let seed = 1; seed <= 10; seed++) {
    const outcome = await played(generate(seed, { journal: "memory", without: ["job", "letters"] }))
    expect(outcome, `seed ${seed}`).toMatchObject({ violation: undefined })
    refunds += outcome.trace.filter((line) => line.endsWith("/refund")).length
  }
  expect(refunds).toBeGreaterThan(5)
})

it("twenty scenarios with the guide's forms and a slow journal violate no invariant", async () => {
  let slowWrites = 0
  for (let seed = 11; seed <= 30; seed++) {
    const { trace, violation } = await played(generate(seed, { journal: "memory", without: ["job", "letters"] }))
    expect(violation, `seed ${seed}`).toBeUndefined()
    slowWrites += trace.filter((line) => line.includes("a commit takes")).length
  }
  expect(slowWrites).toBeGreaterThan(10)
})

it("a scenario that lists one fault twice plays as its JSON does, which replays use", async () => {
  const fault = { step: "S0" }
  const life: Life = { steps: [{ id: "S0", retry: "short" }], faults: [fault, fault] }
  const refusalsIn = async (life: Life) => (await played(life)).trace.filter((line) => line.includes("refuses")).length
  expect([await refusalsIn(life), await refusalsIn(JSON.parse(JSON.stringify(life)))]).toEqual([2, 2])
})

const forms: ReadonlyArray<[string, Partial<Step>]> = [
  ["an Effect", {}],
  ["an Effect with an infinite grace", { undoGrace: "infinite" }],
  ["an async function", { async: true }],
  ["an async function whose undo reads its result", { async: true, receipt: true }],
  ["an async function that passes its abortSignal on", { async: "aborts" }]
]

const cancel = { act: "cancel", step: "S0", after: 3000 } as const

const disturbances: ReadonlyArray<[string, Partial<Life>]> = [
  ["a cancellation", { events: [cancel] }],
  ["the definition's timeout", { runTimeout: 3000 }],
  ["a cancellation and the end of the `Durable.work` call", { events: [cancel], work: 10_000 }]
]

it.each(
  forms.flatMap((form) =>
    disturbances.map((disturbance) => [form[0], disturbance[0], form[1], disturbance[1]] as const)
  )
)(
  "a step's side effect is still compensated if it happens after the step was interrupted (handler: %s, interrupted by %s)",
  async (_, __, form, disturbance) => {
    const { ledger, violation } = await played({
      steps: [{ id: "S0", undo: true, ...form }],
      faults: [{ step: "S0", how: "late" }],
      ...disturbance
    })
    expect([violation, ledger[0]]).toEqual([undefined, "o-1/S0:/x to first is refunded"])
  }
)

it("a `Durable.once` step is not repeated if its transaction commits just after the worker loses ownership of the run", async () => {
  const { ledger, violation } = await played({
    steps: [{ id: "S0", kind: "once", undo: true }],
    faults: [{ step: "S0", how: "late" }],
    events: [{ act: "cutOff", step: "S0" }]
  })
  expect([violation, ledger]).toEqual([undefined, ["o-1/S0:/x to books is paid", "o-1 is done"]])
})
