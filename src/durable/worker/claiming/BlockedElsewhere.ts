/**
 * Offers the runs that other processes have blocked to the workers of this process, which may have the code that those
 * runs need. A notification names only the run's key, so we read the run once to learn which workers it concerns.
 */
import { Effect, Iterable } from "effect"
import { findByKey } from "../../journal/findByKey.ts"
import type { RunIntake } from "./RunIntake.ts"

/** An outage can block thousands of runs at once. Due runs must not wait until we have read them all. */
const maxRunsPerTurn = 8

const firstFew = (keys: Iterable<number> = []): ReadonlyArray<number> => [...Iterable.take(keys, maxRunsPerTurn)]

export class BlockedElsewhere {
  private readonly unread = new Set<number>()
  /** A full worker keeps its offers for later. If it unblocked a run now, old code would claim and block it again. */
  private readonly offers = new WeakMap<RunIntake, Set<number>>()

  add(key: number): void {
    this.unread.add(key)
  }

  hasWorkFor(ready: ReadonlyArray<RunIntake>): boolean {
    return this.unread.size > 0 || ready.some((intake) => this.offers.get(intake)?.size)
  }

  /** Handles a few runs. `ready` lists those of `all` workers that have a free slot. */
  takeTurn(leader: RunIntake, all: ReadonlyArray<RunIntake>, ready: ReadonlyArray<RunIntake>): Effect.Effect<void> {
    const { worker } = leader
    return Effect.gen({ self: this }, function* () {
      for (const key of firstFew(this.unread)) {
        this.unread.delete(key)
        const run = yield* Effect.onInterrupt(worker.waitFor(findByKey(worker.journal, key)), () =>
          Effect.sync(() => this.add(key))
        )
        // A wrapper of the journal may only find runs by their workflow. Every worker then has to look.
        for (const intake of all)
          if (run === undefined || intake.mayUnblock(run))
            this.offers.set(intake, (this.offers.get(intake) ?? new Set<number>()).add(key))
      }
      for (const intake of ready)
        for (const key of firstFew(this.offers.get(intake))) {
          this.offers.get(intake)!.delete(key)
          yield* intake.unblock(key)
        }
    })
  }
}
