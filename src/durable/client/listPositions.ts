/**
 * Says where the next page of a list begins. A run's id is not enough: a signal can start a new run under that id, which
 * would restart the list, and a deleted run's id leads nowhere. The run's key in the journal has neither problem.
 */
import { DateTime, Effect, Predicate } from "effect"
import { RunNotFound } from "../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { AnyDefinition } from "../../core/types/Table.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import type { RunFilter } from "./DurableRun.ts"

/** The key is not a property of the run, because it means nothing outside its journal, and changes if the runs are moved. */
const keysOfListedRuns = /* @__PURE__ */ new WeakMap<object, number>()

export const rememberKeys = <Run extends object>(
  runs: ReadonlyArray<Run>,
  loaded: ReadonlyArray<LoadedRun>
): ReadonlyArray<Run> => {
  for (const [index, run] of runs.entries()) keysOfListedRuns.set(run, loaded[index]!.key)
  return runs
}

/** Returns the key of the run that a filter's `after` names. */
export const findKeyOfAfter = (
  after: RunFilter<AnyDefinition>["after"],
  find: (id: string) => Effect.Effect<LoadedRun, JournalUnavailable | RunNotFound>
): Effect.Effect<number | undefined, JournalUnavailable | RunNotFound> => {
  if (after === undefined) return Effect.undefined
  if (!Predicate.isObjectKeyword(after)) return Effect.map(find(after), ({ key }) => key)
  const key = keysOfListedRuns.get(after)
  if (key !== undefined) return Effect.succeed(key)
  // This is a copy of a run, so we can only look it up, and check that no newer run has taken its id.
  return Effect.flatMap(find(after.id), ({ id: runId, key, startedAt, workflow }) =>
    startedAt === DateTime.toEpochMillis(DateTime.makeUnsafe(after.startedAt))
      ? Effect.succeed(key)
      : Effect.fail(new RunNotFound({ workflow, runId, hasEnded: true }))
  )
}

/** Writes a key for a URL. The prefix keeps a numeric run id from being mistaken for a cursor. */
export const toCursor = ({ key }: Pick<LoadedRun, "key">): string => `key-${key}`

export const parseCursor = (cursor: string): number | undefined =>
  /^key-\d{1,15}$/.test(cursor) ? Number(cursor.slice("key-".length)) : undefined
