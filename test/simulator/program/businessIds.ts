/**
 * Each payment has a business id that says what it pays for, independently of idempotency keys. For example,
 * `o-1/S2:/0/S2a:/x` is the payment of step S2a, in the child called by item 0 of step S2, in order o-1. The steps that
 * have looped back are listed after the colon, so each loop iteration has its own ids.
 */
import { type Life, type Step, stepIn } from "../life/Life.ts"

/** One workflow nesting level of a business id. */
export interface Frame {
  /**
   * Identifies the workflow: the order's id for the root, or the business id of the branch or task that called the
   * child.
   */
  readonly path: string
  /** Id of one execution of the step. */
  readonly visit: string
  readonly step: string
  readonly part: string
}

export const visitOf = (path: string, step: string, looped: ReadonlyArray<string>): string =>
  `${path}/${step}:${looped.join("+")}`

export const orderOf = (id: string): string => id.split("/")[0]!

export const stepOf = (visit: string): string => visit.slice(visit.lastIndexOf("/") + 1, visit.lastIndexOf(":"))

/** Returns the levels of an id, the outermost first. */
export const framesOf = (id: string): ReadonlyArray<Frame> => {
  const words = id.split("/")
  return Array.from({ length: Math.floor(words.length / 2) }, (_, level) => {
    const visit = words.slice(0, 2 * level + 2).join("/")
    return {
      path: words.slice(0, 2 * level + 1).join("/"),
      visit,
      step: stepOf(visit),
      part: words[2 * level + 2] ?? ""
    }
  })
}

/** Returns the step that calls the workflow with this path, or `undefined` for the order itself. */
export const callerOf = (life: Life, path: string): Step | undefined => stepIn(life, framesOf(path).at(-1)?.step ?? "")
