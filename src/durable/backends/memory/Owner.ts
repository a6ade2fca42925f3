/** One journal's claim to execute the runs. Of the journals that share a database, only one holds it at a time. */
import { Effect, type Scope } from "effect"
import type { MemoryDatabase } from "./MemoryDatabase.ts"
import type { Ownership } from "./MemoryRun.ts"

export class Owner {
  private readonly memory: MemoryDatabase
  ownership: Ownership | undefined

  constructor(memory: MemoryDatabase) {
    this.memory = memory
  }

  get activeOwnership(): Ownership | undefined {
    return this.memory.isPassive ? undefined : this.ownership
  }

  /** Tells the journal that executes the runs about a write, unless it is this one. */
  notifyOwner(): void {
    const { ownership } = this.memory
    if (ownership !== this.ownership) for (const { changed } of ownership ?? []) changed()
  }

  own(changed: () => void): Effect.Effect<void, never, Scope.Scope> {
    return Effect.gen({ self: this }, function* () {
      while (this.ownership === undefined) {
        if (this.memory.ownership === undefined) this.acquire()
        else yield* this.memory.unownedLatch.await
      }
      const { ownership } = this
      const listener = { changed }
      ownership.add(listener)
      yield* Effect.addFinalizer(() =>
        Effect.sync(() => {
          ownership.delete(listener)
          if (ownership.size === 0) this.release()
        })
      )
    })
  }

  private acquire(): void {
    const { memory } = this
    if (!memory.isPassive) memory.recoverAll()
    this.ownership = memory.ownership = new Set()
    memory.unownedLatch.closeUnsafe()
  }

  private release(): void {
    this.ownership = this.memory.ownership = undefined
    this.memory.unownedLatch.openUnsafe()
  }
}
