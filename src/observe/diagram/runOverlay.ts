/** Draws a run over its workflow's diagram: the path that it took, where it is now, and what happened in each state. */
import { match } from "ts-pattern"
import { count, undoMark } from "../../core/base/displayText.ts"
import type { RunEvent } from "../../core/types/Event.ts"
import {
  childRunsOf,
  currentHold,
  nameBranch,
  type Period,
  type RecordedBranch,
  type RecordedRun,
  type RecordedVisit,
  visitsOf
} from "../history/History.ts"
import { describeWait, formatMillis, nameCause, nameEnding, withFormattedTimes } from "../history/labels.ts"
import { readHistory } from "../history/readHistory.ts"
import type { DiagramEdge, DiagramModel, NodeStatus } from "./DiagramModel.ts"
import { wrapList } from "./handlerLabels.ts"

/** If `events` contains several runs of the workflow, the diagram shows their totals. */
export const overlayRun = (
  diagram: DiagramModel,
  events: ReadonlyArray<RunEvent>,
  now: number | undefined
): DiagramModel => {
  const { end, runs } = readHistory(events, now)
  return overlay(diagram, findRunsOf(diagram.title, runs), end)
}

/**
 * Finds the runs of `workflow` among `runs` and their descendants. Runs nested inside another run of `workflow` are
 * left out.
 */
const findRunsOf = (workflow: string, runs: ReadonlyArray<RecordedRun>): ReadonlyArray<RecordedRun> =>
  runs.flatMap((run) => (run.workflow === workflow ? [run] : findRunsOf(workflow, childRunsOf(run))))

const overlay = (diagram: DiagramModel, runs: ReadonlyArray<RecordedRun>, now: number): DiagramModel => {
  const visits = runs.flatMap(visitsOf)
  const edges = markEdges(diagram, runs, visits)
  const taken = new Set(edges.filter(({ isTaken }) => isTaken).map(({ from }) => from))
  return {
    title: [diagram.title, ...describeRuns(runs, now)].join(", "),
    nodes: diagram.nodes.map((baseNode) => {
      const node = {
        ...baseNode,
        lines: baseNode.lines.map((line, index) => (index === 0 ? line : withFormattedTimes(line)))
      }
      if (node.place === undefined) return taken.has(node.id) ? node : { ...node, status: "missed" }
      const { place } = node
      const runsHere = runs.filter((run) => run.place === place)
      const [status, lines] =
        node.kind === "exit"
          ? describeExit(runsHere, visits.filter(({ target }) => target === place).length)
          : describeState(
              runsHere,
              visits.filter(({ state }) => state === place),
              now
            )
      return { ...node, status, lines: [...node.lines, ...lines] }
    }),
    edges,
    children: diagram.children.map(({ callingState, id, diagram: childDiagram }) => {
      const childRuns = visits.filter(({ state }) => state === callingState).flatMap(({ children }) => children)
      return { id, callingState, diagram: overlay(childDiagram, findRunsOf(childDiagram.title, childRuns), now) }
    })
  }
}

const describeRuns = (runs: ReadonlyArray<RecordedRun>, now: number): ReadonlyArray<string> => {
  if (runs.length === 0) return ["no run"]
  if (runs.length > 1) return [count(runs.length, "run"), formatTotalDuration(runs, now)]
  return [
    formatTotalDuration(runs, now),
    ...runs.flatMap((run) => (run.end === undefined ? (currentHold(run) ?? "running") : (nameEnding(run) ?? [])))
  ]
}

const formatTotalDuration = (periods: ReadonlyArray<Period>, now: number): string => {
  const sum = periods.reduce((sum, { end = now, start }) => sum + end - start, 0)
  return periods.some(({ end }) => end === undefined) ? `> ${formatMillis(sum)}` : formatMillis(sum)
}

const markEdges = (
  { edges, nodes }: DiagramModel,
  runs: ReadonlyArray<RecordedRun>,
  visits: ReadonlyArray<RecordedVisit>
): ReadonlyArray<DiagramEdge> => {
  const places = new Map(nodes.map(({ id, place }) => [id, place]))
  const placeOf = (id: string) => places.get(id)
  const keyOf = (from: string | undefined, to: string | undefined) => JSON.stringify([from, to])
  const declared = new Set(
    edges.filter(({ kind }) => kind === "transition").map(({ from, to }) => keyOf(placeOf(from), placeOf(to)))
  )
  const taken = new Set(visits.map(({ state, target }) => keyOf(state, target)))
  // If a run took a transition that its state does not declare, it must have used a target of a phase, or else one of the
  // workflow's fallback targets.
  const undeclared = new Set([...taken].filter((key) => !declared.has(key)))
  const keysOf = (states: ReadonlyArray<string>, to: string) => states.map((state) => keyOf(state, placeOf(to)))
  const fromPhases = new Set(edges.flatMap(({ sharedBy = [], to }) => keysOf(sharedBy, to)))
  const fallbackTargets = new Set<string | undefined>(
    visits
      .filter(({ state, target }) => undeclared.has(keyOf(state, target)) && !fromPhases.has(keyOf(state, target)))
      .map(({ target }) => target)
  )
  const entered = new Set<string | undefined>(runs.map(({ entry }) => entry))
  const calling = new Set<string | undefined>(
    visits.filter(({ children }) => children.length > 0).map(({ state }) => state)
  )
  const isTaken = ({ from, kind, sharedBy, to }: DiagramEdge): boolean =>
    match(kind)
      .with("transition", () => taken.has(keyOf(placeOf(from), placeOf(to))))
      .with("fallback", () =>
        sharedBy === undefined
          ? fallbackTargets.has(placeOf(to))
          : keysOf(sharedBy, to).some((key) => undeclared.has(key))
      )
      .with("entry", () => entered.has(placeOf(to)))
      .with("call", () => calling.has(placeOf(from)))
      .exhaustive()
  return edges.map((edge) => ({ ...edge, isTaken: isTaken(edge) }))
}

type Description = readonly [NodeStatus, ReadonlyArray<string>]

const describeExit = (runs: ReadonlyArray<RecordedRun>, arrivals: number): Description => {
  if (runs.length === 0 && arrivals === 0) return ["missed", []]
  const several = arrivals > 1 ? [count(arrivals, "run")] : []
  return [statusOf(runs), [...several, ...runs.flatMap((run) => nameEnding(run) ?? [])]]
}

const statusOf = (runs: ReadonlyArray<RecordedRun>): NodeStatus => {
  if (runs.some((run) => currentHold(run) === "blocked")) return "blocked"
  if (runs.some(({ end }) => end === undefined)) return "current"
  if (runs.some(({ ending }) => ending === "failed")) return "failed"
  return runs.some(({ ending }) => ending === "interrupted") ? "interrupted" : "visited"
}

const describeState = (
  runs: ReadonlyArray<RecordedRun>,
  visits: ReadonlyArray<RecordedVisit>,
  now: number
): Description => {
  if (visits.length === 0) return ["missed", []]
  const attempts = visits.flatMap((visit) => visit.attempts)
  const branches = attempts.flatMap((attempt) => [...attempt.branches.values()])
  const waits = visits.flatMap((visit) => visit.waits)
  const retries = waits.filter((wait) => wait.for === "retry").length
  const caught = visits.flatMap(({ attempts, endedBy, target }) =>
    target === undefined || endedBy !== undefined ? [] : attempts.slice(-1)
  )
  const summaryLines = [
    describeTime(visits, waits, now),
    ...runs.flatMap((run) => (run.end === undefined ? describeCurrent(visits.at(-1)) : (nameEnding(run) ?? []))),
    ...(retries === 0 ? [] : [retries === 1 ? "1 retry" : `${retries} retries`]),
    ...formatNames(caught.flatMap(nameCaught), "caught"),
    ...formatNames(
      visits.flatMap(({ endedBy }) => (endedBy === undefined ? [] : `ended ${withFormattedTimes(endedBy)}`)),
      ""
    ),
    ...formatNames(branches.filter(({ retries }) => retries > 0).map(nameBranch), "retried"),
    ...formatNames(branches.filter(({ recovered }) => recovered !== undefined).map(nameBranch), "recovered"),
    ...formatNames(branches.filter(({ ending }) => ending === "failed").map(nameBranch), "failed"),
    ...formatNames(branches.filter(({ ending }) => ending === "interrupted").map(nameBranch), "interrupted"),
    ...describeUndone(visits, () => ""),
    ...describeUndone(branches, nameBranch)
  ]
  return [statusOf(runs), summaryLines]
}

/** Summarizes the time spent in a state, such as `3 visits, 5 s, 2 s waiting`. */
const describeTime = (visits: ReadonlyArray<RecordedVisit>, waits: ReadonlyArray<Period>, now: number): string => {
  const [totalTime, waitingTime] = [formatTotalDuration(visits, now), formatTotalDuration(waits, now)]
  const countPrefix = visits.length > 1 ? `${count(visits.length, "visit")}, ` : ""
  if (waits.length > 0)
    return waitingTime === totalTime
      ? `${countPrefix}${totalTime} waiting`
      : `${countPrefix}${totalTime}, ${waitingTime} waiting`
  return countPrefix === "" && visits.every(({ end }) => end !== undefined)
    ? `took ${totalTime}`
    : countPrefix + totalTime
}

/**
 * Names the failure that a `catch` handled. An interruption is just labelled "interruption", because events do not give
 * the reason.
 */
const nameCaught = ({ cause, ending }: Period): ReadonlyArray<string> => {
  if (ending === "succeeded") return []
  return cause === undefined ? ["interruption"] : [nameCause(cause)]
}

const describeCurrent = (visit: RecordedVisit | undefined): string => {
  const wait = describeWait(visit?.waits.at(-1))
  return wait === undefined ? "now" : `now: ${wait}`
}

/** Returns the names of the steps that were undone, could not be undone, or are being undone. */
const describeUndone = <A extends RecordedVisit | RecordedBranch>(
  steps: ReadonlyArray<A>,
  nameOf: (step: A) => string
): ReadonlyArray<string> =>
  undoneWords.flatMap(([word, ending]) =>
    formatNames(
      steps.filter(({ undoing }) => undoing !== undefined && undoing.ending === ending).map(nameOf),
      `${undoMark} ${word}`
    )
  )

const undoneWords = [
  ["undone", "succeeded"],
  ["not undone", "failed"],
  ["is being undone", undefined]
] as const

const maxNamesShown = 6

/** Formats a list such as `a, b, 3 more failed`, without duplicates and wrapped into short lines. */
const formatNames = (names: ReadonlyArray<string>, suffix: string): ReadonlyArray<string> => {
  const uniqueNames = [...new Set(names)]
  if (uniqueNames.length === 0) return []
  const more = uniqueNames.length - maxNamesShown
  const shown = more > 0 ? [...uniqueNames.slice(0, maxNamesShown), `${more} more`] : uniqueNames
  const wrapped = wrapList("", shown)
  return [...wrapped.slice(0, -1), `${wrapped.at(-1)} ${suffix}`.trim()]
}
