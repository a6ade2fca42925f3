/**
 * Notes of the branches and compensations of a visit: how far their retries have come, and when their timeouts end. The journal gets them
 * when the run rests. Each is continued once after the restart. Any further start of the same work begins anew.
 */
import { type Cause, Struct } from "effect"
import { branchLayers, ofBranch, ofRollback } from "../storedNames.ts"

/** Position of a retry or a timeout. Times are in milliseconds since the epoch. */
export interface Position {
  /** Start of the next attempt, or end of the timeout. */
  readonly until: number
  /** Number of steps of the schedule so far. */
  readonly count?: number
  /** Time of the first step. */
  readonly since?: number
  /** Present for a start of a guard that has nothing left to undo. */
  readonly isUndone?: true
}

const kinds = Struct.keys(branchLayers)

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
  /** When a parent next checks whether its paused children hold up a compensation, in milliseconds since the epoch. */
  nextStallCheck: number | undefined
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
