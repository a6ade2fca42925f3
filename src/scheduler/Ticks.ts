/**
 * Remembers which of a job's scheduled times (ticks) have already passed, so that setting the system clock back does
 * not run the job twice for the same time.
 */
import type { Timetable } from "./Trigger.ts"

/** A time range in epoch milliseconds, excluding `from` and including `to`. */
interface Interval {
  readonly from: number
  to: number
}

/**
 * If the clock is set back by up to this much, the job does not repeat any runs. After a larger jump, the job does
 * repeat runs, because it would otherwise be idle for too long.
 */
const maxSkipMillis = 3_600_000

export class Ticks {
  private readonly timetable: Timetable
  /**
   * The periods whose ticks have been processed. A new period starts if the clock is set back to before `currentRange`,
   * or by more than `maxSkipMillis`.
   */
  private processedRanges: ReadonlyArray<Interval>
  private currentRange: Interval
  private lastNow: number

  constructor(timetable: Timetable, start: number) {
    this.timetable = timetable
    this.currentRange = { from: start, to: start }
    this.processedRanges = [this.currentRange]
    this.lastNow = start
  }

  /** Records the current time, and returns whether the clock has been set back since the last call. */
  isSetBack(now: number): boolean {
    const isSetBack = now < this.lastNow
    this.lastNow = now
    if (isSetBack && now < this.currentRange.from) this.startRange(now)
    return isSetBack
  }

  /** Returns the first tick after `instant` that has not been processed yet, or `undefined` if there are no more. */
  after(instant: number): number | undefined {
    const tick = this.timetable.after(instant)
    const coveringRange =
      tick === undefined ? undefined : this.processedRanges.find(({ from, to }) => from < tick && tick <= to)
    if (tick === undefined || coveringRange === undefined) return tick
    if (coveringRange.to - tick <= maxSkipMillis) return this.after(coveringRange.to)
    this.processedRanges = this.processedRanges.filter((range) => range !== coveringRange)
    if (coveringRange === this.currentRange) this.startRange(instant)
    return tick
  }

  markProcessed(tick: number): void {
    this.currentRange.to = tick
  }

  private startRange(now: number): void {
    this.currentRange = { from: now, to: now }
    this.processedRanges = [...this.processedRanges, this.currentRange]
  }
}
