/**
 * Builds idempotency keys and child run ids.
 *
 * Here, "work" means a state's handler, a branch, or one call of a signal or timer handler. Each has its own key, which
 * survives retries, crashes and deploys. Undoing the work advances a counter in the key (its generation). Otherwise, an
 * external service would return the result that was just undone.
 *
 * These are the keys of step 3 in a run whose prefix (origin) is `o`:
 *
 *     o/3               the state's main handler and its join function
 *     o/3.2             the same, after their work was undone once
 *     o/3/1.flight      the branch or item `flight`, whose `1` increases each time the whole state is undone
 *     o/3/1.flight.2    the same, after that branch alone was undone once
 *     o/3/after/60000   the handler of a 60,000 ms timer, with `.2` appended when it fires a second time
 *     o/signal/12       the handler of message 12, with `/2` appended after it was undone once
 *     o/3/1/0           the first step of the state's child workflow, whose id is `o/3/1`
 *     o/3/undo/0        the compensation of the completed step in journal row 0
 *     o/3/refund        an `.undo` function, which appends `/refund` to its step's key even if the step never finished
 *     o/3/catch         a `.catch`, which appends this to its work's first key, or `/catch/Declined` for a tag
 *
 * A branch's child has the branch's key as its id. An item without a `name` is named by its content, or by a hash of
 * content longer than 40 characters. If two items have the same name, the second gets the suffix `~2`.
 *
 * A timer is named `computed` if a function computes its duration, and `wait` if it is a wait state's deadline. In a
 * wait state, the first signal or deadline handler gets the step's own key. Any other signal handler's key has no step
 * number, because a later state may handle the signal again if the handler is interrupted.
 */

import { randomUuid } from "./runId.ts"
import { continuationMarker } from "./storedNames.ts"

/** A branch of a split or an item of a `forEach`. Its name is unique within its state. */
export interface Named {
  readonly name: string
}

/**
 * Identifies a state's work, a branch or a handler call, together with its generation: a counter that advances when the
 * work is undone, giving it a new idempotency key.
 */
export interface WorkId {
  /** Starts at 1, and increases each time that the state's work as a whole is undone. */
  readonly state: number
  /** Absent for the state's own work. */
  readonly branch?: Named | undefined
  /** Names the call of a signal or timer handler that has its own idempotency key, such as `signal/12`. */
  readonly call?: string | undefined
  /**
   * Starts at 1, and increases each time that the branch or handler call is undone. If neither `branch` nor `call` is
   * set, `number` equals `state`.
   */
  readonly number: number
}

export const firstGeneration: WorkId = { state: 1, number: 1 }

export const isFirstGeneration = ({ number, state }: WorkId): boolean => state === 1 && number === 1

export const isSameGeneration = (a: WorkId = firstGeneration, b: WorkId = firstGeneration): boolean =>
  a.number === b.number && a.call === b.call && a.branch?.name === b.branch?.name

/**
 * Creates the prefix for a run's idempotency keys: its id plus 8 random letters and digits. The random part is needed
 * because the same id may be reused by another workflow, in another journal, or after a purge.
 */
export const makeOrigin = (id: string): string => {
  // The last 48 bits of a UUID are random. We avoid `Math.random` because the application may have replaced it with a
  // seeded generator.
  const randomNumber = Number.parseInt(randomUuid().slice(-12), 16) % 36 ** 8
  return `${id}/${randomNumber.toString(36).padStart(8, "0")}`
}

export const formatKey = (origin: string, seq: number, generation: WorkId = firstGeneration): string => {
  // The common case: a state's own work that has never been undone.
  if (generation === firstGeneration) return `${origin}/${seq}`
  const { branch, call, number, state } = generation
  if (call !== undefined) return `${origin}/${call}${number === 1 ? "" : `/${number}`}`
  const suffix = number === 1 ? "" : `.${number}`
  return branch === undefined
    ? `${origin}/${seq}${suffix}`
    : `${origin}/${seq}/${state}.${encodeName(branch.name)}${suffix}`
}

/**
 * Returns what a catch appends to its work's first key. `earlier` counts the catches before it in the chain that have the
 * same tag, or that have none either: the second `.catch` gets `/catch.2`.
 */
export const catchSuffix = (tag: string | undefined, earlier: number): string =>
  `/catch${tag === undefined ? "" : `/${encodeName(tag)}`}${earlier === 0 ? "" : `.${earlier + 1}`}`

/**
 * Returns the id of the child run that a state or a branch calls. The id is also the prefix of all that child's
 * idempotency keys.
 */
export const formatChildId = (origin: string, seq: number, generation: WorkId): string =>
  generation.branch === undefined ? `${origin}/${seq}/${generation.state}` : formatKey(origin, seq, generation)

/** Parses a child run's id to find which work in the parent (the state or a branch) called it. */
export const parseCallingGeneration = (id: string): WorkId => {
  const [, state = "1", name, number = "1"] = /\/(\d+)(?:\.([^/]+?)(?:\.(\d+))?)?$/.exec(id) ?? []
  return name === undefined
    ? { state: Number(state), number: Number(state) }
    : { state: Number(state), branch: { name: decodeURIComponent(name) }, number: Number(number) }
}

/** Parses a child run's id to find the sequence number of the parent's state that called it. */
export const parseCallingVisit = (id: string): number => Number(/\/(\d+)\/[^/]+$/.exec(id)?.[1] ?? 0)

/** Returns the ids that a run's parent might have, judging by the run's own id. */
export const possibleParentIds = (id: string): ReadonlyArray<string> => {
  const [, origin] = /^(.+)\/\d+\/\d+(?:\.[^/]+)?$/s.exec(id) ?? []
  // `origin` is the parent's idempotency key prefix. For a top-level parent, the prefix is its id plus a random suffix.
  // For a parent that is itself a child, the prefix is just its id.
  return origin === undefined ? [] : [origin, origin.replace(/\/[0-9a-z]{8}$/, "")]
}

/**
 * Which kind of handler used a wait state's idempotency key and then returned `stay`. Later handlers get separate keys.
 * `both` comes from an older release, which did not record the kind.
 */
export type KeyHolder = "signal" | "time" | "both"

/**
 * The first signal or deadline handler call in a wait state. Even if this call fails, no other call gets the state's
 * idempotency key until an undo.
 */
export interface FirstCall {
  /**
   * The version (generation) of the idempotency key that the handler owns. The journal stores this field name, so it
   * cannot change.
   */
  readonly life: number
  /** The sequence number of the signal that was handled. Absent if the deadline fired instead. */
  readonly signal?: number | undefined
  /**
   * Set if the handler kept the run in its state by returning `stay`, which makes the handler's side effects permanent.
   */
  readonly hasStayed?: true
}

/**
 * Escapes a name for use in a key, where `/` and `.` are separators. Lone surrogates cannot be encoded, so they are
 * replaced.
 */
const encodeName = (name: string): string =>
  encodeURIComponent(name.replace(/\p{Surrogate}/gu, "\ufffd")).replaceAll(".", "%2E")

/**
 * The idempotency key versions that must not be reused, per state, branch or handler call. In each array, the first
 * number ends a range that starts at 1, and the rest are single versions: `[2, 5]` means 1, 2 and 5.
 */
export type EndedGenerations = Readonly<Record<string, ReadonlyArray<number>>>

/** What the attempts of one `.guard` policy have in common. */
export interface GuardAttempt {
  /** The enclosing attempt, if guards are nested. */
  readonly outer: GuardAttempt | undefined
  /**
   * Set if the `.guard` policy wraps a single branch. A branch's idempotency key includes the whole state's undo
   * counter. `state` fixes that counter for all attempts.
   */
  readonly branch?: { readonly state: number | undefined } | undefined
  hasCalledChild: boolean
  /** How many attempts have begun and have not been discarded. The result of any of them may still count. */
  liveCount: number
}

/**
 * Counts how often a state, and each of its branches and handler calls, has been undone. These counters (generations)
 * go into idempotency keys.
 */
export class Generations {
  private readonly ended: Map<string, ReadonlyArray<number>>

  constructor(ended: EndedGenerations = {}) {
    this.ended = new Map(Object.entries(ended))
  }

  get data(): EndedGenerations {
    return Object.fromEntries(this.ended)
  }

  /** Identifies the current version of the idempotency key for a branch, or for the state's own work. */
  current(branch: Named | undefined, attempt: GuardAttempt | undefined): WorkId {
    const state = attempt?.branch?.state ?? this.currentNumber("")
    return branch === undefined
      ? { state, number: state }
      : { state, branch, number: this.currentNumber(counterName(branch)) }
  }

  currentCallNumber(call: string): number {
    return this.currentNumber(`/${call}`)
  }

  hasEnded({ branch, number }: WorkId): boolean {
    return this.hasNumberEnded(counterName(branch), number)
  }

  /** Whether neither this work nor the state that it belongs to has been undone. */
  isInEffect(generation: WorkId): boolean {
    const { call, number, state } = generation
    if (call !== undefined) return !this.hasNumberEnded(`/${call}`, number)
    return !this.hasEnded(generation) && !this.hasNumberEnded("", state)
  }

  /** Marks one counter value as used up. Returns `false` if it was already used up. */
  end({ branch, call, number }: WorkId): boolean {
    const name = call === undefined ? counterName(branch) : `/${call}`
    if (this.hasNumberEnded(name, number)) return false
    const [rangeEnd = 0, ...singles] = this.ended.get(name) ?? []
    const sortedSingles = [...singles, number].sort((a, b) => a - b)
    const firstGap = sortedSingles.findIndex((number, index) => number !== rangeEnd + 1 + index)
    const count = firstGap < 0 ? sortedSingles.length : firstGap
    this.ended.set(name, [rangeEnd + count, ...sortedSingles.slice(count)])
    return true
  }

  /**
   * Marks the idempotency key of undone work as used up. In a step of 0.12.0, several counter values can share
   * one key, so all are marked. Returns the changes to write to the journal.
   */
  endWork(generation: WorkId): ReadonlyArray<WorkId> {
    let last = generation
    while (last.call === undefined && this.isContinued(last)) last = withNumber(last, last.number + 1)
    if (!this.end(last)) return []
    return last === generation ? [last] : [generation, last]
  }

  /**
   * Returns the counter value that appears in the work's idempotency key. It may be lower than the current value
   * (`generation`), because up to 0.12.0 a failed child advanced the counter without changing the key.
   */
  keyGeneration(generation: WorkId): WorkId {
    if (generation.number === 1 || generation.call !== undefined) return generation
    const [rangeEnd = 0] = this.ended.get(`/${toContinuationMarker(generation).call}`) ?? []
    let { number } = generation
    while (number > rangeEnd + 1 && this.isContinued(withNumber(generation, number - 1))) number--
    return withNumber(generation, number > rangeEnd + 1 ? number : 1)
  }

  /**
   * Yields the earlier attempts at a child call, newest first. Stops before the first attempt that was undone.
   *
   * An older release did not record whether an attempt failed or was undone. If `hasCompensation` is true, we assume an
   * undo.
   */
  *repeatedGenerations(generation: WorkId, hasCompensation: boolean): Generator<WorkId> {
    for (let number = generation.number - 1; number > 0; number--) {
      const earlier = withNumber(generation, number)
      if (!this.isContinued(earlier) && (hasCompensation || !this.hasEnded(earlier))) return
      yield earlier
    }
  }

  private isContinued(generation: WorkId): boolean {
    return this.hasNumberEnded(`/${toContinuationMarker(generation).call}`, generation.number)
  }

  /** Returns the first value of the counter `name` that is not used up. */
  private currentNumber(name: string): number {
    let number = (this.ended.get(name)?.[0] ?? 0) + 1
    while (this.hasNumberEnded(name, number)) number++
    return number
  }

  private hasNumberEnded(name: string, number: number): boolean {
    const [rangeEnd = 0, ...singles] = this.ended.get(name) ?? []
    return number <= rangeEnd || singles.includes(number)
  }
}

export const withNumber = ({ branch, state }: WorkId, number: number): WorkId =>
  branch === undefined ? { state: number, number } : { state, branch, number }

/**
 * Builds the marker with which 0.12.0 said "the child run was replaced, but its caller keeps its key". `Generations`
 * can only store `WorkId`s, so the marker is a `WorkId` with a special `call` name.
 */
const toContinuationMarker = ({ branch, number }: WorkId): WorkId => ({
  state: 1,
  call: continuationMarker(counterName(branch)),
  number
})

/** Returns the name of the counter in a branch's idempotency key. The state's own work uses the empty string. */
const counterName = (branch: Named | undefined): string => (branch === undefined ? "" : `.${branch.name}`)
