/** Position of a run that has not ended, and the reason why it waits, both from its history. */
import { match } from "ts-pattern"
import {
  type BranchName,
  childRunsOf,
  type RecordedBranch,
  type RecordedRun,
  type RecordedWait,
  visitsOf
} from "../observe/history/History.ts"
import { isStubName } from "./stubLayer.ts"
import type { Replaced } from "./stubs.ts"

export interface Whereabouts {
  readonly state: string
  readonly attempt: number
  /** Branches that have not ended. Items have their index. */
  readonly branches: ReadonlyArray<readonly [BranchName, RecordedBranch]>
  /** Present work of the state, if no branch runs. */
  readonly doing: "its work" | "its join" | "the handling of its failure"
  readonly waiting: RecordedWait | undefined
  /** State whose compensation runs. */
  readonly compensating: string | undefined
  /** Called run that has not ended. */
  readonly called: RecordedRun | undefined
}

const isOpen = ({ end }: { readonly end?: number | undefined }): boolean => end === undefined

/** Returns the position of a run. A run without events has not entered a state. */
export const whereaboutsOf = (run: RecordedRun | undefined): Whereabouts => {
  const visit = run && visitsOf(run).at(-1)
  const attempt = visit?.attempts.at(-1)
  const hasFailed = attempt?.ending === "failed" || attempt?.ending === "interrupted"
  return {
    state: run?.place ?? "",
    attempt: attempt?.number ?? 1,
    branches: [...(attempt?.branches ?? [])].filter(([, branch]) => isOpen(branch)),
    doing: hasFailed ? "the handling of its failure" : attempt?.joined === undefined ? "its work" : "its join",
    waiting: visit?.waits.findLast(isOpen),
    compensating: run?.steps.find((step) => step.kind === "undoing" && isOpen(step))?.state,
    called: run && childRunsOf(run).find(isOpen)
  }
}

/** Describes the position of a run, and what it waits for. */
export const describeWhereabouts = (at: Whereabouts, replaced: ReadonlyMap<string, Replaced>): string => {
  const { attempt, branches, called, compensating, state, waiting } = at
  if (compensating !== undefined) return `the compensation of state '${compensating}' has not ended`
  const where = `in state '${state}'${attempt > 1 ? `, attempt ${attempt}` : ""},`
  if (called !== undefined) {
    return `${where} the workflow '${called.workflow}' has not ended: ${describeWhereabouts(whereaboutsOf(called), nothingReplaced)}`
  }
  if (branches.length > 0) return `${where} ${describeBranches(branches)} not ended`
  if (waiting !== undefined) return `${where} it waits for ${describeWaiting(waiting)}`
  return `${where} ${isReplaced(at, replaced) ? "its stub" : at.doing} has not ended`
}

const nothingReplaced: ReadonlyMap<string, Replaced> = new Map()

/** Returns whether a stub replaces the present work of a state. */
const isReplaced = ({ doing, state }: Whereabouts, replaced: ReadonlyMap<string, Replaced>): boolean =>
  replaced.get(state) === "work" && doing !== "the handling of its failure"

const describeBranches = (branches: Whereabouts["branches"]): string => {
  const what = typeof branches[0]?.[0] === "number" ? ["item", "items"] : ["branch", "branches"]
  const names = branches.map(([, { name }]) => (typeof name === "number" ? name : `'${name}'`)).join(", ")
  return branches.length === 1 ? `its ${what[0]} ${names} has` : `its ${what[1]} ${names} have`
}

const describeWaiting = (waiting: RecordedWait): string =>
  match(waiting)
    .with({ for: "signal" }, ({ signals }) => {
      const names = signals.map((name) => `'${name}'`).join(", ")
      return signals.length === 1 ? `the signal ${names}` : `one of the signals ${names}`
    })
    .with({ for: "time" }, () => "a point in time")
    .with({ for: "answer" }, () => "the result of its poll")
    .with({ for: "transition" }, () => "its transition to take effect")
    .with({ for: "retry" }, () => "the time of its next attempt")
    .with({ for: "run" }, () => "a run that it called")
    .with({ for: "blocked" }, { for: "paused" }, () => "an operator")
    .with({ for: "queued" }, () => "its turn")
    .exhaustive()

/** Returns whether a run waits only for signals and stubs, so that no real work can continue it. */
export const waitsForStubs = (at: Whereabouts, replaced: ReadonlyMap<string, Replaced>): boolean => {
  const { branches, called, compensating, state, waiting } = at
  if (compensating !== undefined) return false
  if (called !== undefined) return isStubName(called.workflow)
  if (waiting?.for === "signal" || isReplaced(at, replaced)) return true
  const stub = replaced.get(state)
  if (branches.length === 0 || stub === undefined || stub === "work") return false
  return stub === "items" || branches.every(([, { name }]) => stub.has(String(name)))
}
