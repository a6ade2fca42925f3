/**
 * Results of `Durable.once` in the journal. The entry `onceCell` has those of one visit, and is written with its transition. A retry
 * that repeats the visit finds them there, when their rows are deleted.
 */
import { Option, Record } from "effect"
import { type Draft, putValue, type Update, valueIn } from "../../core/graph/storeChanges.ts"
import type { Codecs } from "../encoding/codecs.ts"
import type { StoreBuffer } from "../encoding/runStore.ts"
import { DraftBesideWork } from "../encoding/unwrittenChanges.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { onceCell } from "../journal/names.ts"
import type { Changes, StoredResult } from "./onceResult.ts"

export interface NotedResult {
  /** Absent if the function has failed, and so has written nothing. */
  readonly stored?: StoredResult
  /** Values that the changed keys of the store had before the function. */
  readonly before?: Changes | undefined
  /** Whether the function is the work of its state, and not one for a time. */
  readonly isWork?: boolean
}

/** Changes of the store by work whose transaction may not have been committed. They count only if its row exists. */
interface Expected {
  readonly key: string
  /** The changes as the row has them. */
  readonly ofRow: string
  /** The same with the changes of later functions. */
  readonly cells: string
}

interface Entry {
  readonly seq?: number
  readonly results?: Record<string, NotedResult>
  readonly expected?: Expected | undefined
}

const entryIn = (cells: Readonly<Record<string, string>>, seq: number): Entry => {
  const entry: Entry = JSON.parse(cells[onceCell] ?? "{}")
  return entry.seq === seq ? entry : {}
}

/** Returns the results of the visit `seq` among the entries of a store, by idempotency key. */
export const resultsIn = (cells: Readonly<Record<string, string>>, seq: number): Map<string, NotedResult> =>
  new Map(Object.entries(entryIn(cells, seq).results ?? {}))

/** Changes of one function, by store key. */
type Updates = ReadonlyMap<string, Update>

/** Returns some values of a store after the changes of a function. */
const updated = (texts: Changes, updates: Updates, codecs: Codecs): Changes =>
  Record.map(texts, (text, name) => {
    const update = updates.get(name)
    if (update === undefined) return text
    const { decode, encode } = codecs.cell(name)
    return Option.getOrNull(Option.map(update(Option.map(Option.fromNullishOr(text), decode)), encode))
  })

/** Number of functions whose changes a visit remembers for work that has not restarted yet. */
const mostMissed = 1000

/** Number of results after which a visit keeps no more of its times. A time may come again without end. */
const mostResults = 20

interface ExecutedRun {
  readonly seq: number
  readonly loaded: LoadedRun
  readonly cells: StoreBuffer
}

const known = new WeakMap<ExecutedRun, OnceResults>()

export class OnceResults {
  private readonly cells: StoreBuffer
  private readonly seq: number
  private readonly results: Map<string, NotedResult>
  private expected: Expected | undefined
  /** Changes of the functions beside the work in this process. A row of an earlier process lacks them. */
  private readonly missed: Array<Updates> = []
  /** Values of the store without the changes of the open transaction of the work. Functions change them, too. */
  base: Map<string, unknown> | undefined
  private hasNews = false

  private constructor({ cells, loaded, seq }: ExecutedRun) {
    this.cells = cells
    this.seq = seq
    this.results = resultsIn(loaded.cells, seq)
    this.expected = entryIn(loaded.cells, seq).expected
  }

  /** Returns the results of the present visit of a run. */
  static of(run: ExecutedRun): OnceResults {
    if (known.get(run)?.seq !== run.seq) known.set(run, new OnceResults(run))
    return known.get(run)!
  }

  get(key: string): NotedResult | undefined {
    return this.results.get(key)
  }

  /** Notes the result of the work before its commit. */
  expect(key: string, { cells }: StoredResult): void {
    this.expected = { key, ofRow: cells, cells }
  }

  /** Returns the result of the work after its commit, with the changes that functions have made since `expect`. */
  committed(key: string, stored: StoredResult): StoredResult {
    const { expected } = this
    this.expected = undefined
    this.base = undefined
    return expected?.key === key && expected.ofRow === stored.cells ? { ...stored, cells: expected.cells } : stored
  }

  /** Returns the row of the work with the changes that functions have made since it was written. */
  upToDate(key: string, stored: StoredResult, codecs: Codecs): StoredResult {
    const { expected, missed } = this
    if (expected?.key === key && expected.ofRow === stored.cells) return { ...stored, cells: expected.cells }
    const changes = missed.reduce<Changes>(
      (texts, updates) => updated(texts, updates, codecs),
      JSON.parse(stored.cells)
    )
    return { ...stored, cells: JSON.stringify(changes) }
  }

  note(key: string, result: NotedResult): void {
    if (!result.isWork && !this.results.has(key) && this.results.size >= mostResults) return
    this.results.set(key, result)
    this.hasNews = true
    this.cells.keepEvent(onceCell, () => this.text)
  }

  /**
   * Returns the entry to write with a function that stays. The changes of the function are added to those of the work: if the work
   * restarts, it sets these values.
   */
  withFunction(draft: Draft | undefined, codecs: Codecs): Readonly<Record<string, string>> {
    if (draft?.changed?.size) this.add(draft, codecs)
    if (!this.hasNews) return {}
    this.hasNews = false
    return { [onceCell]: this.text }
  }

  private add(draft: Draft, codecs: Codecs): void {
    const updates: Updates = new Map([...(draft.changed?.keys() ?? [])].map((name) => [name, draft.updateOf(name)]))
    const after = (cells: string) => JSON.stringify(updated(JSON.parse(cells), updates, codecs))
    const { base, expected, missed } = this
    if (draft instanceof DraftBesideWork && missed.length < mostMissed) missed.push(updates)
    if (base !== undefined) for (const [name, update] of updates) putValue(base, name, update(valueIn(base, name)))
    if (expected !== undefined) {
      this.expected = { ...expected, cells: after(expected.cells) }
      this.hasNews = true
    }
    for (const [key, { before = {}, isWork, stored }] of this.results) {
      if (!isWork || stored === undefined) continue
      const cells = after(stored.cells)
      if (cells !== stored.cells)
        this.note(key, { isWork, before: updated(before, updates, codecs), stored: { ...stored, cells } })
    }
  }

  private get text(): string {
    return JSON.stringify({
      seq: this.seq,
      results: Object.fromEntries(this.results),
      expected: this.expected
    } satisfies Entry)
  }
}
