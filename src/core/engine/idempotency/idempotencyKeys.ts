/**
 * Identity of each piece of work: its idempotency key, the id of the run that it calls, and its generations.
 *
 * A piece of work is the work of a state, one of its branches, or a call for a signal or a time. Retries, crashes and deploys repeat it with the same key. As soon as the
 * work is undone, its generation ends. The next execution then has another key, because another system may answer the old key with the undone
 * result. A generation also ends if only its callee has failed or was undone. The next callee then has another id, but the work keeps its key.
 */
import { continuedCall } from "../storedNames.ts"
import { randomUuid } from "./runId.ts"

/** Branch of a split or item of a forEach, with a name that identifies it within its state. */
export interface Named {
  readonly name: string
  /** Identity of an item that is an object and has no given name. A journal stores it. */
  readonly identity?: string | undefined
}

/** One generation of a piece of work. Each generation has its own idempotency key. */
export interface WorkId {
  /** Number of the generation of the state, from 1. */
  readonly state: number
  /** The branch; absent for the work of the state itself. */
  readonly branch?: Named | undefined
  /** Name of the call, if the work is the function for a signal or a time, and has a key of its own. */
  readonly call?: string | undefined
  /** Number of the generation of the branch or the call, from 1. For the work of the state itself, it is equal to `state`. */
  readonly number: number
}

/** First generation of the work of a state. */
export const first: WorkId = { state: 1, number: 1 }

export const isFirstGeneration = ({ number, state }: WorkId): boolean => state === 1 && number === 1

/** Whether two generations are the same one of the same piece of work. */
export const isSameGeneration = (one: WorkId = first, other: WorkId = first): boolean =>
  one.number === other.number && one.call === other.call && one.branch?.name === other.branch?.name

/**
 * Makes the text with which all keys of a run begin: its id, and 8 random letters and digits. An id may be used again by another workflow,
 * in another file, or after a purge. The keys of these runs must differ.
 */
export const originOf = (id: string): string => {
  // The last 48 bits of the UUID are random. `Math.random` is not safe here: a program may have replaced it by a function with the same
  // numbers at each start.
  const chance = Number.parseInt(randomUuid().slice(-12), 16) % 36 ** 8
  return `${id}/${chance.toString(36).padStart(8, "0")}`
}

/** Idempotency key of a piece of work in a visit. */
export const keyOf = (origin: string, seq: number, generation: WorkId = first): string => {
  // Most work belongs to a state itself, and was never undone.
  if (generation === first) return `${origin}/${seq}`
  const { branch, call, number, state } = generation
  if (call !== undefined) return `${origin}/${call}${number === 1 ? "" : `/${number}`}`
  const again = number === 1 ? "" : `.${number}`
  return branch === undefined
    ? `${origin}/${seq}${again}`
    : `${origin}/${seq}/${state}.${encodeName(branch.name)}${again}`
}

/** Id of the run that a piece of work calls, with which all keys of that run begin. */
export const calleeIdOf = (origin: string, seq: number, generation: WorkId): string =>
  generation.branch === undefined ? `${origin}/${seq}/${generation.state}` : keyOf(origin, seq, generation)

/** Returns the generation that has called a run, from the id of that run. */
export const generationOfCallee = (id: string): WorkId => {
  const [, state = "1", name, number = "1"] = /\/(\d+)(?:\.([^/]+?)(?:\.(\d+))?)?$/.exec(id) ?? []
  return name === undefined
    ? { state: Number(state), number: Number(state) }
    : { state: Number(state), branch: { name: decodeURIComponent(name) }, number: Number(number) }
}

/** Returns the number of the visit that has called a run, from the id of that run. */
export const visitOfCallee = (id: string): number => Number(/\/(\d+)\/[^/]+$/.exec(id)?.[1] ?? 0)

/** Returns the ids that the caller of a run may have, from the id of that run. */
export const callerIdsOf = (id: string): ReadonlyArray<string> => {
  const [, origin] = /^(.+)\/\d+\/\d+(?:\.[^/]+)?$/s.exec(id) ?? []
  // If the caller was called itself, its origin is its id.
  return origin === undefined ? [] : [origin, origin.replace(/\/[0-9a-z]{8}$/, "")]
}

/**
 * Function of a wait that has the idempotency key of the visit: the first one that has let the wait continue. Later functions have keys of
 * their own. `both` is for visits of an earlier release, which gave that key to the first signal and to the deadline.
 */
export type KeyHolder = "signal" | "time" | "both"

/** First function of a wait that was called in a generation. It has the idempotency key of that generation, even if it has failed. */
export interface FirstCall {
  readonly life: number
  /** Number of its signal; absent for the function of the deadline. */
  readonly signal?: number | undefined
  /** Present if the function has let the wait continue. What it has done under the key is final then. */
  readonly hasStayed?: true
}

/** Encodes a name for a key, in which a slash and a point are separators. Half a surrogate pair cannot be encoded, and is replaced. */
const encodeName = (name: string): string =>
  encodeURIComponent(name.replace(/\p{Surrogate}/gu, "\ufffd")).replaceAll(".", "%2E")

/**
 * Ended generations of one visit, as data. For each branch, the first number says that all generations from 1 up to this number have ended. The other
 * numbers are single generations after that.
 */
export type EndedGenerations = Readonly<Record<string, ReadonlyArray<number>>>

/** One start of the work by a guard, with the number of the present generation of each branch. */
export interface GuardStart {
  /** Enclosing start by another guard. */
  readonly outer: GuardStart | undefined
  readonly numbers: Map<string, number>
  /** Present if the guard is around one branch. Its starts share the generation of the state. */
  readonly branch?: { readonly state: number | undefined } | undefined
  /** Whether a function within this start has received its idempotency key. */
  hasGivenKey?: true
}

/** Generations of the work of one visit. It knows which of them have ended. */
export class Generations {
  private readonly ended: Map<string, ReadonlyArray<number>>
  /** A guard may start its work several times at once. Each start has its own generations. */
  private readonly starts = new Set<GuardStart>()

  constructor(ended: EndedGenerations = {}) {
    this.ended = new Map(Object.entries(ended))
  }

  get data(): EndedGenerations {
    return Object.fromEntries(this.ended)
  }

  /** Whether some work was undone, and none has only lost its callee, whose steps may remain. */
  get hasUndoneWork(): boolean {
    const names = [...this.ended.keys()]
    return names.length > 0 && !names.some((name) => name.startsWith(`/${continuedCall("")}`))
  }

  /** Returns the present generation of the work of a state, or of one of its branches. */
  now(branch: Named | undefined, start: GuardStart | undefined): WorkId {
    let ofState = start
    while (ofState?.branch !== undefined) ofState = ofState.outer
    const state = start?.branch?.state ?? this.numberOf("", ofState)
    return branch === undefined
      ? { state, number: state }
      : { state, branch, number: this.numberOf(nameOf(branch), start) }
  }

  /** Returns the number of the present generation of a call. */
  numberOfCall(call: string): number {
    return this.numberOf(`/${call}`, undefined)
  }

  /** Whether a generation of a branch, or of the work of the state, has ended. */
  hasEnded({ branch, number }: WorkId): boolean {
    return this.isOver(nameOf(branch), number)
  }

  /** Whether nothing has undone a generation, nor the state to which its branch belongs. */
  remains(generation: WorkId): boolean {
    const { call, number, state } = generation
    if (call !== undefined) return !this.isOver(`/${call}`, number)
    return !this.hasEnded(generation) && !this.isOver("", state)
  }

  /** Ends a generation. Returns false if it was over before. */
  end({ branch, call, number }: WorkId): boolean {
    const name = call === undefined ? nameOf(branch) : `/${call}`
    if (this.isOver(name, number)) return false
    const [last = 0, ...others] = this.ended.get(name) ?? []
    const over = [...others, number].sort((one, other) => one - other)
    const following = over.findIndex((number, index) => number !== last + 1 + index)
    const count = following < 0 ? over.length : following
    this.ended.set(name, [last + count, ...over.slice(count)])
    return true
  }

  /** Ends a generation because of its callee. Returns what has ended, for a journal. */
  endCall(generation: WorkId): ReadonlyArray<WorkId> {
    if (!this.end(generation)) return []
    const { branch, number } = generation
    const name = nameOf(branch)
    const next = numbered(generation, number + 1)
    const starts = [...this.starts].map(({ numbers }) => numbers)
    // Another start of a guard has the next generation, or had it.
    if (starts.some((numbers) => numbers.get(name) === next.number)) return [generation]
    if (this.hasEnded(next) && !this.isContinued(next)) return [generation]
    for (const numbers of starts) if (numbers.get(name) === number) numbers.set(name, next.number)
    this.end(markOf(generation))
    return [generation, markOf(generation)]
  }

  /** Ends a generation, and those that continue its work, because that work is undone. Returns what has ended, for a journal. */
  endWork(generation: WorkId): ReadonlyArray<WorkId> {
    let last = generation
    while (last.call === undefined && this.isContinued(last)) last = numbered(last, last.number + 1)
    if (!this.end(last)) return []
    return last === generation ? [last] : [generation, last]
  }

  /** Returns the first generation of the work that a generation continues. The work has the key of that one. */
  firstOf(generation: WorkId): WorkId {
    if (generation.number === 1 || generation.call !== undefined) return generation
    const [all = 0] = this.ended.get(`/${markOf(generation).call}`) ?? []
    let { number } = generation
    while (number > all + 1 && this.isContinued(numbered(generation, number - 1))) number--
    return numbered(generation, number > all + 1 ? number : 1)
  }

  /**
   * Yields the earlier generations whose callees the callee of a generation repeats, the latest first. An earlier release has not stored
   * why a generation has ended: it was undone if the work has a compensation.
   */
  *repeatedBy(generation: WorkId, hasCompensation: boolean): Generator<WorkId> {
    for (let number = generation.number - 1; number > 0; number--) {
      const earlier = numbered(generation, number)
      if (!this.isContinued(earlier) && (hasCompensation || !this.hasEnded(earlier))) return
      yield earlier
    }
  }

  private isContinued(generation: WorkId): boolean {
    return this.isOver(`/${markOf(generation).call}`, generation.number)
  }

  /** Notes a start by a guard, which lasts until `closeStart`. */
  openStart(outer?: GuardStart, branch?: GuardStart["branch"]): GuardStart {
    const start: GuardStart = { outer, numbers: new Map(), branch }
    this.starts.add(start)
    return start
  }

  closeStart(start: GuardStart): void {
    this.starts.delete(start)
  }

  /**
   * Returns the number of the present generation in a start. A new number is that of the enclosing start, or otherwise the first one that may be
   * free. Numbers are skipped if their generation has ended, or if another start has them.
   */
  private numberOf(name: string, start: GuardStart | undefined): number {
    const own = start?.numbers.get(name)
    if (own !== undefined && !this.isOver(name, own)) return own
    let number = start?.outer === undefined ? (this.ended.get(name)?.[0] ?? 0) + 1 : this.numberOf(name, start.outer)
    while (this.isOver(name, number) || (start !== undefined && this.isTaken(name, number, start))) number++
    start?.numbers.set(name, number)
    return number
  }

  private isOver(name: string, number: number): boolean {
    const [last = 0, ...others] = this.ended.get(name) ?? []
    return number <= last || others.includes(number)
  }

  private isTaken(name: string, number: number, by: GuardStart): boolean {
    return [...this.starts].some((start) => start.numbers.get(name) === number && !isWithin(by, start))
  }
}

const numbered = ({ branch, state }: WorkId, number: number): WorkId =>
  branch === undefined ? { state: number, number } : { state, branch, number }

/** Mark that the next generation continues the work of this one. It is stored as the ended generation of a call that does not exist. */
const markOf = ({ branch, number }: WorkId): WorkId => ({
  state: 1,
  call: continuedCall(nameOf(branch)),
  number
})

const isWithin = (start: GuardStart | undefined, outer: GuardStart): boolean =>
  start !== undefined && (start === outer || isWithin(start.outer, outer))

/** Name under which generations are counted. The work of the state itself has an empty name. */
const nameOf = (branch: Named | undefined): string => (branch === undefined ? "" : `.${branch.name}`)
