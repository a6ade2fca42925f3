/**
 * Remembers the changes that were taken back from work that has an undo. A task may store its booking's id and then fail,
 * and its undo needs that id to cancel the booking.
 */
import type { Named } from "../../names/idempotencyKeys.ts"
import { type Change, unset } from "./Change.ts"
import type { KeyLog, KeyUse } from "./KeyLog.ts"

/** Identifies a branch or a handler's call. The state's own work is `undefined`. */
export type WorkName = Named | string | undefined

/** What an earlier process has stored for one key: its value with the changes of `works`. */
export interface StoredView {
  readonly value: unknown
  readonly works: ReadonlyArray<WorkName>
}

export class UndoneChanges {
  /** By work and key, the changes of the latest attempt that has made any. Those of an earlier process are lost. */
  private readonly byWork = new Map<WorkName, Map<string, KeyUse | "stored">>()
  private readonly storedValues = new Map<string, unknown>()
  /** Counts the calls that have changed anything, so that a journal knows when to write. */
  version = 0

  add(work: WorkName, use: KeyUse): void {
    this.entriesOf(work).set(use.log.key, use)
    this.version++
  }

  restore(key: string, { value, works }: StoredView): void {
    if (value !== unset) this.storedValues.set(key, value)
    for (const work of works) this.entriesOf(work).set(key, "stored")
    this.version += works.length
  }

  private entriesOf(work: WorkName): Map<string, KeyUse | "stored"> {
    return this.byWork.get(work) ?? this.byWork.set(work, new Map()).get(work)!
  }

  /** Call this when the work has been undone, or when a later attempt has replaced its changes. */
  forget(work: WorkName, key?: string): void {
    if (key === undefined ? this.byWork.delete(work) : this.byWork.get(work)?.delete(key)) this.version++
  }

  has(work: WorkName): boolean {
    return this.byWork.has(work)
  }

  /** The changes that `work` had made to a key, unless an earlier process made them. */
  changesOf(work: WorkName, key: string): ReadonlyArray<Change> | undefined {
    const entry = this.byWork.get(work)?.get(key)
    return entry === "stored" ? undefined : entry?.changes
  }

  /** The key's value for the undo of `work`, or `unset` if that is the store's. */
  valueFor(work: WorkName, log: KeyLog): unknown {
    const entry = this.byWork.get(work)?.get(log.key)
    if (entry === undefined) return unset
    return entry === "stored" ? this.storedValueOf(log.key) : log.apply(entry.changes!, log.current)
  }

  private storedValueOf(key: string): unknown {
    return this.storedValues.has(key) ? this.storedValues.get(key) : unset
  }

  /** Returns one value for each key, because one for each of a thousand items would be too much to store. */
  toViews(logOf: (key: string) => KeyLog): ReadonlyMap<string, StoredView> {
    const byKey = new Map<string, { works: Array<WorkName>; changes: Array<Change>; start: unknown }>()
    for (const [work, entries] of this.byWork)
      for (const [key, entry] of entries) {
        const view = byKey.get(key) ?? { works: [], changes: [], start: unset }
        byKey.set(key, view)
        view.works.push(work)
        if (entry === "stored") view.start = this.storedValueOf(key)
        else for (const change of entry.changes!) view.changes.push(change)
      }
    const views = new Map<string, StoredView>()
    for (const [key, { changes, start, works }] of byKey) {
      const log = logOf(key)
      changes.sort((a, b) => a.at - b.at)
      views.set(key, { value: log.apply(changes, start === unset ? log.current : start), works })
    }
    return views
  }
}
