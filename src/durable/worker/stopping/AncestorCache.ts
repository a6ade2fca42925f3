/**
 * A thousand children ask about one parent before each of their steps, so they share one read and reuse it briefly. An
 * ancestor that this process is executing needs no read.
 */
import { Deferred, Effect } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Journal } from "../../journal/Journal.ts"
import { type ChildWorker, maxWaitMillis } from "./parentFirst.ts"
import type { Ancestor } from "./stopRule.ts"
import { readAncestors } from "./storedAncestor.ts"

/** How long a read is reused. A cancellation by another process can go unnoticed for this long. */
export const maxAgeMillis = 250

/** `ancestor` is `undefined` if the run has been deleted. */
export interface Lookup {
  readonly ancestor: Ancestor | undefined
  readonly at: number
  /** Set if `ancestor` describes a run in this process's memory, instead of what the journal holds. */
  readonly wasExecuting?: true
}

export interface Host extends ChildWorker {
  fork(effect: Effect.Effect<unknown>): void
}

export class AncestorCache {
  private readonly journal: Journal
  private readonly findExecuting: (key: number) => Ancestor | undefined
  /** By run key, oldest first. */
  private readonly recent = new Map<number, Lookup>()
  private readonly reads = new Map<number, Deferred.Deferred<Lookup, JournalUnavailable>>()
  /** The reads of whole chains by their first run, each with the runs that have changed since it began. */
  private readonly chainReads = new Map<
    number,
    { readonly changed: Set<number>; readonly done: Deferred.Deferred<ReadonlySet<number>, JournalUnavailable> }
  >()

  constructor(journal: Journal, findExecuting: (key: number) => Ancestor | undefined) {
    this.journal = journal
    this.findExecuting = findExecuting
  }

  find(key: number, now: number): Lookup | undefined {
    const executing = this.findExecuting(key)
    if (executing !== undefined) return this.remember(key, { ancestor: executing, at: now, wasExecuting: true })
    const lookup = this.recent.get(key)
    return lookup !== undefined && isFresh(lookup, now) ? lookup : undefined
  }

  /** A run never changes its workflow, so even an old lookup will do. */
  workflowOf(key: number): string | undefined {
    return (this.findExecuting(key) ?? this.recent.get(key)?.ancestor)?.workflow
  }

  /** Drops all but a read after `time`. The next caller may still share a read that is under way. */
  expire(key: number, time: number): void {
    const lookup = this.recent.get(key)
    if (lookup !== undefined && (lookup.wasExecuting || lookup.at <= time)) this.recent.delete(key)
  }

  forget(key: number): void {
    this.recent.delete(key)
    this.reads.delete(key)
    for (const { changed } of this.chainReads.values()) changed.add(key)
  }

  /**
   * A parked run has handled what was due, so its pending events must not delay a child. The rest of the lookup still holds.
   */
  onParked(key: number): void {
    const lookup = this.recent.get(key)
    if (lookup?.ancestor !== undefined)
      this.recent.set(key, { ...lookup, ancestor: { ...lookup.ancestor, pendingEvents: undefined } })
    for (const { changed } of this.chainReads.values()) changed.add(key)
    if (this.reads.has(key)) this.forget(key)
  }

  read(key: number, host: Host): Effect.Effect<Lookup, JournalUnavailable> {
    return Effect.suspend(() => Deferred.await(this.reads.get(key) ?? this.startRead(key, host)))
  }

  /** Reads a run and all its ancestors into the cache, where they expire together. Returns the keys that it renewed. */
  readChain(first: number, host: Host): Effect.Effect<ReadonlySet<number>, JournalUnavailable> {
    return Effect.suspend(() => Deferred.await(this.chainReads.get(first)?.done ?? this.startChainRead(first, host)))
  }

  /** Reads in a fiber of its own, because the run that asked first may be interrupted while others wait. */
  private startRead(key: number, host: Host): Deferred.Deferred<Lookup, JournalUnavailable> {
    const result = Deferred.makeUnsafe<Lookup, JournalUnavailable>()
    this.reads.set(key, result)
    const reading = Effect.flatMap(Effect.exit(readAncestors(this.journal, key, false, isStarting(host))), (exit) => {
      // `forget` was called meanwhile, so the answer may be out of date.
      if (this.reads.get(key) !== result) return this.read(key, host)
      this.reads.delete(key)
      return Effect.map(exit, (found) => this.remember(key, { ancestor: found.get(key), at: host.now() }))
    })
    host.fork(Deferred.into(reading, result))
    return result
  }

  private startChainRead(first: number, host: Host): Deferred.Deferred<ReadonlySet<number>, JournalUnavailable> {
    const [changed, done] = [new Set<number>(), Deferred.makeUnsafe<ReadonlySet<number>, JournalUnavailable>()]
    this.chainReads.set(first, { changed, done })
    const reading = Effect.map(readAncestors(this.journal, first, true, isStarting(host)), (found) => {
      const at = host.now()
      for (const [key, ancestor] of found)
        if (!changed.has(key) && this.findExecuting(key) === undefined) this.remember(key, { ancestor, at })
      return new Set([...found.keys()].filter((key) => !changed.has(key)))
    })
    host.fork(
      Deferred.into(
        Effect.ensuring(
          reading,
          Effect.sync(() => this.chainReads.delete(first))
        ),
        done
      )
    )
    return done
  }

  private remember(key: number, lookup: Lookup): Lookup {
    if (!this.recent.delete(key))
      for (const [oldKey, old] of this.recent) {
        if (isFresh(old, lookup.at)) break
        this.recent.delete(oldKey)
      }
    this.recent.set(key, lookup)
    return lookup
  }
}

const isStarting = (host: Host): boolean => host.now() < host.startedAt + maxWaitMillis

const isFresh = ({ at }: Lookup, now: number): boolean => Math.abs(now - at) < maxAgeMillis
