/**
 * States that wait: for signals, for a time, or for an answer.
 */
import { Cause, Clock, DateTime, Duration, Effect, Option, Predicate, Schedule } from "effect"
import { PollExhausted } from "../../base/Errors.ts"
import type { Limit, LimitInput } from "../../base/numbersAndTimes.ts"
import { toGraphPolicy } from "../../graph/fromHandlers.ts"
import { namesOfTimes } from "../../graph/heardSignals.ts"
import type { AnyEffect, PollWork, WaitWork } from "../../graph/Spec.ts"
import { allOrNothing, type Choosing } from "../compensations.ts"
import { beside, giving, pending, StayResult, signalled, timed } from "../contexts.ts"
import type { Perform, Visit } from "../model.ts"
import { toEffect, valueFor } from "../result.ts"
import { Parked, work } from "../run/checkpoint.ts"
import { keyOfSignal, keyOfTime } from "../run/idempotencyKeys.ts"
import type { Received } from "../run/mailbox.ts"
import { checkLimit, endOf, firstDeadlineIn, instantOf, noteFirstDeadline, sleepUntil } from "../time.ts"

/** The reason for which a wait is over. */
type Arrival = "signal" | "time"

/** Deadline of a wait: the limit from the program, and the instant in milliseconds since the epoch. */
interface Ending {
  readonly limit: Limit
  readonly until: number
  /** Number of times that the function for the deadline was called, and has let the wait continue. */
  readonly calls: number
}

/**
 * Makes the work of a wait. Policies around the wait may retry it. In that case, a signal that an attempt has taken is put back when the
 * attempt fails. If the state hears no other time, only `TransitionTaken` reports that the deadline has passed.
 */
export const waitForSignal = (
  { cases, limit }: WaitWork,
  choosing: Choosing,
  isBare: boolean,
  isOnlyTime: boolean
): Perform => {
  // Only later ones of several equal names have a number.
  const [time] = limit === undefined ? [] : namesOfTimes([toGraphPolicy({ _tag: "after", ...limit })])
  const names = new Set(Object.keys(cases))
  const handlers = new Map(Object.entries(cases).map(([name, then]) => [name, choosing(then)]))
  const expire = limit === undefined ? undefined : choosing(limit.then)
  const limitOf = (visit: Visit): Limit | undefined => {
    if (limit === undefined) return undefined
    const alarm = visit.runtime.signals.waitNotes.alarm
    if (alarm !== undefined) return alarm.at === null ? undefined : DateTime.makeUnsafe(alarm.at)
    const first =
      limit.since === "first" ? firstDeadlineIn(visit.runtime.signals.firstDeadlines, visit.node.name) : undefined
    if (first === Number.POSITIVE_INFINITY) return undefined
    const known = visit.runtime.journal?.visit.notes.limits.get(work) ?? first
    if (known !== undefined) return DateTime.makeUnsafe(known)
    return checkLimit("the deadline", valueFor(visit, limit.until), visit.runtime)
  }
  /** Waits for a signal or the deadline, and returns which of them has come. */
  const arrival = (visit: Visit, ending: Ending | undefined, isToWrite: boolean): Effect.Effect<Arrival | Parked> => {
    const signal = Effect.as(visit.runtime.signals.mailbox.await(names), "signal" as const)
    const parked = park(visit, names, ending?.until, isToWrite)
    if (ending === undefined) return parked ?? signal
    const time = Effect.as(sleepUntil(ending.limit), "time" as const)
    return parked ?? (names.size === 0 ? time : Effect.raceFirst(signal, time))
  }
  const next = (visit: Visit, ending: Ending | undefined, isToWrite = false): AnyEffect =>
    Effect.flatMap(arrival(visit, ending, isToWrite), (arrived) => {
      if (arrived instanceof Parked) return Effect.succeed(arrived)
      visit.runtime.hooks?.woken(visit.attempt)
      // A signal that has come when the deadline passes still counts.
      const signal = visit.runtime.signals.take(names, visit.frame)
      if (signal === undefined) {
        // A guard may have started this wait twice, and the other wait has taken the signal.
        if (arrived === "signal" || expire === undefined) return next(visit, ending && restOf(ending))
        return end(visit, expire, ending?.calls ?? 0, false)
      }
      const { runtime: run } = visit
      const isAnswered = run.machine.answered.has(signal.name)
      if (run.journal !== undefined) run.journal.visit.notes.lastCall = "signal"
      const own = run.signals.claimKey(signal.number, visit.frame)
        ? visit
        : beside(visit, { key: keyOfSignal(run.keys.origin, signal.number), store: run.store })
      const called = toEffect(handlers.get(signal.name)!(signalled(own, signal.payload, isAnswered)))
      const isEnd = (chosen: unknown) => !(chosen instanceof StayResult)
      const answered = visit.node.hearsTimes ? run.signals.mailbox.answering(called, isEnd) : called
      return Effect.flatMap(answered, (chosen) => {
        if (chosen instanceof StayResult) {
          visit.runtime.signals.refuse(signal, isAnswered ? Option.some(chosen.reply) : Option.none())
          return next(visit, ending && restOf(ending))
        }
        return Effect.succeed(isAnswered ? answer(visit, signal, chosen) : chosen)
      })
    })
  /**
   * Ends the wait at its deadline, unless its function lets the wait continue. The wait then has no deadline, or a new one. `isWritten` says
   * whether the journal has the start of this call already.
   */
  const end = (visit: Visit, expire: Perform, before: number, isWritten: boolean): AnyEffect => {
    const { journal, keys, seq, signals, store } = visit.runtime
    const { waitNotes } = signals
    const hasKey = before === 0 && visit.runtime.signals.claimKey(undefined, visit.frame)
    const own = hasKey ? visit : beside(visit, { key: keyOfTime(keys.origin, seq, "wait", before), store })
    if (journal !== undefined) journal.visit.notes.lastCall = "time"
    const call = () => toEffect(expire(timed(own)))
    // Without this write, a signal that comes during a crash would overtake a function that has begun.
    const called =
      journal === undefined || names.size === 0 || isWritten ? call() : Effect.flatMap(journal.expiring, call)
    return Effect.flatMap(called, (chosen) => {
      const stays = chosen instanceof StayResult
      if (time !== undefined && (stays || !isOnlyTime)) visit.runtime.hooks?.heard({ after: time }, stays)
      if (!stays) return Effect.succeed(chosen)
      return Clock.clockWith((clock) => {
        const until = nextCall(chosen, visit, clock)
        const calls = before + 1
        if (limit?.since === "first") noteFirstDeadline(visit.runtime.signals.firstDeadlines, visit.node.name, until)
        if (hasKey) waitNotes.keyHolder ??= "time"
        waitNotes.alarm = { at: Number.isFinite(until) ? until : null, calls }
        const ending = Number.isFinite(until) ? { limit: DateTime.makeUnsafe(until), until, calls } : undefined
        // A signal may have come meanwhile. Its function would have another key after a crash if this call was not written.
        return next(visit, ending, journal !== undefined)
      })
    })
  }
  const wait = (visit: Visit): AnyEffect => {
    const { node, runtime: run } = visit
    const notes = run.journal?.visit.notes
    if (notes?.isExpiring) {
      notes.isExpiring = false
      notes.limits.delete(work)
      if (expire !== undefined) return end(visit, expire, notes.alarm?.calls ?? 0, true)
    }
    const given = limitOf(visit)
    // The journal may still have the start of a call that has failed. After a crash, that call would come before the next signal.
    const isToWrite = notes?.lastCall === "time" && names.size > 0
    if (given === undefined) return next(visit, undefined, isToWrite)
    return Effect.flatMap(endOf(given), (until) => {
      if (limit?.since === "first" && Number.isFinite(until)) run.signals.firstDeadlines.set(node.name, until)
      return next(visit, { limit: given, until, calls: run.signals.waitNotes.alarm?.calls ?? 0 }, isToWrite)
    })
  }
  return isBare ? wait : (visit) => allOrNothing(visit, wait)
}

/** Stores the reply to a signal, and returns the transition. A result without a reply is not a transition, and is refused later. */
export const answer = ({ runtime: run }: Visit, signal: Received, chosen: unknown): unknown => {
  if (!Predicate.hasProperty(chosen, "_tag") || !Predicate.hasProperty(chosen, "reply")) return chosen
  const { reply, ...transition } = chosen
  run.signals.answer(signal, reply)
  return transition
}

/** Rest of a wait whose signal was refused, or taken by another wait. Its deadline stays the same. */
const restOf = ({ calls, limit, until }: Ending): Ending => ({
  limit: Number.isFinite(until) ? DateTime.makeUnsafe(until) : limit,
  until,
  calls
})

/** Next call of the function for a time that has let its state continue, in milliseconds since the epoch. Infinite if there is none. */
export const nextCall = ({ reply }: StayResult, { runtime: run }: Visit, clock: Clock.Clock): number =>
  reply === undefined
    ? Number.POSITIVE_INFINITY
    : // The types allow nothing else here.
      instantOf(checkLimit("`stay.after`", reply as LimitInput, run), clock.currentTimeMillisUnsafe())

/**
 * Reports that a run waits, unless a signal has come already, and leaves the wait to the journal. Returns `undefined` if the run itself has
 * to wait. With `isToWrite`, the journal is written even if a signal has come, and wakes the run for it.
 */
const park = (
  { attempt, runtime: run }: Visit,
  names: ReadonlySet<string>,
  until: number | undefined,
  isToWrite: boolean
): Effect.Effect<Arrival | Parked> | undefined => {
  const { hooks, journal } = run
  if (hooks === undefined && journal === undefined) return undefined
  const isOver = !isToWrite && run.signals.mailbox.has(names)
  const what = names.size === 0 ? { for: "time" as const } : { for: "signal" as const, signals: [...names] }
  const park = until === undefined ? what : { ...what, until }
  if (!isOver) hooks?.parked(park, attempt)
  return journal === undefined
    ? undefined
    : Effect.map(Clock.currentTimeMillis, (now) => {
        // The results of earlier functions are written before the function for the deadline, which goes first after a crash.
        const mayExpire = !isToWrite && (journal.visit.notes.lastCall === undefined || names.size === 0)
        if (isOver || (mayExpire && until !== undefined && until <= now)) {
          journal.visit.notes.limits.delete(work)
          return isOver ? "signal" : "time"
        }
        if (until !== undefined) journal.visit.notes.limits.set(work, until)
        return new Parked(park)
      })
}

/** Failure that ends a poll with its answer, so that its schedule does not continue. */
class Answered {
  readonly answer: unknown

  constructor(answer: unknown) {
    this.answer = answer
  }
}

/** The work of a poll. */
export const pollForAnswer = (state: string, { ask, failures, schedule }: PollWork, choosing: Choosing): Perform => {
  const askOnce = choosing(ask)
  return (visit) =>
    Effect.suspend(() => {
      const { attempt, runtime: run } = visit
      const before = run.journal?.visit.notes.tries.get(work)
      let asked = before?.count ?? 0
      let failed = before?.failed ?? 0
      let tolerated: { readonly cause?: Cause.Cause<unknown> } = {}
      let last: { readonly failure?: unknown } = {}
      const once = Effect.suspend(() => {
        asked++
        run.hooks?.woken(attempt)
        return Effect.scoped(toEffect(askOnce(giving(visit, { pending }))))
      })
      const tolerant = Effect.matchEffect(once, {
        onSuccess: (given) => {
          failed = 0
          tolerated = {}
          return given === pending ? Effect.void : Effect.fail(new Answered(given))
        },
        onFailure: (error) => {
          if (failed++ >= failures) return Effect.fail(error)
          tolerated = { cause: Cause.fail(error) }
          last = { failure: error }
          return Effect.void
        }
      })
      const reported =
        run.hooks === undefined
          ? schedule
          : Schedule.tap(schedule, ({ duration, now }) =>
              Effect.sync(() =>
                run.hooks?.parked({ for: "answer", until: now + Duration.toMillis(duration), ...tolerated }, attempt)
              )
            )
      const repeated =
        run.journal === undefined
          ? Effect.repeat(tolerant, reported)
          : run.journal.visit.notes.repeated(
              reported,
              (until) => ({ for: "answer", until, failed, ...tolerated }),
              tolerant,
              run.journal.waits.longWaits(visit.frame)
            )
      const answered = Effect.flatMap(repeated, (given) =>
        given instanceof Parked ? Effect.succeed(given) : Effect.fail(new PollExhausted({ state, asked, ...last }))
      )
      return Effect.catchIf(
        answered,
        (error) => error instanceof Answered,
        ({ answer }) => Effect.succeed(answer)
      )
    })
}
