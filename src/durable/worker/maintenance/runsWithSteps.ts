/** Finds which of many runs have stored steps to undo. Asking for each run would take a round trip for each. */
import { Array, Effect } from "effect"
import type { Journal, RunWithSteps } from "../../journal/Journal.ts"
import type { JournalEffect } from "../../records/declareRecord.ts"

const keysPerQuery = 1000

const maxConcurrentReads = 100

const maxStepsRead = 20

/** Returns them by key. Without the journal's shortcuts, it looks only at a run's newest steps. */
export const findRunsWithSteps = (
  journal: Journal,
  runs: ReadonlyArray<{ readonly key: number }>
): JournalEffect<ReadonlyMap<number, RunWithSteps>> => {
  const keys = runs.map(({ key }) => key)
  const readOne = (key: number): JournalEffect<ReadonlyArray<RunWithSteps>> =>
    Effect.map(journal.toUndo(key, undefined, maxStepsRead), (steps) => {
      const own = steps.filter(({ kind }) => kind !== "run")
      const hasFinishedStep = own.some(({ kind }) => kind !== "unfinished")
      return steps.length === 0 ? [] : [{ key, hasOwnStep: own.length > 0, hasFinishedStep }]
    })
  const reading =
    journal.shortcuts === undefined
      ? Effect.forEach(keys, readOne, { concurrency: maxConcurrentReads })
      : Effect.forEach(Array.chunksOf(keys, keysPerQuery), journal.shortcuts.runsWithSteps)
  return Effect.map(reading, (found) => new Map(found.flat().map((run) => [run.key, run])))
}

/** Rules out the runs that cannot have late work, so that only the others need to be loaded. */
export const filterMayHaveLateWork = <Run extends { readonly key: number }>(
  { shortcuts }: Journal,
  runs: ReadonlyArray<Run>
): JournalEffect<ReadonlyArray<Run>> =>
  Effect.gen(function* () {
    if (shortcuts === undefined) return runs
    const chunks = Array.chunksOf(
      runs.map(({ key }) => key),
      keysPerQuery
    )
    const found = new Set((yield* Effect.forEach(chunks, shortcuts.runsWithPossibleLateWork)).flat())
    return runs.filter(({ key }) => found.has(key))
  })
