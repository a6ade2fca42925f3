/**
 * Builds a `History` from a flat list of run events. It tolerates missing events, and a system clock that was set back.
 */
import { Cause } from "effect"
import type { Caller, RunEvent } from "../../core/types/Event.ts"
import {
  type BranchName,
  currentHold,
  type Ending,
  type EventClock,
  type History,
  type Period,
  type RecordedAttempt,
  type RecordedBranch,
  type RecordedRun,
  type RecordedUndo,
  type RecordedVisit,
  type RunHeld,
  runKeyOf,
  type StoredCompensating,
  visitsOf
} from "./History.ts"

/**
 * Each run's events must be in order, but events of different runs may be interleaved. If a run is still in progress,
 * the history ends at `now` or at the last event, whichever is later.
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

/** A step or a branch that a compensation may undo, and the run that it belongs to. */
interface Undoable {
  readonly run: RecordedRun
  readonly work: RecordedVisit | RecordedBranch
}

class Recorder {
  private readonly runs: Array<RecordedRun> = []
  /** The runs by id, oldest first. One id can have several runs, because a parent may reuse a child's id. */
  private readonly byId = new Map<string, Array<RecordedRun>>()
  /**
   * Completed steps and branches by `stepId`, oldest first. One id can have several entries, because a loop repeats
   * steps.
   */
  private readonly completed = new Map<string, Array<Undoable>>()
  /** Compensations in progress, by `stepId`. */
  private readonly undoings = new Map<string, RecordedUndo>()
  private end = Number.NEGATIVE_INFINITY

  record(rawEvent: RunEvent): void {
    const existingRun = rawEvent._tag === "RunStarted" ? undefined : this.findRun(rawEvent)
    const clock = existingRun?.clock ?? this.makeClock(rawEvent)
    const event = correctClock(rawEvent, clock, existingRun && this.findReportedStart(existingRun, rawEvent))
    this.end = Math.max(this.end, event.time)
    const run = existingRun ?? this.addRun(event, clock)
    // If `RunStarted` is missing, estimate the run's start as the earliest `time - duration` of its events.
    if (run.entry === undefined) run.start = Math.min(run.start, startTimeOf(event))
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
        if (currentHold(run) !== undefined) endWait(run.steps.findLast(isVisit)!, event.time)
        run.isResumed = true
        run.reportedAt = event.time
        break
      case "StateEntered":
        recordStateEntered(run, event)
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
        getOrAddBranch(run, event).reportedAt = event.time
        break
      case "BranchRetried":
        getOrAddBranch(run, event).retries++
        break
      case "BranchRecovered":
        getOrAddBranch(run, event).recovered = event.cause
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

  /** Returns the finished history, with each child run nested in the step that called it. */
  history(now: number): History {
    if (this.runs.some(({ end }) => end === undefined)) this.end = Math.max(this.end, now)
    const parents = new Map<RecordedRun, RecordedRun>()
    for (const run of this.runs) {
      const parent = this.findParent(run)
      if (parent === undefined || isSelfOrDescendant(parent, run, parents)) continue
      parents.set(run, parent)
      const visit = parent.steps.findLast(
        (step) => step.kind === "visit" && step.state === run.caller?.state && step.start <= run.start
      )
      const { children } = visit?.kind === "visit" ? visit : parent
      children.push(run)
    }
    for (const { steps } of this.runs) {
      const visits = steps.filter(isVisit)
      visits.forEach(closeOpenAttempts)
      expireWait(visits.at(-1), this.end)
    }
    return {
      start: this.runs.reduce((start, run) => Math.min(start, run.start), this.end),
      end: this.end,
      runs: this.runs.filter((run) => !parents.has(run))
    }
  }

  /**
   * Finds the latest run in progress with the event's run id. If all runs with that id have ended, returns the last of
   * them, because its compensations may still be running.
   */
  private findRun(event: Caller | RunEvent): RecordedRun | undefined {
    const runs = this.byId.get(runKeyOf(event)) ?? []
    return runs.findLast(({ end }) => end === undefined) ?? runs.at(-1)
  }

  /**
   * Creates a run's `EventClock`. If the system clock was set back, a child run inherits its parent's time correction.
   */
  private makeClock(event: RunEvent): EventClock {
    const parent = event._tag === "RunStarted" && event.caller !== undefined ? this.findRun(event.caller) : undefined
    return { lastEventTime: Number.NEGATIVE_INFINITY, setBackMillis: parent?.clock.setBackMillis ?? 0 }
  }

  /**
   * Given an end event such as `AttemptFailed`, returns the time of the matching start event (`AttemptStarted`), if
   * any.
   */
  private findReportedStart(run: RecordedRun, event: RunEvent): number | undefined {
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

  private addRun(event: RunEvent, clock: EventClock): RecordedRun {
    const { runId, state, workflow } = event
    const run: RecordedRun = {
      workflow,
      runId,
      caller: event._tag === "RunStarted" ? event.caller : undefined,
      entry: event._tag === "RunStarted" ? state : undefined,
      clock,
      start: startTimeOf(event),
      place: state,
      isResumed: false,
      steps: [],
      children: []
    }
    this.runs.push(run)
    append(this.byId, runKeyOf(event), run)
    return run
  }

  private findParent({ caller, start }: RecordedRun): RecordedRun | undefined {
    const runs = caller === undefined ? [] : (this.byId.get(runKeyOf(caller)) ?? [])
    return runs.findLast((run) => run.start <= start) ?? runs[0]
  }

  private recordBranchEnd(run: RecordedRun, event: BranchEnd): void {
    const branch = getOrAddBranch(run, event)
    endPeriod(branch, event.time, outcomes[event._tag], causeOf(event))
    if (event._tag === "BranchInterrupted") branch.interruptReason = event.reason
    if (event._tag === "BranchSucceeded") append(this.completed, stepId(event), { run, work: branch })
  }

  private recordTransition(run: RecordedRun, event: EventOf<"TransitionTaken">): void {
    const visit = getOrAddVisit(run, event)
    endWait(visit, event.time)
    const attempt = visit.attempts.findLast(({ number }) => number === event.attempt) ?? visit.attempts.at(-1)
    if (attempt !== undefined && attempt.ending === undefined) endPeriod(attempt, event.time, "succeeded")
    endPeriod(visit, event.time, "succeeded")
    if (run.entry === undefined) visit.start = Math.min(visit.start, startTimeOf(event))
    visit.target = event.target
    if (event.by !== undefined) visit.endedBy = event.by
    append(this.completed, stepId(event), { run, work: visit })
  }

  private recordUndoing(run: RecordedRun, event: EventOf<"Compensating"> | StoredCompensating): void {
    const undoing: RecordedUndo = { ...makeUndo(event, event.time), reportedAt: event.time }
    const undone = this.findUndone(run, event)
    if (undone !== undefined) undone.work.undoing = undoing
    const { steps } = undone?.run ?? run
    steps.push(undoing)
    this.undoings.set(stepId(event), undoing)
  }

  private findUndone(run: RecordedRun, event: EventOf<"Compensating"> | StoredCompensating): Undoable | undefined {
    if ("visitIndex" in event) return findWork(run, visitsOf(run)[event.visitIndex ?? -1], event.branch)
    if (!event.unfinished) return this.completed.get(stepId(event))?.pop()
    const visit = run.steps.findLast((step): step is RecordedVisit => isVisit(step) && step.state === event.state)
    return findWork(run, visit, event.branch)
  }

  private recordUndone(run: RecordedRun, event: EventOf<"Compensated" | "CompensationFailed">): void {
    let undoing = this.undoings.get(stepId(event))
    if (undoing === undefined) {
      undoing = makeUndo(event, startTimeOf(event))
      run.steps.push(undoing)
    }
    this.undoings.delete(stepId(event))
    endPeriod(undoing, event.time, outcomes[event._tag], causeOf(event))
  }
}

const makeUndo = ({ branch, state, target, unfinished }: UndoEvent, start: number): RecordedUndo => ({
  kind: "undoing",
  state,
  target,
  branch,
  isUnfinished: unfinished === true,
  start
})

const findWork = (
  run: RecordedRun,
  visit: RecordedVisit | undefined,
  branch: BranchName | undefined
): Undoable | undefined => {
  const work = branch === undefined ? visit : visit?.attempts.at(-1)?.branches.get(branch)
  return work && { run, work }
}

/** An event's timestamp and its duration come from different clocks, so we allow them to disagree by this much. */
const clockToleranceMillis = 1000

/**
 * Corrects an event's time as if the system clock had never been set back. `beginning` is the time of the matching
 * start event, if any. We know that the clock was set back if the event's time is earlier than either of these:
 *
 * - The previous event's time.
 * - `beginning + event.duration`. Durations are reliable, because they come from a monotonic clock.
 */
const correctClock = (event: RunEvent, clock: EventClock, beginning: number | undefined): RunEvent => {
  const time = event.time + clock.setBackMillis
  const earliestTime =
    beginning === undefined || !("duration" in event) ? clock.lastEventTime : beginning + event.duration
  const isSetBack = time < clock.lastEventTime || time < earliestTime - clockToleranceMillis
  clock.lastEventTime = isSetBack ? Math.max(clock.lastEventTime, earliestTime) : time
  if (isSetBack) clock.setBackMillis = clock.lastEventTime - event.time
  if (clock.setBackMillis === 0) return event
  const until = "until" in event && event.until !== undefined ? { until: event.until + clock.setBackMillis } : {}
  return { ...event, time: clock.lastEventTime, ...until }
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

const causeOf = (event: RunEvent): Period["cause"] => {
  if (event._tag === "RunFinished") return event.exit._tag === "Failure" ? event.exit.cause : undefined
  return "cause" in event ? event.cause : undefined
}

const recordStateEntered = (run: RecordedRun, { state, time }: EventOf<"StateEntered">): void => {
  const last = run.steps.findLast(isVisit)
  // A run that was unloaded from memory re-enters its state when it resumes. That must not count as a new step.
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
  const visit = getOrAddVisit(run, event)
  endWait(visit, event.time)
  const attempt = getOrAddAttempt(visit, event)
  if (event._tag === "AttemptStarted") attempt.reportedAt = event.time
  else endPeriod(attempt, event.time, outcomes[event._tag], causeOf(event))
}

const recordRetry = (run: RecordedRun, event: EventOf<"Retried">): void => {
  const { cause, time } = event
  const visit = getOrAddVisit(run, event)
  endWait(visit, time)
  const last = visit.attempts.at(-1)
  // Only the `Retried` event says why an attempt was interrupted.
  if (last !== undefined) last.cause ??= cause
  const retry = { for: "retry", signals: [], until: undefined, start: startTimeOf(event), cause } as const
  visit.waits.push({ ...retry, end: time })
}

const recordJoin = (run: RecordedRun, event: EventOf<"Joined">): void => {
  getOrAddAttempt(getOrAddVisit(run, event), event).joined = event
}

const recordWait = (run: RecordedRun, event: EventOf<"Waiting">): void => {
  const last = run.steps.findLast(isVisit)
  // A delayed transition emits `TransitionTaken`, which ends the step, and only then `Waiting`. The wait still belongs
  // to that step, so we reopen the step.
  const visit = last?.state === event.state ? last : getOrAddVisit(run, event)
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
  // A run can be blocked before entering its state, for example after a deploy. The history then has no step for that
  // state, so we add the step.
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
  const { emitted } = getOrAddVisit(run, event)
  emitted.set(event.event, (emitted.get(event.event) ?? 0) + 1)
}

const recordEnd = (run: RecordedRun, event: EventOf<"RunFinished">): void => {
  const ending = endingOf(event)
  run.place = event.state
  endPeriod(run, event.time, ending, causeOf(event))
  const visit = run.steps.findLast(isVisit)
  if (visit === undefined) return
  endWait(visit, event.time)
  if (visit.ending === undefined) endLastVisit(visit, run, event.time)
  visit.end ??= event.time
}

/**
 * Ends the step that was in progress when the run ended. We use the end time of the step's last attempt, so that the
 * step's duration does not include the rollback.
 */
const endLastVisit = (visit: RecordedVisit, run: RecordedRun, time: number): void => {
  const attempt = visit.attempts.at(-1)
  if (attempt !== undefined && attempt.ending === undefined) endPeriod(attempt, time, run.ending, run.cause)
  const { cause = run.cause, ending } = run.ending === "interrupted" ? run : (attempt ?? run)
  endPeriod(visit, attempt?.end ?? time, ending, cause)
}

/** Returns the step that an event belongs to, creating it if its first events are missing. */
const getOrAddVisit = (run: RecordedRun, event: AttemptEvent): RecordedVisit => {
  const last = run.steps.findLast(isVisit)
  if (last?.state === event.state && last.ending === undefined) return last
  return addVisit(run, event.state, startTimeOf(event))
}

const addVisit = (run: RecordedRun, state: string, start: number): RecordedVisit => {
  const parts = { attempts: [], waits: [], signals: [], emitted: new Map(), children: [] }
  const visit: RecordedVisit = { kind: "visit", state, start, ...parts }
  run.place = state
  run.steps.push(visit)
  return visit
}

const getOrAddAttempt = (visit: RecordedVisit, event: AttemptEvent): RecordedAttempt => {
  const existing = visit.attempts.findLast(({ number }) => number === event.attempt)
  if (existing !== undefined) return existing
  const attempt: RecordedAttempt = { number: event.attempt, start: startTimeOf(event), branches: new Map() }
  visit.attempts.push(attempt)
  return attempt
}

const getOrAddBranch = (run: RecordedRun, event: BranchEvent): RecordedBranch => {
  const { branches } = getOrAddAttempt(getOrAddVisit(run, event), event)
  const key = event.index ?? event.branch
  const existing = branches.get(key)
  if (existing !== undefined) return existing
  const branch: RecordedBranch = { name: event.branch, start: startTimeOf(event), retries: 0 }
  branches.set(key, branch)
  return branch
}

const endPeriod = (period: Period, time: number, ending: Ending | undefined, cause?: Period["cause"]): void => {
  period.end = time
  if (ending !== undefined) period.ending = ending
  if (cause !== undefined) period.cause = cause
}

/** Ends the step's open wait at `time`, or at the wait's deadline if that was earlier. */
const endWait = ({ waits }: RecordedVisit, time: number): void => {
  const wait = waits.at(-1)
  if (wait !== undefined) wait.end ??= Math.min(time, wait.until ?? time)
}

/** Ends any attempts and branches that are still open in a step that has ended. */
const closeOpenAttempts = ({ attempts, end }: RecordedVisit): void => {
  if (end === undefined) return
  for (const attempt of attempts) {
    attempt.end ??= end
    for (const branch of attempt.branches.values()) branch.end ??= attempt.end
  }
}

const expireWait = (visit: RecordedVisit | undefined, now: number): void => {
  const wait = visit?.waits.at(-1)
  if (wait?.until !== undefined && wait.until <= now) wait.end ??= wait.until
}

const startTimeOf = (event: RunEvent): number => ("duration" in event ? event.time - event.duration : event.time)

const isSelfOrDescendant = (
  run: RecordedRun,
  ancestor: RecordedRun,
  parents: ReadonlyMap<RecordedRun, RecordedRun>
): boolean => {
  for (let outer: RecordedRun | undefined = run; outer !== undefined; outer = parents.get(outer)) {
    if (outer === ancestor) return true
  }
  return false
}

const isVisit = (step: RecordedVisit | RecordedUndo): step is RecordedVisit => step.kind === "visit"

/**
 * Returns a string that identifies a step or branch, so that a compensation's events can be matched to the work that it
 * undoes.
 */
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
