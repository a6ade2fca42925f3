/** Rejects a phase's deadline that would restart in each state, or fire again in the next one. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import type { PhaseStep } from "sluice/types"
import { type Cart, drop } from "../right/phases.ts"

declare const step: PhaseStep<typeof Cart, "Open", never, never, never>

// expect: "a duration would restart in each state of the phase"
step.after("1 hour", drop)

// expect: "a duration would restart in each state of the phase"
step.after(({ payload }) => payload.due.getTime(), drop)

// expect: "a duration would restart in each state of the phase"
step.after(({ payload, state }) => (state === "Fill" ? payload.due : "1 hour"), drop)

// expect: "a phase's deadline must be a function: write () => date"
step.after(new Date(0), drop)

// expect: "'since' does not exist"
step.after(({ payload }) => payload.due, drop, { since: "first" })

step.after(
  ({ payload }) => payload.due,
  // expect: ".after must leave the state"
  async ({ state, stay, to }) => (state === "Fill" ? stay() : to.Dropped(""))
)

class Quiz extends Workflow.define("Quiz")
  .state("Ask", Schema.Date, ["Done"])
  .exit("Done")
  .phase("Timed", ["Ask"], ["Ask"])
  .start("Ask") {}

Workflow.phase(Quiz, "Timed", { Ask: ({ to }) => to.Done() }, (step) =>
  step.after(
    ({ payload }) => payload,
    // expect: "go to a target outside it"
    ({ payload, to }) => to.Ask(payload)
  )
)
