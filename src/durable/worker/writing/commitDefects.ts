/**
 * A codec may throw during a write. That normally fails or blocks the run. In the two cases here it cannot, and the
 * process would go on owning a run that it no longer executes.
 */
import { Cause, Effect } from "effect"
import { dieOnSelfInterruption } from "../../../core/base/selfInterruption.ts"
import type { Change, Committed } from "../../journal/Journal.ts"
import type { JournalEffect } from "../../records/declareRecord.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"

/** Writes the last status of an execution. No later write could record a defect in this one, so it is retried. */
export const commitLast = (
  worker: WorkerHost,
  change: Change,
  stop: { readonly reason: string | undefined }
): JournalEffect<Committed> => {
  // During an outage, the same Effect must be retried, so that the journal recognizes a write whose answer was lost.
  let writing: JournalEffect<Committed> | undefined
  const attempt = Effect.suspend(() => (writing ??= worker.journal.commit(change)))
  return Effect.catchDefect(dieOnSelfInterruption(attempt), (defect) => {
    const again = Effect.suspend(() =>
      stop.reason === "lost" ? Effect.succeed<Committed>("Lost") : worker.waitFor(worker.journal.commit(change))
    )
    return worker.whileIdle(change.run, worker.tasks.get("release a run").restart(again, Cause.die(defect)))
  })
}

/** If a transition was stored before the defect, the run continues, because it can no longer block in its old state. */
export const recoverIfWritten = (
  worker: WorkerHost,
  { next, run, seq }: Change,
  cause: Cause.Cause<never>
): Effect.Effect<Committed> =>
  Effect.gen(function* () {
    if (next === undefined) return yield* Effect.failCause(cause)
    const [stored] = yield* worker.waitFor(worker.journal.visits(run, seq + 1, 1))
    if (stored?.at !== next.at || stored.place !== next.place) return yield* Effect.failCause(cause)
    yield* worker.tasks.get("confirm a transition").report(cause)
    // The lost answer may have said that the run is due again.
    worker.wake()
    return "Written" as const
  })
