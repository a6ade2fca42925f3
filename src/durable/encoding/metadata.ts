/** The metadata of a run that no process executes, as its entry has them. */
import type { LoadedRun } from "../journal/Journal.ts"
import { metadataCell, recordedVisit } from "../journal/names.ts"
import { isRecordedSoFar } from "./onceRecords.ts"

export type Entries = Readonly<Record<string, string>>

export const metadataIn = (cells: Entries): Readonly<Record<string, number>> => JSON.parse(cells[metadataCell] ?? "{}")

/** Returns the metadata entry that says that the visit is recorded from which a run is moved, if it is. */
export const markOfLeft = (run: LoadedRun): Readonly<Record<string, number>> =>
  isRecordedSoFar(run, metadataIn(run.cells)) ? { [recordedVisit]: run.visit.seq } : {}

/** Metadata of a run that executes. They may name thousands of items, so they are encoded only after a change. */
export class Metadata extends Map<string, number> {
  private text: string
  private isChanged = false

  constructor(text: string) {
    super()
    this.text = text
    for (const [name, value] of Object.entries<number>(JSON.parse(text))) super.set(name, value)
  }

  override set(name: string, value: number): this {
    this.isChanged ||= this.get(name) !== value
    return super.set(name, value)
  }

  override delete(name: string): boolean {
    this.isChanged ||= this.has(name)
    return super.delete(name)
  }

  override clear(): void {
    this.isChanged = true
    super.clear()
  }

  /** Returns the text, if it has changed since the last call. */
  takeText(): string | undefined {
    if (!this.isChanged) return undefined
    const before = this.text
    this.text = JSON.stringify(Object.fromEntries(this))
    this.isChanged = false
    return this.text === before ? undefined : this.text
  }
}
