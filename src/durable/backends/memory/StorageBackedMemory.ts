/**
 * Keeps a `MemoryDatabase` in sync with one item in browser storage. Other tabs can change the item at any time, so
 * every operation checks it first.
 */
import { Effect, Exit } from "effect"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { isEnded } from "../../../core/base/status.ts"
import { randomId } from "./browserApis.ts"
import { removeCancelled, trimHistories } from "./eviction.ts"
import { latestFormat, MemoryDatabase } from "./MemoryDatabase.ts"
import type { TextStorage } from "./TextStorage.ts"
import type { WriteLock } from "./WriteLock.ts"

/**
 * Padding that is appended to the storage item. If the storage fills up, we remove the padding to make room for
 * cancelling a run.
 */
const reservePadding = " ".repeat(2048)

/**
 * Some space is held in reserve so that runs can still be cancelled when the storage is full. A `growth` write adds
 * application data, and must not use the reserve. An `upkeep` write, such as a cancellation, may use it.
 */
export type WritePurpose = "growth" | "upkeep"

export class StorageBackedMemory {
  readonly memory = new MemoryDatabase()
  /** For each workflow, how many past steps its runs keep. Older steps are deleted when the storage is full. */
  readonly visitLimits = new Map<string, number>()
  /**
   * Changes that have been made in memory, but will only be saved with the next write. If the data is reloaded from
   * storage before then, they are applied again.
   */
  readonly deferredChanges: Array<Effect.Effect<unknown, unknown>> = []
  /** Called after changes from another tab have been loaded. */
  onChange: () => void = () => {}
  /** The format of the storage item. Any write raises it to the latest one. */
  format = latestFormat
  private readonly storage: TextStorage
  private readonly name: string
  private readonly lock: WriteLock | undefined
  /** The raw storage item, including padding, as this tab last read or wrote it. */
  private lastSeenItem: string | null = null
  /** The database's JSON after the last load or save. A failed write rolls back to this. */
  private savedJson: string = this.memory.json

  constructor(storage: TextStorage, name: string, lock: WriteLock | undefined) {
    this.storage = storage
    this.name = name
    this.lock = lock
  }

  /** Reloads the database if another tab has changed the storage item. */
  refresh(): Exit.Exit<void, JournalUnavailable> {
    const { memory, name } = this
    try {
      const item = this.storage.getItem(name)
      if (item === this.lastSeenItem) return Exit.void
      this.format = memory.loadJson(item ?? new MemoryDatabase().json)
      this.lastSeenItem = item
    } catch (error) {
      memory.loadJson(this.savedJson)
      const reason = `'${name}' in the storage cannot be read as runs of Sluice: remove it, or choose another name (${error})`
      return Exit.fail(new JournalUnavailable({ reason }))
    }
    this.savedJson = memory.json
    for (const change of this.deferredChanges) Effect.runSyncExit(change)
    this.onChange()
    for (const run of memory.endWaiters.runs)
      if (isEnded(memory.runs.get(run)?.standing.status ?? "done")) memory.endWaiters.notify(run)
    return Exit.void
  }

  /** Runs a read-only journal operation on up-to-date data. */
  read<A>(operation: Effect.Effect<A, JournalUnavailable>): Effect.Effect<A, JournalUnavailable> {
    return Effect.suspend(() => Effect.andThen(this.refresh(), operation))
  }

  /** Runs a journal operation and saves its changes. If saving fails, the in-memory data is rolled back. */
  write<A>(change: Effect.Effect<A, JournalUnavailable>, purpose: WritePurpose): Effect.Effect<A, JournalUnavailable> {
    const write = () => this.writeNow(change, purpose)
    return this.lock?.whenHeld(write) ?? Effect.suspend(write)
  }

  /** Applies and saves a change, but skips it if this tab would have to wait for the write lock. */
  tryWrite(change: () => void): void {
    if (this.lock?.isHeld !== false) this.writeNow(Effect.sync(change), "upkeep")
  }

  private writeNow<A>(
    change: Effect.Effect<A, JournalUnavailable>,
    purpose: WritePurpose
  ): Exit.Exit<A, JournalUnavailable> {
    const refreshed = this.refresh()
    if (Exit.isFailure(refreshed)) return Exit.failCause(refreshed.cause)
    // Running this synchronously is safe because the in-memory journal never suspends.
    const result = Effect.runSyncExit(change)
    try {
      this.saveOrEvict(purpose)
      return result
    } catch (error) {
      this.memory.loadJson(this.savedJson)
      this.savedJson = this.memory.json
      const reason = `'${this.name}' cannot be written to the storage, which may be full: cancel runs, delete other items, or keep fewer runs and steps (${error})`
      return Exit.fail(new JournalUnavailable({ reason }))
    }
  }

  /** Saves the database. If the storage is full, frees space by dropping the least valuable data first. */
  private saveOrEvict(purpose: WritePurpose): void {
    const { memory } = this
    try {
      this.save(reservePadding)
    } catch {
      trimHistories(memory, this.visitLimits)
      try {
        this.save(reservePadding)
      } catch {
        if (purpose === "growth") removeCancelled(memory)
        this.save(purpose === "growth" ? reservePadding : "")
      }
    }
  }

  private save(padding: string): void {
    const { memory, name, storage } = this
    let { json } = memory
    if (json === this.savedJson && this.format === latestFormat) return
    if (memory.id === undefined) {
      memory.id = randomId()
      json = memory.json
    }
    storage.setItem(name, json + padding)
    this.lastSeenItem = storage.getItem(name)
    this.savedJson = json
    this.format = latestFormat
    this.deferredChanges.length = 0
  }
}
