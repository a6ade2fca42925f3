/**
 * Finds the completed work that an operator's command would repeat.
 *
 * Suppose a run has paid out in `Pay`, and is blocked in `Notify`. Going back to `Pay` begins a new step with a new
 * idempotency key, so the bank pays again. The operator must ask for that with `repeat: true`.
 */
import { Array, Effect } from "effect"
import { isEnded } from "../../core/base/status.ts"
import { type Graph, targetsOf } from "../../core/graph/Graph.ts"
import { isDurableChildCall } from "../encoding/childSteps.ts"
import { hasValue } from "../encoding/storedBranches.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { type Entries, runEntries } from "../journal/runEntries.ts"
import { workGroups } from "../journal/storedNames.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { readDeparture } from "../records/entries.ts"
import { readLastJoin } from "../records/joins.ts"
import { readHandlers, relativesNote } from "../records/journalNotes.ts"
import { undoRecordsByVisit } from "../records/parts.ts"
import type { RunReader } from "./duplicateStart.ts"

/** A step of a run's history, under the name that its state has in the current version. */
export interface NamedStep {
  readonly seq: number
  readonly state: string
}

/** A history is read in pages, because only the names of its steps need to fit in memory. */
const visitsPerPage = 100

/** Reads a run's steps, starting at number `from`. The steps that `keep.visits` has deleted are missing. */
export const readNamedSteps = (
  { journal, migrations }: RunReader,
  run: LoadedRun,
  from: number
): JournalEffect<ReadonlyArray<NamedStep>> =>
  Effect.gen(function* () {
    const steps: Array<NamedStep> = []
    for (let next = from; next < run.visit.seq; next = steps.at(-1)!.seq + 1) {
      const page = (yield* journal.visits(run.key, next, visitsPerPage)).filter(({ seq }) => seq < run.visit.seq)
      if (page.length === 0) break
      for (const visit of page) steps.push({ seq: visit.seq, state: migrations.currentPlaceName(visit) })
    }
    return [...steps, { seq: run.visit.seq, state: migrations.currentPlaceName(run.visit) }]
  })

/** Maps each state whose completed work is still in effect to the last step that did such work. */
export type CompletedWork = ReadonlyMap<string, number>

/**
 * Finds the completed work among a run's latest `steps`. Nothing says what a deleted step did, so every state that the
 * run may have passed between two stored steps counts as completed.
 */
export const readCompletedWork = (
  client: RunReader,
  run: LoadedRun,
  steps: ReadonlyArray<NamedStep>
): JournalEffect<CompletedWork> =>
  Effect.gen(function* () {
    const undoRecords = [...undoRecordsByVisit(yield* client.journal.over(run.key)).values()]
    const isUndone = (seq: number) => undoRecords.some(({ undone }) => undone?.[seq]?.includes(workGroups.state))
    const abandoned = yield* findAbandonedWaits(client, run, steps)
    const completed = new Map<string, number>()
    for (const [index, { seq, state }] of steps.entries()) {
      const next = steps[index + 1]
      if (next === undefined ? yield* hasCompletedPart(client, run, state) : !isUndone(seq) && !abandoned.has(seq))
        completed.set(state, seq)
      if (next !== undefined && next.seq > seq + 1)
        for (const passed of statesBetween(client.graph, [state], next.state)) completed.set(passed, next.seq - 1)
    }
    return completed
  })

/**
 * Finds the waits that never completed, because an operator took the run back from them. A loop may have thousands of
 * waits, so the search of each state ends at its latest completed one.
 */
const findAbandonedWaits = (
  { journal }: RunReader,
  { key, workflow }: LoadedRun,
  steps: ReadonlyArray<NamedStep>
): JournalEffect<ReadonlySet<number>> =>
  Effect.gen(function* () {
    const handlerOf = yield* readHandlers(journal, workflow)
    const abandoned = new Set<number>()
    const completedStates = new Set<string>()
    for (const { seq, state } of steps.slice(0, -1).reverse()) {
      if (completedStates.has(state) || handlerOf(state)?.kind !== "wait") continue
      const cells = yield* journal.cellsAt(key, seq + 1)
      const { to = Infinity } = readDeparture(key, seq, cells)
      if (to <= seq && !hasCommittedOnce(cells, seq)) abandoned.add(seq)
      else completedStates.add(state)
    }
    return abandoned
  })

const hasCommittedOnce = (cells: Entries, seq: number): boolean => {
  const once = runEntries.onceResults.read(cells)
  return once?.seq === seq && Object.values(once.results ?? {}).some(({ stored }) => stored !== undefined)
}

/** Whether a branch or a `Durable.once` function of the run's current step has completed, or the step has a child. */
const hasCompletedPart = ({ journal }: RunReader, run: LoadedRun, state: string): JournalEffect<boolean> =>
  Effect.map(readHandlers(journal, run.workflow), (handlerOf) => {
    const { cells, parts, visit } = run
    const join = readLastJoin(run)
    return (
      handlerOf(state)?.callee !== undefined ||
      parts.some((part) => hasValue(part) || isDurableChildCall(part)) ||
      (join?.seq === visit.seq && join.counts.succeeded > 0) ||
      hasCommittedOnce(cells, visit.seq)
    )
  })

/** Returns the states whose work is repeated by going back to step `seq`. */
export const completedSince = (completed: CompletedWork, seq: number): ReadonlyArray<string> =>
  [...completed].flatMap(([state, last]) => (last >= seq ? state : []))

/** Returns the states whose work is repeated by moving a run to `target`. `steps` is the run's whole history. */
export const findRepeatedByMove = (
  graph: Graph,
  steps: ReadonlyArray<NamedStep>,
  completed: CompletedWork,
  target: string
): ReadonlyArray<string> => {
  const [first, current] = [steps[0]!, steps.at(-1)!]
  // A fork begins in the middle of its workflow, and so may a history whose oldest steps were deleted.
  const before = isFirstStep(graph, first)
    ? []
    : [...graph.entries, ...statesBetween(graph, graph.entries, first.state)]
  const all = new Map([...before.map((state) => [state, first.seq - 1] as const), ...completed])
  const last = Math.max(steps.findLast(({ state }) => state === target)?.seq ?? -Infinity, all.get(target) ?? -Infinity)
  const ahead = reachableFrom(graph, [target])
  // A state that the run has never visited can still lead to one that it has. That is no repeat if the run's own path
  // leads there too, as in a loop.
  const aheadAnyway = reachableFrom(graph, [current.state])
  return Array.union(
    Number.isFinite(last) ? completedSince(all, last) : [],
    [...all.keys()].filter((state) => ahead.has(state) && !aheadAnyway.has(state))
  )
}

export const isFirstStep = (graph: Graph, { seq, state }: NamedStep): boolean =>
  seq === 0 && graph.entries.includes(state)

/**
 * Returns the states that a run's forks have completed or are executing. A second fork would repeat that work, although
 * the original run never did it. A deleted fork counts as having completed every state that it could reach.
 */
export const readWorkOfForks = (
  client: RunReader,
  run: LoadedRun,
  seenIds: ReadonlyArray<string> = []
): JournalEffect<ReadonlyArray<string>> =>
  Effect.gen(function* () {
    const { graph, journal } = client
    const states: Array<string> = []
    for (const { id, kind, seq, workflow } of yield* relativesNote(journal, run).read) {
      if (kind !== "fork" || seenIds.includes(id)) continue
      const fork = yield* journal.find(workflow, id)
      if (fork === undefined) {
        const [start] = yield* readNamedSteps(client, run, seq)
        states.push(...reachableFrom(graph, [start!.state]))
        continue
      }
      const steps = yield* readNamedSteps(client, fork, 0)
      states.push(...(yield* readCompletedWork(client, fork, steps)).keys())
      if (!isEnded(fork.status)) states.push(...reachableFrom(graph, [steps.at(-1)!.state]))
      states.push(...(yield* readWorkOfForks(client, fork, [...seenIds, id])))
    }
    return states
  })

/** Returns the states whose work is repeated by a fork from `step`. */
export const findRepeatedByFork = (
  graph: Graph,
  step: NamedStep,
  completed: CompletedWork,
  workOfForks: ReadonlyArray<string>
): ReadonlyArray<string> =>
  Array.union(completedSince(completed, step.seq), Array.intersection(reachableFrom(graph, [step.state]), workOfForks))

/** Returns the states that a run in one of `states` can come to, including those states. Exits have no work. */
const reachableFrom = (graph: Graph, states: ReadonlyArray<string>): ReadonlySet<string> => {
  const reached = new Set(states)
  for (const state of reached) for (const target of targetsOfState(graph, state)) reached.add(target)
  for (const { kind, name } of graph.places) if (kind === "exit") reached.delete(name)
  return reached
}

export const targetsOfState = (graph: Graph, state: string): ReadonlyArray<string> =>
  graph.places.flatMap((place) => (place.name === state ? targetsOf(graph, place) : []))

const statesBetween = (graph: Graph, from: ReadonlyArray<string>, to: string): ReadonlyArray<string> => {
  const successors = (states: ReadonlyArray<string>) => states.flatMap((state) => targetsOfState(graph, state))
  return [...reachableFrom(graph, successors(from))].filter((state) =>
    successors([...reachableFrom(graph, [state])]).includes(to)
  )
}
