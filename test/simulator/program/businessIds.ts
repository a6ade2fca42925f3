/**
 * Each payment has a business id, which says what it pays for. `o-1/S2:/0/S2a:/x` is the payment of step S2a, in the child that item 0 of
 * step S2 has called, in order o-1. After the colon come the steps that have gone back, so each round of a loop has its own ids.
 */

/** One level of a business id. */
export interface Frame {
  /** Id of the workflow's work: that of an order, or of the part that has called it. */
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
