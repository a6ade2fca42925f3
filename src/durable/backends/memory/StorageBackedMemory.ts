/** Memory of journals that is also an item of a storage. Other pages may change the item at any time. */
import { Effect, Exit } from "effect"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { isEnded } from "../../../core/base/status.ts"
import { randomId } from "./browserApis.ts"
import { removeCancelled, trimHistories } from "./eviction.ts"
import { Memory } from "./MemoryDatabase.ts"
import type { TextStorage } from "./TextStorage.ts"
import type { WriteLock } from "./WriteLock.ts"

/** Spaces at the end of the item. They hold the room that a cancellation needs in a full storage. */
const reserve = " ".repeat(2048)

/** `growth` adds data of the program, and leaves the reserve alone. `upkeep` may use it. */
export type Purpose = "growth" | "upkeep"

export class StoredItem {
  readonly memory = new Memory()
  /** Number of visits that the runs of a workflow keep, by workflow. */
  readonly keptVisits = new Map<string, number>()
  /** Changes of the memory that can wait for the next write. They are repeated if the item is read again before that. */
  readonly unwritten: Array<Effect.Effect<unknown, unknown>> = []
  /** Called when the memory has received the changes of another page. */
  onChange: () => void = () => {}
  private readonly storage: TextStorage
  private readonly name: string
  private readonly lock: WriteLock | undefined
  /** The item, as this page has last seen it. */
  private seen: string | null = null
  /** Text of the memory at that time. */
  private text: string = this.memory.text

  constructor(storage: TextStorage, name: string, lock: WriteLock | undefined) {
    this.storage = storage
    this.name = name
    this.lock = lock
  }

  /** Reads the item again if another page has changed it. */
  refresh(): Exit.Exit<void, JournalUnavailable> {
    const { memory, name } = this
    try {
      const item = this.storage.getItem(name)
      if (item === this.seen) return Exit.void
      memory.read(item ?? new Memory().text)
      this.seen = item
    } catch (error) {
      memory.read(this.text)
      const reason = `'${name}' in the storage cannot be read as runs of Sluice: remove it, or choose another name (${error})`
      return Exit.fail(new JournalUnavailable({ reason }))
    }
    this.text = memory.text
    for (const change of this.unwritten) Effect.runSyncExit(change)
    this.onChange()
    for (const run of memory.ends.runs)
      if (isEnded(memory.runs.get(run)?.standing.status ?? "done")) memory.ends.notify(run)
    return Exit.void
  }

  /** Executes a method of a journal that only reads. */
  read<A>(method: Effect.Effect<A, JournalUnavailable>): Effect.Effect<A, JournalUnavailable> {
    return Effect.suspend(() => Effect.andThen(this.refresh(), method))
  }

  /** Executes a method of a journal, and stores its changes. If they cannot be stored, the memory is as it was before. */
  write<A>(change: Effect.Effect<A, JournalUnavailable>, purpose: Purpose): Effect.Effect<A, JournalUnavailable> {
    const write = () => this.writeNow(change, purpose)
    return this.lock?.whenHeld(write) ?? Effect.suspend(write)
  }

  /** Stores a change if that is possible without waiting. */
  tryWrite(change: () => void): void {
    if (this.lock?.isHeld !== false) this.writeNow(Effect.sync(change), "upkeep")
  }

  private writeNow<A>(
    change: Effect.Effect<A, JournalUnavailable>,
    purpose: Purpose
  ): Exit.Exit<A, JournalUnavailable> {
    const refreshed = this.refresh()
    if (Exit.isFailure(refreshed)) return Exit.failCause(refreshed.cause)
    // All methods of a journal in memory are synchronous.
    const changed = Effect.runSyncExit(change)
    try {
      this.store(purpose)
      return changed
    } catch (error) {
      this.memory.read(this.text)
      this.text = this.memory.text
      const reason = `'${this.name}' cannot be written to the storage, which may be full: cancel runs, delete other items, or keep fewer runs and steps (${error})`
      return Exit.fail(new JournalUnavailable({ reason }))
    }
  }

  /** Stores the memory. In a full storage, it gives up what may go, the least valuable first. */
  private store(purpose: Purpose): void {
    const { memory } = this
    try {
      this.set(reserve)
    } catch {
      trimHistories(memory, this.keptVisits)
      try {
        this.set(reserve)
      } catch {
        if (purpose === "growth") removeCancelled(memory)
        this.set(purpose === "growth" ? reserve : "")
      }
    }
  }

  private set(padding: string): void {
    const { memory, name, storage } = this
    let { text } = memory
    if (text === this.text) return
    if (memory.id === undefined) {
      memory.id = randomId()
      text = memory.text
    }
    storage.setItem(name, text + padding)
    this.seen = storage.getItem(name)
    this.text = text
    this.unwritten.length = 0
  }
}
