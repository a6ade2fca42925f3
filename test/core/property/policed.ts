/**
 * A branch with policies of its own, as the reference interpreter sees it.
 *
 * What it does depends on when it is stopped, which is not known when it begins. So it is worked out twice: to know when it
 * settles by itself, on a timeline that nobody reads; and to its end, once that is known.
 */
import { type BranchPolicy, recovered, type Script, workAt } from "./model.ts"
import { describeCause, type Ended, failed, pastHandler, type Result } from "./result.ts"
import { type Acquired, type Run, Timeline } from "./timeline.ts"

export interface Policed {
  readonly state: string
  readonly name: string
  /** As events have it. */
  readonly told: { readonly branch: string | number; readonly index?: number }
  /** Of the state. */
  readonly attempt: number
  readonly script: Script
  readonly policies: ReadonlyArray<BranchPolicy>
  readonly given: unknown
  readonly value: number
}

/** How a branch ends, and when it has done what can be undone, if it ever does. */
export interface PolicedEnd extends Ended {
  readonly completes: number
}

/** Works out how a branch ends that is not stopped. */
export const foresee = (branch: Policed, start: number): PolicedEnd =>
  play(new Timeline(false), branch, start, Number.POSITIVE_INFINITY)

/** Does a branch that begins at a time, and is stopped at a limit. */
export const play = (timeline: Timeline, branch: Policed, start: number, limit: number): PolicedEnd => {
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
