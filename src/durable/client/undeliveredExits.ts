/**
 * Keeps an operator's retry from reversing a child's decision. Suppose a child chooses `Aborted`, an exit that rolls
 * back, and its undo fails. The parent receives that failure instead of the exit, and retires the child's id. Once the
 * undo has succeeded, an ordinary new child would do the aborted work after all.
 *
 * So the parent's next child starts at that exit, and calls no handler. It is a real run, which lets the parent resume,
 * undo or repeat this call like any other.
 */
import { Effect } from "effect"
import type { LoadedRun } from "../journal/Journal.ts"
import { wasRollbackRepaired } from "../journal/repairedRollbacks.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { readExit } from "../versions/CompatibilityCheck.ts"
import type { Client } from "./Client.ts"
import { wasStartedWith } from "./duplicateStart.ts"

/** Returns the exit at which the new child `id` must start, if any. `earlierIds` has the newest child first. */
export const findUndeliveredExit = (
  client: Client,
  { id, input }: { readonly id: string; readonly input: string },
  earlierIds: Iterable<string>
): JournalEffect<ReturnType<typeof readExit>> =>
  Effect.gen(function* () {
    const { codecs, graph, views } = client
    const exits = graph.places.flatMap(({ name, rollback }) => (rollback ? name : []))
    const previous = exits.length === 0 ? undefined : yield* findFirst(client, earlierIds)
    if (previous === undefined || !wasRollbackRepaired(previous)) return undefined
    // Within one step, it is the same call even if the input has changed, for example because it contains the time.
    const isSameCall = stepOf(previous.id) === stepOf(id) || (yield* wasStartedWith(client, previous, { input }))
    const { visit } = views.tryMigrate(previous)
    return isSameCall && exits.includes(visit.place) ? readExit(graph, codecs, visit) : undefined
  })

const stepOf = (childId: string): string => childId.slice(0, childId.lastIndexOf("/"))

const findFirst = ({ graph, journal }: Client, ids: Iterable<string>): JournalEffect<LoadedRun | undefined> =>
  Effect.gen(function* () {
    for (const id of ids) {
      const run = yield* journal.find(graph.name, id)
      if (run !== undefined) return run
    }
    return undefined
  })
