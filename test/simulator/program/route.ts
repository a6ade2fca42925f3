/** Computes the transitions and dates of a generated workflow. An `undefined` step stands for the exit `Done`. */
import type { Step } from "../life/Life.ts"

export const nameOf = (step: Step | undefined): string => (step === undefined ? "Done" : step.id + (step.renamed ?? ""))

/** Returns the step with the given id, or the following step if a deploy has removed it. */
export const stepFrom = (steps: ReadonlyArray<Step>, id: string): Step | undefined =>
  steps.find((step) => step.id >= id)

export const stepAfter = (steps: ReadonlyArray<Step>, step: Step | undefined): Step | undefined =>
  step && steps.find(({ id }) => id > step.id)

export const targetsOf = (steps: ReadonlyArray<Step>, step: Step): ReadonlyArray<string> => {
  const next = stepAfter(steps, step)
  const others = [...(step.skip ? [stepAfter(steps, next)] : []), ...(step.back ? [stepFrom(steps, step.back)] : [])]
  return [...new Set([next, ...others].map(nameOf))]
}

/**
 * Chooses the next step. A step with `skip` only skips on every second loop iteration, so that both paths are
 * exercised.
 */
export const choose = (
  steps: ReadonlyArray<Step>,
  step: Step,
  looped: ReadonlyArray<string>,
  outcome: "paid" | "caught"
): { readonly next: Step | undefined; readonly looped: ReadonlyArray<string> } => {
  if (step.back && !looped.includes(step.id)) return { next: stepFrom(steps, step.back), looped: [...looped, step.id] }
  const next = stepAfter(steps, step)
  return { next: step.skip === outcome && looped.length % 2 === 0 ? stepAfter(steps, next) : next, looped }
}

/**
 * When a delayed run starts. Like all times here, it is in milliseconds since the epoch, which is when every scenario
 * begins.
 */
export const plannedStart = 100_000

/**
 * Returns the date of a delayed transition into the step. A child's steps have dates shortly after the date of the
 * calling step.
 */
export const dateOf = ({ id }: Step): number => 45_000 * (Number(id[1]) + 1) + 9000 * (id.length - 2)

export const deadlineOf = (step: Step): number => dateOf(step) + 60_000
