/** Compares the definition and its handlers with those of the last start, and wakes the runs that a change concerns. */
import { Array, Clock, Effect } from "effect"
import { withReasons } from "../../../core/base/errorLine.ts"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Graph } from "../../../core/graph/Graph.ts"
import { heardAtWork } from "../../../core/graph/heardSignals.ts"
import type { Journal, Waiting } from "../../journal/Journal.ts"
import { fingerprintName, handlersName, removedSignalsName, unwokenName } from "../../journal/names.ts"
import { type Code, longestDeploy, noteAdded, unfinishedIn } from "../../versions/addedCompensations.ts"
import { noteConverted } from "../../versions/deletedMigrations.ts"
import { changes, type Fingerprint, fingerprint } from "../../versions/fingerprint.ts"
import type { AnyMigration } from "../../versions/Migration.ts"
import { attend, forgetRivals, noteRivals } from "./rivals.ts"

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

/** Handlers as a journal keeps them, by state. */
type Handlers = Readonly<Record<string, string>>

const handlersOf = (code: Code): Handlers =>
  Object.fromEntries(
    code.graph.places.flatMap(({ name, work }) => {
      // The schemas of kept values do not affect what a state waits for.
      const { kept: _, ...does } = work ?? { policies: [] }
      const hears = heardAtWork(code.graph, name)
      const said = hears.length === 0 ? does : ({ ...does, hears } satisfies Handled & typeof does)
      return work === undefined ? [] : [[name, JSON.stringify({ ...said, ...unfinishedIn(code, name) })] as const]
    })
  )

/** States whose runs have to be woken. `round` rises with each addition, so that a search in progress does not remove that. */
interface Unwoken {
  readonly states: ReadonlyArray<string>
  readonly round: number
}

const readUnwoken = (text: string | undefined): Unwoken =>
  text === undefined ? { states: [], round: 0 } : JSON.parse(text)

/** Notes the states in which the handlers `before` may have parked runs otherwise than those of `now` would. */
const noteChanged = Effect.fnUntraced(function* (
  journal: Journal,
  workflow: string,
  before: Handlers,
  now: Handlers
): Effect.fn.Return<void, JournalUnavailable> {
  const changed = Object.keys(before).filter((state) => before[state] !== now[state])
  for (let isNoted = changed.length === 0; !isNoted; ) {
    const kept = yield* journal.note(unwokenName(workflow))
    const { round, states } = readUnwoken(kept)
    const next: Unwoken = { states: Array.union(states, changed), round: round + 1 }
    isNoted = yield* journal.replaceNote(unwokenName(workflow), kept, JSON.stringify(next))
  }
})

/** Wakes the runs of the noted states. If this process stops first, the next one does. */
export const wakeChanged = Effect.fnUntraced(function* (
  journal: Journal,
  workflow: string
): Effect.fn.Return<void, JournalUnavailable> {
  const kept = yield* journal.note(unwokenName(workflow))
  const { round, states } = readUnwoken(kept)
  if (states.length === 0) return
  yield* wakeAll(journal, { workflow, signals: [], states })
  yield* journal.replaceNote(unwokenName(workflow), kept, JSON.stringify({ states: [], round } satisfies Unwoken))
})

/**
 * Stores the handlers of a process, and what they change, before it executes a run. However soon it stops, the next deploy then sees which
 * runs to wake. Returns whether they are the first ones of the workflow.
 */
export const storeCode = Effect.fnUntraced(function* (
  journal: Journal,
  code: Code,
  migrations: ReadonlyArray<AnyMigration>
): Effect.fn.Return<boolean, JournalUnavailable> {
  const { name } = code.graph
  yield* noteConverted(journal, name, migrations)
  const now = handlersOf(code)
  const text = JSON.stringify(now)
  const kept = yield* journal.note(handlersName(name))
  if (kept === text) return false
  if (kept !== undefined) yield* noteRivals(journal, name, kept, text)
  yield* noteAdded(journal, code)
  yield* noteChanged(journal, name, JSON.parse(kept ?? "{}"), now)
  yield* journal.note(handlersName(name), text)
  return kept === undefined
})

/** Wakes the runs that a stopped process may have parked beside a later deploy. A journal that does not answer hardly delays the stop. */
export const wakeForSuccessor = (journal: Journal, code: Code): Effect.Effect<void> =>
  Effect.gen(function* () {
    const { name } = code.graph
    const own = handlersOf(code)
    const kept = yield* Effect.timeout(journal.note(handlersName(name)), "1 second")
    if (kept === undefined || kept === JSON.stringify(own)) return
    yield* Effect.andThen(noteChanged(journal, name, own, JSON.parse(kept)), wakeChanged(journal, name)).pipe(
      Effect.timeout("10 seconds"),
      Effect.tapError(() =>
        Effect.logWarning(
          `Workflow '${name}' stopped before it had woken its waiting runs for the new handlers: restart a process that has these`
        )
      )
    )
  }).pipe(Effect.ignoreCause)

/**
 * Notes the states in which other handlers may have parked runs, once no process has these any more. They may have been the last to start,
 * so the own ones are stored again. Returns whether any were gone.
 */
export const succeedRivals = Effect.fnUntraced(function* (
  journal: Journal,
  code: Code
): Effect.fn.Return<boolean, JournalUnavailable> {
  const { name } = code.graph
  const own = handlersOf(code)
  const text = JSON.stringify(own)
  const gone = yield* attend(journal, name, text)
  if (gone.length === 0) return false
  for (const other of gone) yield* noteChanged(journal, name, JSON.parse(other), own)
  if (gone.includes((yield* journal.note(handlersName(name))) ?? ""))
    yield* Effect.andThen(noteAdded(journal, code), journal.note(handlersName(name), text))
  yield* forgetRivals(journal, name, gone)
  return true
})
