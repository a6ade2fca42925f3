/** Runs that one worker executes now. */
import { Effect, Fiber } from "effect"
import type { Execution } from "./Execution.ts"
import type { Transfers } from "./Transfers.ts"

export class ActiveRuns {
  /** Executions by run key. */
  readonly all = new Map<number, Execution>()
  /** Those of the runs that only wait, by run key, with the number of their waits. */
  private readonly idle = new Map<number, number>()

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

  /** Interrupts all runs. Another process will continue them, or does so already. */
  interruptAll(why: "suspended" | "lost"): void {
    for (const { stop } of this.all.values()) stop.leave(why)
  }
}
