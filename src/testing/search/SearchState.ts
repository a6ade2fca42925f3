/**
 * Snapshots of the journal and the fake services between two simulated processes. They are plain data, so the search
 * can copy them to backtrack, and compare them to avoid repeating work.
 */
import { isError } from "../../core/base/formatErrorLine.ts"
import { isArrayBuffer, isMap, isRegExp, isSet } from "../../core/base/realms.ts"
import { MemoryDatabase } from "../../durable/backends/memory/MemoryJournal.ts"
import { StoredParts } from "../../durable/backends/memory/StoredParts.ts"
import { StoreHistory } from "../../durable/backends/memory/StoreHistory.ts"

export interface SearchState<W> {
  readonly memory: MemoryDatabase
  readonly now: number
  readonly world: W
  readonly release: number
  /** The indexes of the external events, such as signals, that have not been sent yet. */
  readonly events: ReadonlyArray<number>
  /** How many more times the process may crash. */
  readonly deaths: number
  readonly before: SearchState<W> | undefined
  /** The events that led from `before` to this state, as one line of a counterexample. */
  readonly story: string
}

export interface EndedRun {
  readonly workflow: string
  readonly id: string
  readonly status: string
  readonly place: string
  readonly payload: unknown
  readonly reason: string | undefined
  /** The run's store, with each value serialized. A removed key has `null`. */
  readonly store: Readonly<Record<string, string | null>>
}

export const storyOf = <W>(state: SearchState<W>): ReadonlyArray<string> => {
  const story: Array<string> = []
  for (let at: SearchState<W> | undefined = state; at !== undefined; at = at.before) story.unshift(at.story)
  return story.filter((text) => text !== "")
}

type StoredRun = MemoryDatabase["runs"] extends ReadonlyMap<number, infer K> ? K : never

/** Copies an in-memory journal's data, but not the record of which process is executing its runs. */
export const copyDatabase = (memory: MemoryDatabase): MemoryDatabase => {
  const copy = new MemoryDatabase()
  // Also copy the private counter that generates ids, so that the copy never hands out an id that is already in use.
  Object.assign(copy, { count: (memory as unknown as { readonly count: number }).count })
  for (const run of memory.runs.values()) copy.add(copyRun(run))
  for (const [name, note] of memory.notes) copy.notes.set(name, note)
  return copy
}

/** Copying a run's lists and maps is enough, because their elements are never mutated. */
const copyRun = (run: StoredRun): StoredRun => ({
  ...run,
  visits: [...run.visits],
  known: new Map(run.known),
  parts: new StoredParts(run.parts.toJSON()),
  writes: new StoreHistory(run.writes.toJSON()),
  ...(run.named && { named: [...run.named] })
})

export const toEndedRun = ({ record, standing, visits, writes }: StoredRun): EndedRun => {
  const { payload, place } = visits.at(-1)!
  const { id, workflow } = record
  const store = Object.fromEntries(writes.toJSON().map(({ name, value }) => [name, value]))
  return { workflow, id, status: standing.status, place, payload: JSON.parse(payload), reason: standing.reason, store }
}

/**
 * Returns a string that is equal for equivalent snapshots, so that the search explores only one of them. Timestamps are
 * made relative to `now`, and the random parts of ids are removed.
 */
export const stateKey = <W>({ deaths, events, memory, now, release, world }: SearchState<W>): string => {
  const runs = [...memory.runs.values()].map(
    ({ began, holder, inbox, isFirst, parts, record, recoveries, standing, visits, writes }) => [
      ...[
        record.workflow,
        record.id,
        record.version,
        standing.status,
        standing.waitsFor,
        standing.notes,
        standing.reason
      ],
      ...[
        holder !== undefined,
        isFirst,
        began && began - now,
        recoveries,
        standing.wakeAt && standing.wakeAt - now,
        writes
      ],
      visits.map(({ payload, place }) => [place, payload]),
      inbox.map(({ kind, name, payload }) => [kind, name, payload]),
      parts
    ]
  )
  return JSON.stringify([runs, world, release, events, deaths], losslessReplacer)
    .replace(/\b17\d{11}\b/g, (at) => String(Number(at) - now))
    .replace(/(?<=test\/)[0-9a-z]{8}(?=[/"\\])/g, "")
}

/**
 * A `JSON.stringify` replacer that preserves values such as Maps and bigints. Without it, different snapshots could
 * serialize to the same string.
 */
const losslessReplacer = (_: string, value: unknown): unknown => {
  if (isMap(value) || isSet(value)) return { [value.constructor.name]: [...value] }
  if (isArrayBuffer(value)) return [...new Uint8Array(value)]
  const isLost = typeof value === "number" ? !Number.isFinite(value) : typeof value === "bigint"
  return isLost || isRegExp(value) || isError(value) ? `${typeof value} ${value}` : value
}
