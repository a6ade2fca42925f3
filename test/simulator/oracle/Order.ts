/** What was asked of one order, and what the API has answered. */
import type { Answer } from "../Cluster.ts"

export interface Sent {
  readonly signal: string
  /** Also the id of the signal. */
  readonly payload: string
  readonly answer: Answer
  /** Time of the answer. */
  readonly at: number
  readonly attempt: Attempt
}

/** The life of a run from its start, or from a retry by an operator. */
export interface Attempt {
  readonly since: number
  /** Time at which a cancellation was confirmed. */
  cancelledAt?: number
  /** Whether a cancellation of the run or of a child was sent that may have arrived. */
  mayBeCancelled?: true
}

export class Order {
  readonly id: string
  /** A fork replaces the run of the order. */
  runId: string
  readonly sent: Array<Sent> = []
  readonly attempts: Array<Attempt> = [{ since: 0 }]
  /** Ids of the children that an operator has retried after the failure of the run. They answer for their own payments. */
  readonly alone: Array<string> = []
  /** Whether its first start has been answered. */
  isStarted = false
  /** Whether an operator has chosen the place of the run. The program's decisions are no path then. */
  isMoved = false
  /** Whether an operator has retried a run with `onFailure: "block"`. That begins no attempt, as all promises to callers still hold. */
  isUnblocked = false
  /** Whether an operator has cancelled such a run without compensation. */
  isTerminated = false

  constructor(id: string) {
    this.id = id
    this.runId = id
  }

  get attempt(): Attempt {
    return this.attempts.at(-1)!
  }

  attemptAt(time: number): Attempt {
    return this.attempts.findLast(({ since }) => since <= time)!
  }
}
