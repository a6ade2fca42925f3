/** Runs that one worker executes now. */
import { Effect, Fiber, Latch } from "effect"
import type { Execution } from "./execution/Execution.ts"
import type { Transfers } from "./Transfers.ts"

export class ActiveRuns {
  /** Executions by run key. */
  readonly all = new Map<number, Execution>()
  /** Those of the runs that only wait, by run key, with the number of their waits. */
  private readonly idle = new Map<number, number>()

  /** Opened whenever a run may have come to rest, or has left. */
  private readonly news = Latch.makeUnsafe()

  /** Number of runs that count toward the concurrency of the worker. */
  get working(): number {
    return this.all.size - this.idle.size
  }

  /** Counts a wait of a run that starts or ends. */
  countWait(run: number, more: 1 | -1): void {
    const waits = (this.idle.get(run) ?? 0) + more
    if (waits === 0) this.idle.delete(run)
    else this.idle.set(run, waits)
  }

  /** Waits while this process executes a run. */
  whenLeft(key: number): Effect.Effect<unknown> {
    return Effect.suspend(() => {
      const fiber = this.all.get(key)?.stop.fiber
      return fiber === undefined ? Effect.void : Fiber.await(fiber)
    })
  }

  /** Waits until the worker executes no run, and none of its transfers is in progress. */
  whenQuiet(transfers: Transfers): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      while (this.all.size + transfers.underWay > 0) {
        yield* transfers.settled.await
        yield* Fiber.awaitAll([...this.all.values()].flatMap(({ stop }) => stop.fiber ?? []))
      }
    })
  }

  changed(): void {
    this.news.openUnsafe()
  }

  /** Whether each run only waits. */
  get areResting(): boolean {
    for (const { waits } of this.all.values()) if (!waits.isResting) return false
    return true
  }

  /** Waits until each run only waits, and no transfer is in progress. */
  whenResting(transfers: Transfers): Effect.Effect<void> {
    return this.until(transfers, () => this.areResting)
  }

  /** Waits until the worker executes no run. It parks each run that comes to rest. */
  whenParked(transfers: Transfers): Effect.Effect<void> {
    return this.until(transfers, () => {
      for (const { waits } of this.all.values()) if (waits.isResting) waits.suspend()
      return this.all.size === 0
    })
  }

  private until(transfers: Transfers, holds: () => boolean): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      while (true) {
        yield* transfers.settled.await
        // A run that has just announced a change may be in the middle of it.
        yield* Effect.yieldNow
        this.news.closeUnsafe()
        if (transfers.underWay > 0) continue
        if (holds()) return
        yield* this.news.await
      }
    })
  }

  /** Interrupts all runs. Another process will continue them, or does so already. */
  interruptAll(why: "suspended" | "lost"): void {
    for (const { stop, waits } of this.all.values()) why === "lost" ? stop.leave(why) : waits.suspend()
  }
}
