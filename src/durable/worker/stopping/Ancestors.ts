/**
 * Looks up the ancestors of child runs, and applies `stopRule.ts` and `parentFirst.ts` to them.
 *
 * A thousand children ask about one parent before each of
 * their steps, so they share one read and reuse it briefly. An ancestor that this process is executing needs no read.
 */
import { Deferred, Effect, Latch } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Journal, LoadedRun, Message } from "../../journal/Journal.ts"
import { type ChildWorker, maxWaitMillis, type StepRequest, waitForParent } from "./parentFirst.ts"
import { type Ancestor, type Descendant, isBoundTo, parentKeyOf, stopTimeOf } from "./stopRule.ts"
import { readAncestor } from "./storedAncestor.ts"

/** How long a read is reused. A cancellation by another process can go unnoticed for this long. */
const maxAgeMillis = 250

/** `ancestor` is `undefined` if the run has been deleted. */
interface Lookup {
  readonly ancestor: Ancestor | undefined
  readonly at: number
}

type Child = Pick<LoadedRun, "caller" | "id" | "key">

/** An Effect is returned only if the journal has to be read, or the child has to wait. */
type Answer<A> = A | Effect.Effect<A, JournalUnavailable>

/** With `undecided`, an ancestor has something to handle first, and the child waits for that in the journal. */
export type Verdict = "start" | "stop" | "undecided"

interface Host extends ChildWorker {
  fork(effect: Effect.Effect<unknown>): void
}

export class Ancestors {
  private readonly journal: Journal
  private readonly findExecuting: (key: number) => Ancestor | undefined
  /** By run key, oldest first. */
  private readonly recent = new Map<number, Lookup>()
  private readonly reads = new Map<number, Deferred.Deferred<Lookup, JournalUnavailable>>()
  /** Has a latch for each run whose descendants are waiting for it. */
  private readonly awaited = new Map<number, Latch.Latch>()
  /** The requests of the children that are waiting, by run key. */
  private readonly requests = new Map<number, StepRequest>()

  constructor(journal: Journal, findExecuting: (key: number) => Ancestor | undefined) {
    this.journal = journal
    this.findExecuting = findExecuting
  }

  /** Decides whether `run` may start work. With a `request`, first waits for the ancestors to catch up. */
  verdictOn(run: Child, host: Host, request?: StepRequest): Answer<Verdict> {
    const answer = parentKeyOf(run) === undefined ? "start" : this.decide(run, host, request)
    if (typeof answer === "string" || request === undefined) return answer
    return Effect.acquireUseRelease(
      Effect.sync(() => this.requests.set(run.key, request)),
      () => answer,
      () => Effect.sync(() => this.requests.delete(run.key))
    )
  }

  private decide(run: Child, host: Host, request: StepRequest | undefined): Answer<Verdict> {
    let verdict: Verdict = "start"
    let waiting: Effect.Effect<unknown> | undefined
    const walking = this.walk(run, host, (child, parent, key) => {
      if (stopTimeOf(child, parent, host.now()) !== undefined) verdict = "stop"
      else if (parent.agenda !== undefined && request !== undefined) {
        const deadline = Math.min(request.deadline ?? Infinity, parent.deadline ?? Infinity)
        const wait = waitForParent(parent.agenda, child.id, { ...request, deadline }, host)
        if (wait === "inJournal") verdict = "undecided"
        else if (wait > 0) waiting ??= this.awaitChange(key, wait)
      }
      return verdict !== "stop"
    })
    const conclude = (): Answer<Verdict> =>
      verdict !== "start" || waiting === undefined
        ? verdict
        : Effect.flatMap(waiting, () => toEffect(this.decide(run, host, request)))
    return walking === undefined ? conclude() : Effect.flatMap(walking, () => toEffect(conclude()))
  }

  /** Reads since when an ancestor has forbidden `run` to start work. Returns `Infinity` if none does. */
  readStopTime(run: Descendant, host: Host): Effect.Effect<number, JournalUnavailable> {
    return Effect.suspend(() => {
      let earliest = Infinity
      const findEarliest = (child: Descendant, parent: Ancestor): boolean => {
        earliest = Math.min(earliest, stopTimeOf(child, parent, host.now()) ?? Infinity)
        return true
      }
      return Effect.map(this.walk(run, host, findEarliest, true) ?? Effect.void, () => earliest)
    })
  }

  /** Calls `visit` for each ancestor that `run` is bound to, nearest first, until it returns false. */
  private walk(
    run: Descendant,
    host: Host,
    visit: (child: Descendant, parent: Ancestor, key: number) => boolean,
    needsNewRead = false
  ): Effect.Effect<void, JournalUnavailable> | undefined {
    const key = parentKeyOf(run)
    if (key === undefined) return undefined
    const next = ({ ancestor }: Lookup): Effect.Effect<void, JournalUnavailable> | undefined =>
      ancestor !== undefined && isBoundTo(run, ancestor) && visit(run, ancestor, key)
        ? this.walk(ancestor, host, visit, needsNewRead)
        : undefined
    if (needsNewRead) this.recent.delete(key)
    const known = this.findKnown(key, host.now())
    if (known !== undefined) return next(known)
    // This process may have loaded the ancestor during the read.
    return Effect.flatMap(this.read(key, host), (read) => next(this.findKnown(key, host.now()) ?? read) ?? Effect.void)
  }

  /** Call this after sending a run a command or changing its status, so that its descendants here notice immediately. */
  forget(key: number): void {
    this.recent.delete(key)
    this.reads.delete(key)
    this.notifyChanged(key)
  }

  /**
   * Call this when a run has gone back to the journal to wait. It has handled what was due, so its cached agenda must
   * not delay a child. The rest of the lookup still holds, and saves a read unless a descendant is asking right now.
   */
  onParked(key: number): void {
    const lookup = this.recent.get(key)
    if (lookup?.ancestor !== undefined)
      this.recent.set(key, { ...lookup, ancestor: { ...lookup.ancestor, agenda: undefined } })
    if (this.reads.has(key) || this.awaited.has(key)) this.forget(key)
  }

  /** Call this when a run may have handled a signal or timer, so that the descendants that wait for it look again. */
  notifyChanged(key: number): void {
    const latch = this.awaited.get(key)
    this.awaited.delete(key)
    latch?.openUnsafe()
  }

  onSignal({ at, run }: Message): void {
    const request = this.requests.get(run)
    if (request === undefined) return
    request.signalledAt = at
    this.notifyAll()
  }

  notifyAll(): void {
    for (const key of [...this.awaited.keys()]) this.notifyChanged(key)
  }

  /** A change by another process is not announced, so this also ends when the last read has become too old. */
  private awaitChange(key: number, millis: number): Effect.Effect<unknown> {
    const latch = this.awaited.get(key) ?? Latch.makeUnsafe()
    this.awaited.set(key, latch)
    const orElse = () => Effect.sync(() => this.awaited.get(key) === latch && this.notifyChanged(key))
    const waiting = Effect.timeoutOrElse(latch.await, { duration: Math.min(millis, maxAgeMillis), orElse })
    // Yield, because the run that opened the latch is still in the middle of its change.
    return Effect.andThen(waiting, Effect.yieldNow)
  }

  private findKnown(key: number, now: number): Lookup | undefined {
    const executing = this.findExecuting(key)
    if (executing !== undefined) return this.remember(key, { ancestor: executing, at: now })
    const lookup = this.recent.get(key)
    return lookup !== undefined && isFresh(lookup, now) ? lookup : undefined
  }

  private remember(key: number, lookup: Lookup): Lookup {
    for (const [oldKey, old] of this.recent) {
      if (isFresh(old, lookup.at)) break
      this.recent.delete(oldKey)
    }
    this.recent.delete(key)
    this.recent.set(key, lookup)
    return lookup
  }

  private read(key: number, host: Host): Effect.Effect<Lookup, JournalUnavailable> {
    return Effect.suspend(() => Deferred.await(this.reads.get(key) ?? this.startRead(key, host)))
  }

  /** Reads in a fiber of its own, because the run that asked first may be interrupted while others wait. */
  private startRead(key: number, host: Host): Deferred.Deferred<Lookup, JournalUnavailable> {
    const result = Deferred.makeUnsafe<Lookup, JournalUnavailable>()
    this.reads.set(key, result)
    const isStarting = host.now() < host.startedAt + maxWaitMillis
    const reading = Effect.flatMap(Effect.exit(readAncestor(this.journal, key, isStarting)), (exit) => {
      // `forget` was called meanwhile, so the answer may be out of date.
      if (this.reads.get(key) !== result) return this.read(key, host)
      this.reads.delete(key)
      return Effect.map(exit, (ancestor) => this.remember(key, { ancestor, at: host.now() }))
    })
    host.fork(Deferred.into(reading, result))
    return result
  }
}

const toEffect = (answer: Answer<Verdict>): Effect.Effect<Verdict, JournalUnavailable> =>
  typeof answer === "string" ? Effect.succeed(answer) : answer

const isFresh = ({ at }: Lookup, now: number): boolean => Math.abs(now - at) < maxAgeMillis
