/** Turns the history of runs into the nested lanes of a timeline. */

import { Predicate } from "effect"
import { count, undoMark } from "../../core/base/displayText.ts"
import {
  childRunsOf,
  currentHold,
  type History,
  nameBranch,
  type Period,
  type RecordedAttempt,
  type RecordedRun,
  type RecordedUndo,
  type RecordedVisit
} from "../history/History.ts"
import {
  describeInterruption,
  describeWait,
  explainCause,
  nameCause,
  nameEnding,
  withFormattedTimes
} from "../history/labels.ts"
import { collapseLanes } from "./collapseLanes.ts"
import { flattenLanes, type Lane, type Mark, type SpanKind, type Timeline } from "./Lane.ts"
import { type OpenEnd, spanKindOf, spansOfAttempt, spansOfVisit } from "./spans.ts"
import { findIdlePeriods } from "./timeScale.ts"

/**
 * If `cutsWaits` is set, idle periods are drawn compressed. `marks` are labelled points in time to show on the first
 * row. Marks outside the timeline's range are dropped.
 */
export const makeTimeline = (
  { end, runs, start }: History,
  cutsWaits: boolean,
  marks: ReadonlyArray<Mark>
): Timeline => {
  const now = { known: end, drawn: runs.some(isOpen) ? end + (end - start) * overhangFraction : end }
  const shown = marks.filter(({ time }) => time >= start && time <= now.drawn)
  const lanes = lanesOfRuns(runs, now).map((lane, index) => (index === 0 ? { ...lane, marks: shown } : lane))
  const cuts = cutsWaits ? findIdlePeriods(flattenLanes(lanes), { start, end: now.drawn }) : []
  return { start, end: now.drawn, lanes, cuts }
}

/** Unfinished bars extend past the last event by this fraction of the total time. */
const overhangFraction = 0.04

const isOpen = (run: RecordedRun): boolean =>
  run.end === undefined || run.steps.some(({ end }) => end === undefined) || childRunsOf(run).some(isOpen)

const lanesOfRuns = (runs: ReadonlyArray<RecordedRun>, now: OpenEnd): ReadonlyArray<Lane> =>
  collapseLanes(
    runs.map((run) => laneOfRun(run, now)),
    "runs"
  )

const laneOfRun = (run: RecordedRun, now: OpenEnd): Lane => {
  const steps = run.steps.map((step) => (step.kind === "visit" ? laneOfVisit(step, now) : laneOfUndoing(step, now)))
  const spans = [...steps, ...childUndoLanes(run, now)].flatMap((step) => step.spans)
  const lane = makeLane("run", [run.workflow, shortId(run)].join(" ").trimEnd(), run, now)
  const place = run.end === undefined ? `${currentHold(run) ?? ""} in ${run.place}`.trimStart() : run.place
  return {
    ...lane,
    spans: spans.length === 0 ? lane.spans : spans,
    notes: [nameEnding(run) ?? place, ...(run.entry === undefined ? ["oldest events missing"] : [])],
    details: [`run ${run.runId}`, ...lane.details],
    lanes: [...collapseLanes(steps, "steps"), ...lanesOfRuns(run.children, now)],
    countedAs: run.ending === "succeeded" ? run.place : lane.countedAs
  }
}

/** When a run fails, the steps of its descendant runs are undone too. Returns the lanes of those compensations. */
const childUndoLanes = (run: RecordedRun, now: OpenEnd): ReadonlyArray<Lane> =>
  childRunsOf(run).flatMap((child) => [
    ...child.steps.flatMap((step) => (step.kind === "undoing" ? [laneOfUndoing(step, now)] : [])),
    ...childUndoLanes(child, now)
  ])

/**
 * Shortens a run id for display. UUIDs may start with similar timestamps, so we show their last 8 characters. A child
 * run's id is omitted if it only repeats the parent's id and state.
 */
const shortId = ({ caller, runId }: RecordedRun): string => {
  if (caller !== undefined && runId === `${caller.runId}/${caller.state}`) return ""
  return /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(runId) ? runId.slice(-8) : runId
}

const laneOfVisit = (visit: RecordedVisit, now: OpenEnd): Lane => {
  const { attempts, children, emitted, endedBy, signals, state, target, undoing, waits } = visit
  const lane = makeLane("visit", state, visit, now)
  const last = attempts.at(-1)
  const isCaught = target !== undefined && endedBy === undefined && last !== undefined && nameEnding(last) !== undefined
  const showsAttempts = attempts.length > 1 || isCaught
  const ending = nameEnding(visit) ?? (target === undefined ? undefined : `→ ${target}`)
  const outcome = [
    [ending, endedBy && withFormattedTimes(endedBy)].filter(Predicate.isNotUndefined).join(" "),
    describeWait(waits.at(-1)) ?? ""
  ]
  const endingSignal = signals.findLast(({ name }) => endedBy === `on ${name}`)
  const otherSignals = signals.filter((signal) => signal !== endingSignal)
  return {
    ...lane,
    spans: spansOfVisit(visit, now),
    marks: signals.map((signal) => ({
      time: signal.time,
      label: `signal ${signal.name}${signal === endingSignal ? ", which ended the work" : ""}`
    })),
    notes: [
      ...outcome.filter((text) => text !== ""),
      ...(last === undefined || showsAttempts ? [] : describeJoin(last)),
      ...(attempts.length > 1 ? [count(attempts.length, "attempt")] : []),
      ...(otherSignals.length > 1
        ? [count(otherSignals.length, "signal")]
        : otherSignals.map(({ name }) => `signal ${name}`)),
      ...Array.from(emitted, ([event, times]) => (times === 1 ? event : `${times} × ${event}`)),
      ...describeUndoing(undoing)
    ],
    lanes: showsAttempts
      ? collapseLanes(
          attempts.map((_, index) => laneOfAttempt(visit, index, now)),
          "attempts"
        )
      : [...(last === undefined ? [] : lanesOfBranches(last, now)), ...lanesOfRuns(children, now)],
    countedAs: state
  }
}

/**
 * Returns an attempt's lane. The lane includes the child runs that started between this attempt's start and the next
 * attempt's start.
 */
const laneOfAttempt = (visit: RecordedVisit, index: number, now: OpenEnd): Lane => {
  const attempt = visit.attempts[index]!
  const lane = makeLane("attempt", `attempt ${attempt.number}`, attempt, now)
  const from = index === 0 ? Number.NEGATIVE_INFINITY : attempt.start
  const to = visit.attempts[index + 1]?.start ?? Number.POSITIVE_INFINITY
  const children = visit.children.filter(({ start }) => start >= from && start < to)
  return {
    ...lane,
    spans: spansOfAttempt(attempt, visit, now),
    notes: [...lane.notes, ...describeJoin(attempt)],
    lanes: [...lanesOfBranches(attempt, now), ...lanesOfRuns(children, now)]
  }
}

const lanesOfBranches = ({ branches }: RecordedAttempt, now: OpenEnd): ReadonlyArray<Lane> => {
  const lanes = [...branches.values()].map((branch) => {
    const lane = makeLane("branch", nameBranch(branch), branch, now)
    const { interruptReason, recovered, retries, undoing } = branch
    const notes = [
      ...lane.notes,
      ...(recovered === undefined ? [] : [`recovered: ${nameCause(recovered)}`]),
      ...(retries === 0 ? [] : [count(retries + 1, "attempt")]),
      ...describeUndoing(undoing)
    ]
    return { ...lane, notes, details: interruptReason ? [describeInterruption(interruptReason)] : lane.details }
  })
  return collapseLanes(lanes, [...branches.keys()].some((name) => typeof name === "number") ? "items" : "branches")
}

const laneOfUndoing = (undoing: RecordedUndo, now: OpenEnd): Lane => {
  const { branch, ending, isUnfinished, state, target } = undoing
  const label = branch === undefined ? `${undoMark} ${state}` : `${undoMark} ${state}: ${nameBranch({ name: branch })}`
  const lane = makeLane("undoing", label, undoing, now, ending === "failed" ? "failed" : "undone")
  return {
    ...lane,
    notes: isUnfinished ? [...lane.notes, "after unfinished work"] : lane.notes,
    details: target === undefined ? lane.details : [`compensation of the transition to ${target}`, ...lane.details],
    countedAs: `${undoMark} ${state}`
  }
}

const makeLane = (
  kind: Lane["kind"],
  label: string,
  period: Period,
  now: OpenEnd,
  spanKind: SpanKind = spanKindOf(period)
): Lane => {
  const { cause, ending = period.end === undefined ? "running" : "ended", start } = period
  const name = nameEnding(period)
  return {
    kind,
    label,
    start,
    isOpen: period.end === undefined,
    duration: (period.end ?? now.known) - start,
    spans: [{ kind: spanKind, start, end: period.end ?? now.drawn }],
    marks: [],
    notes: name === undefined ? [] : [name],
    details: cause === undefined ? [] : [explainCause(cause)],
    lanes: [],
    countedAs: ending
  }
}

/** Returns a label such as "2 of 3" if not all of a join's branches succeeded. */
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
