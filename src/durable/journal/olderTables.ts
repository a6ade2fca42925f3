/**
 * Decides who upgrades the tables of an earlier release. An upgrade may lock that release out, so a script that only
 * lists runs must not cause one. A worker may, because it is deployed to replace the old processes.
 *
 * A journal is opened before anybody knows whether a worker will use it. So opening leaves older tables as they are, and
 * each call decides: it upgrades them if a worker has announced itself, and fails otherwise.
 */
import { Clock, Effect, Latch, Predicate, Record, Semaphore } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { warnOnce } from "../../core/engine/logging/warnOnce.ts"
import { needsUpgrade, olderTablesError } from "./formatCompatibility.ts"
import type { Journal } from "./Journal.ts"

export interface VersionedTables {
  readonly formatAtOpening: number
  readonly latestFormat: number
  /** Returns the tables' format, after upgrading them if `mayUpgrade` is set. */
  readonly prepare: (mayUpgrade: boolean) => Effect.Effect<number, JournalUnavailable>
  /** What a client's error advises, if `sluice runs upgrade` cannot reach the data. */
  readonly remedy?: string
}

/** Layers are built concurrently, so a client's first call may come just before the worker of its process. */
const maxWaitForWorker = "1 second"

/** Keeps all calls away from the tables until those have the latest format. Current tables need no wrapper. */
export const guardOlderTables = (
  journal: Journal,
  { formatAtOpening, latestFormat, prepare, remedy }: VersionedTables
): Journal => {
  let format = formatAtOpening
  const isCurrent = (): boolean => format >= latestFormat
  if (isCurrent()) return journal
  const hasWorker = Latch.makeUnsafe()
  const refresh = Semaphore.makeUnsafe(1).withPermit(
    Effect.gen(function* () {
      if (!isCurrent()) format = yield* prepare(hasWorker.isOpen())
    })
  )
  const requireCurrent = Effect.gen(function* () {
    yield* refresh
    if (isCurrent()) return
    yield* Effect.timeoutOption(hasWorker.await, maxWaitForWorker)
    yield* refresh
    if (isCurrent()) return
    const error = olderTablesError(format, latestFormat, remedy)
    // The HTTP API hides the reason from its callers, so only the log would show it.
    yield* warnOnce(journal, "journal-unavailable", undefined, error.message) ?? Effect.void
    return yield* error
  }).pipe(Effect.provideService(Clock.Clock, Clock.Clock.defaultValue()))
  const guard = (member: unknown): unknown => {
    if (Effect.isEffect(member))
      return Effect.suspend(() => (isCurrent() ? member : Effect.andThen(requireCurrent, member)))
    if (Predicate.isFunction(member))
      return (...args: ReadonlyArray<unknown>) => (isCurrent() ? member(...args) : guard(member(...args)))
    return Predicate.isObject(member) ? Record.map(member, guard) : member
  }
  // The cast is sound because `guard` only adds `JournalUnavailable`, with which every member may already fail.
  return { ...(guard(journal) as Journal), upgradeTables: Effect.andThen(hasWorker.open, refresh) }
}

/**
 * Announces a worker, and upgrades the tables. Dies if the database role may not do that. After an outage, or while an
 * older process executes the runs of a SQLite file, the worker's next calls try again.
 */
export const upgradeForWorker = (journal: Journal): Effect.Effect<void> =>
  Effect.catch(journal.upgradeTables, (error) => (needsUpgrade(error) ? Effect.die(error) : Effect.void))
