/** Everything outside the run: a partner with a ledger, and a record of what happened. The laws are judged from this record alone. */
import { Effect, Exit, Schema } from "effect"
import type { Sending } from "./circumstances.ts"
import { Simulation } from "./Simulation.ts"

export class Down extends Schema.TaggedError<Down>()("Down", {}) {}

/** Request that the partner has obeyed. */
export interface Entry {
  readonly kind: "charge" | "notice" | "refund"
  /** Piece of work that has sent the request. For a refund, the key to cancel. */
  readonly piece: string
  readonly key: string
  readonly at: number
  isAnswered: boolean
}

/** Call of the function for a signal or for the deadline. */
export interface Call {
  /** Id of the signal, or `deadline`. */
  readonly id: string
  readonly began: number
  /** Calls that had begun in the same process, and had not ended. */
  readonly beside: ReadonlyArray<string>
  ended?: number
  hasReturned?: boolean
}

/** A sent signal, and what its sender was told. */
export interface Sent extends Sending {
  told?: { readonly at: number; readonly what: "accepted" | "NotWaiting" | "RunNotFound" | `reply ${string}` }
}

/** Period in which a disturbance has kept the run from working. */
export interface Gap {
  readonly from: number
  to: number
}

export class World {
  readonly time = new Simulation()
  readonly ledger: Array<Entry> = []
  readonly calls: Array<Call> = []
  readonly sent: Array<Sent> = []
  /** Times at which work of the state under test has begun. */
  readonly work: Array<number> = []
  /** Times at which a shared rate has let an item start. */
  readonly turns: Array<number> = []
  /** Calls of a join function after `within`, with the number of votes that it was given. */
  readonly counts: Array<{ readonly at: number; readonly votes: number }> = []
  /** Functions that have seen a change of the store by work that had not ended. */
  readonly peeks: Array<string> = []
  /** Moments at which a disturbance could have come. */
  readonly moments = new Set<string>()
  readonly facts: {
    /** Time at which the state before has ended, or the run ahead in the queue. */
    opened?: number
    /** Time of the disturbance. */
    struck?: number
    gap?: Gap
    /** Period whose writes a failover has lost. */
    forgotten?: Gap
    /** Time of `Durable.retry`, whether the run went back to an earlier visit, and whether the operator had to name it. */
    retried?: { readonly at: number; readonly isRewound: boolean; namesVisit?: boolean }
    /** Id of the signal that an operator has skipped, and the time. */
    skipped?: { readonly id: string; readonly at: number }
    /** Whether a later start has replaced the input of the run. */
    isReplaced?: boolean
  } = {}
  /** Functions and work that are executing in the present process. */
  readonly executing = new Set<string>()
  /** Called at each moment, with its name. */
  disturb: (moment: string) => Effect.Effect<void, Down> = () => Effect.void
  private last = { request: "the start", writes: 0 }

  /** Sends the partner a request. It acts at once, and its answer takes some seconds. */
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

  /** Names the next write to the journal. */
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
   * Records that the function for a signal or for the deadline is called. Returns the function that records its end. Once `leftBehind` is
   * aborted, later calls do not count as beside this one.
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

  /** Records whether the store that a function has read has a change by work that has not ended. */
  peek(id: string, booked: ReadonlyArray<string>): void {
    if (booked.some((entry) => isWork(entry) && this.executing.has(entry))) this.peeks.push(id)
  }
}

/** Whether an entry of the store is from plain work. The other entries are ids of signals. */
export const isWork = (entry: string): boolean => entry.startsWith("work ")
