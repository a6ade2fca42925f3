/**
 * Works out from a run's history where the run is stuck and what it is waiting for, so that a test report can explain a
 * hang.
 */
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

export interface RunPosition {
  readonly state: string
  readonly attempt: number
  /** The branches that are still running. Items of a forEach are identified by index. */
  readonly branches: ReadonlyArray<readonly [BranchName, RecordedBranch]>
  /**
   * What the state is doing if no branch is running, as a phrase for the message that explains why the run is stuck.
   */
  readonly doing: "its work" | "its join" | "the handling of its failure"
  readonly waiting: RecordedWait | undefined
  readonly compensating: string | undefined
  /** The child workflow run that is still in progress, if any. */
  readonly child: RecordedRun | undefined
}

const isOpen = ({ end }: { readonly end?: number | undefined }): boolean => end === undefined

/** Finds where a run is now. If it has no history yet, `state` is the empty string. */
export const findPosition = (run: RecordedRun | undefined): RunPosition => {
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
    child: run && childRunsOf(run).find(isOpen)
  }
}

export const describePosition = (position: RunPosition, replaced: ReadonlyMap<string, Replaced>): string => {
  const { attempt, branches, child, compensating, state, waiting } = position
  if (compensating !== undefined) return `the compensation of state '${compensating}' has not ended`
  const where = `in state '${state}'${attempt > 1 ? `, attempt ${attempt}` : ""},`
  if (child !== undefined) {
    return `${where} the workflow '${child.workflow}' has not ended: ${describePosition(findPosition(child), nothingReplaced)}`
  }
  if (branches.length > 0) return `${where} ${describeBranches(branches)} not ended`
  if (waiting !== undefined) return `${where} it waits for ${describeWaiting(waiting)}`
  return `${where} ${isInStub(position, replaced) ? "its stub" : position.doing} has not ended`
}

const nothingReplaced: ReadonlyMap<string, Replaced> = new Map()

const isInStub = ({ doing, state }: RunPosition, replaced: ReadonlyMap<string, Replaced>): boolean =>
  replaced.get(state) === "work" && doing !== "the handling of its failure"

const describeBranches = (branches: RunPosition["branches"]): string => {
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

/** Returns whether the run is waiting only for signals or stubs, in which case no real I/O can wake it. */
export const waitsForStubs = (position: RunPosition, replaced: ReadonlyMap<string, Replaced>): boolean => {
  const { branches, child, compensating, state, waiting } = position
  if (compensating !== undefined) return false
  if (child !== undefined) return isStubName(child.workflow)
  if (waiting?.for === "signal" || isInStub(position, replaced)) return true
  const stub = replaced.get(state)
  if (branches.length === 0 || stub === undefined || stub === "work") return false
  return stub === "items" || branches.every(([, { name }]) => stub.has(String(name)))
}
