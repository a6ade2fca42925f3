/**
 * Results of `Durable.once` in the journal. The entry `onceCell` has those of one visit, and is written with its transition. A retry
 * that repeats the visit finds them there, when their rows are deleted.
 */
import { Option } from "effect"
import type { Draft } from "../../core/graph/storeChanges.ts"
import type { Codecs } from "../encoding/codecs.ts"
import type { StoreBuffer } from "../encoding/runStore.ts"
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

/** Returns the results of the visit `seq` among the entries of a store, by idempotency key. */
export const resultsIn = (cells: Readonly<Record<string, string>>, seq: number): Map<string, NotedResult> => {
  const entry: { readonly seq?: number; readonly results?: Record<string, NotedResult> } = JSON.parse(
    cells[onceCell] ?? "{}"
  )
  return new Map(entry.seq === seq ? Object.entries(entry.results ?? {}) : [])
}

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
  private hasNews = false

  private constructor({ cells, loaded, seq }: ExecutedRun) {
    this.cells = cells
    this.seq = seq
    this.results = resultsIn(loaded.cells, seq)
  }

  /** Returns the results of the present visit of a run. */
  static of(run: ExecutedRun): OnceResults {
    if (known.get(run)?.seq !== run.seq) known.set(run, new OnceResults(run))
    return known.get(run)!
  }

  get(key: string): NotedResult | undefined {
    return this.results.get(key)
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
    for (const [key, { before = {}, isWork, stored }] of this.results) {
      if (!isWork || stored === undefined || draft === undefined) continue
      const changes: Changes = JSON.parse(stored.cells)
      const shared = Object.keys(changes).filter((name) => draft.changed?.has(name))
      if (shared.length === 0) continue
      const changed = (texts: Changes): Changes => {
        const entries = shared.map((name) => {
          const { decode, encode } = codecs.cell(name)
          const value = draft.repeatOn(name, Option.map(Option.fromNullishOr(texts[name]), decode))
          return [name, Option.getOrNull(Option.map(value, encode))]
        })
        return { ...texts, ...Object.fromEntries(entries) }
      }
      this.note(key, {
        isWork,
        before: changed(before),
        stored: { ...stored, cells: JSON.stringify(changed(changes)) }
      })
    }
    if (!this.hasNews) return {}
    this.hasNews = false
    return { [onceCell]: this.text }
  }

  private get text(): string {
    return JSON.stringify({ seq: this.seq, results: Object.fromEntries(this.results) })
  }
}
