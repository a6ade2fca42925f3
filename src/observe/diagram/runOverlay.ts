/** Draws a run over the picture of its workflow: its path, its present state, and the events in each state. */
import { match } from "ts-pattern"
import { count, undoMark } from "../../core/base/displayText.ts"
import type { RunEvent } from "../../core/types/Event.ts"
import {
  calleesOf,
  holdOf,
  nameBranch,
  type RecordedBranch,
  type RecordedRun,
  type RecordedVisit,
  type Stretch,
  visitsOf
} from "../history/History.ts"
import { describeWait, formatMillis, nameCause, nameEnding, withFormattedTimes } from "../history/labels.ts"
import { readHistory } from "../history/readHistory.ts"
import type { NodeStatus, Picture, PictureEdge } from "./DiagramModel.ts"
import { lines } from "./handlerLabels.ts"

/** Returns the picture of a workflow with its runs among the events. For several runs, it shows the sum. */
export const overlayRun = (picture: Picture, events: ReadonlyArray<RunEvent>, now: number | undefined): Picture => {
  const { end, runs } = readHistory(events, now)
  return overlay(picture, runsOf(picture.title, runs), end)
}

/** Returns the runs of a workflow, without those that such a run has called itself. */
const runsOf = (workflow: string, runs: ReadonlyArray<RecordedRun>): ReadonlyArray<RecordedRun> =>
  runs.flatMap((run) => (run.workflow === workflow ? [run] : runsOf(workflow, calleesOf(run))))

const overlay = (picture: Picture, runs: ReadonlyArray<RecordedRun>, now: number): Picture => {
  const visits = runs.flatMap(visitsOf)
  const edges = markEdges(picture, runs, visits)
  const taken = new Set(edges.filter(({ isTaken }) => isTaken).map(({ from }) => from))
  return {
    title: [picture.title, ...describeRuns(runs, now)].join(", "),
    nodes: picture.nodes.map((plain) => {
      const node = {
        ...plain,
        lines: plain.lines.map((line, index) => (index === 0 ? line : withFormattedTimes(line)))
      }
      if (node.place === undefined) return taken.has(node.id) ? node : { ...node, status: "missed" }
      const { place } = node
      const there = runs.filter((run) => run.place === place)
      const [status, lines] =
        node.kind === "exit"
          ? describeExit(there, visits.filter(({ target }) => target === place).length)
          : describeState(
              there,
              visits.filter(({ state }) => state === place),
              now
            )
      return { ...node, status, lines: [...node.lines, ...lines] }
    }),
    edges,
    callees: picture.callees.map(({ caller, id, picture: inner }) => {
      const called = visits.filter(({ state }) => state === caller).flatMap(({ callees }) => callees)
      return { id, caller, picture: overlay(inner, runsOf(inner.title, called), now) }
    })
  }
}

const describeRuns = (runs: ReadonlyArray<RecordedRun>, now: number): ReadonlyArray<string> => {
  if (runs.length === 0) return ["no run"]
  if (runs.length > 1) return [count(runs.length, "run"), sumOf(runs, now)]
  return [
    sumOf(runs, now),
    ...runs.flatMap((run) => (run.end === undefined ? (holdOf(run) ?? "running") : (nameEnding(run) ?? [])))
  ]
}

const sumOf = (all: ReadonlyArray<Stretch>, now: number): string => {
  const sum = all.reduce((sum, { end = now, start }) => sum + end - start, 0)
  return all.some(({ end }) => end === undefined) ? `> ${formatMillis(sum)}` : formatMillis(sum)
}

const markEdges = (
  { edges, nodes }: Picture,
  runs: ReadonlyArray<RecordedRun>,
  visits: ReadonlyArray<RecordedVisit>
): ReadonlyArray<PictureEdge> => {
  const places = new Map(nodes.map(({ id, place }) => [id, place]))
  const placeOf = (id: string) => places.get(id)
  const keyOf = (from: string | undefined, to: string | undefined) => JSON.stringify([from, to])
  const declared = new Set(
    edges.filter(({ kind }) => kind === "transition").map(({ from, to }) => keyOf(placeOf(from), placeOf(to)))
  )
  const transitions = visits.map(({ state, target }) => ({ key: keyOf(state, target), target }))
  const taken = new Set(transitions.map(({ key }) => key))
  // If a state has no edge to the target of a transition, the run has used a fallback.
  const fallenTo = new Set<string | undefined>(
    transitions.filter(({ key }) => !declared.has(key)).map(({ target }) => target)
  )
  const entered = new Set<string | undefined>(runs.map(({ entry }) => entry))
  const calling = new Set<string | undefined>(
    visits.filter(({ callees }) => callees.length > 0).map(({ state }) => state)
  )
  const isTaken = ({ from, kind, to }: PictureEdge): boolean =>
    match(kind)
      .with("transition", () => taken.has(keyOf(placeOf(from), placeOf(to))))
      .with("fallback", () => fallenTo.has(placeOf(to)))
      .with("entry", () => entered.has(placeOf(to)))
      .with("call", () => calling.has(placeOf(from)))
      .exhaustive()
  return edges.map((edge) => ({ ...edge, isTaken: isTaken(edge) }))
}

type Description = readonly [NodeStatus, ReadonlyArray<string>]

/** Describes an exit by the runs that have ended there, and by the number of runs that went there. */
const describeExit = (runs: ReadonlyArray<RecordedRun>, arrivals: number): Description => {
  if (runs.length === 0 && arrivals === 0) return ["missed", []]
  const several = arrivals > 1 ? [count(arrivals, "run")] : []
  return [statusOf(runs), [...several, ...runs.flatMap((run) => nameEnding(run) ?? [])]]
}

const statusOf = (runs: ReadonlyArray<RecordedRun>): NodeStatus => {
  if (runs.some((run) => holdOf(run) === "blocked")) return "blocked"
  if (runs.some(({ end }) => end === undefined)) return "current"
  if (runs.some(({ ending }) => ending === "failed")) return "failed"
  return runs.some(({ ending }) => ending === "interrupted") ? "interrupted" : "visited"
}

/** Describes a state by its visits, and by the runs that are there or have ended there. */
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
  const happened = [
    describeTime(visits, waits, now),
    ...runs.flatMap((run) => (run.end === undefined ? describeNow(visits.at(-1)) : (nameEnding(run) ?? []))),
    ...(retries === 0 ? [] : [retries === 1 ? "1 retry" : `${retries} retries`]),
    ...named(caught.flatMap(nameCaught), "caught"),
    ...named(
      visits.flatMap(({ endedBy }) => (endedBy === undefined ? [] : `ended ${withFormattedTimes(endedBy)}`)),
      ""
    ),
    ...named(branches.filter(({ retries }) => retries > 0).map(nameBranch), "retried"),
    ...named(branches.filter(({ recovered }) => recovered !== undefined).map(nameBranch), "recovered"),
    ...named(branches.filter(({ ending }) => ending === "failed").map(nameBranch), "failed"),
    ...named(branches.filter(({ ending }) => ending === "interrupted").map(nameBranch), "interrupted"),
    ...describeUndone(visits, () => ""),
    ...describeUndone(branches, nameBranch)
  ]
  return [statusOf(runs), happened]
}

/** Returns a text for the visits of a state: their number, their duration, and the time that they waited. */
const describeTime = (visits: ReadonlyArray<RecordedVisit>, waits: ReadonlyArray<Stretch>, now: number): string => {
  const [took, waited] = [sumOf(visits, now), sumOf(waits, now)]
  const often = visits.length > 1 ? `${count(visits.length, "visit")}, ` : ""
  if (waits.length > 0) return waited === took ? `${often}${took} waiting` : `${often}${took}, ${waited} waiting`
  return often === "" && visits.every(({ end }) => end !== undefined) ? `took ${took}` : often + took
}

/** Returns the name of the failure that a catch has handled. Events do not contain the reason of an interruption. */
const nameCaught = ({ cause, ending }: Stretch): ReadonlyArray<string> => {
  if (ending === "succeeded") return []
  return cause === undefined ? ["interruption"] : [nameCause(cause)]
}

const describeNow = (visit: RecordedVisit | undefined): string => {
  const wait = describeWait(visit?.waits.at(-1))
  return wait === undefined ? "now" : `now: ${wait}`
}

/** Returns the names of the steps that were undone, could not be undone, or are being undone. */
const describeUndone = <A extends RecordedVisit | RecordedBranch>(
  all: ReadonlyArray<A>,
  nameOf: (one: A) => string
): ReadonlyArray<string> =>
  undoneWords.flatMap(([word, ending]) =>
    named(
      all.filter(({ undoing }) => undoing !== undefined && undoing.ending === ending).map(nameOf),
      `${undoMark} ${word}`
    )
  )

const undoneWords = [
  ["undone", "succeeded"],
  ["not undone", "failed"],
  ["is being undone", undefined]
] as const

/** Largest number of names to show. Further names are only counted. */
const namesShown = 6

/** Writes different names, followed by a text that applies to all of them, in short lines. */
const named = (names: ReadonlyArray<string>, what: string): ReadonlyArray<string> => {
  const different = [...new Set(names)]
  if (different.length === 0) return []
  const more = different.length - namesShown
  const shown = more > 0 ? [...different.slice(0, namesShown), `${more} more`] : different
  const all = lines("", shown)
  return [...all.slice(0, -1), `${all.at(-1)} ${what}`.trim()]
}
