/**
 * Signals and times that a state hears during its work. A function handles each of them. If the function returns a transition, the state
 * ends, and its work is undone. Otherwise, the work continues undisturbed.
 */
import { Cause, type Clock, DateTime, Effect, Exit, Latch, Option } from "effect"
import type { LimitInput } from "../../base/numbersAndTimes.ts"
import type { AnyEffect, PerRun, WaitLimit } from "../../graph/Spec.ts"
import { makeStore, mirrored } from "../../graph/Store.ts"
import { beside, StayResult, signalled, timed } from "../contexts.ts"
import type { Visit } from "../model.ts"
import type { Around } from "../policies.ts"
import { valueFor } from "../result.ts"
import { type HeardNotes, Parked } from "../run/checkpoint.ts"
import type { Frame } from "../run/frame.ts"
import { keyOfSignal, keyOfTime } from "../run/idempotencyKeys.ts"
import type { Received } from "../run/mailbox.ts"
import { checkLimit, firstDeadlineIn, instantOf, noteFirstDeadline, sleepUntil } from "../time.ts"
import { answer, nextCall } from "./waiting.ts"

/** A time that a state hears, and the function for it. */
export interface HeardTime extends Pick<WaitLimit, "since"> {
  /** Name of the time in the notes of a visit. */
  readonly name: string
  /** Name of the time in events. */
  readonly shown: string
  readonly until: PerRun<LimitInput>
  readonly perform: Around
}

/** Signals and times that a state hears. */
export interface Heard {
  /** Functions by signal. */
  readonly signals: ReadonlyMap<string, Around>
  readonly times: ReadonlyArray<HeardTime>
}

/** Surrounds the work of a state with the signals and times that the state hears. */
export const listening =
  (work: Around, heard: Heard): Around =>
  (visit) =>
    Effect.clockWith((clock) => new Listener(work, heard, visit, clock).hear())

/** Time that a visit hears. It has its next instant, in milliseconds since the epoch, and the number of calls of its function. */
interface Alarm {
  readonly time: HeardTime
  at: number
  calls: number
}

/** Signal or time that has come. */
type Happening = { readonly signal: Received } | { readonly alarm: Alarm }

/** Result of the work, or of a function that has ended it. */
interface Ended {
  readonly exit: Exit.Exit<unknown, unknown>
  readonly byFunction: boolean
}

/** Visit of a state that hears signals or times. */
class Listener {
  private readonly work: Around
  private readonly heard: Heard
  private readonly visit: Visit
  private readonly clock: Clock.Clock
  private readonly names: ReadonlySet<string>
  /** Start of the work, past or future, in milliseconds since the epoch. */
  private readonly since: number
  private readonly alarms: ReadonlyArray<Alarm>
  /** Whether a function is running. The result of the work waits until the function has returned. */
  private isBusy = false
  private readonly calm = Latch.makeUnsafe(true)
  /** Whether the work has ended. Signals and times are then ignored. */
  private isOver = false

  constructor(work: Around, heard: Heard, visit: Visit, clock: Clock.Clock) {
    const { journal, signals } = visit.runtime
    this.work = work
    this.heard = heard
    this.visit = visit
    this.clock = clock
    this.names = new Set(heard.signals.keys())
    this.since = journal?.visit.begins ?? signals.beginsAt ?? clock.currentTimeMillisUnsafe()
    this.alarms = heard.times.map((time) => this.alarmOf(time))
  }

  hear(): AnyEffect {
    const { runtime: run } = this.visit
    // Signals and times that have come already are handled before the work. For example, a cancelled order is not charged first.
    const heard = Effect.flatMap(this.answerPresent(), (chosen) => {
      // The work does not start again, but an earlier process may have started it. Its completed steps are undone.
      if (!(chosen instanceof StayResult)) return this.discard(run.frame(this.visit.frame), Exit.succeed(chosen))
      // The run was woken only for a signal or a time. It waits again until its work starts.
      return run.journal?.visit.notes.isPostponed
        ? Effect.succeed(this.parked(new Parked({ for: "time", isWoken: true })))
        : this.hearWhileAtWork()
    })
    return Effect.map(heard, (result) => {
      run.signals.beginsAt = undefined
      // The next state has deadlines of its own.
      run.signals.mailbox.endAnswering()
      return result
    })
  }

  private hearWhileAtWork(): AnyEffect {
    const { runtime: run } = this.visit
    const frame = run.frame(this.visit.frame)
    const worked = Effect.flatMap(Effect.exit(this.begin(this.visit.within(frame))), (exit) =>
      Effect.map(this.whenCalm, (): Ended => {
        this.isOver = true
        return { exit, byFunction: false }
      })
    )
    const listened = Effect.map(Effect.exit(this.listen()), (exit): Ended => ({ exit, byFunction: true }))
    return Effect.flatMap(Effect.raceFirst(worked, listened), ({ byFunction, exit }) => {
      if (byFunction) return this.discard(frame, exit)
      return Exit.isSuccess(exit) && exit.value instanceof Parked ? Effect.succeed(this.parked(exit.value)) : exit
    })
  }

  /** Undoes the work that a function has ended, and returns the result of that function. */
  private discard(frame: Frame, chosen: Exit.Exit<unknown, unknown>): AnyEffect {
    const cause = Exit.isSuccess(chosen) ? Cause.interrupt() : chosen.cause
    const undone = this.visit.runtime.discard(frame, cause)
    if (undone === undefined) return chosen
    // A failure stays a failure, whatever happens while the work is undone.
    return Exit.isFailure(chosen) ? Effect.onExitPrimitive(chosen, () => undone) : Effect.andThen(undone, chosen)
  }

  /** Starts the work. If a transition takes effect later, the work waits until then. */
  private begin(visit: Visit): AnyEffect {
    const { runtime: run } = visit
    const { beginsAt } = run.signals
    if (beginsAt === undefined) return this.work(visit)
    run.hooks?.parked({ for: "transition", until: beginsAt })
    return Effect.flatMap(sleepUntil(DateTime.makeUnsafe(beginsAt)), () => {
      run.signals.beginsAt = undefined
      run.hooks?.woken()
      return this.work(visit)
    })
  }

  /** Waits until no function is running. */
  private get whenCalm(): Effect.Effect<void> {
    return Effect.suspend(() => (this.isBusy ? Effect.andThen(this.calm.await, this.whenCalm) : Effect.void))
  }

  /** Calls the functions for signals and times as they come, until one function ends the state. */
  private listen(): AnyEffect {
    return Effect.suspend(() => {
      if (this.isOver) return Effect.never
      const happening = this.next(this.visit.runtime.signals.mailbox.isAnswering)
      if (happening === undefined) return Effect.flatMap(this.arrival, () => this.listen())
      this.isBusy = true
      this.calm.closeUnsafe()
      return Effect.flatMap(this.call(happening), (chosen) => {
        if (!(chosen instanceof StayResult)) return Effect.succeed(chosen)
        this.isBusy = false
        this.calm.openUnsafe()
        return this.listen()
      })
    })
  }

  /**
   * Calls the functions for the signals and times that have come already. Returns the transition of the function that ends the state, or a
   * refusal.
   */
  private answerPresent(): AnyEffect {
    return Effect.suspend(() => {
      // A signal that the work waits for still counts after a deadline.
      const { node, runtime: run } = this.visit
      const isAwaited = run.journal?.visit.notes.isPostponed !== true && run.signals.mailbox.has(node.waitsFor)
      const happening = this.next(isAwaited)
      if (happening === undefined) return Effect.succeed(new StayResult(undefined))
      return Effect.flatMap(this.call(happening), (chosen) =>
        chosen instanceof StayResult ? this.answerPresent() : Effect.succeed(chosen)
      )
    })
  }

  /** Returns the first signal or time that has come. No time counts while the work handles a signal that it waits for. */
  private next(isAnswering: boolean): Happening | undefined {
    const signal = this.visit.runtime.signals.take(this.names, this.visit.frame)
    if (signal !== undefined) return { signal }
    const now = this.clock.currentTimeMillisUnsafe()
    const { end } = this
    const alarm = end > now || isAnswering ? undefined : this.alarms.find(({ at }) => at === end)
    return alarm && { alarm }
  }

  /** Instant of the next time, in milliseconds since the epoch. */
  private get end(): number {
    return Math.min(...this.alarms.map(({ at }) => at))
  }

  private get arrival(): Effect.Effect<void> {
    const { end, names, visit } = this
    const { mailbox } = visit.runtime.signals
    const comes = Number.isFinite(end) ? sleepUntil(DateTime.makeUnsafe(end)) : Effect.never
    const time = mailbox.isAnswering ? mailbox.whenAnswered : comes
    return names.size === 0 ? time : Effect.raceFirst(mailbox.await(names), time)
  }

  /** Calls the function for a signal or a time, and reports the call to observers. */
  private call(happening: Happening): AnyEffect {
    const { hooks } = this.visit.runtime
    if (hooks === undefined) return this.perform(happening)
    const what = "alarm" in happening ? { after: happening.alarm.time.shown } : { signal: happening.signal.name }
    return Effect.onExitPrimitive(this.perform(happening), (exit) => {
      if (Exit.isSuccess(exit)) hooks.heard(what, exit.value instanceof StayResult)
      else if (!Cause.hasInterruptsOnly(exit.cause)) hooks.heard(what, false)
      return undefined
    })
  }

  /** Calls the function for a signal or a time. Returns its transition. A refusal is returned as soon as it is written. */
  private perform(happening: Happening): AnyEffect {
    const { visit } = this
    const { runtime: run } = visit
    const { journal, machine, seq } = run
    const { origin } = run.keys
    // The work may be repeated, and then changes the store again. The changes of this function are written at once, without the changes of
    // the work.
    const kept = journal?.cells.kept
    const store = kept === undefined ? run.store : mirrored(run.store, makeStore(machine.graph.cells, kept))
    if ("alarm" in happening) {
      const { alarm } = happening
      const key = keyOfTime(origin, seq, alarm.time.name, alarm.calls)
      return Effect.flatMap(Effect.scoped(alarm.time.perform(timed(beside(visit, { key, store })))), (chosen) => {
        if (!(chosen instanceof StayResult)) return Effect.succeed(chosen)
        alarm.at = nextCall(chosen, visit, this.clock)
        alarm.calls++
        if (alarm.time.since === "first")
          noteFirstDeadline(run.signals.firstDeadlines, this.nameOf(alarm.time), alarm.at)
        return this.written(chosen, kept)
      })
    }
    const { signal } = happening
    const isAnswered = machine.answered.has(signal.name)
    const asked = signalled(
      beside(visit, { key: keyOfSignal(origin, signal.number), store }),
      signal.payload,
      isAnswered
    )
    return Effect.flatMap(Effect.scoped(this.heard.signals.get(signal.name)!(asked)), (chosen) => {
      if (!(chosen instanceof StayResult)) return Effect.succeed(isAnswered ? answer(visit, signal, chosen) : chosen)
      const reply = isAnswered ? Option.some(chosen.reply) : Option.none()
      return Effect.map(this.written(chosen, kept, { signal, reply }), (chosen) => {
        run.signals.settle(signal)
        signal.answer?.(reply)
        return chosen
      })
    })
  }

  private written(
    refusal: StayResult,
    kept: ReadonlyMap<string, unknown> | undefined,
    answered?: { readonly signal: Received; readonly reply: Option.Option<unknown> }
  ): AnyEffect {
    const { journal } = this.visit.runtime
    if (journal === undefined || kept === undefined) return Effect.succeed(refusal)
    this.note()
    return Effect.as(journal.heard(kept, answered), refusal)
  }

  private alarmOf(time: HeardTime): Alarm {
    const { runtime: run } = this.visit
    const { name, since, until } = time
    const known = run.journal?.visit.notes.heard?.times[name]
    const first = since === "first" ? firstDeadlineIn(run.signals.firstDeadlines, this.nameOf(time)) : undefined
    const end =
      known === undefined
        ? (first ?? instantOf(checkLimit("the deadline", valueFor<LimitInput>(this.visit, until), run), this.since))
        : (known.at ?? Number.POSITIVE_INFINITY)
    // If the last process died, the visit has its notes, but the run may have no such deadline yet.
    if (since === "first") noteFirstDeadline(run.signals.firstDeadlines, this.nameOf(time), end)
    return { time, at: end, calls: known?.calls ?? 0 }
  }

  /** Name under which the run stores a time that counts from the first visit of the state. */
  private nameOf({ name }: HeardTime): string {
    return `${this.visit.node.name}/after/${name}`
  }

  /** Writes the times to the notes of the visit, so that another process knows them, too. */
  private note(): void {
    const { alarms, since } = this
    const times = alarms.map(({ at, calls, time }) => [time.name, { at: Number.isFinite(at) ? at : null, calls }])
    if (alarms.length > 0)
      this.visit.runtime.journal!.visit.notes.heard = { since, times: Object.fromEntries(times) } satisfies HeardNotes
  }

  /** Adds the signals that the state hears to a wait in the journal. */
  private parked({ park }: Parked): Parked {
    this.note()
    return new Parked({ ...park, signals: [...(park.signals ?? []), ...this.names] })
  }
}
