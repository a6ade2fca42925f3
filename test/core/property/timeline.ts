/** The reference interpreter's virtual time: what is due when, and the calls of user functions. */
import type { Undo, Work } from "./model.ts"
import { isUnordered, show, showEvent, Trace } from "./observation.ts"
import { died, type Ended, failed, interrupted, isCutOff, pastHandler, type Result, within } from "./result.ts"

/** A resource in a scope: who acquired it, and how long its release takes. */
export interface Acquired {
  readonly who: string
  readonly delay: number
}

/** A call of a user function. */
export interface Call {
  /** The function's name, with its attempt or call number. */
  readonly who: string
  readonly work: Work
  readonly given: unknown
  /** The scope that holds the function's resources. */
  readonly acquired: Array<Acquired>
  readonly succeed: () => Result
}

/** Simulates work that begins at `start` and is interrupted at `limit`. */
export type Run = (start: number, limit: number) => Ended

export class Timeline {
  readonly trace = new Trace()
  readonly events: Array<string> = []
  /** How many events have been emitted, including those in `trace`. */
  told = 0
  /** Whether something depends on the order of unrelated events at one instant. */
  ambiguous = false
  private readonly dueTimes = new Set<number>()
  private readonly calls = new Map<string, number>()
  private readonly isWatched: boolean

  constructor(isWatched: boolean) {
    this.isWatched = isWatched
  }

  /** Emits an event, if anything observes the run. */
  tell(time: number, tag: string, state: string, fields: object): void {
    if (!this.isWatched) return
    this.told++
    const text = showEvent(tag, state, fields)
    if (isUnordered(tag)) this.trace.add(time, text)
    else this.events.push(`${time} ${text}`)
  }

  /** Records that something is due at `time`. Two things due at the same time make the scenario ambiguous. */
  due(now: number, time: number): number {
    if (time > now && time < Number.POSITIVE_INFINITY) {
      if (this.dueTimes.has(time)) this.ambiguous = true
      this.dueTimes.add(time)
    }
    return time
  }

  /** Removes a time that was recorded with `due`. */
  cancel(time: number): void {
    this.dueTimes.delete(time)
  }

  /** Counts a call of a function, and returns its number, starting at 1. */
  nextCall(who: string): number {
    const nth = (this.calls.get(who) ?? 0) + 1
    this.calls.set(who, nth)
    return nth
  }

  begin(time: number, who: string, given: unknown): void {
    this.trace.add(time, `${who} begins with ${show(given)}`)
  }

  /** Runs one finalizer. */
  release(who: string, start: number, delay: number): number {
    return this.due(start, this.recordRelease(who, start, delay))
  }

  /** Like `release`, for a finalizer whose end time is already recorded with `due`. */
  recordRelease(who: string, start: number, delay: number): number {
    const end = start + delay
    this.trace.add(start, `${who} is being released`)
    this.trace.add(end, `${who} is released`)
    return end
  }

  /** Runs the finalizers of a scope. */
  close(acquired: Array<Acquired>, start: number): number {
    return acquired
      .splice(0)
      .reverse()
      .reduce((time, { delay, who }) => this.release(who, time, delay), start)
  }

  call({ acquired, given, succeed, who, work }: Call, start: number, limit: number): Ended {
    this.begin(start, who, given)
    const { release } = work
    if (release?.how === "scope") acquired.push({ who, delay: release.delay })
    const ends = this.due(start, endOf(work, start))
    const at = Math.min(ends, limit)
    const result = ends > limit ? interrupted : resultOf(work, who, succeed)
    return within(limit, { at: release?.how === "ensuring" ? this.release(who, at, release.delay) : at, result })
  }

  /** Interrupts `run` after `duration`, and then continues with `timedOut`. */
  timeout(duration: number, run: Run, timedOut: Run): Run {
    return (start, limit) => {
      const up = this.due(start, start + duration)
      const { at, result } = run(start, Math.min(up, limit))
      if (at < up) this.cancel(up)
      if (!isCutOff(result)) return { at, result }
      // Work that a timeout interrupts no longer reports its defects.
      return up < limit && at <= limit ? timedOut(at, limit) : { at, result: interrupted }
    }
  }

  /** Retries `run` after each failure, waiting `spacing` first. Calls `again` before each retry. */
  retry(
    times: number,
    spacing: number | (() => number),
    run: Run,
    again: (at: number, failed: Ended) => void,
    beforeWait: (failed: Ended, limit: number) => Ended = (failed) => failed
  ): Run {
    return (start, limit) => {
      let ended = pastHandler(run(start, limit))
      for (let i = 0; i < times && ended.result._tag === "failed"; i++) {
        const { at, result } = beforeWait(ended, limit)
        if (result !== ended.result) return { at, result }
        const next = this.due(at, at + (typeof spacing === "number" ? spacing : spacing()))
        if (next > limit) return { at: limit, result: interrupted }
        again(next, ended)
        ended = pastHandler(run(next, limit))
      }
      return ended
    }
  }

  /** Simulates a compensation with its retries, applying its timeout to each attempt. */
  undo({ retries, timeout }: Undo, state: string, once: (acquired: Array<Acquired>) => Run): Run {
    return (start, limit) => {
      const acquired: Array<Acquired> = []
      const bounded =
        timeout === undefined
          ? once(acquired)
          : this.timeout(timeout, once(acquired), (at) => ({
              at,
              result: failed({ _tag: "CompensationTimeout", state, duration: timeout })
            }))
      const { at, result } = this.retry(retries, 0, bounded, () => {})(start, limit)
      return within(limit, { at: this.close(acquired, at), result })
    }
  }
}

/** When an attempt that starts at `now` ends, not counting its finalizers. */
export const endOf = ({ delay, end }: Work, now: number): number =>
  end === "hang" ? Number.POSITIVE_INFINITY : now + (delay === "yield" ? 0 : delay)

/** The result of an attempt that is not interrupted from outside. */
export const resultOf = ({ end }: Work, who: string, succeed: () => Result): Result => {
  switch (end) {
    case "succeed":
      return succeed()
    case "die":
      return died(who)
    case "interrupt":
      return { _tag: "interrupted", by: "itself" }
    case "hang":
      return interrupted
    default:
      return failed({ _tag: end, site: who })
  }
}
