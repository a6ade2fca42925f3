/** Builds the history of runs from their events. */
import { Cause } from "effect"
import type { Caller, RunEvent } from "../../core/types/Event.ts"
import {
  type Clock,
  type Ending,
  type History,
  holdOf,
  keyOf,
  type RecordedAttempt,
  type RecordedBranch,
  type RecordedRun,
  type RecordedUndo,
  type RecordedVisit,
  type RunHeld,
  type Stretch
} from "./History.ts"

/**
 * Builds a history from events. The events of each run must be in their order. Events of several runs may be mixed. Unfinished parts last
 * until `now`, or until the last event if that is later.
 */
export const readHistory = (events: ReadonlyArray<RunEvent>, now = Number.NEGATIVE_INFINITY): History => {
  const recorder = new Recorder()
  for (const event of events) recorder.record(event)
  return recorder.history(now)
}

type EventOf<Tag extends RunEvent["_tag"]> = Extract<RunEvent, { readonly _tag: Tag }>
type AttemptEvent = Extract<RunEvent, { readonly attempt: number }>
type BranchEnd = EventOf<"BranchSucceeded" | "BranchFailed" | "BranchInterrupted">
type BranchEvent = EventOf<"BranchStarted" | "BranchRetried" | "BranchRecovered"> | BranchEnd
type UndoEvent = EventOf<"Compensating" | "Compensated" | "CompensationFailed">

/** A visit or a branch, and the run that may undo it. */
interface Undoable {
  readonly run: RecordedRun
  readonly what: RecordedVisit | RecordedBranch
}

class Recorder {
  private readonly runs: Array<RecordedRun> = []
  /** All runs of an id, the latest at the end. A caller may use the same id again for another call. */
  private readonly byId = new Map<string, Array<RecordedRun>>()
  /** Completed visits and branches by step, the latest at the end. A step may have succeeded several times. */
  private readonly completed = new Map<string, Array<Undoable>>()
  /** Compensations that have not ended, by step. */
  private readonly undoings = new Map<string, RecordedUndo>()
  private end = Number.NEGATIVE_INFINITY

  record(given: RunEvent): void {
    const known = given._tag === "RunStarted" ? undefined : this.runOf(given)
    const clock = known?.clock ?? this.clockOf(given)
    const event = straighten(given, clock, known && this.beginningKnown(known, given))
    this.end = Math.max(this.end, event.time)
    const run = known ?? this.add(event, clock)
    // If the oldest events are missing, an event that reports an end still shows the earlier start.
    if (run.entry === undefined) run.start = Math.min(run.start, beginningOf(event))
    switch (event._tag) {
      case "RunStarted":
        run.reportedAt = event.time
        break
      case "RunParked":
        recordHold(run, event)
        break
      case "RunStalled":
        break
      case "RunResumed":
        if (holdOf(run) !== undefined) endWait(run.steps.findLast(isVisit)!, event.time)
        run.isResumed = true
        run.reportedAt = event.time
        break
      case "StateEntered":
        enter(run, event)
        break
      case "AttemptStarted":
      case "AttemptFailed":
      case "AttemptInterrupted":
        recordAttempt(run, event)
        break
      case "Retried":
        recordRetry(run, event)
        break
      case "BranchStarted":
        branchOf(run, event).reportedAt = event.time
        break
      case "BranchRetried":
        branchOf(run, event).retries++
        break
      case "BranchRecovered":
        branchOf(run, event).recovered = event.cause
        break
      case "BranchSucceeded":
      case "BranchFailed":
      case "BranchInterrupted":
        this.recordBranchEnd(run, event)
        break
      case "Joined":
        recordJoin(run, event)
        break
      case "TransitionTaken":
        this.recordTransition(run, event)
        break
      case "Waiting":
        recordWait(run, event)
        break
      case "Signalled":
        recordSignal(run, event)
        break
      case "Emitted":
        recordEmitted(run, event)
        break
      case "Compensating":
        this.recordUndoing(run, event)
        break
      case "Compensated":
      case "CompensationFailed":
        this.recordUndone(run, event)
        break
      case "RunFinished":
        recordEnd(run, event)
        break
      default:
        event satisfies never
    }
  }

  /** Returns the whole history, with the callees in the visits that have called them. */
  history(now: number): History {
    if (this.runs.some(({ end }) => end === undefined)) this.end = Math.max(this.end, now)
    const callers = new Map<RecordedRun, RecordedRun>()
    for (const run of this.runs) {
      const caller = this.callerOf(run)
      if (caller === undefined || isWithin(caller, run, callers)) continue
      callers.set(run, caller)
      const visit = caller.steps.findLast(
        (step) => step.kind === "visit" && step.state === run.caller?.state && step.start <= run.start
      )
      const { callees } = visit?.kind === "visit" ? visit : caller
      callees.push(run)
    }
    for (const { steps } of this.runs) {
      const visits = steps.filter(isVisit)
      visits.forEach(closeWithin)
      expireWait(visits.at(-1), this.end)
    }
    return {
      start: this.runs.reduce((start, run) => Math.min(start, run.start), this.end),
      end: this.end,
      runs: this.runs.filter((run) => !callers.has(run))
    }
  }

  /** Returns the run of an event: the last one with its id that has not ended. If all have ended, the last one may still undo its steps. */
  private runOf(event: Caller | RunEvent): RecordedRun | undefined {
    const runs = this.byId.get(keyOf(event)) ?? []
    return runs.findLast(({ end }) => end === undefined) ?? runs.at(-1)
  }

  /** Returns the clock of a new run. A callee has the same clock as its caller. */
  private clockOf(event: RunEvent): Clock {
    const caller = event._tag === "RunStarted" && event.caller !== undefined ? this.runOf(event.caller) : undefined
    return { last: Number.NEGATIVE_INFINITY, setBack: caller?.clock.setBack ?? 0 }
  }

  /** Returns the start of the part whose end an event reports, if an earlier event has reported that start. */
  private beginningKnown(run: RecordedRun, event: RunEvent): number | undefined {
    const visit = run.steps.findLast(isVisit)
    switch (event._tag) {
      case "RunParked":
      case "RunFinished":
        return run.reportedAt
      case "TransitionTaken":
        return visit?.reportedAt
      case "Retried":
        return visit?.attempts.at(-1)?.end
      case "Compensated":
      case "CompensationFailed":
        return this.undoings.get(stepId(event))?.reportedAt
      default: {
        if (!("attempt" in event)) return undefined
        const attempt = visit?.attempts.findLast(({ number }) => number === event.attempt)
        return ("branch" in event ? attempt?.branches.get(event.index ?? event.branch) : attempt)?.reportedAt
      }
    }
  }

  private add(event: RunEvent, clock: Clock): RecordedRun {
    const { runId, state, workflow } = event
    const run: RecordedRun = {
      workflow,
      runId,
      caller: event._tag === "RunStarted" ? event.caller : undefined,
      entry: event._tag === "RunStarted" ? state : undefined,
      clock,
      start: beginningOf(event),
      place: state,
      isResumed: false,
      steps: [],
      callees: []
    }
    this.runs.push(run)
    append(this.byId, keyOf(event), run)
    return run
  }

  private callerOf({ caller, start }: RecordedRun): RecordedRun | undefined {
    const runs = caller === undefined ? [] : (this.byId.get(keyOf(caller)) ?? [])
    return runs.findLast((run) => run.start <= start) ?? runs[0]
  }

  private recordBranchEnd(run: RecordedRun, event: BranchEnd): void {
    const branch = branchOf(run, event)
    end(branch, event.time, outcomes[event._tag], causeOf(event))
    if (event._tag === "BranchSucceeded") append(this.completed, stepId(event), { run, what: branch })
  }

  private recordTransition(run: RecordedRun, event: EventOf<"TransitionTaken">): void {
    const visit = visitOf(run, event)
    endWait(visit, event.time)
    const attempt = visit.attempts.at(-1)
    if (attempt !== undefined && attempt.ending === undefined) end(attempt, event.time, "succeeded")
    end(visit, event.time, "succeeded")
    if (run.entry === undefined) visit.start = Math.min(visit.start, beginningOf(event))
    visit.target = event.target
    if (event.by !== undefined) visit.endedBy = event.by
    append(this.completed, stepId(event), { run, what: visit })
  }

  private recordUndoing(run: RecordedRun, event: EventOf<"Compensating">): void {
    const undoing: RecordedUndo = { ...undoOf(event, event.time), reportedAt: event.time }
    const undone = undoing.isUnfinished ? unfinishedIn(run, event) : this.completed.get(stepId(event))?.pop()
    if (undone !== undefined) undone.what.undoing = undoing
    const { steps } = undone?.run ?? run
    steps.push(undoing)
    this.undoings.set(stepId(event), undoing)
  }

  private recordUndone(run: RecordedRun, event: EventOf<"Compensated" | "CompensationFailed">): void {
    let undoing = this.undoings.get(stepId(event))
    if (undoing === undefined) {
      undoing = undoOf(event, beginningOf(event))
      run.steps.push(undoing)
    }
    this.undoings.delete(stepId(event))
    end(undoing, event.time, outcomes[event._tag], causeOf(event))
  }
}

const undoOf = ({ branch, state, target, unfinished }: UndoEvent, start: number): RecordedUndo => ({
  kind: "undoing",
  state,
  target,
  branch,
  isUnfinished: unfinished === true,
  start
})

/** Returns the unfinished visit, or the unfinished branch of its last attempt. */
const unfinishedIn = (run: RecordedRun, { branch, state }: UndoEvent): Undoable | undefined => {
  const visit = run.steps.findLast((step) => isVisit(step) && step.state === state)
  if (visit?.kind !== "visit") return undefined
  const what = branch === undefined ? visit : visit.attempts.at(-1)?.branches.get(branch)
  return what && { run, what }
}

/** Number of milliseconds by which a part may seem shorter than its measured duration. The two clocks are not read at the same instant. */
const tolerance = 1000

/**
 * Returns an event as if the clock of its run had never been set back. The order of the events, and the duration since a known start, show
 * each such change and its size. Durations are measured by a clock that cannot be set back.
 */
const straighten = (event: RunEvent, clock: Clock, beginning: number | undefined): RunEvent => {
  const time = event.time + clock.setBack
  const least = beginning === undefined || !("duration" in event) ? clock.last : beginning + event.duration
  const isSetBack = time < clock.last || time < least - tolerance
  clock.last = isSetBack ? Math.max(clock.last, least) : time
  if (isSetBack) clock.setBack = clock.last - event.time
  if (clock.setBack === 0) return event
  const until = "until" in event && event.until !== undefined ? { until: event.until + clock.setBack } : {}
  return { ...event, time: clock.last, ...until }
}

const outcomes = {
  AttemptFailed: "failed",
  AttemptInterrupted: "interrupted",
  BranchSucceeded: "succeeded",
  BranchFailed: "failed",
  BranchInterrupted: "interrupted",
  Compensated: "succeeded",
  CompensationFailed: "failed"
} as const

const endingOf = ({ exit }: EventOf<"RunFinished">): Ending => {
  if (exit._tag === "Success") return "succeeded"
  return Cause.hasInterruptsOnly(exit.cause) ? "interrupted" : "failed"
}

const causeOf = (event: RunEvent): Stretch["cause"] => {
  if (event._tag === "RunFinished") return event.exit._tag === "Failure" ? event.exit.cause : undefined
  return "cause" in event ? event.cause : undefined
}

const enter = (run: RecordedRun, { state, time }: EventOf<"StateEntered">): void => {
  const last = run.steps.findLast(isVisit)
  // A parked visit restarts, and is still the same visit.
  const isSame = run.isResumed && last?.state === state && last.target === undefined
  run.isResumed = false
  if (last !== undefined && !isSame) {
    endWait(last, time)
    last.end ??= time
  }
  const visit = isSame ? last : addVisit(run, state, time)
  visit.reportedAt = time
}

const recordAttempt = (
  run: RecordedRun,
  event: EventOf<"AttemptStarted" | "AttemptFailed" | "AttemptInterrupted">
): void => {
  const visit = visitOf(run, event)
  endWait(visit, event.time)
  const attempt = attemptOf(visit, event)
  if (event._tag === "AttemptStarted") attempt.reportedAt = event.time
  else end(attempt, event.time, outcomes[event._tag], causeOf(event))
}

const recordRetry = (run: RecordedRun, event: EventOf<"Retried">): void => {
  const { cause, time } = event
  const visit = visitOf(run, event)
  endWait(visit, time)
  const last = visit.attempts.at(-1)
  // Only this event has the reason for the interruption of an attempt.
  if (last !== undefined) last.cause ??= cause
  const retry = { for: "retry", signals: [], until: undefined, start: beginningOf(event), cause } as const
  visit.waits.push({ ...retry, end: time })
}

const recordJoin = (run: RecordedRun, event: EventOf<"Joined">): void => {
  attemptOf(visitOf(run, event), event).joined = event
}

const recordWait = (run: RecordedRun, event: EventOf<"Waiting">): void => {
  const last = run.steps.findLast(isVisit)
  // A delayed transition ends its visit before it waits.
  const visit = last?.state === event.state ? last : visitOf(run, event)
  endWait(visit, event.time)
  visit.end = undefined
  const { for: reason, signals = [], time, until } = event
  visit.waits.push({ for: reason, signals, until, start: time })
}

const recordHold = (run: RecordedRun, event: EventOf<"RunParked"> | RunHeld): void => {
  const hold = "hold" in event ? event.hold : event.blocked === undefined ? undefined : "blocked"
  if (hold === undefined) return
  const { state, time } = event
  const last = run.steps.findLast(isVisit)
  // A run can be blocked before it enters its state, for example after a deploy.
  const visit = last?.state === state && last.target === undefined ? last : addVisit(run, state, time)
  endWait(visit, time)
  visit.waits.push({ for: hold, signals: [], until: undefined, start: time })
}

const recordSignal = (run: RecordedRun, { signal, state, time }: EventOf<"Signalled">): void => {
  const visit = run.steps.findLast(isVisit) ?? addVisit(run, state, time)
  visit.signals.push({ time, name: signal })
  if (visit.waits.at(-1)?.signals.includes(signal)) endWait(visit, time)
}

const recordEmitted = (run: RecordedRun, event: EventOf<"Emitted">): void => {
  const { emitted } = visitOf(run, event)
  emitted.set(event.event, (emitted.get(event.event) ?? 0) + 1)
}

const recordEnd = (run: RecordedRun, event: EventOf<"RunFinished">): void => {
  const ending = endingOf(event)
  run.place = event.state
  end(run, event.time, ending, causeOf(event))
  const visit = run.steps.findLast(isVisit)
  if (visit === undefined) return
  endWait(visit, event.time)
  if (visit.ending === undefined) endLastVisit(visit, run, event.time)
  visit.end ??= event.time
}

/** Ends a visit that has chosen no transition. It has ended like its last attempt, before anything was undone. */
const endLastVisit = (visit: RecordedVisit, run: RecordedRun, time: number): void => {
  const attempt = visit.attempts.at(-1)
  if (attempt !== undefined && attempt.ending === undefined) end(attempt, time, run.ending, run.cause)
  const { cause = run.cause, ending } = run.ending === "interrupted" ? run : (attempt ?? run)
  end(visit, attempt?.end ?? time, ending, cause)
}

/** Returns the visit of an event: the last one, or a new one if its first events are missing. */
const visitOf = (run: RecordedRun, event: AttemptEvent): RecordedVisit => {
  const last = run.steps.findLast(isVisit)
  if (last?.state === event.state && last.ending === undefined) return last
  return addVisit(run, event.state, beginningOf(event))
}

const addVisit = (run: RecordedRun, state: string, start: number): RecordedVisit => {
  const parts = { attempts: [], waits: [], signals: [], emitted: new Map(), callees: [] }
  const visit: RecordedVisit = { kind: "visit", state, start, ...parts }
  run.place = state
  run.steps.push(visit)
  return visit
}

const attemptOf = (visit: RecordedVisit, event: AttemptEvent): RecordedAttempt => {
  const known = visit.attempts.findLast(({ number }) => number === event.attempt)
  if (known !== undefined) return known
  const attempt: RecordedAttempt = { number: event.attempt, start: beginningOf(event), branches: new Map() }
  visit.attempts.push(attempt)
  return attempt
}

const branchOf = (run: RecordedRun, event: BranchEvent): RecordedBranch => {
  const { branches } = attemptOf(visitOf(run, event), event)
  const key = event.index ?? event.branch
  const known = branches.get(key)
  if (known !== undefined) return known
  const branch: RecordedBranch = { name: event.branch, start: beginningOf(event), retries: 0 }
  branches.set(key, branch)
  return branch
}

const end = (stretch: Stretch, time: number, ending: Ending | undefined, cause?: Stretch["cause"]): void => {
  stretch.end = time
  if (ending !== undefined) stretch.ending = ending
  if (cause !== undefined) stretch.cause = cause
}

/** Ends the wait of a visit when something else happens in the visit. If the deadline was earlier, the wait has ended at its deadline. */
const endWait = ({ waits }: RecordedVisit, time: number): void => {
  const wait = waits.at(-1)
  if (wait !== undefined) wait.end ??= Math.min(time, wait.until ?? time)
}

/** Ends all parts of a visit that has ended, if their own end is not known. */
const closeWithin = ({ attempts, end }: RecordedVisit): void => {
  if (end === undefined) return
  for (const attempt of attempts) {
    attempt.end ??= end
    for (const branch of attempt.branches.values()) branch.end ??= attempt.end
  }
}

/** Ends an open wait whose deadline has passed. */
const expireWait = (visit: RecordedVisit | undefined, now: number): void => {
  const wait = visit?.waits.at(-1)
  if (wait?.until !== undefined && wait.until <= now) wait.end ??= wait.until
}

/** Returns the start of the part whose end an event reports. For any other event, this is its own time. */
const beginningOf = (event: RunEvent): number => ("duration" in event ? event.time - event.duration : event.time)

/** Whether `other` is the run itself, or one of its direct or indirect callers. */
const isWithin = (run: RecordedRun, other: RecordedRun, callers: ReadonlyMap<RecordedRun, RecordedRun>): boolean => {
  for (let outer: RecordedRun | undefined = run; outer !== undefined; outer = callers.get(outer)) {
    if (outer === other) return true
  }
  return false
}

const isVisit = (step: RecordedVisit | RecordedUndo): step is RecordedVisit => step.kind === "visit"

/** Returns the id of the step that an event completes or undoes. */
const stepId = (event: BranchEvent | UndoEvent | EventOf<"TransitionTaken">): string => {
  const { branch, runId, state, target, unfinished, workflow } = {
    branch: undefined,
    target: undefined,
    unfinished: undefined,
    ...event
  }
  return JSON.stringify([
    workflow,
    runId,
    state,
    branch === undefined ? { target, unfinished } : { branch, unfinished }
  ])
}

const append = <A>(map: Map<string, Array<A>>, key: string, value: A): void => {
  const values = map.get(key)
  if (values === undefined) map.set(key, [value])
  else values.push(value)
}
