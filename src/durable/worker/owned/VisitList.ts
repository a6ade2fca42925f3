/** The stored items of the current visit's `forEach`, which all of its attempts share. See `items/storedItems.ts`. */
import { isRefreshRequest, type ListEntry, type ListRow, readListRow, writeListRow } from "../../encoding/listRows.ts"
import type { Part, PartKey } from "../../journal/Journal.ts"
import { partNumbers } from "../../records/parts.ts"

export class VisitList {
  private readonly seq: number
  /** A list can be large, and a process that only handles a timer or rolls back never reads it. */
  private unparsed: ReadonlyArray<Part>
  rowCount: number
  private writtenRowCount: number
  private readonly positions = new Map<string, number>()
  private readonly allEntries: Array<ListEntry> = []
  private hasEnded = false
  private hasUsedStore = false
  private hasStreamSource = false
  private isRefreshRequested: boolean

  constructor(seq: number, rows: ReadonlyArray<Part>) {
    this.seq = seq
    this.unparsed = rows.filter((row) => !isRefreshRequest(row)).sort((a, b) => a.n - b.n)
    this.rowCount = this.unparsed.length
    this.writtenRowCount = this.rowCount
    this.isRefreshRequested = rows.some(isRefreshRequest)
  }

  /** In the order of the join's results. The array grows when items are added. */
  get entries(): ReadonlyArray<ListEntry> {
    this.parse()
    return this.allEntries
  }

  get isEmpty(): boolean {
    return this.rowCount === 0
  }

  get isWritten(): boolean {
    return this.writtenRowCount === this.rowCount
  }

  markWritten(rowCount: number): void {
    this.writtenRowCount = Math.max(this.writtenRowCount, rowCount)
  }

  get isComplete(): boolean {
    this.parse()
    return this.hasEnded
  }

  get usesStore(): boolean {
    this.parse()
    return this.hasUsedStore
  }

  get isStream(): boolean {
    this.parse()
    return this.hasStreamSource
  }

  markAsStream(): void {
    this.hasStreamSource = true
  }

  /** Whether an operator has retried the run since its items were read. */
  get needsRefresh(): boolean {
    return this.isRefreshRequested
  }

  positionOf(name: string): number | undefined {
    this.parse()
    return this.positions.get(name)
  }

  find(name: string): ListEntry | undefined {
    return this.allEntries[this.positionOf(name) ?? -1]
  }

  /** Returns the journal row, which the caller must write. */
  append(state: string, row: ListRow): Part {
    this.parse()
    this.apply(row)
    const n = partNumbers.list + this.rowCount++
    const value = writeListRow({ ...row, isStream: this.hasStreamSource })
    return { seq: this.seq, n, state, kind: "list", name: "", value, undo: false }
  }

  /** Returns the key of the request's row, which the caller must delete. */
  endRefresh(): PartKey {
    this.isRefreshRequested = false
    return { seq: this.seq, n: partNumbers.listRefresh }
  }

  get rowKeys(): ReadonlyArray<PartKey> {
    const keys = Array.from({ length: this.rowCount }, (_, row) => ({ seq: this.seq, n: partNumbers.list + row }))
    return this.isRefreshRequested ? [...keys, { seq: this.seq, n: partNumbers.listRefresh }] : keys
  }

  private parse(): void {
    if (this.unparsed.length === 0) return
    for (const row of this.unparsed.map(readListRow)) this.apply(row)
    this.unparsed = []
  }

  private apply({ entries, isComplete = false, isStream = false, usesStore = false }: ListRow): void {
    for (const entry of entries) {
      const position = this.positions.get(entry.name) ?? this.allEntries.length
      this.positions.set(entry.name, position)
      this.allEntries[position] = entry
    }
    this.hasEnded ||= isComplete
    this.hasUsedStore ||= usesStore
    this.hasStreamSource ||= isStream
  }
}
