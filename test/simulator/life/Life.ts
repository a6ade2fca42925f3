/**
 * A `Life` is one simulated scenario: a generated order workflow, its data, and the failures and operator actions that
 * happen to it, all as plain JSON. A missing property always means the simplest case, so a failing scenario can be
 * shrunk just by deleting properties.
 */

/**
 * With `short`, the run waits for its retry in memory. With `long`, the delay is long enough for a durable run to be
 * parked.
 */
export type Retry = "short" | "long"

/**
 * One state of a generated workflow. It makes one payment, or one for each branch or item. Each of these is called a
 * "part".
 */
export interface Step {
  /** Unique within the scenario. A workflow's steps are sorted by id. */
  readonly id: string
  /** Defaults to a task, or to a child workflow call if the step has a `child`. */
  readonly kind?: "split" | "forEach" | "wait" | "poll" | "once"
  /** The child workflow that the step calls. In a split or forEach, every branch calls it, unless `mixed`. */
  readonly child?: Child
  /** The id of a step that this step loops back to, once. */
  readonly back?: string
  /** Whether the transition that loops back is delayed. */
  readonly slowLoop?: true
  /** The outcome of this step after which the run skips the next step. */
  readonly skip?: "paid" | "caught"
  readonly final?: true
  /** Whether the transition into this step is delayed until a fixed date. */
  readonly date?: true
  /** Whether the step's handlers are async functions. With `aborts`, they also honour `abortSignal`. */
  readonly async?: true | "aborts"

  /** Whether the step has an `.undo`. Its requests then cannot be aborted, unless `undoGrace` is `none`. */
  readonly undo?: true
  /** The `grace` option of `.undo`. Default: 30 seconds. */
  readonly undoGrace?: "none" | "infinite"
  readonly undoRetry?: Retry
  /** Whether `.undo` is applied before the timeout and retry policies, rather than after them. */
  readonly undoFirst?: true
  /** Whether the undo of a `Durable.once` step also uses `Durable.once`. */
  readonly undoOnce?: true

  readonly retry?: Retry
  /** `attempt` is inside the retry, and the others are around it. `long` outlasts the timeouts of all branches. */
  readonly timeout?: "attempt" | "all" | "long" | "date"
  /** If set, an `.after` timer ends the state's work, and either goes on without it or rolls back. */
  readonly giveUp?: "next" | "refuse"
  readonly guard?: "delay" | "hedge" | "again"
  /** Whether the task, or each branch, is rate-limited by `Guard.sharedRate`. */
  readonly sharedRate?: true
  /** Another guard of `sluice/guard`, around the task or each branch. */
  readonly guardedBy?: "breaker" | "bulkhead" | "limiter"
  readonly catch?: "next" | "refuse"
  /** Whether the catch handler makes an extra payment, called a voucher. */
  readonly voucher?: true
  /** Whether the state has a timer whose handler makes an extra payment, called a reminder. */
  readonly remind?: true
  /** If set, a timer with `since: "first"` pays a reminder or rolls back. It is due during the delay of a `slowLoop`. */
  readonly overall?: "remind" | "refuse"
  /** Whether that timer is set to a date, rather than a duration. */
  readonly overallDate?: true

  /** Whether the undo reads its `payload`, and refunds by the receipt in its `result`, if there is one. */
  readonly receipt?: true
  /** Whether the step returns a result that fails schema validation, until `World.isMended` is set. */
  readonly refused?: true
  /** Whether the step's handlers mutate the objects that they receive. */
  readonly mutates?: true

  /** Whether a wait has a deadline. */
  readonly deadline?: true
  /** Whether that deadline has `since: "first"`. */
  readonly sinceFirst?: true
  /** If set, the wait's signal has a reply, and this value is the signal's `early` option. */
  readonly request?: "keep" | "drop"

  /** Default: `Join.all`. */
  readonly join?: "allSettled" | "any" | "within" | "atLeast"
  /** Gives an `allSettled` or `within` join a condition: two successes, or the success of the second branch. */
  readonly until?: "two" | "second"
  readonly joinPays?: true
  /** Whether the join function takes four seconds. */
  readonly slowJoin?: true
  readonly journal?: true
  readonly concurrency?: number
  /** The retry policy of each branch. */
  readonly each?: Retry
  /** The timeout of each branch. Only `all` is around the retry. A function with `each` has `attempt` by default. */
  readonly eachTimeout?: "attempt" | "all" | "date"
  /** Whether the functions of a split are activities. */
  readonly activity?: true
  /** Whether the third branch of a split with a `child` makes a payment itself. */
  readonly mixed?: true
  /** Whether each branch has its own catch handler. */
  readonly fallback?: true
  /** Whether a split has an extra branch that waits for an approval signal. */
  readonly approval?: true
  /**
   * Where a forEach gets its items. Defaults to the run's input. With `loaded`, the previous step reads them into the
   * payload.
   */
  readonly source?: "loaded" | "table" | "stream"
  /** How the table of items changes from one read to the next. */
  readonly list?: "shuffled" | "unpaid" | "grows"
  readonly name?: true

  /**
   * Set only by deploys: `renamed` is a suffix for the state's name, and `reversed` reverses the order of branches and
   * items.
   */
  readonly renamed?: string
  readonly reversed?: true
  /** Set only by deploys, which can delay the reminder timer, add a second timer, or remove the reminder timer. */
  readonly laterTimer?: true
  readonly moreTimers?: true
  readonly fewerTimers?: true
  /** Set only by deploys, which can add a branch to a split or remove one. */
  readonly moreBranches?: true
  readonly fewerBranches?: true
}

export interface Child {
  readonly steps: ReadonlyArray<Step>
  readonly finalExit?: true
  /** Whether the child's definition has a one-minute timeout. Only applies with a journal. */
  readonly expires?: true
}

/** Makes the simulated bank fail the requests of one step, or of one of its branches or items. */
export interface Fault {
  readonly step: string
  readonly part?: number
  /** Fails the requests of this handler instead of the step's own payment. For `tip`, set `step` to `tip` too. */
  readonly by?: "reminder" | "tip" | "join" | "voucher"
  readonly refund?: true
  /**
   * By default the request fails without effect. With `after` it takes effect but the response is lost, with `slow` the
   * response takes 12 seconds, and with `late` the request only takes effect after 12 seconds.
   */
  readonly how?: "after" | "slow" | "late"
  readonly times?: number
}

export type Change =
  | "rename"
  | "remove"
  | "field"
  | "rowField"
  | "unit"
  | "stamp"
  | "iban"
  | "undo"
  | "name"
  | "journal"
  | "retry"
  | "reversed"
  | "final"

/**
 * Deploys that change timers or branches. Some are unsafe, so they only occur in scenarios that run the deploy check.
 */
export type HandlerChange =
  ("remind" | "laterTimer" | "moreTimers" | "fewerTimers") | ("moreBranches" | "fewerBranches" | "otherBranch")

/**
 * Ways in which the journal is slow without failing. `slowWrite` delays a worker's next write, and `slowAnswer` only
 * the answer to it. `lock` holds back all writes for a while, and during `overload` each of them takes two seconds.
 */
export type Stall = "slowWrite" | "slowAnswer" | "lock" | "overload"

/** An outside action: an operator's command, a customer's signal, or an infrastructure failure. */
export interface Act {
  readonly act:
    | ("kill" | "stop" | "deploy" | "cutOff" | "outage")
    | Stall
    | ("terminate" | "skipSignal" | "retryNow" | "undoChild" | "resolveChild")
    | ("start" | "tip" | "move" | "halt")
    | ("cancel" | "cancelChild" | "pause" | "retry" | "retryFrom" | "retryVisit" | "fork" | "undoAgain" | "resolve")
  /** The zero-based index of the order to act on. */
  readonly order?: number
  /** Whether a retry or a fork may repeat completed work, or replace a child that has ended. */
  readonly repeat?: true
  /** Whether the API is called from a worker rather than from a client. */
  readonly local?: true
  /** If set, the API is called inside an application transaction, which ends in this way. */
  readonly transaction?: "commit" | "rollback"
  /** If set, the signal is resent with the same id after this many milliseconds. */
  readonly again?: number
  /** How long a process or the journal stays down or slow, in milliseconds. */
  readonly down?: number
  readonly change?: Change | HandlerChange
  /** The id of the step that a deploy changes. */
  readonly of?: string
  /** Whether a deploy kills the old processes instead of shutting them down gracefully. */
  readonly hard?: true
  /** Whether the bank keeps failing after this action. By default, it recovers just before the action. */
  readonly stillDown?: true
}

export type Moment = "begin" | "pay" | "answer" | "refund" | "join" | "write" | "written"

/**
 * An action that is triggered the `nth` time a step reaches the point `on`, optionally `after` some milliseconds.
 * Triggers are not absolute times, so they stay meaningful when shrinking deletes other parts of the scenario.
 */
export interface Event extends Act {
  readonly step: string
  /** Default: `begin`. */
  readonly on?: Moment
  readonly nth?: number
  readonly after?: number
}

/** A signal to the workflow of program/line.ts, or a pause of its run for about a second. */
export interface BurstAct {
  readonly act: "Answer" | "Say" | "Bye" | "pause"
  /** Whether the signal has a reply. */
  readonly request?: true
  /** Whether the API is called from a worker rather than from a client. */
  readonly local?: true
  /** The time since the previous act, in milliseconds. */
  readonly after?: number
}

/** The `step` of the events that a burst triggers: on `begin` before each act, and on `answer` in each handler. */
export const burstStep = "burst"

/** A scheduled job that sends a bill on each tick. */
export interface Job {
  readonly missed?: "all" | "none"
  readonly overlap?: "queue" | "cancel"
  /** Whether sending a bill takes longer than the interval between ticks. */
  readonly slow?: true
}

export interface Life {
  readonly steps: ReadonlyArray<Step>
  readonly faults?: ReadonlyArray<Fault>
  readonly events?: ReadonlyArray<Event>
  /** Operator actions, performed in order. Each waits until all runs are idle. */
  readonly acts?: ReadonlyArray<Act>

  /** Whether the operator retries the runs that are still blocked after `acts`. Any run left open is then cancelled. */
  readonly retriesAtEnd?: true
  /** Whether deploys go ahead without the deploy check. */
  readonly unchecked?: true
  /**
   * Whether the runs execute in memory, and so use `Workflow.define` instead of `Workflow.durable`. `withoutJournal` in
   * generate.ts removes the features that need a journal.
   */
  readonly noJournal?: true
  /** Defaults to the in-memory journal. */
  readonly database?: "SQLite" | "PostgreSQL"
  /** The one-way network latency of a journal write, in milliseconds. A read takes a fifth of this. */
  readonly lag?: number
  /**
   * If set to n, every nth journal read by a worker is so slow that a run can be parked and woken before the response
   * arrives.
   */
  readonly slowReads?: number
  readonly twoWorkers?: true
  /** If set, runs are executed by repeated calls to `Durable.work` with this `timeout`, in milliseconds. */
  readonly work?: number
  /** `shutdownTimeout`, in milliseconds. */
  readonly grace?: number
  /** Whether the order and its durable children are in one `Durable.group`, instead of stacked Layers. */
  readonly group?: true
  /**
   * If set, phases supply the shared signal handlers, and the catches and `giveUp` timers that roll back. The value is the
   * time of those timers, in milliseconds since the scenario began.
   */
  readonly phases?: number
  /** Whether a single crash blocks an order as a poison run. */
  readonly poison?: true
  readonly keepVisits?: true
  /** If set, the order's handlers add lines to a long list in the store, using this store operation. */
  readonly appends?: "append" | "update"
  readonly job?: Job
  /**
   * If set, a separate workflow receives signals with a `start` option, at the beginning and on every event. With
   * `inTransactions`, some are sent inside a transaction.
   */
  readonly letters?: "alone" | "inTransactions"
  /** If set, a separate workflow receives these signals, which have `early: "drop"`. */
  readonly bursts?: ReadonlyArray<BurstAct>

  /** The number of orders, which all belong to one customer. Defaults to 1. */
  readonly orders?: number
  /** The limit on the `customer` tag: a `concurrency`, or a rate of one run per minute. */
  readonly limit?: 1 | 2 | "rate"
  /** The `concurrency` of each worker that executes orders. */
  readonly slots?: 1 | 2
  /** The `concurrency` of each worker that executes children which have no children themselves. */
  readonly childSlots?: 1 | 2
  /** Whether each failure of a rate-limited call pauses the shared rate for a while, through `retryAfter`. */
  readonly backsOff?: true
  readonly localStart?: true
  readonly startInTransaction?: true
  readonly startAt?: true
  readonly runTimeout?: number
  readonly undoTimeout?: true
  /** When approval signals are sent. By default, each is sent once and on time. */
  readonly approve?: "early" | "twice" | "late"
  readonly tipReply?: true
  /** Whether the order's handlers emit events to the run's stream. */
  readonly stream?: true

  readonly zod?: true
  /** If set, table rows have an extra column that their schema does not declare. */
  readonly extra?: "constant" | "changing"
  /** Whether every second read of the table returns rows with their properties in reverse order. */
  readonly keyOrder?: true
  readonly undefined?: true
  /** Whether the application mutates the input object after starting the run. */
  readonly callerMutates?: true
}

/** Returns the given steps and, recursively, the steps of their child workflows. */
export const allSteps = (steps: ReadonlyArray<Step>): ReadonlyArray<Step> =>
  steps.flatMap((step) => [step, ...allSteps(step.child?.steps ?? [])])

export const mapSteps = (steps: ReadonlyArray<Step>, change: (step: Step) => Step): ReadonlyArray<Step> =>
  steps.map((step) =>
    change(step.child ? { ...step, child: { ...step.child, steps: mapSteps(step.child.steps, change) } } : step)
  )

/** Returns a step as the first release defines it. */
export const stepIn = ({ steps }: Life, id: string): Step | undefined => allSteps(steps).find((step) => step.id === id)

/** Returns a step's retry policy, taking it to be `long` if a deploy adds or changes it. */
export const retryOf = (life: Life, id: string): Retry | undefined =>
  [...(life.events ?? []), ...(life.acts ?? [])].some(({ change, of }) => change === "retry" && of === id)
    ? "long"
    : stepIn(life, id)?.retry

/** Whether the step sends a parcel. The ledger records a parcel as a payment that has no compensation. */
export const isShipment = ({ id }: Step): boolean => id.endsWith("z")

/** Whether the join may go on without some of its branches. */
export const isRace = ({ join, until }: Step): boolean =>
  join === "any" || join === "atLeast" || join === "within" || until !== undefined

export const hasBranches = ({ kind }: Step): boolean => kind === "split" || kind === "forEach"

export const needsApproval = ({ approval, join, kind }: Step): boolean =>
  kind === "wait" || (kind === "split" && approval === true && join === undefined)

export const mixedPart = "2"

/** Whether a part of the step calls the child. Any other part makes its payment itself. */
export const callsChild = ({ child, kind, mixed }: Step, part: string): boolean =>
  child !== undefined && !(mixed && kind === "split" && part === mixedPart)

/** No retry may cover a call or its join. In a `mixed` split, `each` covers only the branch that pays by itself. */
export const withoutRetriedCall = (step: Step): Step => {
  if (!step.child) return step
  const { each, retry: _, ...rest } = step
  return each && !callsChild(step, mixedPart) ? { ...rest, each } : rest
}

/** `Workflow.durable` also rejects a retry after a join whose branches have an undo. */
export const withoutRejectedRetry = (step: Step): Step => {
  const { retry: _, ...rest } = step
  return withoutRetriedCall(hasBranches(step) && step.undo ? rest : step)
}
