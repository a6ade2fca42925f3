/** Turns a life into one whose program has `onFailure: "block"`, and keeps the duties of docs/reference/guarantees.md. */
import { Struct } from "effect"
import type { Dice } from "./Dice.ts"
import { type Act, allSteps, hasBranches, type Life, type Step } from "./Life.ts"
import { faultsBesideWork, troublesOfBlocks } from "./randomTroubles.ts"

const dutiful = (step: Step): Step => {
  const { child, guard, kind } = step
  const startsAgain = guard !== "delay" && allSteps([step]).some(({ undo }) => undo)
  return {
    ...Struct.omit(step, ["mutates", "guard"]),
    ...(guard && !startsAgain && { guard }),
    ...(kind === "forEach" && { name: true }),
    ...(child && { child: { ...Struct.omit(child, ["inMemory"]), steps: child.steps.map(dutiful) } })
  }
}

/** By the first three, an operator chooses to pay again, so no ledger would be wrong. The others need a child that has failed. */
const replacedActs: ReadonlyArray<Act["act"]> = [
  "retryFrom",
  "retryVisit",
  "fork",
  "retryChild",
  "undoChild",
  "resolveChild"
]

/** Whether a deploy adds a compensation within a guard that starts its work again. */
const breaksDuty = ({ change, of }: Act, steps: ReadonlyArray<Step>): boolean =>
  change === "undo" && allSteps(steps).some(({ guard = "delay", id }) => guard !== "delay" && of?.startsWith(id))

export const goingForward = (given: Life, dice: Dice): Life => {
  const steps = given.steps.map(dutiful)
  // A parent keeps its slot while a child in one of its branches is blocked, so other orders would wait for the operator too.
  const holdsSlot = steps.some((step) => step.child !== undefined && hasBranches(step))
  const kept = Struct.omit(given, ["rollback", "callerMutates"])
  const life: Life = { ...(holdsSlot ? Struct.omit(kept, ["slots"]) : kept), steps }
  const more = troublesOfBlocks(dice, life)
  const allowed = <A extends Act>(acts: ReadonlyArray<A> = []): ReadonlyArray<A> =>
    acts
      .filter((one) => !breaksDuty(one, steps))
      .map((one) => (replacedActs.includes(one.act) ? { ...one, act: "retry" } : one))
  return {
    ...life,
    forward: dice.pick(["retry", "retry", "cancel"]),
    faults: [...(life.faults ?? []), ...more.faults, ...faultsBesideWork(dice, life)],
    events: [...allowed(life.events), ...more.events],
    acts: allowed([...more.acts, ...(life.acts ?? [])])
  }
}
