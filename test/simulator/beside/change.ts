/** Classifies how a scenario's result differs between an earlier release ("there") and this build ("here"). */
import type { Life } from "../life/Life.ts"
import type { Outcome } from "../play.ts"
import type { Violation } from "../world/World.ts"

export type Result = Omit<Outcome, "cases" | "trace">

export const kinds = [
  "mended",
  "worse",
  "blocked",
  "less to refund",
  "wrong with a warning",
  "wrong on both",
  "wrong there, blocked here",
  "blocked on both",
  "right on both"
] as const

export interface Change {
  readonly kind: (typeof kinds)[number]
  readonly why?: string
}

export const isRegression = ({ kind }: Change): boolean => kind === "worse" || kind === "blocked"

const describe = ({ detail, law }: Violation): string => `${law}: ${detail}`

/** Returns `lines` minus `others`, counting duplicates. */
const surplus = (lines: ReadonlyArray<string>, others: ReadonlyArray<string>): ReadonlyArray<string> =>
  others.reduce((left, line) => (left.includes(line) ? left.toSpliced(left.indexOf(line), 1) : left), lines)

export const changeOf = (there: Result, here: Result, { forward }: Pick<Life, "forward"> = {}): Change => {
  if (here.violation) return { kind: there.violation ? "wrong on both" : "worse", why: describe(here.violation) }
  const warned = here.warnedOf.map(describe)
  const [added] = surplus(warned, there.warnedOf.map(describe))
  if (added !== undefined && !there.violation) return { kind: "worse", why: `${added}, with a warning` }
  if (warned[0] !== undefined) return { kind: "wrong with a warning", why: warned[0] }

  const wasWrong = there.violation !== undefined || there.warnedOf.length > 0
  const block = here.blocks.at(-1)
  // With `forward`, a block is the normal result of a failure and the operator ends every run, so ledgers are comparable.
  const blocksAlike = forward !== undefined && here.blocks.length === there.blocks.length
  if (block !== undefined && !blocksAlike) {
    if (wasWrong) return { kind: "wrong there, blocked here", why: block }
    return { kind: here.blocks.length > there.blocks.length ? "blocked" : "blocked on both", why: block }
  }
  if (wasWrong || there.blocks.length > here.blocks.length) return { kind: "mended" }

  const [onlyThere, onlyHere] = [surplus(there.ledger, here.ledger), surplus(here.ledger, there.ledger)]
  const differences = [
    ...onlyThere.map((line) => `only there: ${line}`),
    ...onlyHere.map((line) => `only here: ${line}`)
  ]
  if (differences.length === 0) return { kind: "right on both" }
  // Every account ends with the same balance if this build never made a payment that the release made and refunded.
  const stoppedSooner = onlyHere.length === 0 && onlyThere.every((line) => line.endsWith(" is refunded"))
  return { kind: stoppedSooner ? "less to refund" : "worse", why: ["another ledger", ...differences].join("\n    ") }
}
