/**
 * Offers the runs that other processes have blocked to the workers of this process, which may have the code that those
 * runs need. A notification names only the run's key, so we read the run once to learn which workers it concerns.
 */
import { Effect, Iterable } from "effect"
import { findByKey } from "../../journal/findByKey.ts"
import type { RunIntake } from "./RunIntake.ts"

/** An outage can block thousands of runs at once. Due runs must not wait until we have read them all. */
const maxRunsPerTurn = 8

const firstFew = (keys: Iterable<number>): ReadonlyArray<number> => [...Iterable.take(keys, maxRunsPerTurn)]

export class BlockedElsewhere {
  private readonly unread = new Set<number>()
  /** A full worker keeps its offers for later. If it unblocked a run now, old code would claim and block it again. */
  private readonly offers = new Map<RunIntake, Set<number>>()

  add(key: number): void {
    this.unread.add(key)
  }

  get hasWork(): boolean {
    return this.unread.size > 0 || Iterable.some(this.offers.keys(), ({ isReady }) => isReady)
  }

  /** Handles a few runs. */
  takeTurn(leader: RunIntake, all: ReadonlyArray<RunIntake>): Effect.Effect<void> {
    const { worker } = leader
    return Effect.gen({ self: this }, function* () {
      for (const key of firstFew(this.unread)) {
        this.unread.delete(key)
        const run = yield* Effect.onInterrupt(worker.waitFor(findByKey(worker.journal, key)), () =>
          Effect.sync(() => this.add(key))
        )
        for (const intake of all)
          if (run !== undefined && intake.mayUnblock(run))
            this.offers.set(intake, (this.offers.get(intake) ?? new Set<number>()).add(key))
      }
      for (const [intake, keys] of [...this.offers]) {
        for (const key of intake.isReady ? firstFew(keys) : []) {
          keys.delete(key)
          yield* intake.unblock(key)
        }
        if (keys.size === 0 || intake.worker.shutdown.hasBegun) this.offers.delete(intake)
      }
    })
  }
}
