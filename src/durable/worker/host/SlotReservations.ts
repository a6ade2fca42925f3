/**
 * Keeps a worker within its `concurrency` while runs are on their way from the journal.
 *
 * Starting a run and polling for due runs both count the free slots and then wait for the journal. Without a
 * reservation, two such calls would count the same slots, and the worker would execute the runs of both.
 */
import { Effect, Latch } from "effect"

export class SlotReservations {
  private reserved = 0
  private readonly released = Latch.makeUnsafe()
  private readonly countUnused: () => number
  private readonly onFreed: () => void

  /**
   * `countUnused` returns the number of slots in which no run is executing. `onFreed` is called when releasing a
   * reservation gives a full worker a free slot.
   */
  constructor(countUnused: () => number, onFreed: () => void) {
    this.countUnused = countUnused
    this.onFreed = onFreed
  }

  get free(): number {
    return this.countUnused() - this.reserved
  }

  /**
   * Reserves the slots immediately, not when the returned Effect starts, and releases them when `loading` ends. The
   * caller must therefore be sure that the Effect will run.
   */
  reserve<A, E>(count: number, loading: Effect.Effect<A, E>): Effect.Effect<A, E> {
    this.reserved += count
    return Effect.onExitPrimitive(loading, () => {
      const wasFull = this.free <= 0
      this.reserved -= count
      if (wasFull && this.free > 0) this.onFreed()
      return Effect.asVoid(this.released.release)
    })
  }

  /**
   * Whether the worker is executing more runs than it has slots. Reservations alone may put the worker over its limit.
   * If so, we wait until they are released, because most belong to polls that find nothing.
   */
  get isOverbooked(): Effect.Effect<boolean> {
    return Effect.suspend(() =>
      this.free >= 0 || this.countUnused() < 0
        ? Effect.succeed(this.free < 0)
        : Effect.flatMap(this.released.await, () => this.isOverbooked)
    )
  }
}
