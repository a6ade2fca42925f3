/**
 * Looks up the ancestors of child runs, for `stopRule.ts`. A thousand children ask about one parent before each of
 * their steps, so they share one read and reuse it briefly. An ancestor that this process is executing needs no read.
 */
import { Deferred, Effect } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Journal, LoadedRun } from "../../journal/Journal.ts"
import { endsRun, isExecuting, rollbackOf } from "../../journal/runStatus.ts"
import { readLastFinalVisit, wasMovedFrom } from "../../records/entries.ts"
import { readFingerprint } from "../../versions/fingerprint.ts"
import { type Ancestor, type Descendant, isPauseByParent, parentKeyOf, verdictOn } from "./stopRule.ts"

/** How long a read is reused. A cancellation by another process can go unnoticed for this long. */
const maxAgeMillis = 250

/** `ancestor` is `undefined` if the run has been deleted. */
interface Lookup {
  readonly ancestor: Ancestor | undefined
  readonly at: number
}

interface Host {
  now(): number
  fork(effect: Effect.Effect<unknown>): void
}

export class Ancestors {
  private readonly journal: Journal
  private readonly findExecuting: (key: number) => Ancestor | undefined
  /** By run key, oldest first. */
  private readonly recent = new Map<number, Lookup>()
  private readonly reads = new Map<number, Deferred.Deferred<Lookup, JournalUnavailable>>()

  constructor(journal: Journal, findExecuting: (key: number) => Ancestor | undefined) {
    this.journal = journal
    this.findExecuting = findExecuting
  }

  /** Whether an ancestor forbids `run` to start work. Returns an Effect only if the journal has to be read. */
  mustStop(run: Descendant, host: Host): boolean | Effect.Effect<boolean, JournalUnavailable> {
    const key = parentKeyOf(run)
    if (key === undefined) return false
    const decide = ({ ancestor }: Lookup): ReturnType<Ancestors["mustStop"]> => {
      const verdict = verdictOn(run, ancestor, host.now())
      return verdict === "inherit" ? this.mustStop(ancestor!, host) : verdict === "stop"
    }
    const known = this.findKnown(key, host.now())
    if (known !== undefined) return decide(known)
    return Effect.flatMap(this.read(key, host), (lookup) => {
      const answer = decide(lookup)
      return typeof answer === "boolean" ? Effect.succeed(answer) : answer
    })
  }

  /** Call this after sending a run a command or changing its status, so that its descendants here notice immediately. */
  forget(key: number): void {
    this.recent.delete(key)
    this.reads.delete(key)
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
    const reading = Effect.flatMap(Effect.exit(readAncestor(this.journal, key)), (exit) => {
      // `forget` was called meanwhile, so the answer may be out of date.
      if (this.reads.get(key) !== result) return this.read(key, host)
      this.reads.delete(key)
      return Effect.map(exit, (ancestor) => this.remember(key, { ancestor, at: host.now() }))
    })
    host.fork(Deferred.into(reading, result))
    return result
  }
}

const isFresh = ({ at }: Lookup, now: number): boolean => Math.abs(now - at) < maxAgeMillis

const readAncestor = Effect.fnUntraced(function* (
  journal: Journal,
  key: number
): Effect.fn.Return<Ancestor | undefined, JournalUnavailable> {
  // Read the inbox first, because a run consumes a cancellation only after its status shows the rollback.
  const inbox = yield* journal.inbox([key])
  const [run] = yield* journal.list({}, key + 1, 1, true)
  if (run?.key !== key) return undefined
  const { caller, deadline, id, status, waitsFor, wakeAt } = run
  const canTimeOut = status === "blocked" ? wakeAt !== undefined : status !== "paused"
  return {
    id,
    caller,
    status,
    deadline: canTimeOut ? deadline : undefined,
    isCancelled: inbox.some(endsRun),
    isRollingBack: rollbackOf(run) !== undefined || (yield* wasMovedToRollback(journal, run)),
    isPausedByParent: inbox.some(isPauseByParent),
    firstUndoableSeq: readLastFinalVisit(run),
    protectedChildren: isExecuting(run) ? waitsFor : []
  }
})

const wasMovedToRollback = (journal: Journal, run: LoadedRun): Effect.Effect<boolean, JournalUnavailable> =>
  wasMovedFrom(run, run.visit.seq - 1)
    ? Effect.map(
        readFingerprint(journal, run.workflow, run.version),
        (fingerprint) => fingerprint?.places[run.visit.place]?.rollback === true
      )
    : Effect.succeed(false)
