/**
 * Gives unfinished runs the tags that a deploy has added. Otherwise a webhook that finds its parcel by a new tag would miss
 * every parcel in flight. An existing value is never changed or removed, so a revert still finds its runs.
 *
 * Old workers and clients may go on starting runs without the tag, and nothing tells us when the last of them has stopped.
 * So workers keep checking the new runs for `maxDeployMillis`, and then check all runs once more.
 */
import { Array, Clock, Effect, Record, Struct } from "effect"
import { openStatuses } from "../../../core/base/status.ts"
import { tryOr } from "../../../core/base/tryOr.ts"
import { encodeAsNew } from "../../encoding/codecs.ts"
import { readSeparateStore } from "../../encoding/migratedRun.ts"
import { forEachPage, forEachRun } from "../../journal/forEachPage.ts"
import type { LoadedRun } from "../../journal/Journal.ts"
import { limitsOf, requiredQueueMove } from "../../journal/tagLimits.ts"
import type { JournalEffect } from "../../records/declareRecord.ts"
import { maxDeployMillis } from "../../versions/addedCompensations.ts"
import { type Fingerprint, fingerprint, fingerprintNote, type NewTags } from "../../versions/fingerprint.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"

/**
 * Tags the unfinished runs if the `stored` fingerprints lack one of the definition's tags. Returns whether
 * `catchUpOnNewTags` has anything to do. Call this before the current fingerprint is stored, so that the next process
 * starts over after a crash.
 */
export const addNewTags = (host: WorkerHost, stored: ReadonlyArray<Fingerprint>): JournalEffect<boolean> =>
  Effect.gen(function* () {
    const { graph } = host.code
    const declared = graph.tags.map(({ name }) => name)
    const { newTags, taggedVersions = [] } = stored.find(({ version }) => version === graph.version) ?? {}
    const lacking = stored.filter(({ version }) => !taggedVersions.includes(version))
    const added = declared.filter((name) => lacking.some(({ tags }) => !Object.hasOwn(tags, name)))
    if (added.length === 0) return isPendingFor(host, newTags)
    const names = Array.union(added, Array.intersection(newTags?.names ?? [], declared))
    const checkedKey = yield* tagRuns(host, names, 0, false)
    yield* fingerprintNote(host.journal, graph.name, graph.version).update((latest, now) => ({
      ...(latest ?? fingerprint(graph)),
      newTags: { names, checkedKey, until: now + maxDeployMillis },
      taggedVersions: stored.flatMap(({ version }) => (version === graph.version ? [] : version))
    }))
    return true
  })

/** Tags the runs that old processes have started meanwhile. Returns whether it must be called again later. */
export const catchUpOnNewTags = (host: WorkerHost): JournalEffect<boolean> =>
  Effect.gen(function* () {
    const note = fingerprintNote(host.journal, host.code.graph.name, host.code.graph.version)
    const storedJson = yield* note.text
    const stored = note.parse(storedJson)
    const newTags = stored?.newTags
    if (stored === undefined || newTags === undefined || !isPendingFor(host, newTags)) return false
    // The last check covers all runs, because a transaction may have committed a run after one with a higher key.
    const isLast = (yield* Clock.currentTimeMillis) >= newTags.until
    const checkedKey = yield* tagRuns(host, newTags.names, isLast ? 0 : newTags.checkedKey, true)
    if (isLast) return !(yield* note.replace(storedJson, Struct.omit(stored, ["newTags"])))
    if (checkedKey > newTags.checkedKey)
      yield* note.replace(storedJson, { ...stored, newTags: { ...newTags, checkedKey } })
    return true
  })

/** An old process cannot compute the tags, so it must not mark any run as checked. */
const isPendingFor = ({ code }: WorkerHost, newTags: NewTags | undefined): boolean =>
  newTags?.names.every((name) => code.graph.tags.some((tag) => tag.name === name)) === true

/**
 * Tags the unfinished runs whose key is above `checkedKey`, and returns the highest key that it has checked. With
 * `joinsQueues`, runs without a queue join theirs, which `publishLimits` does only at startup.
 */
const tagRuns = Effect.fnUntraced(function* (
  host: WorkerHost,
  names: ReadonlyArray<string>,
  checkedKey: number,
  joinsQueues: boolean
) {
  const { code, journal } = host
  const filter = { workflow: code.graph.name, statuses: openStatuses }
  let newestKey = checkedKey
  const readNewest = ({ key }: LoadedRun) => {
    newestKey = Math.max(key, checkedKey)
  }
  yield* forEachRun(journal, filter, readNewest, { limit: 1, withData: false })
  if (newestKey === checkedKey) return checkedKey
  const limits = joinsQueues ? limitsOf(code.graph.tags) : undefined
  const needsTags = ({ key, tags, version }: LoadedRun) =>
    key > checkedKey && code.migrations.versions.includes(version) && names.some((name) => !Object.hasOwn(tags, name))
  let isDone = false
  const tagPage = Effect.fnUntraced(function* (page: ReadonlyArray<LoadedRun>) {
    isDone = page.some(({ key }) => key <= checkedKey)
    const tagged = page.filter(needsTags).flatMap((run) => {
      const tags = tryOr(() => computeMissingTags(host, names, run), {})
      return Record.isEmptyReadonlyRecord(tags) ? [] : { ...run, tags: { ...tags, ...run.tags } }
    })
    if (tagged.length > 0) yield* journal.addTags(tagged.map(({ key, tags }) => ({ run: key, tags })))
    const moves = tagged.flatMap((run) => (limits && run.queue === undefined && requiredQueueMove(limits, run)) || [])
    if (moves.length > 0) yield* journal.requeue(moves)
  })
  yield* forEachPage(journal, filter, tagPage, { withData: needsTags, isDone: () => isDone })
  return newestKey
})

const computeMissingTags = (
  { code: { codecs, graph, migrations }, options }: WorkerHost,
  names: ReadonlyArray<string>,
  run: LoadedRun
): LoadedRun["tags"] => {
  migrations.renames.checkInput(readSeparateStore(run)?.inputVersion ?? run.version, run.input)
  const tags = options.tagsOf({ input: codecs.payload(graph.start).decode(migrations.migrateInput(run)) })
  const isMissing = (name: string) => names.includes(name) && !Object.hasOwn(run.tags, name)
  return codecs.tags.encode(
    Record.filter(tags, (_, name) => isMissing(name)),
    encodeAsNew
  )
}
