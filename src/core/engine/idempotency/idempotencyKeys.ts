/**
 * Builds idempotency keys and child run ids, and tracks the generations that they contain.
 *
 * A unit of work is a state's work, a branch, or a call of a signal or timer handler. It keeps its key through retries,
 * crashes and deploys. Once it is undone, its generation ends and the next execution gets a new key. Otherwise an
 * external service would recognize the old key, and return the result that was just undone.
 *
 * A generation also ends if only its child workflow failed or was undone. The next child then gets a new id, but the
 * work keeps its key.
 */
import { continuationMarker } from "../storedNames.ts"
import { randomUuid } from "./runId.ts"

/** A branch of a split or an item of a `forEach`. Its name is unique within its state. */
export interface Named {
  readonly name: string
  /**
   * A canonical form of the item's content, which the journal stores. Set for object items that have no explicit name.
   */
  readonly identity?: string | undefined
}

/**
 * Identifies one generation of a unit of work. Undoing work starts a new generation, which has a new idempotency key.
 */
export interface WorkId {
  /** The generation of the state's own work: 1 at first, and higher each time that work is undone. */
  readonly state: number
  /** Absent for the state's own work. */
  readonly branch?: Named | undefined
  /** Names the call of a signal or timer handler that has its own key, such as `signal/12`. */
  readonly call?: string | undefined
  /**
   * The generation number of the branch or handler call, starting from 1. For the state's own work, it equals `state`.
   */
  readonly number: number
}

export const firstGeneration: WorkId = { state: 1, number: 1 }

export const isFirstGeneration = ({ number, state }: WorkId): boolean => state === 1 && number === 1

export const isSameGeneration = (a: WorkId = firstGeneration, b: WorkId = firstGeneration): boolean =>
  a.number === b.number && a.call === b.call && a.branch?.name === b.branch?.name

/**
 * Creates the prefix for a run's keys: its id plus 8 random letters and digits. The suffix is needed because the same
 * id may be reused by another workflow, in another journal, or after a purge.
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

/** Returns the id of the child run that a unit of work calls. The id is also the prefix of all that child's keys. */
export const formatChildId = (origin: string, seq: number, generation: WorkId): string =>
  generation.branch === undefined ? `${origin}/${seq}/${generation.state}` : formatKey(origin, seq, generation)

/** Extracts from a child run's id the generation of the parent's work that called it. */
export const parseCallingGeneration = (id: string): WorkId => {
  const [, state = "1", name, number = "1"] = /\/(\d+)(?:\.([^/]+?)(?:\.(\d+))?)?$/.exec(id) ?? []
  return name === undefined
    ? { state: Number(state), number: Number(state) }
    : { state: Number(state), branch: { name: decodeURIComponent(name) }, number: Number(number) }
}

/** Extracts from a child run's id the number of the parent's visit that called it. */
export const parseCallingVisit = (id: string): number => Number(/\/(\d+)\/[^/]+$/.exec(id)?.[1] ?? 0)

/** Returns the ids that a run's parent might have, judging by the run's own id. */
export const possibleParentIds = (id: string): ReadonlyArray<string> => {
  const [, origin] = /^(.+)\/\d+\/\d+(?:\.[^/]+)?$/s.exec(id) ?? []
  // If the parent is itself a child, its origin is its id. Otherwise the origin has a random suffix to strip.
  return origin === undefined ? [] : [origin, origin.replace(/\/[0-9a-z]{8}$/, "")]
}

/**
 * Which of a wait's handlers owns the visit's idempotency key: the first one that returned `stay`. Later handlers get
 * their own keys. `both` comes from an older release, which gave the key to both the first signal and the deadline.
 */
export type KeyHolder = "signal" | "time" | "both"

/**
 * The first signal or deadline handler that a wait state called. It owns the state's idempotency key, even if it
 * failed, until that work is undone.
 */
export interface FirstCall {
  /** The generation of the key that the handler owns. `life` is the stored name for a generation. */
  readonly life: number
  /** The number of the signal that it handled. Absent for the deadline handler. */
  readonly signal?: number | undefined
  /** Set if the handler returned `stay`, which makes whatever it did under the key permanent. */
  readonly hasStayed?: true
}

/**
 * Escapes a name for use in a key, where `/` and `.` are separators. Lone surrogates cannot be encoded, so they are
 * replaced.
 */
const encodeName = (name: string): string =>
  encodeURIComponent(name.replace(/\p{Surrogate}/gu, "\ufffd")).replaceAll(".", "%2E")

/**
 * The stored form of a visit's ended generations, by unit of work. The first number is a range and the rest are single
 * generations, so `[2, 5]` means that 1, 2 and 5 have ended.
 */
export type EndedGenerations = Readonly<Record<string, ReadonlyArray<number>>>

/**
 * One execution of the work by a guard. `numbers` holds the generation that it uses in each branch's idempotency key.
 */
export interface GuardAttempt {
  /** The enclosing attempt, if guards are nested. */
  readonly outer: GuardAttempt | undefined
  readonly numbers: Map<string, number>
  /**
   * Set if the guard wraps a single branch, in which case all its attempts use the same state generation in their keys.
   */
  readonly branch?: { readonly state: number | undefined } | undefined
  /** Whether any function in this attempt has been given an idempotency key. */
  hasIssuedKey?: true
}

/** Tracks which generations of a visit's work have ended, and so decides which idempotency key the work gets next. */
export class Generations {
  private readonly ended: Map<string, ReadonlyArray<number>>
  /**
   * The guard attempts in progress. They may run concurrently, so each reserves its own generations, and therefore its
   * own keys.
   */
  private readonly openAttempts = new Set<GuardAttempt>()

  constructor(ended: EndedGenerations = {}) {
    this.ended = new Map(Object.entries(ended))
  }

  get data(): EndedGenerations {
    return Object.fromEntries(this.ended)
  }

  /**
   * Whether some of this visit's work was undone. False if any work merely lost its child workflow, since that child's
   * steps may still be in effect.
   */
  get hasUndoneWork(): boolean {
    const names = [...this.ended.keys()]
    return names.length > 0 && !names.some((name) => name.startsWith(`/${continuationMarker("")}`))
  }

  /** Returns the current generation of a branch, or of the state's own work. */
  current(branch: Named | undefined, attempt: GuardAttempt | undefined): WorkId {
    let stateAttempt = attempt
    while (stateAttempt?.branch !== undefined) stateAttempt = stateAttempt.outer
    const state = attempt?.branch?.state ?? this.currentNumber("", stateAttempt)
    return branch === undefined
      ? { state, number: state }
      : { state, branch, number: this.currentNumber(counterName(branch), attempt) }
  }

  /** Returns the current generation number of a signal or timer handler call. */
  currentCallNumber(call: string): number {
    return this.currentNumber(`/${call}`, undefined)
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

  /** Ends a generation. Returns `false` if it had already ended. */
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
   * Ends a generation whose child failed or was undone. The next child gets a new id, but the work keeps its
   * idempotency key. Returns the ended generations for the journal.
   */
  endChildCall(generation: WorkId): ReadonlyArray<WorkId> {
    if (!this.end(generation)) return []
    const { branch, number } = generation
    const name = counterName(branch)
    const next = withNumber(generation, number + 1)
    const attemptNumbers = [...this.openAttempts].map(({ numbers }) => numbers)
    // If another guard attempt has taken the next generation, this work cannot carry its key over to it.
    if (attemptNumbers.some((numbers) => numbers.get(name) === next.number)) return [generation]
    if (this.hasEnded(next) && !this.isContinued(next)) return [generation]
    for (const numbers of attemptNumbers) if (numbers.get(name) === number) numbers.set(name, next.number)
    this.end(toContinuationMarker(generation))
    return [generation, toContinuationMarker(generation)]
  }

  /**
   * Retires the key of undone work, by ending its generation and any later ones that share the key. Returns the ended
   * generations for the journal.
   */
  endWork(generation: WorkId): ReadonlyArray<WorkId> {
    let last = generation
    while (last.call === undefined && this.isContinued(last)) last = withNumber(last, last.number + 1)
    if (!this.end(last)) return []
    return last === generation ? [last] : [generation, last]
  }

  /**
   * Returns the generation that appears in the work's idempotency key. A failed child advances the generation without
   * changing the key, so this may be an earlier one.
   */
  keyGeneration(generation: WorkId): WorkId {
    if (generation.number === 1 || generation.call !== undefined) return generation
    const [rangeEnd = 0] = this.ended.get(`/${toContinuationMarker(generation).call}`) ?? []
    let { number } = generation
    while (number > rangeEnd + 1 && this.isContinued(withNumber(generation, number - 1))) number--
    return withNumber(generation, number > rangeEnd + 1 ? number : 1)
  }

  /**
   * Yields the earlier generations whose child call is now being retried, newest first, stopping at work that was
   * undone. An older release did not store why a generation ended, so we assume an undo if the work has a compensation.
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

  /** Registers a guard attempt. It reserves its generations until `closeAttempt` is called. */
  openAttempt(outer?: GuardAttempt, branch?: GuardAttempt["branch"]): GuardAttempt {
    const attempt: GuardAttempt = { outer, numbers: new Map(), branch }
    this.openAttempts.add(attempt)
    return attempt
  }

  closeAttempt(attempt: GuardAttempt): void {
    this.openAttempts.delete(attempt)
  }

  /**
   * Returns the generation number that a guard attempt should use. It starts from the enclosing attempt's number, or
   * the first that may be free, and skips any that have ended or that another attempt is using.
   */
  private currentNumber(name: string, attempt: GuardAttempt | undefined): number {
    const reserved = attempt?.numbers.get(name)
    if (reserved !== undefined && !this.hasNumberEnded(name, reserved)) return reserved
    let number =
      attempt?.outer === undefined ? (this.ended.get(name)?.[0] ?? 0) + 1 : this.currentNumber(name, attempt.outer)
    while (this.hasNumberEnded(name, number) || (attempt !== undefined && this.isTaken(name, number, attempt))) number++
    attempt?.numbers.set(name, number)
    return number
  }

  private hasNumberEnded(name: string, number: number): boolean {
    const [rangeEnd = 0, ...singles] = this.ended.get(name) ?? []
    return number <= rangeEnd || singles.includes(number)
  }

  private isTaken(name: string, number: number, requester: GuardAttempt): boolean {
    return [...this.openAttempts].some(
      (attempt) => attempt.numbers.get(name) === number && !isWithin(requester, attempt)
    )
  }
}

const withNumber = ({ branch, state }: WorkId, number: number): WorkId =>
  branch === undefined ? { state: number, number } : { state, branch, number }

/**
 * Marks that the next generation keeps this one's key. The marker is stored as the ended generation of a made-up call.
 */
const toContinuationMarker = ({ branch, number }: WorkId): WorkId => ({
  state: 1,
  call: continuationMarker(counterName(branch)),
  number
})

const isWithin = (attempt: GuardAttempt | undefined, outer: GuardAttempt): boolean =>
  attempt !== undefined && (attempt === outer || isWithin(attempt.outer, outer))

/** Returns the name under which a branch's generations are counted. The state's own work uses the empty string. */
const counterName = (branch: Named | undefined): string => (branch === undefined ? "" : `.${branch.name}`)
