/** Reads single runs and their streams from the in-memory journal. */
import { Effect } from "effect"
import { isEnded } from "../../../core/base/status.ts"
import type { Journal } from "../../journal/Journal.ts"
import { binarySearch } from "./binarySearch.ts"
import { findRun, type MemoryDatabase } from "./MemoryDatabase.ts"
import { currentStore, toLoadedRun } from "./MemoryRun.ts"

export const makeLookups = (
  memory: MemoryDatabase
): Pick<Journal, "find" | "awaitEnd" | "batches" | "past" | "over" | "undos"> => {
  const { runs } = memory
  return {
    find: (workflow, id, isBare) =>
      Effect.sync(() => {
        const run = findRun(memory, workflow, id)
        return run && toLoadedRun(run, currentStore(run, isBare))
      }),

    awaitEnd: (run) =>
      memory.endWaiters.wait(
        run,
        Effect.sync(() => isEnded(runs.get(run)?.standing.status ?? "done"))
      ),

    batches: (key, first, from, limit) =>
      Effect.sync(() => {
        const { batches = [], standing } = runs.get(key) ?? {}
        const startIndex = binarySearch(batches, ({ next, seq }) => next > first && seq >= from)
        return { batches: batches.slice(startIndex, startIndex + limit), status: standing?.status }
      }),

    past: (run) => Effect.sync(() => runs.get(run)?.parts.branches ?? []),

    over: (run) => Effect.sync(() => runs.get(run)?.parts.over ?? []),

    undos: (run, after, limit, lastSeq) => Effect.sync(() => runs.get(run)?.parts.undos(after, limit, lastSeq) ?? [])
  }
}
