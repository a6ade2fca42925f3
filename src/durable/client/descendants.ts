/**
 * Finds the runs that descend from a run, at any depth. A child's id begins with its parent's origin, and so does the id
 * of a run that a handler starts with `{ id: run.idempotencyKey }`. The link therefore survives the parent's deletion.
 */
import { Array, Effect, Struct } from "effect"
import { forEachRun } from "../journal/forEachPage.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { batchSize } from "./bulkOperations.ts"

const headerFields = ["caller", "id", "key", "origin", "since", "startedAt", "status", "workflow"] as const

/** A run without its data, so that very many fit in memory. */
export type RunHeader = Pick<LoadedRun, (typeof headerFields)[number]>

export const toHeader = (run: LoadedRun): RunHeader => Struct.pick(run, headerFields)

/** Each search holds a page of runs. */
const maxConcurrentSearches = 3

/** Leaves out the origins that have no descendants, if the journal has a cheap way to tell. */
export const findOriginsWithDescendants = (
  { shortcuts }: Journal,
  origins: ReadonlyArray<string>
): JournalEffect<ReadonlyArray<string>> => shortcuts?.originsWithDescendants(origins) ?? Effect.succeed(origins)

/** Returns the descendants of all `roots`. Most runs have none, so we first rule those out in batches. */
export const findAllDescendants = (
  journal: Journal,
  roots: ReadonlyArray<RunHeader>
): JournalEffect<ReadonlyArray<RunHeader>> =>
  Effect.gen(function* () {
    const found = new Map<number, RunHeader>()
    const rootOrigins = new Set(roots.flatMap(({ origin }) => origin ?? []))
    const topmost = roots.filter((root) => !descendsFromAny(root, rootOrigins))
    for (const batch of Array.chunksOf(topmost, batchSize)) {
      const origins = batch.map(({ id, origin = id }) => origin)
      const used = new Set(yield* findOriginsWithDescendants(journal, origins))
      const parents = batch.filter((_, i) => used.has(origins[i]!))
      const families = yield* Effect.forEach(parents, (root) => findDescendants(journal, root), {
        concurrency: maxConcurrentSearches
      })
      for (const run of families.flat()) found.set(run.key, run)
    }
    return [...found.values()]
  })

const findDescendants = (journal: Journal, root: RunHeader): JournalEffect<ReadonlyArray<RunHeader>> =>
  Effect.gen(function* () {
    const found: Array<RunHeader> = []
    yield* forEachRun(journal, { idPrefix: `${root.origin ?? root.id}/` }, (run) => found.push(toHeader(run)), {
      withData: false
    })
    found.reverse()
    if (root.origin !== undefined) return found
    // A run in format 1 has no random origin, so an unrelated run such as `o-1/2` may have the same prefix.
    const familyKeys = new Set([root.key])
    for (const { caller, key } of found) if (caller !== undefined && familyKeys.has(caller)) familyKeys.add(key)
    return found.filter(({ key }) => familyKeys.has(key))
  })

export const descendsFromAny = ({ id }: RunHeader, origins: ReadonlySet<string>): boolean =>
  [...id.matchAll(/\//g)].some(({ index }) => origins.has(id.slice(0, index)))
