/**
 * Retention: deletes ended runs after a time, and old visits of open runs.
 */
import { Clock, Duration, Effect, Schedule } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { EndedStatus } from "../../../core/base/status.ts"
import type { Graph } from "../../../core/graph/Graph.ts"
import type { Journal } from "../../journal/Journal.ts"
import { limitsOf } from "../../journal/tagLimits.ts"

/** Retention of ended runs, by status. */
export type Keep = { readonly [S in EndedStatus]: Duration.Duration }

/** Largest number of runs or visits that one transaction deletes. */
const batch = 100

/**
 * Deletes ended runs whose retention is over, in batches. If the workflow has a rate limit, ended runs count for it. So they stay at least
 * as long as its window.
 */
export const purge = (
  journal: Journal,
  { name: workflow, tags }: Graph,
  keep: Keep
): Effect.Effect<void, JournalUnavailable> => {
  const shortest = limitsOf(tags)?.rate?.window ?? 0
  const all = Object.entries(keep) as ReadonlyArray<[EndedStatus, Duration.Duration]>
  const limited = all.filter(([, kept]) => Duration.isFinite(kept))
  if (limited.length === 0) return Effect.void
  const purgeOnce = Effect.gen(function* () {
    const now = yield* Clock.currentTimeMillis
    for (const [status, kept] of limited) {
      const before = now - Math.max(shortest, Duration.toMillis(kept))
      while ((yield* journal.purge(workflow, status, before, batch)) === batch) yield* Effect.yieldNow
    }
  })
  return Effect.asVoid(Effect.repeat(purgeOnce, Schedule.spaced("1 hour")))
}

/** Time between two searches for old visits. The replies of a visit can be read for at least this time. */
const trimEvery = "10 seconds"

/** Old visits of open runs. The last `visits` of each run stay. */
export class OldVisits {
  private readonly visits: number
  /** Runs with visits to delete, by run key, with the number of their present visit. */
  private readonly long = new Map<number, number>()

  constructor(visits: number) {
    this.visits = visits
  }

  /** Notes that a run has begun a visit. Visits are deleted a tenth at a time, so most transitions delete nothing. */
  note(run: number, present: number): void {
    if (present >= this.visits && present % Math.ceil(this.visits / 10) === 0) this.long.set(run, present)
  }

  /**
   * Deletes the old visits, again and again. A visit is deleted only if it was too old at the previous search already. By then, the senders
   * of its signals have read the replies.
   */
  trim(journal: Journal): Effect.Effect<void, JournalUnavailable> {
    const { long, visits } = this
    let before: ReadonlyArray<readonly [run: number, present: number]> = []
    const trimOnce = Effect.gen(function* () {
      for (const [run, present] of before)
        while ((yield* journal.trim(run, present + 1 - visits, batch)) === batch) yield* Effect.yieldNow
      before = [...long]
      long.clear()
    })
    return Effect.asVoid(Effect.repeat(trimOnce, Schedule.spaced(trimEvery)))
  }
}
