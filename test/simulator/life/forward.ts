/**
 * Converts a scenario so that its workflows use `onFailure: "block"` and follow the rules that
 * docs/reference/guarantees.md sets for user code.
 */
import { Struct } from "effect"
import type { Dice } from "./Dice.ts"
import { type Act, allSteps, hasBranches, type Life, type Step } from "./Life.ts"
import { faultsInOtherHandlers, troublesOfBlocks } from "./randomTroubles.ts"

const makeCompliant = (step: Step): Step => {
  const { child, guard, kind } = step
  const startsAgain = guard !== "delay" && allSteps([step]).some(({ undo }) => undo)
  return {
    ...Struct.omit(step, ["mutates", "guard"]),
    ...(guard && !startsAgain && { guard }),
    ...(kind === "forEach" && { name: true }),
    ...(child && { child: { ...Struct.omit(child, ["inMemory"]), steps: child.steps.map(makeCompliant) } })
  }
}

/**
 * These actions are replaced by a plain retry. The first three deliberately repeat payments, which leaves nothing to
 * check. The others need a failed child.
 */
const replacedActs: ReadonlyArray<Act["act"]> = [
  "retryFrom",
  "retryVisit",
  "fork",
  "retryChild",
  "undoChild",
  "resolveChild"
]

/**
 * Whether a deploy would add a compensation inside a guard that restarts its work, which the documented rules forbid.
 */
const breaksRules = ({ change, of }: Act, steps: ReadonlyArray<Step>): boolean =>
  change === "undo" && allSteps(steps).some(({ guard = "delay", id }) => guard !== "delay" && of?.startsWith(id))

export const goingForward = (original: Life, dice: Dice): Life => {
  const steps = original.steps.map(makeCompliant)
  // A parent keeps its slot while a child in one of its branches is blocked, so other orders would wait for the operator too.
  const holdsSlot = steps.some((step) => step.child !== undefined && hasBranches(step))
  const trimmed = Struct.omit(original, ["rollback", "callerMutates"])
  const life: Life = { ...(holdsSlot ? Struct.omit(trimmed, ["slots"]) : trimmed), steps }
  const more = troublesOfBlocks(dice, life)
  const allowed = <A extends Act>(acts: ReadonlyArray<A> = []): ReadonlyArray<A> =>
    acts
      .filter((action) => !breaksRules(action, steps))
      .map((action) => (replacedActs.includes(action.act) ? { ...action, act: "retry" } : action))
  return {
    ...life,
    forward: dice.pick(["retry", "retry", "cancel"]),
    faults: [...(life.faults ?? []), ...more.faults, ...faultsInOtherHandlers(dice, life)],
    events: [...allowed(life.events), ...more.events],
    acts: allowed([...more.acts, ...(life.acts ?? [])])
  }
}
