/**
 * Everything outside the run under test: an external service with a ledger, and a record of what happened. The laws are
 * checked against this record alone.
 */
import { Effect, Exit, Schema } from "effect"
import type { Sending } from "./circumstances.ts"
import { Simulation } from "./Simulation.ts"

export class Down extends Schema.TaggedError<Down>()("Down", {}) {}

/** A request that the external service has carried out. */
export interface Entry {
  readonly kind: "charge" | "notice" | "refund"
  /** The unit of work that sent the request. For a refund, the idempotency key of the charge to cancel. */
  readonly piece: string
  readonly key: string
  readonly at: number
  isAnswered: boolean
}

/** One call of a signal handler or of the deadline's timer handler. */
export interface Call {
  /** The signal's id, or `deadline`. */
  readonly id: string
  readonly began: number
  /** The handler calls that were still running in the same process when this call began. */
  readonly beside: ReadonlyArray<string>
  ended?: number
  hasReturned?: boolean
}

/** A signal that was sent, and the response that its sender received. */
export interface Sent extends Sending {
  told?: { readonly at: number; readonly what: "accepted" | "NotWaiting" | "RunNotFound" | `reply ${string}` }
}

/** A period in which a disturbance kept the run from executing. */
export interface Gap {
  readonly from: number
  to: number
}

export class World {
  readonly time = new Simulation()
  readonly ledger: Array<Entry> = []
  readonly calls: Array<Call> = []
  readonly sent: Array<Sent> = []
  /** The times at which the state under test started its work. */
  readonly work: Array<number> = []
  /** The times at which the shared rate limit let an item start. */
  readonly turns: Array<number> = []
  /** Each call of a join with a `within` limit, and how many vote signals it received. */
  readonly counts: Array<{ readonly at: number; readonly votes: number }> = []
  /** The handlers that saw a store change made by work that was still running. */
  readonly peeks: Array<string> = []
  /** The unfinished work's entries that a handler has read with `get`, and written back with `set`. */
  readonly copiedEntries = new Set<string>()
  /** The names of all points reached so far at which a disturbance could be injected. */
  readonly moments = new Set<string>()
  readonly facts: {
    /** When the previous state ended, or the run ahead in the queue. */
    opened?: number
    /** When the disturbance was injected. */
    struck?: number
    gap?: Gap
    /** The period whose journal writes were lost in a failover. */
    forgotten?: Gap
    /** When an operator retried the blocked run. */
    retriedAt?: number
    /** Which signal an operator skipped, and when. */
    skipped?: { readonly id: string; readonly at: number }
  } = {}
  /** The handlers and work that are executing in the current process. */
  readonly executing = new Set<string>()
  /** Called with the name of each point at which a disturbance could be injected. */
  disturb: (moment: string) => Effect.Effect<void, Down> = () => Effect.void
  private last = { request: "the start", writes: 0 }

  /**
   * Sends a request to the external service. The request takes effect immediately, but the response takes `seconds`.
   */
  ask(kind: Entry["kind"], piece: string, key: string, seconds: number): Effect.Effect<void, Down> {
    return Effect.gen({ self: this }, function* () {
      const request = kind === "refund" ? "refund" : `${kind} '${piece}'`
      this.last = { request, writes: 0 }
      yield* this.reach(`before ${request}`)
      const entry = { kind, piece, key, at: this.time.now, isAnswered: false }
      this.ledger.push(entry)
      yield* Effect.sleep(seconds * 1000)
      yield* this.reach(`after ${request}`)
      entry.isAnswered = true
    })
  }

  /** Returns a name for the next journal write, relative to the last external request. */
  nextWrite(): string {
    return `write ${++this.last.writes} since ${this.last.request}`
  }

  reach(name: string): Effect.Effect<void, Down> {
    return Effect.suspend(() => {
      let moment = name
      for (let n = 2; this.moments.has(moment); n++) moment = `${name} (${n})`
      this.moments.add(moment)
      return this.disturb(moment)
    })
  }

  /**
   * Records the start of a signal or timer handler, and returns a function that records its end. Once `leftBehind` is
   * aborted, later calls no longer count as concurrent with this one.
   */
  beginCall(id: string, leftBehind?: AbortSignal): (hasReturned: boolean) => void {
    const beside = [...this.executing].filter((other) => !isWork(other))
    const call: Call = { id, began: this.time.now, beside }
    this.calls.push(call)
    const end = this.begin(id)
    leftBehind?.addEventListener("abort", end)
    return (hasReturned) => {
      if (!leftBehind?.aborted) end()
      Object.assign(call, { ended: this.time.now, hasReturned })
    }
  }

  begin(id: string): () => void {
    this.executing.add(id)
    return () => void this.executing.delete(id)
  }

  call<A, E>(id: string, effect: Effect.Effect<A, E>): Effect.Effect<A, E> {
    return Effect.suspend(() => {
      const end = this.beginCall(id)
      return Effect.onExit(effect, (exit) => Effect.sync(() => end(Exit.isSuccess(exit))))
    })
  }

  during<A, E>(id: string, effect: Effect.Effect<A, E>): Effect.Effect<A, E> {
    return Effect.suspend(() => Effect.ensuring(effect, Effect.sync(this.begin(id))))
  }

  /** Records a handler that has read a store change made by work that is still running. */
  peek(id: string, booked: ReadonlyArray<string>): void {
    const unfinished = booked.filter((entry) => isWork(entry) && this.executing.has(entry))
    if (unfinished.length > 0) this.peeks.push(id)
    if (id === "first") for (const entry of unfinished) this.copiedEntries.add(entry)
  }
}

/** Whether a store entry was written by the state's own work. All other entries are signal ids. */
export const isWork = (entry: string): boolean => entry.startsWith("work ")
