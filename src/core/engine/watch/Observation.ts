/** Events for the observers of a run, and spans for its tracer. A run without either has no observation. */

import { Cause, Clock, Effect, Exit, type Fiber, Predicate, Record } from "effect"
import type { DistributedOmit } from "type-fest"
import type { AnyEffect } from "../../graph/Spec.ts"
import type { Heard, Retried, RunEvent } from "../../types/Event.ts"
import { isTraced } from "../effectInternals.ts"
import type {
  BranchOfEvent,
  Decided,
  Hooks,
  Machine,
  RunJournal,
  Start,
  Transition,
  Undone,
  VisitPast,
  Wait
} from "../model.ts"
import { type Park, Parked } from "../waits/notes.ts"
import { attribute, errorTypeOf } from "./attributeNames.ts"
import { hasObservers, type Observe, observersIn } from "./observers.ts"

/** Observers of a run, and their clock. */
export interface Watch {
  readonly observers: ReadonlyArray<Observe>
  /** Whether the program provides a tracer in place of Effect's default. */
  readonly traced: boolean
  readonly clock: Clock.Clock
}

/** Returns the observers of the runs of a fiber, including the `holder` of a handle. `undefined` if there are no observers. */
export const watchOf = (fiber: Fiber.Fiber<unknown, unknown>, holder?: Observe): Watch | undefined => {
  const traced = isTraced(fiber)
  // Most runs have no observer, and this check has to be fast for them.
  if (holder === undefined && !traced && !hasObservers()) return undefined
  const others = observersIn(fiber.context)
  if (holder === undefined && !traced && others.length === 0) return undefined
  return {
    observers: holder === undefined ? others : [holder, ...others],
    traced,
    clock: fiber.getRef(Clock.Clock)
  }
}

/** The run that is watched. */
interface Watched {
  readonly id: string
  readonly workflow: string
  readonly state: string
  readonly attempt: number
  readonly machine: Pick<Machine, "graph">
  readonly journal: Pick<RunJournal, "stop" | "visit"> | undefined
}

/** Event without the fields that identify the run. */
type Happening = DistributedOmit<RunEvent, "workflow" | "runId" | "time" | "state">

/** Event of a visit, without the fields that identify the run and the attempt. */
type VisitHappening = DistributedOmit<Extract<Happening, { readonly attempt: number }>, "attempt">

type Attributes = Readonly<Record<string, unknown>>

/** Observes one run. */
export class Observation implements Hooks {
  private readonly watched: Watched
  private readonly observers: ReadonlyArray<Observe>
  private readonly traced: boolean
  private readonly clock: Clock.Clock
  private enteredAt = 0
  private past: VisitPast | undefined
  /** Whether observers have received the start of the run, and not its end. */
  private isUnderWay = false
  /** Signals that the run was sent before it started or continued. */
  private early: ReadonlyArray<Happening> = []
  /** Waits of the attempts of the present visit. A guard may run several attempts at once. */
  private readonly waits = new Map<number, Wait>()
  /** The signal or the time whose function has ended the present state. */
  private endedBy: string | undefined
  wokenAt = 0

  constructor(run: Watched, { clock, observers, traced }: Watch) {
    this.watched = run
    this.observers = observers
    this.traced = traced
    this.clock = clock
  }

  /** Milliseconds of a clock that never goes back. */
  now(): number {
    return toMillis(this.clock.monotonicTimeNanosUnsafe())
  }

  /** Emits an event of an attempt of the present visit. A guard may run several attempts at once. */
  private emit(attempt: number, happening: VisitHappening): void {
    this.sign({ ...happening, attempt })
  }

  /** Last attempt of the present visit that has started; 1 before the first one. */
  private get lastAttempt(): number {
    return Math.max(1, this.watched.attempt)
  }

  private sign(happening: Happening, state = this.watched.state): void {
    const { id: runId, machine, workflow } = this.watched
    const event = { ...happening, workflow, runId, time: this.time(), state }
    for (const observe of this.observers) observe(event, machine.graph, this.past)
  }

  run(run: AnyEffect, { caller, input, resumed }: Start): AnyEffect {
    const traced = this.span(`run ${this.watched.workflow}`, {}, run, attribute.exit)
    return Effect.suspend(() => {
      const started = this.now()
      this.isUnderWay = true
      if (resumed !== undefined) this.sign({ _tag: "RunResumed", reason: resumed })
      else this.sign({ _tag: "RunStarted", input, ...(caller === undefined ? {} : { caller }) })
      for (const signalled of this.early) this.sign(signalled)
      return Effect.onExitPrimitive(traced, (exit) => {
        const duration = this.now() - started
        this.isUnderWay = false
        const stop = this.watched.journal?.stop
        const isParked = Exit.isSuccess(exit)
          ? exit.value instanceof Parked
          : stop?.isSuspended || stop?.failure !== undefined
        if (isParked) this.sign({ _tag: "RunParked", duration })
        else this.sign({ _tag: "RunFinished", exit, duration })
        return undefined
      })
    })
  }

  entered(payload: unknown): void {
    this.endedBy = undefined
    this.enteredAt = this.now()
    this.past = this.watched.journal?.visit.past
    this.waits.clear()
    this.sign({ _tag: "StateEntered", payload })
  }

  visit(visit: AnyEffect): AnyEffect {
    const { state } = this.watched
    return this.span(`state ${state}`, { [attribute.state]: state }, visit, attribute.target)
  }

  left({ _tag, payload }: Transition): void {
    this.emit(this.lastAttempt, {
      _tag: "TransitionTaken",
      target: _tag,
      payload,
      duration: this.now() - this.enteredAt,
      ...(this.endedBy === undefined ? {} : { by: this.endedBy })
    })
  }

  attempt(attempt: AnyEffect): AnyEffect {
    const { state } = this.watched
    const nth = this.lastAttempt
    const traced = this.span(`attempt ${state}`, { [attribute.state]: state, [attribute.attempt]: nth }, attempt)
    return Effect.suspend(() => {
      const started = this.now()
      this.emit(nth, { _tag: "AttemptStarted" })
      return Effect.onExitPrimitive(traced, (exit) => {
        this.woken(nth)
        if (Exit.isSuccess(exit)) return undefined
        const duration = this.now() - started
        // After an interruption, only a defect of the attempt is reported as its failure.
        const isInterrupted = Cause.hasInterrupts(exit.cause) && !Cause.hasDies(exit.cause)
        if (isInterrupted) this.emit(nth, { _tag: "AttemptInterrupted", duration })
        else this.emit(nth, { _tag: "AttemptFailed", cause: exit.cause, duration })
        return undefined
      })
    })
  }

  retries(attempts: AnyEffect, retry: (attempts: AnyEffect) => AnyEffect): AnyEffect {
    const again = Effect.suspend(() => {
      this.woken()
      return attempts
    })
    const retried = this.retrying(again, retry, (why) =>
      this.emit(this.watched.attempt + 1, { _tag: "Retried", ...why })
    )
    return Effect.onExitPrimitive(retried, () => {
      this.woken()
      return undefined
    })
  }

  branchRetries(
    attempt: number,
    branch: BranchOfEvent,
    attempts: AnyEffect,
    retry: (attempts: AnyEffect) => AnyEffect
  ): AnyEffect {
    return this.retrying(attempts, retry, (why) => this.emit(attempt, { _tag: "BranchRetried", ...branch, ...why }))
  }

  /** Reports the reason for each attempt except the first, and the wait before it. */
  private retrying(
    attempts: AnyEffect,
    retry: (attempts: AnyEffect) => AnyEffect,
    emit: (why: Pick<Retried, "cause" | "duration">) => void
  ): AnyEffect {
    return Effect.suspend(() => {
      let last: { readonly cause: Cause.Cause<unknown>; readonly time: number } | undefined
      const watched = Effect.suspend(() => {
        if (last !== undefined) emit({ cause: last.cause, duration: this.now() - last.time })
        return Effect.onExitPrimitive(attempts, (exit) => {
          if (Exit.isFailure(exit)) last = { cause: exit.cause, time: this.now() }
          return undefined
        })
      })
      return retry(watched)
    })
  }

  branchStarted(attempt: number, branch: BranchOfEvent): number {
    this.emit(attempt, { _tag: "BranchStarted", ...branch })
    return this.now()
  }

  branchRecovered(attempt: number, branch: BranchOfEvent, error: unknown): void {
    this.emit(attempt, { _tag: "BranchRecovered", ...branch, cause: Cause.fail(error) })
  }

  branchEnded(attempt: number, branch: BranchOfEvent, began: number, exit: Exit.Exit<unknown, unknown>): void {
    const what = { ...branch, duration: this.now() - began }
    if (Exit.isSuccess(exit)) this.emit(attempt, { _tag: "BranchSucceeded", ...what })
    else if (Cause.hasInterruptsOnly(exit.cause)) this.emit(attempt, { _tag: "BranchInterrupted", ...what })
    else this.emit(attempt, { _tag: "BranchFailed", ...what, cause: exit.cause })
  }

  joined(attempt: number, began: number | undefined, decided: Decided): void {
    this.emit(attempt, { _tag: "Joined", ...decided, duration: began === undefined ? 0 : this.now() - began })
  }

  /** Returns a finished Effect unchanged, unless there is a tracer. */
  branch({ branch, index }: BranchOfEvent, begin: () => AnyEffect): AnyEffect {
    if (!this.traced) return begin()
    const { state } = this.watched
    const attributes = { [attribute.state]: state, [attribute.branch]: String(branch) }
    return this.span(`branch ${index === undefined ? branch : state}`, attributes, Effect.suspend(begin))
  }

  compensation({ payload, state, workflow, ...what }: Undone, compensation: AnyEffect): AnyEffect {
    const { branch, target } = what
    const names = { [attribute.state]: state, [attribute.target]: target, [attribute.branch]: branch?.toString() }
    const traced = this.span(`compensate ${state}`, names, compensation)
    return Effect.suspend(() => {
      const started = this.now()
      this.sign({ _tag: "Compensating", ...what, payload }, state)
      return Effect.onExitPrimitive(traced, (exit) => {
        const duration = this.now() - started
        if (Exit.isSuccess(exit)) this.sign({ _tag: "Compensated", ...what, duration }, state)
        // The next owner of a run continues a compensation that was cut off.
        else if (!this.watched.journal?.stop.isSuspended || !Cause.hasInterruptsOnly(exit.cause))
          this.sign({ _tag: "CompensationFailed", ...what, cause: exit.cause, duration }, state)
        return undefined
      })
    })
  }

  signalled(signal: string, payload: unknown): void {
    const signalled = { _tag: "Signalled", signal, payload } as const
    if (this.isUnderWay) this.sign(signalled)
    else this.early = [...this.early, signalled]
  }

  heard(what: Pick<Heard, "signal" | "after">, stays: boolean): void {
    const { id: runId, state, workflow } = this.watched
    const heard = { workflow, runId, time: this.time(), state, ...what, stays }
    for (const observe of this.observers) observe.heard?.(heard)
    this.endedBy = stays ? undefined : nameOfHeard(what)
  }

  /** Emits an event of the definition. Work that outlives its state emits no more events. */
  emitted(state: string, attempt: number, event: string, payload: unknown): void {
    if (!this.isUnderWay || state !== this.watched.state) return
    this.emit(Math.max(1, attempt), { _tag: "Emitted", event, payload })
  }

  stalled(reason: string): void {
    if (this.isUnderWay) this.sign({ _tag: "RunStalled", reason })
  }

  parked({ until, ...what }: Park, attempt = this.lastAttempt): void {
    const since = this.time()
    if (until !== undefined && until <= since) return
    const wait = { ...what, ...(Number.isFinite(until) ? { until } : {}) }
    this.waits.set(attempt, { ...wait, since })
    this.emit(attempt, { _tag: "Waiting", ...wait })
  }

  retriesAt(until: number): void {
    const since = this.time()
    if (until > since) this.waits.set(this.lastAttempt, { for: "retry", until, since })
  }

  woken(attempt = this.lastAttempt): void {
    if (this.waits.delete(attempt)) this.wokenAt = this.time()
  }

  get waiting(): Wait | undefined {
    return [...this.waits.values()].at(-1)
  }

  /** Milliseconds since the epoch. */
  private time(): number {
    return toMillis(this.clock.currentTimeNanosUnsafe())
  }

  /** Wraps an Effect in a span. `goesTo` is the attribute for the place to which the transition leads. */
  private span(name: string, attributes: Attributes, effect: AnyEffect, goesTo?: string): AnyEffect {
    if (!this.traced) return effect
    const { id, workflow } = this.watched
    const all = { [attribute.workflow]: workflow, [attribute.runId]: id, ...attributes }
    return Effect.useSpan(name, { attributes: Record.filter(all, Predicate.isNotUndefined) }, (span) =>
      Effect.onExitPrimitive(Effect.withParentSpan(effect, span, { captureStackTrace: false }), (exit) => {
        if (Exit.isFailure(exit)) {
          const errorType = errorTypeOf(exit.cause)
          if (errorType !== undefined) span.attribute(attribute.errorType, errorType)
        } else if (goesTo !== undefined) {
          // A visit or a run succeeds with the transition to a place.
          span.attribute(goesTo, (exit.value as Transition)._tag)
        }
        return undefined
      })
    )
  }
}

/** Name of the signal or time for which a function was called: `on Cancel`, `after 1d`. */
export const nameOfHeard = ({ after, signal }: Pick<Heard, "signal" | "after">): string =>
  signal === undefined ? `after ${after}` : `on ${signal}`

const toMillis = (nanos: bigint): number => Number(nanos) / 1e6
