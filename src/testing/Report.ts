/** Report of a run under test, made from its events. */
import { type Duration, Exit } from "effect"
import type { Compensating, Heard, RunEvent } from "../core/types/Event.ts"
import type { EventOf } from "../core/types/EventOf.ts"
import type { AnyDefinition, ExitName, Outcome, StateName } from "../core/types/Table.ts"

/** Report of a run under test, for the definition `D`, with the failures `E`. */
export interface Report<D extends AnyDefinition, out E> {
  readonly workflow: string
  readonly runId: string
  /** States that the run entered, in order, and the exit that it reached. */
  readonly path: ReadonlyArray<StateName<D> | ExitName<D>>
  /** Result of the run; `undefined` if it has not ended. `stuck` then has the reason. */
  readonly exit: Exit.Exit<Outcome<D>, E> | undefined
  /** The transition to the exit, if one was reached. */
  readonly outcome: Outcome<D> | undefined
  /** Failure or defect of the run, as `toPromise` would throw it; absent if it has none. */
  readonly error?: unknown
  /** Position of a run that has not ended, and the reason why it did not continue. It is `undefined` for an ended run. */
  readonly stuck: Stuck<StateName<D>> | undefined
  /** Duration of the run, in virtual time. */
  readonly duration: Duration.Duration
  /** Events of the run. */
  readonly events: ReadonlyArray<EventOf<D, E>>
  /** Events of called runs, direct and indirect ones. */
  readonly calls: ReadonlyArray<RunEvent>
  /** Calls of functions of `.on` and `.after`, including those of called runs. */
  readonly heard: ReadonlyArray<Heard>
  /** Compensations that ran, in order, including those of called workflows. */
  readonly compensations: ReadonlyArray<Compensation>
}

/** Reason why a run has not ended. */
export interface Stuck<out State extends string> {
  /**
   * `hangs`: nothing is left that could wake the run. `loops`: it makes transitions for ever without waiting. `limit`:
   * it reached the limit of virtual time.
   */
  readonly reason: "hangs" | "loops" | "limit"
  /** State of the run. */
  readonly state: State
  /** Description of what the run was waiting for. */
  readonly detail: string
}

/** Compensation that ran. */
export interface Compensation {
  readonly workflow: string
  readonly state: string
  /** Target of the state's transition; absent for a branch. */
  readonly target?: string
  /** Name of the branch, or index of the item. */
  readonly branch?: string | number
  /** Whether the step or branch was unfinished. */
  readonly unfinished?: true
  /** Payload of the target, or value of the branch. For unfinished work, the payload of the state. */
  readonly payload: unknown
  /** Result of the compensation; `undefined` if it has not ended. */
  readonly exit: Exit.Exit<void, unknown> | undefined
}

/** Returns the states that a run entered, in order, and the exit that it reached. */
export const pathOf = (events: ReadonlyArray<RunEvent>): ReadonlyArray<string> =>
  events
    .filter(({ _tag }) => _tag === "StateEntered" || _tag === "RunFinished")
    .filter((event) => event._tag !== "RunFinished" || Exit.isSuccess(event.exit))
    .map(({ state }) => state)

/** Returns the compensations that ran, each with its result. */
export const compensationsOf = (events: ReadonlyArray<RunEvent>): ReadonlyArray<Compensation> =>
  events.flatMap((event, index) => {
    if (event._tag !== "Compensating") return []
    const { _tag, runId, time, ...what } = event
    return [{ ...what, exit: exitOf(event, events.slice(index)) }]
  })

/** A run undoes one step after another, so the next end of a compensation belongs to this one. */
const exitOf = ({ runId }: Compensating<string>, later: ReadonlyArray<RunEvent>) => {
  for (const event of later) {
    if (event.runId !== runId) continue
    if (event._tag === "Compensated") return Exit.void
    if (event._tag === "CompensationFailed") return Exit.failCause(event.cause)
  }
  return undefined
}
