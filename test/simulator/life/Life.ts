/** A life is a program, its data, and what happens to it, as plain JSON. An absent property is the plain case, so shrinking only deletes. */

/** `short` waits in the process. `long` parks a durable run. */
export type Retry = "short" | "long"

/** One state of a workflow. It pays once for each of its parts. */
export interface Step {
  /** Unique in the life. The steps of a workflow are in the order of their ids. */
  readonly id: string
  /** Default: a task, or a call if the step has a `child`. */
  readonly kind?: "split" | "forEach" | "wait" | "poll" | "once"
  /** Workflow that the step calls, or each of its branches. */
  readonly child?: Child
  /** Step to which this one goes back, once. */
  readonly back?: string
  /** Case in which the run passes over the next step. */
  readonly skip?: "paid" | "caught"
  readonly final?: true
  /** Whether the transition to this step takes effect at a date. */
  readonly date?: true
  /** Whether the functions are async, and whether they obey `abortSignal`. */
  readonly async?: true | "aborts"

  readonly undo?: true
  readonly unfinished?: true
  /** Whether the compensation is `.undo`. The bank then cannot recall a request, so a charge can land after an interruption. */
  readonly byKey?: true
  readonly undoRetry?: Retry
  /** Whether `.compensate` comes before the timeout and the retry. */
  readonly undoFirst?: true
  /** Whether the compensation of a `once` uses `once`, too. */
  readonly undoOnce?: true

  readonly retry?: Retry
  readonly timeout?: "attempt" | "all"
  readonly guard?: "delay" | "hedge" | "again"
  /** Whether the task, or each branch, waits for its turn at `Guard.sharedRate`. */
  readonly sharedRate?: true
  readonly catch?: "next" | "refuse"
  /** Whether the catch sends a voucher. */
  readonly voucher?: true
  /** Whether a timer handler sends a reminder. */
  readonly remind?: true

  /** Whether the step puts its receipt into the payload, and is undone by that. */
  readonly receipt?: true
  /** Whether the schema refuses the result, until the world is mended. */
  readonly refused?: true
  /** Whether the functions change the objects that they receive. */
  readonly mutates?: true

  /** Whether a wait has a deadline. */
  readonly deadline?: true
  /** Whether the signal of a wait has a reply. */
  readonly request?: "keep" | "drop"

  /** Default: `Join.all`. */
  readonly join?: "allSettled" | "any" | "within"
  readonly joinPays?: true
  readonly journal?: true
  readonly concurrency?: number
  /** Retry of each branch. */
  readonly each?: Retry
  /** Whether each branch that pays has a catch. */
  readonly fallback?: true
  /** Whether a split has a further branch that waits for a signal. */
  readonly approval?: true
  /** Origin of the items. Default: the input of the run. `loaded` is a payload that the step before has read. */
  readonly source?: "loaded" | "table" | "stream"
  /** Change of the table between two reads. */
  readonly list?: "shuffled" | "unpaid" | "grows"
  readonly name?: true

  /** Only deploys set these: the end of the name of the state, and whether branches and items are in reverse order. */
  readonly renamed?: string
  readonly reversed?: true
  /** Whether a deploy has changed the limit of the reminder, added a second timer, or removed the reminder. */
  readonly laterTimer?: true
  readonly moreTimers?: true
  readonly fewerTimers?: true
  /** Whether a deploy has added a branch to a split, or removed one. */
  readonly moreBranches?: true
  readonly fewerBranches?: true
}

export interface Child {
  readonly steps: ReadonlyArray<Step>
  readonly inMemory?: true
  readonly finalExit?: true
  /** Whether the child's definition has a timeout of a minute under `Workflow.durable`. */
  readonly expires?: true
}

/** Requests for one part of a step that the bank fails. */
export interface Fault {
  readonly step: string
  readonly part?: number
  /** Function whose requests fail, in place of those for a part. The step of a tip is `tip`. */
  readonly by?: "reminder" | "tip" | "join" | "voucher"
  readonly refund?: true
  /** Default: it fails before its effect. `after` loses the answer, `slow` answers after 12 s, and `late` has its effect only then. */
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
  | "unfinished"
  | "name"
  | "journal"
  | "durable"
  | "retry"
  | "reversed"
  | "final"

/** Changes of timers and branches. Some are unsafe, so only a life that checks its deploys has them. */
export type HandlerChange =
  | ("remind" | "laterTimer" | "moreTimers" | "fewerTimers")
  | ("moreBranches" | "fewerBranches" | "otherBranch")

/** Something that an operator, a customer or a machine does. */
export interface Act {
  readonly act:
    | ("kill" | "stop" | "deploy" | "cutOff" | "outage")
    | ("suspend" | "skipSignal" | "retryChild" | "undoChild" | "resolveChild")
    | ("start" | "tip" | "move" | "halt")
    | ("cancel" | "cancelChild" | "pause" | "retry" | "retryFrom" | "retryVisit" | "fork" | "undoAgain" | "resolve")
  /** Number of the order, from 0. */
  readonly order?: number
  /** Whether the call is made in a worker, and not in a client. */
  readonly local?: true
  /** End of the program's transaction that the call is part of. */
  readonly transaction?: "commit" | "rollback"
  /** Time after which a signal is sent again with its id, in milliseconds. */
  readonly again?: number
  /** Time for which a process or the journal is away, or from the retry of a child to that of its parent, in milliseconds. */
  readonly down?: number
  readonly change?: Change | HandlerChange | "switch"
  /** Step that a deploy changes. */
  readonly of?: string
  /** Whether a deploy kills the old processes. */
  readonly hard?: true
  /** Whether the faults of the bank last beyond this act. */
  readonly stillDown?: true
}

export type Moment = "begin" | "pay" | "answer" | "refund" | "write" | "written"

/** An act at the `nth` moment of a kind in a step, or some milliseconds `after` it. It keeps its meaning when other things are deleted. */
export interface Event extends Act {
  readonly step: string
  /** Default: `begin`. */
  readonly on?: Moment
  readonly nth?: number
  readonly after?: number
}

/** Job of a scheduler that sends a bill for each tick. */
export interface Job {
  readonly missed?: "all" | "none"
  readonly overlap?: "queue" | "cancel"
  /** Whether a bill takes longer than the time between two ticks. */
  readonly slow?: true
}

export interface Life {
  readonly steps: ReadonlyArray<Step>
  readonly faults?: ReadonlyArray<Fault>
  readonly events?: ReadonlyArray<Event>
  /** Acts of an operator, each when all runs have come to rest. */
  readonly acts?: ReadonlyArray<Act>

  /** Present if all workflows have `onFailure: "block"`, and deploys are checked: the act that ends the runs which are open after `acts`. */
  readonly forward?: "retry" | "cancel"
  /**
   * Whether the workflows of a forward life come from `Workflow.durable`. With `later`, they use `define` and a hand-built refund key until
   * a deploy with the change `switch`.
   */
  readonly durable?: true | "later"
  /** Whether the runs have no journal. Such a life has only what these runs can do: see `withoutJournal` in generate.ts. */
  readonly noJournal?: true
  /** Default: the journal in memory. */
  readonly database?: "SQLite" | "PostgreSQL"
  /** Time that a write takes each way, in milliseconds. The answer to a read takes a fifth of it. */
  readonly lag?: number
  /** Number of reads of workers among which one gets its answer so late that a run can park and wake meanwhile. */
  readonly slowReads?: number
  readonly twoWorkers?: true
  /** `timeout` of the calls of `Durable.work` that execute the runs, in milliseconds. */
  readonly work?: number
  /** `shutdownTimeout`, in milliseconds. */
  readonly grace?: number
  readonly keepVisits?: true
  /** Whether the functions of the order add lines to a long list in its store, and by which operation. */
  readonly appends?: "append" | "update"
  /** Option `rollback` of the root workflow: nothing is rolled back, or only defects and interruptions are. */
  readonly rollback?: "never" | "unlessTyped"
  readonly job?: Job
  /** How signals with a `start` are sent to a workflow beside the orders: at the beginning, and with each event. */
  readonly letters?: "alone" | "inTransactions"

  /** Number of orders, all of one customer. Default: 1. */
  readonly orders?: number
  /** Limit of the tag of the customer: a `concurrency`, or one run a minute. */
  readonly limit?: 1 | 2 | "rate"
  /** `concurrency` of each worker of orders. */
  readonly slots?: 1 | 2
  /** Whether every failure behind the shared rate closes it for a while, through `retryAfter`. */
  readonly backsOff?: true
  readonly localStart?: true
  readonly startInTransaction?: true
  readonly startAt?: true
  readonly runTimeout?: number
  readonly undoTimeout?: true
  /** The definitions declare `Schema.Unknown`, in place of `CompensationFailed`. */
  readonly anyFailure?: true
  /** When approvals are sent. Default: once, in time. */
  readonly approve?: "early" | "twice" | "late"
  readonly tipReply?: true
  /** Whether the functions of the order emit events to its stream. */
  readonly stream?: true

  readonly zod?: true
  /** A column that rows have, and their schema has not. */
  readonly extra?: "constant" | "changing"
  /** Whether each second read of rows has their keys in another order. */
  readonly keyOrder?: true
  readonly undefined?: true
  /** Whether the caller changes its input after the start. */
  readonly callerMutates?: true
}

/** Returns these steps, and those of their children. */
export const allSteps = (steps: ReadonlyArray<Step>): ReadonlyArray<Step> =>
  steps.flatMap((step) => [step, ...allSteps(step.child?.steps ?? [])])

export const hasBranches = ({ kind }: Step): boolean => kind === "split" || kind === "forEach"

export const needsApproval = ({ approval, join, kind }: Step): boolean =>
  kind === "wait" || (kind === "split" && approval === true && join === undefined)
