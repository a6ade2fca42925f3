/** Records the requests made for one order, and the API's responses. */
import type { Answer } from "../Cluster.ts"

export interface Sent {
  readonly signal: string
  /** The payload also serves as the signal's id. */
  readonly payload: string
  readonly answer: Answer
  /** When the response arrived. */
  readonly at: number
  readonly attempt: Attempt
}

/** The period from a run's start, or from an operator's move or fork, until the next one. */
export interface Attempt {
  readonly since: number
  /** When the API confirmed a cancellation. */
  cancelledAt?: number
  /** Whether a request to cancel the run or one of its children may have taken effect. */
  mayBeCancelled?: true
  /** When an operator cancelled the run without compensation. */
  terminatedAt?: number
}

export class Order {
  readonly id: string
  /** The id of the order's current run. It changes when an operator forks the run. */
  runId: string
  readonly sent: Array<Sent> = []
  readonly attempts: Array<Attempt> = [{ since: 0 }]
  /** Whether the first `start` call has returned. */
  isStarted = false
  /**
   * Whether an operator has chosen where the run continues. If so, the handlers' recorded transitions no longer form
   * one path.
   */
  isMoved = false
  /** Whether an operator has retried the run with `repeat`. */
  mayReplaceChildren = false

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
