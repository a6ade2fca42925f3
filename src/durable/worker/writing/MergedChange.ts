/** Combines consecutive changes of one run, so that concurrent branches share a commit instead of taking turns. */
import type { Change, PartKey } from "../../journal/Journal.ts"

/** Keeps a merged change well below what a journal accepts in one request. */
const limits = { changes: 1024, length: 2 ** 21 }

/** Whether the journal's answer to a change depends only on who owns the run, and so holds for its neighbours too. */
const isMergeable = ({ appended, batch, deadline, input, isFinal, next, standing }: Change): boolean =>
  (next ?? standing ?? appended ?? batch ?? input ?? deadline) === undefined && !isFinal

const rowName = ({ n, seq }: PartKey): string => `${seq}/${n}`

export class MergedChange {
  private readonly changes: Array<Change> = []
  private readonly rows = new Set<string>()
  private length = 0

  /** Adds a change if the result is the same as writing it afterwards. The first change is always added. */
  tryAdd(change: Change): boolean {
    const { cells = {}, parts = [], settled = [] } = change
    const values = [...Object.values(cells), ...parts.map(({ value }) => value)]
    const length = values.reduce((sum, value) => sum + (value?.length ?? 0), this.length)
    const [first] = this.changes
    if (first !== undefined) {
      if (!isMergeable(first) || !isMergeable(change) || first.seq !== change.seq) return false
      if (this.changes.length >= limits.changes || length > limits.length) return false
      // A journal adds all of a change's rows before it deletes any, so it could not write a row for the second time.
      if (parts.some((part) => this.rows.has(rowName(part)))) return false
    }
    this.changes.push(change)
    this.length = length
    for (const key of [...parts, ...settled]) this.rows.add(rowName(key))
    return true
  }

  get change(): Change {
    const { changes } = this
    const first = changes[0]!
    if (changes.length === 1) return first
    const concat = <A>(get: (change: Change) => ReadonlyArray<A> | undefined) =>
      changes.some(get) ? changes.flatMap((change) => get(change) ?? []) : undefined
    const entries = changes.flatMap(({ cells = {} }) => Object.entries(cells))
    return {
      run: first.run,
      seq: first.seq,
      cells: entries.length === 0 ? undefined : Object.fromEntries(entries),
      parts: concat(({ parts }) => parts),
      settled: concat(({ settled }) => settled),
      taken: concat(({ taken }) => taken),
      used: concat(({ used }) => used)
    }
  }
}
