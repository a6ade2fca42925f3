/** Makes the lanes of a timeline from the history of runs. */

import { Predicate } from "effect"
import { count, undoMark } from "../../core/base/displayText.ts"
import {
  calleesOf,
  type History,
  holdOf,
  nameBranch,
  type RecordedAttempt,
  type RecordedRun,
  type RecordedUndo,
  type RecordedVisit,
  type Stretch
} from "../history/History.ts"
import { describeWait, explainCause, nameCause, nameEnding, withFormattedTimes } from "../history/labels.ts"
import { fold } from "./collapseLanes.ts"
import { type Lane, type Mark, rowsOf, type SpanKind, type Timeline } from "./Lane.ts"
import { kindOf, type Now, spansOfAttempt, spansOfVisit } from "./spans.ts"
import { pausesIn } from "./timeScale.ts"

/**
 * Makes the lanes of all runs of a history. `cutsWaits` says whether times in which everything waits are drawn short. The first lane gets
 * the `marks` that are within its time.
 */
export const makeTimeline = (
  { end, runs, start }: History,
  cutsWaits: boolean,
  marks: ReadonlyArray<Mark>
): Timeline => {
  const now = { known: end, drawn: runs.some(isOpen) ? end + (end - start) * beyond : end }
  const shown = marks.filter(({ time }) => time >= start && time <= now.drawn)
  const lanes = lanesOfRuns(runs, now).map((lane, index) => (index === 0 ? { ...lane, marks: shown } : lane))
  const cuts = cutsWaits ? pausesIn(rowsOf(lanes), { start, end: now.drawn }) : []
  return { start, end: now.drawn, lanes, cuts }
}

/** Length of unfinished spans beyond the last event, as a fraction of the whole time. */
const beyond = 0.04

const isOpen = (run: RecordedRun): boolean =>
  run.end === undefined || run.steps.some(({ end }) => end === undefined) || calleesOf(run).some(isOpen)

const lanesOfRuns = (runs: ReadonlyArray<RecordedRun>, now: Now): ReadonlyArray<Lane> =>
  fold(
    runs.map((run) => laneOfRun(run, now)),
    "runs"
  )

const laneOfRun = (run: RecordedRun, now: Now): Lane => {
  const steps = run.steps.map((step) => (step.kind === "visit" ? laneOfVisit(step, now) : laneOfUndoing(step, now)))
  const spans = [...steps, ...undoingsOfCallees(run, now)].flatMap((step) => step.spans)
  const lane = laneOf("run", [run.workflow, shortId(run)].join(" ").trimEnd(), run, now)
  const place = run.end === undefined ? `${holdOf(run) ?? ""} in ${run.place}`.trimStart() : run.place
  return {
    ...lane,
    spans: spans.length === 0 ? lane.spans : spans,
    notes: [nameEnding(run) ?? place, ...(run.entry === undefined ? ["oldest events missing"] : [])],
    details: [`run ${run.runId}`, ...lane.details],
    lanes: [...fold(steps, "steps"), ...lanesOfRuns(run.callees, now)],
    countedAs: run.ending === "succeeded" ? run.place : lane.countedAs
  }
}

/** Returns the compensations of the runs that a run has called. They run when the caller fails. */
const undoingsOfCallees = (run: RecordedRun, now: Now): ReadonlyArray<Lane> =>
  calleesOf(run).flatMap((callee) => [
    ...callee.steps.flatMap((step) => (step.kind === "undoing" ? [laneOfUndoing(step, now)] : [])),
    ...undoingsOfCallees(callee, now)
  ])

/**
 * Returns a short form of an id. For a UUID, this is its end, because its beginning may be a time. For an id that only repeats the caller,
 * it is empty.
 */
const shortId = ({ caller, runId }: RecordedRun): string => {
  if (caller !== undefined && runId === `${caller.runId}/${caller.state}`) return ""
  return /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(runId) ? runId.slice(-8) : runId
}

const laneOfVisit = (visit: RecordedVisit, now: Now): Lane => {
  const { attempts, callees, emitted, endedBy, signals, state, target, undoing, waits } = visit
  const lane = laneOf("visit", state, visit, now)
  const last = attempts.at(-1)
  const isCaught = target !== undefined && endedBy === undefined && last !== undefined && nameEnding(last) !== undefined
  const areListed = attempts.length > 1 || isCaught
  const ending = nameEnding(visit) ?? (target === undefined ? undefined : `→ ${target}`)
  const outcome = [
    [ending, endedBy && withFormattedTimes(endedBy)].filter(Predicate.isNotUndefined).join(" "),
    describeWait(waits.at(-1)) ?? ""
  ]
  const ender = signals.findLast(({ name }) => endedBy === `on ${name}`)
  const others = signals.filter((signal) => signal !== ender)
  return {
    ...lane,
    spans: spansOfVisit(visit, now),
    marks: signals.map((signal) => ({
      time: signal.time,
      label: `signal ${signal.name}${signal === ender ? ", which ended the work" : ""}`
    })),
    notes: [
      ...outcome.filter((text) => text !== ""),
      ...(last === undefined || areListed ? [] : describeJoin(last)),
      ...(attempts.length > 1 ? [count(attempts.length, "attempt")] : []),
      ...(others.length > 1 ? [count(others.length, "signal")] : others.map(({ name }) => `signal ${name}`)),
      ...Array.from(emitted, ([event, times]) => (times === 1 ? event : `${times} × ${event}`)),
      ...describeUndoing(undoing)
    ],
    lanes: areListed
      ? fold(
          attempts.map((_, index) => laneOfAttempt(visit, index, now)),
          "attempts"
        )
      : [...(last === undefined ? [] : lanesOfBranches(last, now)), ...lanesOfRuns(callees, now)],
    countedAs: state
  }
}

/** Returns the lane of an attempt, with the runs that were called before the next attempt. */
const laneOfAttempt = (visit: RecordedVisit, index: number, now: Now): Lane => {
  const attempt = visit.attempts[index]!
  const lane = laneOf("attempt", `attempt ${attempt.number}`, attempt, now)
  const from = index === 0 ? Number.NEGATIVE_INFINITY : attempt.start
  const to = visit.attempts[index + 1]?.start ?? Number.POSITIVE_INFINITY
  const callees = visit.callees.filter(({ start }) => start >= from && start < to)
  return {
    ...lane,
    spans: spansOfAttempt(attempt, visit, now),
    notes: [...lane.notes, ...describeJoin(attempt)],
    lanes: [...lanesOfBranches(attempt, now), ...lanesOfRuns(callees, now)]
  }
}

const lanesOfBranches = ({ branches }: RecordedAttempt, now: Now): ReadonlyArray<Lane> => {
  const lanes = [...branches.values()].map((branch) => {
    const lane = laneOf("branch", nameBranch(branch), branch, now)
    const { recovered, retries, undoing } = branch
    const notes = [
      ...lane.notes,
      ...(recovered === undefined ? [] : [`recovered: ${nameCause(recovered)}`]),
      ...(retries === 0 ? [] : [count(retries + 1, "attempt")]),
      ...describeUndoing(undoing)
    ]
    return { ...lane, notes }
  })
  return fold(lanes, [...branches.keys()].some((name) => typeof name === "number") ? "items" : "branches")
}

const laneOfUndoing = (undoing: RecordedUndo, now: Now): Lane => {
  const { branch, ending, isUnfinished, state, target } = undoing
  const label = branch === undefined ? `${undoMark} ${state}` : `${undoMark} ${state}: ${nameBranch({ name: branch })}`
  const lane = laneOf("undoing", label, undoing, now, ending === "failed" ? "failed" : "undone")
  return {
    ...lane,
    notes: isUnfinished ? ["unfinished", ...lane.notes] : lane.notes,
    details: target === undefined ? lane.details : [`compensation of the transition to ${target}`, ...lane.details],
    countedAs: `${undoMark} ${state}`
  }
}

const laneOf = (
  kind: Lane["kind"],
  label: string,
  stretch: Stretch,
  now: Now,
  did: SpanKind = kindOf(stretch)
): Lane => {
  const { cause, ending = stretch.end === undefined ? "running" : "ended", start } = stretch
  const name = nameEnding(stretch)
  return {
    kind,
    label,
    start,
    isOpen: stretch.end === undefined,
    duration: (stretch.end ?? now.known) - start,
    spans: [{ kind: did, start, end: stretch.end ?? now.drawn }],
    marks: [],
    notes: name === undefined ? [] : [name],
    details: cause === undefined ? [] : [explainCause(cause)],
    lanes: [],
    countedAs: ending
  }
}

/** Returns a text for the branches of a join, if not all of them have succeeded. */
const describeJoin = ({ joined }: RecordedAttempt): ReadonlyArray<string> => {
  if (joined === undefined) return []
  const { failures, interrupted, successes } = joined
  return failures + interrupted === 0 ? [] : [`${successes} of ${successes + failures + interrupted}`]
}

const describeUndoing = (undoing: RecordedUndo | undefined): ReadonlyArray<string> => {
  if (undoing === undefined) return []
  if (undoing.ending === "failed") return ["not undone"]
  return undoing.ending === undefined ? ["undoing"] : ["undone"]
}
