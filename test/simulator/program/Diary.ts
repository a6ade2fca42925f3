/**
 * Records what the workflow's handlers saw and decided. The checks in oracle/ compare this record with the bank's
 * ledger.
 */
import type { Step } from "../life/Life.ts"
import type { Process } from "../world/World.ts"

/** The transition chosen by one execution of a step. A later decision for the same execution replaces it. */
export interface Decision {
  readonly visit: string
  readonly path: string
  readonly at: number
  readonly runId: string
  readonly by: Process
  /** The branches or items (`x` for a plain task) that the handler believes are paid. */
  readonly paid: ReadonlyArray<string>
  /** Undefined if the transition leads to an exit. */
  readonly next?: NextVisit | undefined
}

interface NextVisit {
  readonly step: Step
  readonly visit: string
  /** When the delay of a `slowLoop` ends, at the earliest. */
  readonly notBefore?: number
}

/** The start of a handler call. */
export interface Beginning {
  readonly runId: string
  readonly visit: string
  readonly path: string
  readonly at: number
}

export class Diary {
  /** The idempotency keys of branches whose catch handler's fallback value has reached a join. */
  readonly caughtKeys = new Set<string>()
  readonly beginnings: Array<Beginning> = []
  readonly decisions: Array<Decision> = []
  /** When each signal was handled, keyed by the signal's payload. */
  readonly heard = new Map<string, number>()
  /** The lines that handlers added to the store, each with the list as the handler read it right afterwards. */
  readonly lines = new Map<string, { readonly visit: string; readonly seen?: ReadonlyArray<string> }>()
  /** The lines that branches added to the store, keyed by the id of the payment that the branch made next. */
  readonly ofBranches = new Map<string, ReadonlyArray<string>>()
  /** When each `overall` timer is due, keyed by the id of its step's first round. */
  readonly overallTimers = new Map<string, number>()
  /** The ids of the step executions in which the handler of a phase's deadline has started. */
  readonly metDeadlines = new Set<string>()
  /** When an `overall` timer last chose to roll back, keyed by the id of the step execution that it ended. */
  readonly lapses = new Map<string, number>()
  /** Waits whose deadline has passed. */
  readonly expired: Array<Beginning> = []
  /**
   * `turns` records each call that the shared rate let through. `closings` records each failure that paused the rate
   * through `retryAfter`.
   */
  readonly turns: Array<{ readonly at: number; readonly by: Process }> = []
  readonly closings: Array<{ readonly at: number; readonly by: Process }> = []
  /** The most recently handled `Tip` signal of each order, keyed by the order's path. */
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
