/**
 * Finds the points at which a crash test can stop the steps of the other durable workflows in its `process`. Each point
 * costs a whole simulated run, so only some are tested.
 */
import { Array, Context, Effect, Exit, type Fiber } from "effect"
import type { WorkflowParts } from "../core/builder/Implementation.ts"
import type { AnyEffect } from "../core/graph/HandlerSpec.ts"
import { intercept } from "./intercept.ts"
import { wrapSteps } from "./recordSteps.ts"

/** One function of a child. There is one object for each function, so they are compared by identity. */
export interface ChildStep {
  readonly workflow: string
  /** `undefined` for a function of the policy that all states share. */
  readonly state: string | undefined
}

/** The moment before an Effect operation. */
export interface ChildPoint {
  readonly step: ChildStep
  readonly isFirstCall: boolean
  /** Whether the function has just returned or yielded something to wait for, or has just been woken. */
  readonly isAtWait: boolean
}

/** Holds the next point of the step that a fiber is executing. The fibers that a step forks inherit it. */
const CurrentStep = Context.Reference<{ next: ChildPoint } | undefined>("sluice/CurrentChildStep", {
  defaultValue: () => undefined
})

export class ChildSteps {
  /** The points that the run has passed, in order. */
  readonly points: Array<ChildPoint> = []
  readonly promises: Array<Promise<unknown>> = []
  /** An async function has no operations of its own, so its only point is the next operation of any fiber. */
  private readonly asyncPoints: Array<ChildPoint> = []

  instrument(parts: WorkflowParts): WorkflowParts {
    return wrapSteps(parts, (state) => (handler) => {
      const step: ChildStep = { workflow: parts.definition.name, state }
      let calls = 0
      return intercept(handler, () => {
        const point: ChildPoint = { step, isFirstCall: calls++ === 0, isAtWait: true }
        return {
          wrapEffect: (effect) => (Exit.isExit(effect) ? effect : withinStep(effect, point)),
          onPromise: (promise) => {
            this.promises.push(promise)
            this.asyncPoints.push(point)
          }
        }
      })
    })
  }

  /** Records a point if the fiber's next operation belongs to a child's step, and returns that step. */
  pass(fiber: Fiber.Fiber<unknown, unknown>): ChildStep | undefined {
    const point = this.asyncPoints.shift() ?? takePoint(fiber)
    if (point !== undefined) this.points.push(point)
    return point?.step
  }
}

/** `Effect.provideService` would restore the whole context, and so revert a yielded `Effect.updateServiceScoped`. */
const withinStep = (effect: AnyEffect, next: ChildPoint): AnyEffect =>
  Effect.withFiber((fiber) => {
    const outer = fiber.getRef(CurrentStep)
    const work = Effect.suspend(() => {
      fiber.setContext(Context.add(fiber.context, CurrentStep, { next }))
      return effect
    })
    return Effect.onExitPrimitive(work, () => void fiber.setContext(Context.add(fiber.context, CurrentStep, outer)))
  })

const takePoint = (fiber: Fiber.Fiber<unknown, unknown>): ChildPoint | undefined => {
  const current = fiber.getRef(CurrentStep)
  if (current === undefined) return undefined
  const { next } = current
  current.next = { ...next, isAtWait: false }
  // A fiber counts its operations from the time when it was last woken.
  return fiber.currentOpCount === 1 ? { ...next, isAtWait: true } : next
}

/**
 * Returns the indexes of at most `limit` points. It prefers the first call of each function, and within a call the
 * waits, because they separate its side effects. The functions get equal shares, so a long loop cannot use them all.
 */
export const chooseChildPoints = (points: ReadonlyArray<ChildPoint>, limit: number): ReadonlyArray<number> => {
  const ranks = Array.makeBy(4, () => new Map<ChildStep, Array<number>>())
  for (const [index, { isAtWait, isFirstCall, step }] of points.entries()) {
    const rank = ranks[(isFirstCall ? 0 : 2) + (isAtWait ? 0 : 1)]!
    if (!rank.has(step)) rank.set(step, [])
    rank.get(step)!.push(index)
  }
  const chosen: Array<number> = []
  for (const rank of ranks) {
    // The shortest come first, so that the others get what they leave of their shares.
    const groups = [...rank.values()].sort((a, b) => a.length - b.length)
    for (const [position, indexes] of groups.entries()) {
      const share = Math.min(indexes.length, Math.ceil((limit - chosen.length) / (groups.length - position)))
      for (let n = 0; n < share; n++) chosen.push(indexes[Math.floor(((n + 0.5) * indexes.length) / share)]!)
    }
  }
  return chosen.sort((a, b) => a - b)
}
