/** Makes a whole journal from the members that only its backend can provide. */
import { Array, Effect, Record } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { type Journal, type LoadedRun, maxBacklog, type RunFilter, type Waiting } from "./Journal.ts"
import { woken } from "./runStatus.ts"

/** Members that follow from the core. They read all runs or visits in question, so a backend with an index has its own. */
type Derived = "counts" | "versions" | "backlog" | "firstVisit" | "wakeWaiting" | "purge" | "lastMessage"

/** Members that runs can do without. `Journal` says for each one what is missing then. */
export type Feature = "requeue" | "trim" | "namedSignals" | "bringForward" | "stamps" | "past" | "over" | "aside"

/** Members that each backend implements. */
export type JournalCore = Omit<Journal, Derived | Feature>

/** Returns a journal with all members of a backend, and with defaults for those that it does not have. */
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

/** Number of runs or visits that are read at once. */
export const pageSize = 1000

/** Returns all runs that match a filter, the oldest first. */
const allRuns = (core: JournalCore, filter: RunFilter): Effect.Effect<ReadonlyArray<LoadedRun>, JournalUnavailable> =>
  Effect.gen(function* () {
    const runs: Array<LoadedRun> = []
    while (true) {
      const page = yield* core.list(filter, runs.at(-1)?.key, pageSize)
      runs.push(...page)
      if (page.length < pageSize) return runs.reverse()
    }
  })

/** Returns the next `limit` runs that match a filter after the key `after`. */
const nextRuns = (
  core: JournalCore,
  filter: RunFilter,
  after: number,
  limit: number
): Effect.Effect<ReadonlyArray<LoadedRun>, JournalUnavailable> =>
  Effect.map(allRuns(core, filter), (runs) => runs.filter(({ key }) => key > after).slice(0, limit))

const counts =
  (core: JournalCore): Journal["counts"] =>
  (workflow, statuses, { limit = Number.POSITIVE_INFINITY, place } = {}) =>
    Effect.map(allRuns(core, { workflow, statuses, place }), (runs) =>
      Record.map(
        Array.groupBy(runs, ({ status }): string => status),
        ({ length }) => Math.min(limit, length)
      )
    )

const versions =
  (core: JournalCore): Journal["versions"] =>
  (workflow, status, after, limit) =>
    Effect.map(nextRuns(core, { workflow, statuses: [status] }, after, limit), (runs) =>
      Object.values(Array.groupBy(runs, ({ version }) => String(version))).map((some) => {
        const { key, version } = Array.lastNonEmpty(some)
        return { version, count: some.length, last: key }
      })
    )

const backlog =
  (core: JournalCore): Journal["backlog"] =>
  (workflow, now) =>
    Effect.map(allRuns(core, { workflow }), (runs) => {
      const times = runs.flatMap(({ wakeAt }) => (wakeAt !== undefined && wakeAt <= now ? wakeAt : []))
      return { length: Math.min(times.length, maxBacklog), since: times.sort((one, other) => one - other)[0] }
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

const isAmong = ({ signals, states }: Waiting, { visit, waitsFor }: LoadedRun): boolean =>
  states.includes(visit.place) || waitsFor.some((name) => signals.includes(name))

const wakeWaiting =
  (core: JournalCore): Journal["wakeWaiting"] =>
  (which, at, after, limit) =>
    Effect.gen(function* () {
      const page = yield* nextRuns(core, { workflow: which.workflow, statuses: ["waiting"] }, after, limit)
      for (const { id } of page.filter((run) => isAmong(which, run))) {
        // `revise` writes the notes, too. The run may have parked with new ones since the page was read.
        const run = yield* core.find(which.workflow, id)
        if (run?.status === "waiting")
          yield* core.revise({ run: run.key, seq: run.visit.seq, standing: woken(run, at) }, ["waiting"])
      }
      return page.length < limit ? undefined : page.at(-1)?.key
    })

const purge =
  (core: JournalCore): Journal["purge"] =>
  (workflow, status, endedBefore, limit) =>
    Effect.gen(function* () {
      const old = yield* Effect.filter(yield* allRuns(core, { workflow, statuses: [status] }), ({ key, since }) =>
        since < endedBefore && status === "failed"
          ? Effect.map(core.toUndo(key, undefined, 1), ({ length }) => length === 0)
          : Effect.succeed(since < endedBefore)
      )
      const keys = new Set(old.map(({ key }) => key))
      // A callee is not deleted in the same call as its caller.
      const candidates = old
        .filter(({ caller }) => caller === undefined || !keys.has(caller))
        .sort((one, other) => one.since - other.since)
        .map(({ key }) => key)
      let removed = 0
      // `remove` keeps the callees of other callers. Younger runs are deleted in their place.
      while (removed < limit && candidates.length > 0)
        removed += yield* core.remove(candidates.splice(0, limit - removed))
      return removed
    })
