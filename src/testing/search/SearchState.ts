/** States of a search between two processes: plain data, which can be copied and compared. */
import { isError } from "../../core/base/formatErrorLine.ts"
import { isArrayBuffer, isMap, isRegExp, isSet } from "../../core/base/realms.ts"
import { MemoryDatabase } from "../../durable/backends/memory/MemoryJournal.ts"
import { StoredParts } from "../../durable/backends/memory/StoredParts.ts"
import { StoreHistory } from "../../durable/backends/memory/StoreHistory.ts"

/** State between two processes. */
export interface Situation<W> {
  readonly memory: MemoryDatabase
  readonly now: number
  readonly world: W
  readonly release: number
  /** Events that have not happened yet, by their positions in the list. */
  readonly events: ReadonlyArray<number>
  readonly deaths: number
  readonly before: Situation<W> | undefined
  readonly story: string
}

export interface EndedRun {
  readonly workflow: string
  readonly id: string
  readonly status: string
  readonly place: string
  readonly payload: unknown
  readonly reason: string | undefined
  /** Values in the store, in their written form; `null` for a value that was removed. */
  readonly store: Readonly<Record<string, string | null>>
}

export const storyOf = <W>(situation: Situation<W>): ReadonlyArray<string> => {
  const story: Array<string> = []
  for (let at: Situation<W> | undefined = situation; at !== undefined; at = at.before) story.unshift(at.story)
  return story.filter((text) => text !== "")
}

type Kept = MemoryDatabase["runs"] extends Map<number, infer K> ? K : never

/** Copies a memory, without the owners of runs. */
export const copyOf = (memory: MemoryDatabase): MemoryDatabase => {
  const copy = new MemoryDatabase()
  // The copy continues the count, so that numbers are never reused.
  Object.assign(copy, { count: (memory as unknown as { readonly count: number }).count })
  for (const [key, run] of memory.runs) copy.runs.set(key, copyRun(run))
  for (const [name, value] of Object.entries(memory))
    if (name !== "runs" && value instanceof Map) Object.assign(copy, { [name]: new Map(value) })
  return copy
}

/** Copies a run. Its lists and maps may grow later, but their elements never change. */
const copyRun = (run: Kept): Kept => ({
  ...run,
  visits: [...run.visits],
  known: new Map(run.known),
  parts: new StoredParts(run.parts.toJSON()),
  writes: new StoreHistory(run.writes.toJSON()),
  ...(run.named && { named: [...run.named] })
})

export const endedRun = ({ record, standing, visits, writes }: Kept): EndedRun => {
  const { payload, place } = visits.at(-1)!
  const { id, workflow } = record
  const store = Object.fromEntries(writes.toJSON().map(({ name, value }) => [name, value]))
  return { workflow, id, status: standing.status, place, payload: JSON.parse(payload), reason: standing.reason, store }
}

/**
 * Returns a key that is equal for situations with the same possible futures. Times are relative to the present, and random parts of ids
 * are removed.
 */
export const keyOf = <W>({ deaths, events, memory, now, release, world }: Situation<W>): string => {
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
  return JSON.stringify([runs, world, release, events, deaths], asJson)
    .replace(/\b17\d{11}\b/g, (at) => String(Number(at) - now))
    .replace(/(?<=test\/)[0-9a-z]{8}(?=[/"\\])/g, "")
}

/** Replaces what JSON would lose or refuse, so that different worlds have different keys. */
const asJson = (_: string, value: unknown): unknown => {
  if (isMap(value) || isSet(value)) return { [value.constructor.name]: [...value] }
  if (isArrayBuffer(value)) return [...new Uint8Array(value)]
  const isLost = typeof value === "number" ? !Number.isFinite(value) : typeof value === "bigint"
  return isLost || isRegExp(value) || isError(value) ? `${typeof value} ${value}` : value
}
