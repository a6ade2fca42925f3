/**
 * Random workflows as plain data: what the engine runs and the reference interpreter predicts.
 *
 * All times are milliseconds of virtual time.
 */

/** How a piece of work ends, unless it is interrupted first: with a value, a typed failure, a defect, never, or by interrupting itself. */
export type End = "succeed" | "Red" | "Blue" | "die" | "hang" | "interrupt"

/** What is to be cleaned up after a piece of work, and how long that takes. */
export interface Release {
  /** Acquired in the scope, or a finalizer of the work itself. */
  readonly how: "scope" | "ensuring"
  readonly delay: number
}

/** One attempt of what a user's function does. */
export interface Work {
  /** A plain value, an Effect made at once, an Effect made when it is run, or a generator. */
  readonly form: "plain" | "effect" | "lazy" | "generator"
  /** How long it takes; after `yield` it goes on at the same instant, but after whatever is ready by then. */
  readonly delay: number | "yield"
  readonly end: End
  readonly release: Release | undefined
}

/** What a function does at each attempt, or each time it is called; the last one repeats. */
export type Script = readonly [Work, ...ReadonlyArray<Work>]

/** A function that ends in a transition: which of the targets, by the budget left, and how long until it takes effect. */
export interface Step {
  readonly script: Script
  readonly picks: ReadonlyArray<number>
  readonly after: number | undefined
}

/** How a step is undone. */
export interface Undo {
  /** What it does each time it is called in the run. */
  readonly script: Script
  readonly retries: number
  readonly timeout: number | undefined
  /** Whether what it undoes finishes once it has begun. */
  readonly uninterruptible: boolean
}

/** How the step to one target is undone. */
export interface TargetUndo extends Undo {
  readonly target: string
  /** After how many policies it stands in the chain: it makes no difference. */
  readonly position: number
}

/** A share of the branches, as an exact fraction. */
export interface Share {
  readonly part: number
  readonly of: number
}

export type Strategy =
  | { readonly _tag: "all" | "any" | "settled" }
  | { readonly _tag: "atLeast" | "quorum" | "partialResults"; readonly required: number }
  | { readonly _tag: "allSettled"; readonly duration: number; readonly failures: number | undefined }
  | { readonly _tag: "percentage"; readonly share: Share }
  | { readonly _tag: "tolerateFailures"; readonly failures: number }
  | { readonly _tag: "tolerateRate"; readonly share: Share }
  | { readonly _tag: "partialTimeout"; readonly duration: number }

export interface Task {
  readonly _tag: "task"
  readonly step: Step
}

export interface Route {
  readonly _tag: "route"
  readonly end: "succeed" | "die"
  readonly picks: ReadonlyArray<number>
  readonly after: number | undefined
}

/** What stands around a single branch. */
export type BranchPolicy =
  | { readonly _tag: "timeout"; readonly duration: number }
  | { readonly _tag: "retry"; readonly times: number; readonly spacing: number | undefined }
  /** Gives a value in place of every failure, or of those with a tag. */
  | { readonly _tag: "recover"; readonly tag: string | undefined }

export interface Branch {
  readonly script: Script
  readonly undo: Undo | undefined
  /** What is done in its place when the branch has begun and given nothing. */
  readonly unfinished: Script | undefined
  readonly policies: ReadonlyArray<BranchPolicy>
}

/** A split or a forEach. */
export interface Fan {
  readonly _tag: "split" | "forEach"
  readonly branches: ReadonlyArray<Branch>
  readonly concurrency: number | "unbounded"
  readonly strategy: Strategy
  readonly join: Step
  /** Whether items have names. */
  readonly named: boolean
}

/** A function for a signal. */
export interface Case {
  readonly signal: string
  readonly step: Step
}

/** A time, and the function for it. */
export interface Time {
  readonly duration: number
  readonly step: Step
  readonly since: "first" | "last"
  /** Whether the function lets its state continue, by the number of the call: a pattern that repeats itself. */
  readonly stays: ReadonlyArray<boolean>
  /** When it is called again after that, if it is. */
  readonly again: number | undefined
}

/** Waits for signals, for a time, or for the first of both. */
export interface Wait {
  readonly _tag: "wait"
  readonly cases: ReadonlyArray<Case>
  /** Whether it refuses signals that were sent at an odd time. */
  readonly refuses: boolean
  readonly early: "keep" | "drop"
  readonly limit: Time | undefined
}

/** Asks until there is an answer. Every so many calls of `ask` in the run there is one; the others are told to ask again. */
export interface Poll {
  readonly _tag: "poll"
  readonly ask: Step
  readonly answersEvery: number
  readonly spacing: number
  /** How often it asks again. */
  readonly times: number
  /** How many failures in a row it bears. */
  readonly failures: number
}

export type StateWork = Task | Route | Fan | Wait | Poll

/** What a state hears while it lasts: signals, of which those that were sent at an odd time let it continue, unless none does. */
export interface Ears {
  readonly _tag: "on"
  readonly cases: ReadonlyArray<Case>
  readonly refuses: boolean
}

/** A time that a state hears while it lasts. */
export interface Alarm extends Time {
  readonly _tag: "after"
}

export type Policy =
  | { readonly _tag: "timeout"; readonly duration: number }
  | { readonly _tag: "retry"; readonly times: number; readonly spacing: number | undefined }
  /** No tags: every failure. */
  | { readonly _tag: "catch"; readonly tags: ReadonlyArray<string>; readonly step: Step }
  | Ears
  | Alarm

/** A policy with its functions changed. */
export const withSteps = (policy: Policy, change: (step: Step) => Step): Policy => {
  if (policy._tag === "on")
    return { ...policy, cases: policy.cases.map(({ signal, step }) => ({ signal, step: change(step) })) }
  return "step" in policy ? { ...policy, step: change(policy.step) } : policy
}

/** How work is undone that comes to nothing: what stands before that in the chain, after so many policies. */
export interface UnfinishedUndo extends Undo {
  readonly position: number
}

export interface State {
  readonly name: string
  /** The first one leads on towards an exit: it is taken when the budget is spent. */
  readonly targets: ReadonlyArray<string>
  readonly work: StateWork
  readonly policies: ReadonlyArray<Policy>
  readonly undos: ReadonlyArray<TargetUndo>
  readonly unfinished: UnfinishedUndo | undefined
}

export interface Exit {
  readonly name: string
  readonly rollback: boolean
}

/** What stands around all handlers, and where its catches go: to an exit when the budget is spent. */
export interface Shared {
  readonly policies: ReadonlyArray<Policy>
  readonly fallback: ReadonlyArray<string>
}

/** What the run is sent from outside. */
export interface Signal {
  readonly at: number
  readonly name: string
}

/** The payload of every place. */
export interface Payload {
  /** How many more transitions are free to choose their target. */
  readonly budget: number
  readonly value: number
}

export interface Scenario {
  readonly states: ReadonlyArray<State>
  readonly exits: ReadonlyArray<Exit>
  readonly shared: Shared
  /** The kinds of causes that are rolled back; all of them unless given. */
  readonly rollback: ReadonlyArray<string> | undefined
  readonly input: Payload
  readonly timeout: number | undefined
  readonly compensationTimeout: number | undefined
  /** Oldest first. */
  readonly signals: ReadonlyArray<Signal>
  /** When the run is interrupted from outside, should it last so long. */
  readonly interruptAt: number
  /** Whether limits, counts and shares are given by functions of the context. */
  readonly computed: boolean
  /** Whether it is kept in a journal, where it waits to try again, and answers nobody meanwhile. */
  readonly stored: boolean
  /** Whether branches have other workflows do their work. */
  readonly calls: boolean
  /** Run by `fork`, whose handle tells its events, or by `run`. */
  readonly forked: boolean
  /** Whether there is an observer. */
  readonly observed: boolean
  /** Whether there is a tracer. */
  readonly traced: boolean
}

/** No run lasts as long as this unless it hangs. */
export const endOfTime = 1_000_000_000

export const runId = "the run"

export const workflowName = "Random"

/** The signals as they are declared. A reply is the payload, or less than nothing from who lets its state continue. */
export const declared: Readonly<Record<string, { readonly isAnswered?: true; readonly early?: "keep" | "drop" }>> = {
  Ping: {},
  Skip: { early: "drop" },
  Ask: { isAnswered: true },
  Call: { isAnswered: true, early: "keep" }
}

export const signalNames: ReadonlyArray<string> = Object.keys(declared)

export const isAnswered = (name: string): boolean => declared[name]!.isAnswered === true

/** Whether a state that does not hear a signal drops it. */
export const isFleeting = (name: string): boolean =>
  (declared[name]!.early ?? (isAnswered(name) ? "drop" : "keep")) === "drop"

/** What comes of a signal for who has sent it. */
export const describeAnswer = ({ at, name }: Signal, answer: number | string): string => `${name} of ${at}: ${answer}`

/** What a user's function does at an attempt or a call, from 1. */
export const workAt = (script: Script, nth: number): Work => script[Math.min(nth, script.length) - 1]!

/** Where a step goes. */
export const targetOf = (targets: ReadonlyArray<string>, picks: ReadonlyArray<number>, { budget }: Payload): string =>
  targets[budget <= 0 ? 0 : picks[budget % picks.length]! % targets.length]!

/** What a step takes along; `found` is the sum of what a join was given. */
export const payloadAfter = ({ budget, value }: Payload, found = 0): Payload => ({
  budget: Math.max(0, budget - 1),
  value: value + 1 + found
})

/** Whether a state continues after a signal that was sent at a time. */
export const isRefused = ({ refuses }: Wait | Ears, at: number): boolean => refuses && at % 2 === 1

/** Whether a state continues after a time, by how often the function for it was called, from 1. */
export const letsContinue = ({ stays }: Time, nth: number): boolean => stays[(nth - 1) % stays.length] === true

/** Whether a poll has an answer at a call, from 1. */
export const answersAt = ({ answersEvery }: Poll, nth: number): boolean => nth % answersEvery === 0

/** What a branch succeeds with. */
export const branchValue = (index: number, payload: Payload): number => 10 * (index + 1) + payload.budget

/** What a branch is given as in place of a failure. */
export const recovered = 5

export const branchName = (index: number): string => `b${index}`

export const itemName = (index: number): string => `item ${index}`

/** How a branch is undone: every item of a forEach as the first. */
export const undoOf = ({ _tag, branches }: Fan, index: number): Undo | undefined =>
  branches[_tag === "forEach" ? 0 : index]?.undo

/** How a branch is undone that has begun and given nothing. One with policies of its own is not, here. */
export const unfinishedOf = (fan: Fan, index: number): Undo | undefined => {
  const { undo, unfinished } = fan.branches[fan._tag === "forEach" ? 0 : index]!
  const isUndone = undo !== undefined && unfinished !== undefined && policiesOf(fan, index).length === 0
  return isUndone ? { ...undo, script: unfinished } : undefined
}

/** What stands around a branch alone: around every item of a forEach, as around the first. */
export const policiesOf = ({ _tag, branches }: Fan, index: number): ReadonlyArray<BranchPolicy> =>
  branches[_tag === "forEach" ? 0 : index]?.policies ?? []

/** How many events the handle of a run keeps for who comes late. */
export const keptEvents = 1024

/** Whether events of a run are told to somebody. */
export const isWatched = ({ forked, observed }: Scenario): boolean => forked || observed

/** Whether the work of a state, and what its catches do, finishes once it has begun. */
export const isUninterruptible = ({ undos }: State): boolean => undos.some((undo) => undo.uninterruptible)
