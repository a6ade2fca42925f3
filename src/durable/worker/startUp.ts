/**
 * Start of a process that executes the runs of a workflow. It compares the definition and its handlers with those of the last start. It
 * wakes and continues the runs that a change concerns, and logs the numbers of open runs.
 */
import { Clock, Effect } from "effect"
import { withReasons } from "../../core/base/errorLine.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { openStatuses } from "../../core/base/status.ts"
import { count } from "../../core/base/words.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { heardAtWork } from "../../core/graph/heardSignals.ts"
import { forEachPage } from "../journal/forEachPage.ts"
import type { Counts, Journal, VersionCount, Waiting } from "../journal/Journal.ts"
import { queued, unblocked } from "../journal/runStatus.ts"
import { limitsName, limitsOf, moveOf, type QueueLimits } from "../journal/tagLimits.ts"
import { changes, type Fingerprint, fingerprint, fingerprintName } from "../versions/fingerprint.ts"
import type { AnyMigration } from "../versions/Migration.ts"

/** Continues blocked runs of the versions for which this process has the code. Poison runs stay blocked until an operator retries them. */
export const unblock = (
  journal: Journal,
  workflow: string,
  versions: ReadonlyArray<number>,
  maxRecoveries: number
): Effect.Effect<void, JournalUnavailable> =>
  forEachPage(journal, { workflow, statuses: ["blocked"] }, (runs) =>
    Effect.gen(function* () {
      const now = yield* Clock.currentTimeMillis
      const others = runs.filter((run) => run.recoveries <= maxRecoveries && versions.includes(run.version))
      // The journal combines concurrent changes into one transaction.
      yield* Effect.forEach(
        others,
        (run) => journal.revise({ run: run.key, seq: run.visit.seq, standing: unblocked(run, now) }, ["blocked"]),
        { concurrency: "unbounded", discard: true }
      )
    })
  )

/** Number of runs that one transaction reads. */
const page = 1000

/** Wakes runs, so that they check again what they wait for. The journal has stored that as older code defined it. */
const wakeAll = (journal: Journal, which: Waiting): Effect.Effect<void, JournalUnavailable> =>
  Effect.gen(function* () {
    for (let last: number | undefined = 0; last !== undefined; )
      last = yield* journal.wakeWaiting(which, yield* Clock.currentTimeMillis, last, page)
  })

/**
 * Logs the changes of a definition that has the same version as before. Its runs in flight continue only if their stored data fits the new
 * definition. Runs that wait for removed signals restart their states, because nothing else would wake them.
 */
export const compare = (
  journal: Journal,
  graph: Graph,
  migrations: ReadonlyArray<AnyMigration>
): Effect.Effect<void, JournalUnavailable> =>
  Effect.gen(function* () {
    const { name, version } = graph
    const note = fingerprintName(name, version)
    const now = fingerprint(graph)
    const text = JSON.stringify(now)
    const kept = yield* journal.note(note)
    const before: Fingerprint = kept === undefined || kept === text ? now : JSON.parse(kept)
    const changed = before === now ? [] : changes(before, now)
    if (changed.length > 0)
      yield* Effect.logWarning(
        withReasons(
          `The definition of '${name}' changed, but its version is still ${version}: use \`{ version: ${version + 1} }\`, and add a migration`,
          changed
        )
      )
    const isGone = (signal: string): boolean => !Object.hasOwn(now.signals, signal)
    const gone = Object.keys(before.signals).filter(isGone)
    if (gone.length > 0) yield* wakeAll(journal, { workflow: name, signals: gone, states: [] })
    const older = migrations.flatMap(({ from }) => from.signals.map(({ name }) => name))
    yield* wakeMigrated(journal, name, older.filter(isGone))
    yield* journal.note(note, text)
  })

/** Searches for the runs that wait for signals of older versions, as a journal keeps them. Times are those of the first and the last one. */
interface Searches {
  readonly signals: string
  readonly first: number
  readonly last: number
}

/** Time for which a deploy may leave processes of an older version running, in milliseconds. */
const longestDeploy = 24 * 3600 * 1000

/**
 * Wakes the runs that wait for signals that only older versions have. Processes of these versions may park further runs during a deploy.
 * So each start searches again, until one has done so after the deploy. A start with other signals begins the next deploy.
 */
const wakeMigrated = (
  journal: Journal,
  workflow: string,
  signals: ReadonlyArray<string>
): Effect.Effect<void, JournalUnavailable> =>
  Effect.gen(function* () {
    const note = `removed signals of ${workflow}`
    const now = yield* Clock.currentTimeMillis
    const kept: Searches = JSON.parse((yield* journal.note(note)) ?? '{ "signals": "", "first": 0, "last": 0 }')
    const isSame = kept.signals === signals.join()
    if (isSame && (signals.length === 0 || kept.last - kept.first >= longestDeploy)) return
    if (signals.length > 0) yield* wakeAll(journal, { workflow, signals, states: [] })
    const searches: Searches = { signals: signals.join(), first: isSame ? kept.first : now, last: now }
    yield* journal.note(note, JSON.stringify(searches))
  })

/** Returns the name under which a journal keeps the handlers of a workflow. */
const handlersName = (workflow: string): string => `handlers of ${workflow}`

/** Handler of a state as a journal keeps it, with the signals that the state hears while it works. */
interface Handled {
  readonly hears?: ReadonlyArray<string>
}

/** Reads which signals each state of a workflow hears while it works. The processes that execute its runs have stored them. */
export const heardByWorkers = (
  journal: Journal,
  workflow: string
): Effect.Effect<(state: string) => ReadonlyArray<string>, JournalUnavailable> =>
  Effect.map(journal.note(handlersName(workflow)), (text) => {
    const handlers: Readonly<Record<string, string>> = JSON.parse(text ?? "{}")
    return (state) => {
      const handled: Handled = JSON.parse((Object.hasOwn(handlers, state) && handlers[state]) || "{}")
      return handled.hears ?? []
    }
  })

/**
 * Wakes the runs that wait in states whose handlers have changed since the last start. The journal has stored what they wait for as the old
 * handlers defined it.
 */
export const wakeChanged = (journal: Journal, graph: Graph): Effect.Effect<void, JournalUnavailable> =>
  Effect.gen(function* () {
    const { name: workflow, places } = graph
    const note = handlersName(workflow)
    const handlers = places.flatMap(({ name, work }) => {
      // The schemas of kept values do not affect what a state waits for.
      const { kept: _, ...does } = work ?? { policies: [] }
      const hears = heardAtWork(graph, name)
      const said = hears.length === 0 ? does : ({ ...does, hears } satisfies Handled & typeof does)
      return work === undefined ? [] : [[name, JSON.stringify(said)] as const]
    })
    const now: Readonly<Record<string, string>> = Object.fromEntries(handlers)
    const text = JSON.stringify(now)
    const kept = yield* journal.note(note)
    if (kept === text) return
    const before: typeof now = kept === undefined ? now : JSON.parse(kept)
    const changed = Object.keys(before).filter((state) => before[state] !== now[state])
    if (changed.length > 0) yield* wakeAll(journal, { workflow, signals: [], states: changed })
    yield* journal.note(note, text)
  })

/** Returns the name of the note that says whether open runs may be in other queues than the limits of their workflow give them. */
const queuesName = (workflow: string): string => `queues of ${workflow}`

/**
 * Writes the limits of a workflow to the journal, for all processes. If they have changed, open runs move to the queues of their tags. The
 * process must not take runs of the workflow before this has ended.
 */
export const publishLimits = (journal: Journal, graph: Graph): Effect.Effect<void, JournalUnavailable> =>
  Effect.gen(function* () {
    const { name, tags } = graph
    const limits = limitsOf(tags)
    const text = limits && JSON.stringify(limits)
    // The note comes first, so that the next process finishes the moves if this one dies. Without limits, new runs have no queue. They have
    // to move if the limits return.
    if ((yield* journal.note(limitsName(name))) !== text) yield* journal.note(queuesName(name), "stale")
    if (limits === undefined || (yield* journal.note(queuesName(name))) !== "stale") return
    yield* journal.note(limitsName(name), text)
    yield* requeue(journal, graph, limits)
    yield* admitAgain(journal, name)
    yield* journal.note(queuesName(name), "present")
  })

/** Moves the open runs of a workflow to the queues of their tags. A later version may have no limits: its runs stay without a queue. */
const requeue = (
  journal: Journal,
  { name, version }: Graph,
  limits: QueueLimits
): Effect.Effect<void, JournalUnavailable> =>
  forEachPage(journal, { workflow: name, statuses: openStatuses }, (runs) => {
    const limited = runs.filter((run) => run.queue !== undefined || run.version <= version)
    const moves = limited.flatMap((run) => moveOf(limits, run) ?? [])
    return (moves.length > 0 && journal.requeue?.(moves)) || Effect.void
  })

/** Lets one run of each queue check again whether it may start. */
const admitAgain = (journal: Journal, name: string): Effect.Effect<void, JournalUnavailable> =>
  Effect.gen(function* () {
    const seen = new Set<string | undefined>()
    yield* forEachPage(journal, { workflow: name, statuses: ["queued"] }, (runs) =>
      Effect.gen(function* () {
        const now = yield* Clock.currentTimeMillis
        const first = runs.filter(({ queue }) => !seen.has(queue) && seen.add(queue))
        yield* Effect.forEach(
          first,
          (run) => journal.revise({ run: run.key, seq: run.visit.seq, standing: queued(run, now) }, ["queued"]),
          { concurrency: "unbounded", discard: true }
        )
      })
    )
  })

/** Logs the numbers of open runs, by status. */
export const report = (
  workflow: string,
  { blocked, paused, queued, running, undoing, waiting }: Counts
): Effect.Effect<void> => {
  const counts = Object.entries({ running, waiting, queued, "being undone": undoing, paused, blocked })
    .filter(([, count = 0]) => count > 0)
    .map(([status, count]) => `${count} ${status}`)
  return counts.length === 0
    ? Effect.void
    : Effect.logInfo(`Workflow '${workflow}' started with runs in its journal: ${counts.join(", ")}`)
}

/** Warns of open runs of older versions that have no migration. They do not continue until a process has the code for them. */
export const warnOfOlder = (
  journal: Journal,
  { name, version: present }: Graph,
  served: ReadonlyArray<number>
): Effect.Effect<void, JournalUnavailable> =>
  Effect.gen(function* () {
    if (new Set(served.filter((version) => version < present)).size === present - 1) return
    const counts = new Map<number, number>()
    for (const status of openStatuses)
      for (let last = 0, rest = true; rest; ) {
        const found: ReadonlyArray<VersionCount> = yield* journal.versions(name, status, last, page)
        for (const { count, version } of found) counts.set(version, (counts.get(version) ?? 0) + count)
        last = Math.max(...found.map(({ last }) => last))
        rest = found.reduce((sum, { count }) => sum + count, 0) === page
      }
    const left = [...counts]
      .filter(([version]) => version < present && !served.includes(version))
      .sort(([one], [other]) => one - other)
      .map(([version, runs]) => `${count(runs, "run")} of version ${version}`)
    if (left.length > 0)
      yield* Effect.logWarning(
        `This process cannot continue ${left.join(", ")} of workflow '${name}': add a migration to \`migrations\` of \`Durable.layer\`, or run a process with the old version until they end`
      )
  })
