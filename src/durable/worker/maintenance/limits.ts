/** Publishes the limits of a workflow, and moves open runs to the queues that these give them. */
import { Clock, Effect } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { openStatuses } from "../../../core/base/status.ts"
import type { Graph } from "../../../core/graph/Graph.ts"
import { forEachPage } from "../../journal/forEachPage.ts"
import type { Journal } from "../../journal/Journal.ts"
import { limitsName, queuesName, queuesNote } from "../../journal/names.ts"
import { queued } from "../../journal/runStatus.ts"
import { limitsOf, moveOf, type QueueLimits } from "../../journal/tagLimits.ts"
import { writeNote } from "../../journal/writeNote.ts"

/**
 * Writes the limits of a workflow to the journal, for all processes. If they have changed, open runs move to the queues of their tags. The
 * process must not take runs of the workflow before this has ended.
 */
export const publishLimits = (journal: Journal, graph: Graph): Effect.Effect<void, JournalUnavailable> =>
  Effect.gen(function* () {
    const { name, tags } = graph
    const limits = limitsOf(tags)
    const text = limits && JSON.stringify(limits)
    // The note comes first, so that the next process finishes the moves if this one dies. Without limits, new runs have no queue. They have
    // to move if the limits return.
    if ((yield* journal.note(limitsName(name))) !== text) yield* writeNote(journal, queuesName(name), queuesNote.stale)
    if (limits === undefined || (yield* journal.note(queuesName(name))) !== queuesNote.stale) return
    yield* journal.note(limitsName(name), text)
    yield* requeue(journal, graph, limits)
    yield* admitAgain(journal, name)
    yield* journal.note(queuesName(name), queuesNote.present)
  })

/** Number of runs that are read at once for their moves. No run of the workflow begins meanwhile, so there should be few requests. */
const largePage = 1000

/** Moves the open runs of a workflow to the queues of their tags. A later version may have no limits: its runs stay without a queue. */
const requeue = (
  journal: Journal,
  { name, version }: Graph,
  limits: QueueLimits
): Effect.Effect<void, JournalUnavailable> =>
  forEachPage(
    journal,
    { workflow: name, statuses: openStatuses },
    (runs) => {
      const limited = runs.filter((run) => run.queue !== undefined || run.version <= version)
      const moves = limited.flatMap((run) => moveOf(limits, run) ?? [])
      return (moves.length > 0 && journal.requeue?.(moves)) || Effect.void
    },
    { page: largePage }
  )

/** Lets one run of each queue check again whether it may start. */
const admitAgain = (journal: Journal, name: string): Effect.Effect<void, JournalUnavailable> =>
  Effect.gen(function* () {
    const seen = new Set<string | undefined>()
    yield* forEachPage(journal, { workflow: name, statuses: ["queued"] }, (runs) =>
      Effect.gen(function* () {
        const now = yield* Clock.currentTimeMillis
        const first = runs.filter(({ queue }) => !seen.has(queue) && seen.add(queue))
        yield* Effect.forEach(
          first,
          (run) => journal.revise({ run: run.key, seq: run.visit.seq, standing: queued(run, now) }, ["queued"]),
          { concurrency: "unbounded", discard: true }
        )
      })
    )
  })
