/** Builds a complete journal from the core methods of a backend, by adding default implementations of the rest. */
import { Array, Effect, Record } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { type Journal, type LoadedRun, maxBacklog, type RunFilter, type Waiting } from "./Journal.ts"
import { wokenStatus } from "./runStatus.ts"

/**
 * Methods that can be built from the core methods. The defaults scan all candidate runs or visits, so a backend with
 * indexes should override them.
 */
type DerivedMethod = "counts" | "versions" | "backlog" | "firstVisit" | "wakeWaiting" | "purge" | "lastMessage"

/** Optional methods. Each one's comment in `Journal` says what is lost without it. */
export type Feature = "requeue" | "trim" | "namedSignals" | "bringForward" | "stamps" | "past" | "over" | "aside"

/** The methods that every backend must implement. */
export type JournalCore = Omit<Journal, DerivedMethod | Feature>

export const makeJournal = (core: JournalCore & Partial<Journal>): Journal => ({
  counts: counts(core),
  versions: versions(core),
  backlog: backlog(core),
  firstVisit: firstVisit(core),
  wakeWaiting: wakeWaiting(core),
  purge: purge(core),
  lastMessage: Effect.succeed(0),
  trim: () => Effect.succeed(0),
  namedSignals: () => Effect.succeed([]),
  bringForward: () => Effect.void,
  ...core
})

export const pageSize = 1000

const readAllRuns = (
  core: JournalCore,
  filter: RunFilter
): Effect.Effect<ReadonlyArray<LoadedRun>, JournalUnavailable> =>
  Effect.gen(function* () {
    const runs: Array<LoadedRun> = []
    while (true) {
      const page = yield* core.list(filter, runs.at(-1)?.key, pageSize)
      runs.push(...page)
      if (page.length < pageSize) return runs.reverse()
    }
  })

const readRunsAfter = (
  core: JournalCore,
  filter: RunFilter,
  after: number,
  limit: number
): Effect.Effect<ReadonlyArray<LoadedRun>, JournalUnavailable> =>
  Effect.map(readAllRuns(core, filter), (runs) => runs.filter(({ key }) => key > after).slice(0, limit))

const counts =
  (core: JournalCore): Journal["counts"] =>
  (workflow, statuses, { limit = Number.POSITIVE_INFINITY, place } = {}) =>
    Effect.map(readAllRuns(core, { workflow, statuses, place }), (runs) =>
      Record.map(
        Array.groupBy(runs, ({ status }): string => status),
        ({ length }) => Math.min(limit, length)
      )
    )

const versions =
  (core: JournalCore): Journal["versions"] =>
  (workflow, status, after, limit) =>
    Effect.map(readRunsAfter(core, { workflow, statuses: [status] }, after, limit), (runs) =>
      Object.values(Array.groupBy(runs, ({ version }) => String(version))).map((versionRuns) => {
        const { key, version } = Array.lastNonEmpty(versionRuns)
        return { version, count: versionRuns.length, last: key }
      })
    )

const backlog =
  (core: JournalCore): Journal["backlog"] =>
  (workflow, now) =>
    Effect.map(readAllRuns(core, { workflow }), (runs) => {
      const dueTimes = runs.flatMap(({ wakeAt }) => (wakeAt !== undefined && wakeAt <= now ? wakeAt : []))
      return { length: Math.min(dueTimes.length, maxBacklog), since: dueTimes.sort((a, b) => a - b)[0] }
    })

const firstVisit =
  (core: JournalCore): Journal["firstVisit"] =>
  (run, places, from) =>
    Effect.gen(function* () {
      for (let next = from; ; ) {
        const page = yield* core.visits(run, next, pageSize)
        const found = page.find(({ place }) => places.includes(place))
        if (found !== undefined || page.length < pageSize) return found
        next = page.at(-1)!.seq + 1
      }
    })

const matchesWaitFilter = ({ signals, states }: Waiting, { visit, waitsFor }: LoadedRun): boolean =>
  states.includes(visit.place) || waitsFor.some((name) => signals.includes(name))

const wakeWaiting =
  (core: JournalCore): Journal["wakeWaiting"] =>
  (which, at, after, limit) =>
    Effect.gen(function* () {
      const page = yield* readRunsAfter(core, { workflow: which.workflow, statuses: ["waiting"] }, after, limit)
      for (const { id } of page.filter((run) => matchesWaitFilter(which, run))) {
        // Read the run again, because its checkpoint may have changed since the page was read, and `revise` would write
        // the stale checkpoint back.
        const run = yield* core.find(which.workflow, id)
        if (run?.status === "waiting")
          yield* core.revise({ run: run.key, seq: run.visit.seq, standing: wokenStatus(run, at) }, ["waiting"])
      }
      return page.length < limit ? undefined : page.at(-1)?.key
    })

const purge =
  (core: JournalCore): Journal["purge"] =>
  (workflow, status, endedBefore, limit) =>
    Effect.gen(function* () {
      const expiredRuns = yield* Effect.filter(
        yield* readAllRuns(core, { workflow, statuses: [status] }),
        ({ key, since }) =>
          since < endedBefore && status === "failed"
            ? Effect.map(core.toUndo(key, undefined, 1), ({ length }) => length === 0)
            : Effect.succeed(since < endedBefore)
      )
      const keys = new Set(expiredRuns.map(({ key }) => key))
      // Never delete a child run in the same call as its parent.
      const candidates = expiredRuns
        .filter(({ caller }) => caller === undefined || !keys.has(caller))
        .sort((a, b) => a.since - b.since)
        .map(({ key }) => key)
      let removedCount = 0
      // `remove` skips children whose parents still exist, so keep trying newer runs until `limit` are deleted.
      while (removedCount < limit && candidates.length > 0)
        removedCount += yield* core.remove(candidates.splice(0, limit - removedCount))
      return removedCount
    })
