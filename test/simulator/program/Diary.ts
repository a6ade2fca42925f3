/** What the functions of the program have seen and decided. With the ledger, it tells the oracle what the business wants. */
import type { Step } from "../life/Life.ts"
import type { Process } from "../world/World.ts"

/** End of a visit. A later one for the same visit replaces it. */
export interface Decision {
  readonly visit: string
  readonly path: string
  readonly at: number
  /** Parts that the program takes for paid. */
  readonly paid: ReadonlyArray<string>
  /** Absent for an exit. */
  readonly next?: { readonly step: Step; readonly visit: string } | undefined
}

/** Start of a function of a step. */
export interface Beginning {
  readonly visit: string
  readonly path: string
  readonly at: number
}

export class Diary {
  /** Keys of the branches for which a join has received the value of a catch. */
  readonly caughtKeys = new Set<string>()
  readonly beginnings: Array<Beginning> = []
  readonly decisions: Array<Decision> = []
  /** Calls of signal handlers, by the payload of the signal. */
  readonly heard = new Map<string, number>()
  /** Lines that functions have added to the store, each with the list that its function has read then. */
  readonly lines = new Map<string, { readonly visit: string; readonly seen?: ReadonlyArray<string> }>()
  /** Lines of branches, by the id of the payment that has followed each. */
  readonly ofBranches = new Map<string, ReadonlyArray<string>>()
  /** Waits whose deadline has passed. */
  readonly expired: Array<Beginning> = []
  /** Starts of functions behind the shared rate, and failures for which `retryAfter` has closed it. */
  readonly turns: Array<{ readonly at: number; readonly by: Process }> = []
  readonly closings: Array<{ readonly at: number; readonly by: Process }> = []
  /** The tip whose handler was called last, by the path of its order. */
  readonly lastTips = new Map<string, string>()
  /** Tips that an operator has skipped. The value is `false` if the answer to that request was lost. */
  readonly skippedTips = new Map<string, boolean>()
  onBegin: (beginning: Beginning) => void = () => {}
  onDecision: (decision: Decision) => void = () => {}

  begin(beginning: Beginning): void {
    this.beginnings.push(beginning)
    this.onBegin(beginning)
  }

  decide(decision: Decision): void {
    this.decisions.push(decision)
    this.onDecision(decision)
  }
}
