/** Compares the definition and its handlers with those of the last start, and wakes the runs that a change concerns. */
import { Clock, Effect } from "effect"
import { withReasons } from "../../../core/base/errorLine.ts"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Graph } from "../../../core/graph/Graph.ts"
import { heardAtWork } from "../../../core/graph/heardSignals.ts"
import type { Journal, Waiting } from "../../journal/Journal.ts"
import { fingerprintName, handlersName, removedSignalsName } from "../../journal/names.ts"
import { type Code, longestDeploy, noteAdded, unfinishedIn } from "../../versions/addedCompensations.ts"
import { changes, type Fingerprint, fingerprint } from "../../versions/fingerprint.ts"
import type { AnyMigration } from "../../versions/Migration.ts"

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
 * definition. Runs that wait for removed signals restart their states, because nothing else would wake them. Returns whether the
 * definition is new to the journal.
 */
export const compare = (
  journal: Journal,
  graph: Graph,
  migrations: ReadonlyArray<AnyMigration>
): Effect.Effect<boolean, JournalUnavailable> =>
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
    if (kept !== text) yield* journal.note(note, text)
    return kept !== text
  })

/** Searches for the runs that wait for signals of older versions, as a journal keeps them. Times are those of the first and the last one. */
interface Searches {
  readonly signals: string
  readonly first: number
  readonly last: number
}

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
    const note = removedSignalsName(workflow)
    const now = yield* Clock.currentTimeMillis
    const kept: Searches = JSON.parse((yield* journal.note(note)) ?? '{ "signals": "", "first": 0, "last": 0 }')
    const isSame = kept.signals === signals.join()
    if (isSame && (signals.length === 0 || kept.last - kept.first >= longestDeploy)) return
    if (signals.length > 0) yield* wakeAll(journal, { workflow, signals, states: [] })
    const searches: Searches = { signals: signals.join(), first: isSame ? kept.first : now, last: now }
    yield* journal.note(note, JSON.stringify(searches))
  })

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
 * handlers defined it. Also stores which compensations are new.
 */
export const wakeChanged = (journal: Journal, code: Code): Effect.Effect<void, JournalUnavailable> =>
  Effect.gen(function* () {
    const { graph } = code
    const { name: workflow, places } = graph
    const note = handlersName(workflow)
    const handlers = places.flatMap(({ name, work }) => {
      // The schemas of kept values do not affect what a state waits for.
      const { kept: _, ...does } = work ?? { policies: [] }
      const hears = heardAtWork(graph, name)
      const said = hears.length === 0 ? does : ({ ...does, hears } satisfies Handled & typeof does)
      return work === undefined ? [] : [[name, JSON.stringify({ ...said, ...unfinishedIn(code, name) })] as const]
    })
    const now: Readonly<Record<string, string>> = Object.fromEntries(handlers)
    const text = JSON.stringify(now)
    const kept = yield* journal.note(note)
    if (kept === text) return
    yield* noteAdded(journal, code)
    const before: typeof now = JSON.parse(kept ?? "{}")
    const changed = Object.keys(before).filter((state) => before[state] !== now[state])
    if (changed.length > 0) yield* wakeAll(journal, { workflow, signals: [], states: changed })
    yield* journal.note(note, text)
  })

/** Stores the first definition and handlers of a workflow before a run can park. The next deploy needs them to see which runs to wake. */
export const storeFirstCode = (journal: Journal, code: Code): Effect.Effect<void, JournalUnavailable> =>
  Effect.flatMap(journal.note(handlersName(code.graph.name)), (stored) =>
    stored === undefined ? Effect.andThen(compare(journal, code.graph, []), wakeChanged(journal, code)) : Effect.void
  )
