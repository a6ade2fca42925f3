/**
 * Notes of the branches and compensations of a visit: how far their retries have come, and when their timeouts end. The journal gets them
 * when the run rests. Each is continued once after the restart. Any further start of the same work begins anew.
 */
import type { Cause } from "effect"

/** Position of a retry or a timeout. Times are in milliseconds since the epoch. */
export interface Position {
  /** Start of the next attempt, or end of the timeout. */
  readonly until: number
  /** Number of steps of the schedule so far. */
  readonly count?: number
  /** Time of the first step. */
  readonly since?: number
}

const kinds = ["work", "retry", "timeout"] as const

/**
 * Returns the name of a layer of a branch. Its policies are numbered from 1, the innermost first, and 0 is the work. If a deploy moves a
 * policy, it begins anew.
 */
export const ofBranch = (branch: string, kind: (typeof kinds)[number], layer: number): string =>
  `${kind} ${layer} ${branch}`

export const isOfWork = (name: string): boolean => name.startsWith("work ")

/** Returns the name of a branch that is undone after the decision of its join rule. */
export const ofLoser = (branch: string): string => `loser ${branch}`

/** Returns the name of a branch that undoes a failed attempt before the decision. It has lost if the deadline of its join passes meanwhile. */
export const ofUndoing = (branch: string): string => `late ${branch}`

/** Returns the name of a compensation, from its idempotency key. */
export const ofUndo = (key: string): string => `undo ${key}`

/** Returns the name of the work of a state within some frames. */
export const ofState = (frames: number): string => `state ${frames}`

/** Returns the name of the starts of a guard that have lost. */
export const ofGuard = (branch: string | undefined): string => (branch === undefined ? "guard" : `guard ${branch}`)

/** Returns the name of the start `n` of a guard within some frames. */
export const ofStart = (branch: string | undefined, frames: number, n: number): string =>
  `start ${n} ${frames} ${ofGuard(branch)}`

/** Name of the work of a state that the function for a signal or a time has ended. */
export const ofOvertaken = "overtaken"

/** Name of the time limit of a rollback. */
export const ofRollback = "undo"

/** Values by name. Those from before a restart can be taken once. */
class Noted<A> {
  readonly all: Map<string, A>
  private readonly untaken: Set<string>

  constructor(loaded: Iterable<readonly [string, A]>) {
    this.all = new Map(loaded)
    this.untaken = new Set(this.all.keys())
  }

  peek(name: string): A | undefined {
    return this.untaken.has(name) ? this.all.get(name) : undefined
  }

  take(name: string): A | undefined {
    return this.untaken.delete(name) ? this.all.get(name) : undefined
  }
}

export class RestNotes {
  readonly positions: Noted<Position>
  /** Ends of work that has failed or was undone, and of compensations that have given up. A restart repeats none of them. */
  readonly failures: Noted<Cause.Cause<unknown>>
  /** Timeouts that are running. */
  readonly limits: Set<Position> = new Set()
  /** Whether the run has rested before its restart. */
  readonly hasRested: boolean

  constructor(
    positions: Readonly<Record<string, Position>> | undefined,
    failures: Iterable<readonly [string, Cause.Cause<unknown>]>
  ) {
    this.positions = new Noted(Object.entries(positions ?? {}))
    this.failures = new Noted(failures)
    this.hasRested = positions !== undefined
  }

  /** Forgets the layers within a retry of a branch, because its next attempt begins. */
  retryBranch(branch: string, layer: number): void {
    for (let inner = 0; inner < layer; inner++) for (const kind of kinds) this.forget(ofBranch(branch, kind, inner))
  }

  /** Forgets all work, because the next attempt of the state begins. */
  retryState(): void {
    for (const name of [...this.positions.all.keys(), ...this.failures.all.keys()])
      if (!name.startsWith(ofRollback)) this.forget(name)
  }

  forget(name: string): void {
    this.positions.all.delete(name)
    this.failures.all.delete(name)
  }
}
