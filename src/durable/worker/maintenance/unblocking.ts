/** Continues the blocked runs that a new process can. */
import { Clock, Effect, Result } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { forEachPage } from "../../journal/forEachPage.ts"
import type { Journal, LoadedRun } from "../../journal/Journal.ts"
import { unblocked, undecidedOf } from "../../journal/runStatus.ts"
import type { Reader } from "../../versions/Reader.ts"

/**
 * Continues blocked runs of the versions for which this process has the code. Poison runs, and those that need a decision, wait for an
 * operator. With `reader`, nothing is written for a run that would only be blocked again for the same reason.
 */
export const unblock = (
  journal: Journal,
  workflow: string,
  versions: ReadonlyArray<number>,
  maxRecoveries: number,
  reader?: Reader
): Effect.Effect<void, JournalUnavailable> =>
  forEachPage(
    journal,
    { workflow, statuses: ["blocked"] },
    (runs) =>
      Effect.gen(function* () {
        const now = yield* Clock.currentTimeMillis
        const others = runs.filter(
          (run) => run.recoveries <= maxRecoveries && versions.includes(run.version) && undecidedOf(run) === undefined
        )
        // The journal combines concurrent changes into one transaction.
        yield* Effect.forEach(
          reader === undefined ? others : yield* changedFor(reader, journal, others),
          (run) => journal.revise({ run: run.key, seq: run.visit.seq, standing: unblocked(run, now) }, ["blocked"]),
          { concurrency: "unbounded", discard: true }
        )
      }),
    { withLists: reader !== undefined }
  )

/** Returns the blocked runs that a reader can read, or that it refuses for a new reason. */
const changedFor = (
  reader: Reader,
  journal: Journal,
  runs: ReadonlyArray<LoadedRun>
): Effect.Effect<ReadonlyArray<LoadedRun>, JournalUnavailable> =>
  runs.length === 0
    ? Effect.succeed(runs)
    : Effect.map(journal.inbox(runs.map(({ key }) => key)), (messages) =>
        runs.filter((run) => {
          const read = reader.read({ ...run, inbox: messages.filter((message) => message.run === run.key) })
          return Result.isSuccess(read) || read.failure !== run.reason
        })
      )
