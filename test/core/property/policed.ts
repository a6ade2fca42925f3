/**
 * The reference interpreter's model of a branch with its own policies.
 *
 * What the branch does depends on when it is stopped, which is unknown when it starts. So it is simulated twice: first
 * on a throwaway timeline, to learn when it would settle by itself, and then for real, once its stop time is known.
 */
import { type BranchPolicy, recovered, type Script, workAt } from "./model.ts"
import { describeCause, type Ended, failed, pastHandler, type Result } from "./result.ts"
import { type Acquired, type Run, Timeline } from "./timeline.ts"

export interface Policed {
  readonly state: string
  readonly name: string
  /** The fields that identify the branch in events. */
  readonly told: { readonly branch: string | number; readonly index?: number }
  /** The state's attempt number. */
  readonly attempt: number
  readonly script: Script
  readonly policies: ReadonlyArray<BranchPolicy>
  readonly given: unknown
  readonly value: number
}

/** How a branch ends, and when it completed and so became undoable (infinity if it never did). */
export interface PolicedEnd extends Ended {
  readonly completes: number
}

/** Predicts how a branch ends if nothing stops it. */
export const foresee = (branch: Policed, start: number): PolicedEnd =>
  simulateBranch(new Timeline(false), branch, start, Number.POSITIVE_INFINITY)

/** Simulates a branch that starts at `start` and is interrupted at `limit`. */
export const simulateBranch = (timeline: Timeline, branch: Policed, start: number, limit: number): PolicedEnd => {
  const { attempt, given, name, policies, script, state, told, value } = branch
  const acquired: Array<Acquired> = []
  let retries = 0
  let completes = Number.POSITIVE_INFINITY
  const work: Run = (start, limit) => {
    const nth = attempt + retries
    const succeed = (): Result => ({ _tag: "done", value })
    const call = { who: `${name}#${nth}`, work: workAt(script, nth), given, acquired, succeed }
    const ended = timeline.call(call, start, limit)
    if (ended.result._tag === "done") completes = ended.at
    return ended
  }
  const around = (run: Run, policy: BranchPolicy, position: number): Run => {
    switch (policy._tag) {
      case "timeout": {
        const { duration } = policy
        const timedOut = failed({ _tag: "BranchTimeout", state, branch: told.branch, duration })
        return timeline.timeout(duration, run, (at) => ({ at, result: timedOut }))
      }
      case "retry": {
        const { spacing = 0, times } = policy
        return timeline.retry(times, spacing, run, (at, { result: why }) => {
          retries++
          timeline.tell(at, "BranchRetried", state, { attempt, ...told, duration: spacing, cause: describeCause(why) })
        })
      }
      case "recover":
        return (start, limit) => {
          const { at, result } = pastHandler(run(start, limit))
          if (result._tag !== "failed" || (policy.tag ?? result.error._tag) !== result.error._tag) return { at, result }
          timeline.begin(at, `${name}.recover${position}`, [result.error, attempt + retries])
          timeline.tell(at, "BranchRecovered", state, { attempt, ...told, cause: describeCause(result) })
          return { at, result: { _tag: "done", value: recovered } }
        }
    }
  }
  const { at, result } = policies.reduce(around, work)(start, limit)
  return { at: timeline.close(acquired, at), result, completes }
}
