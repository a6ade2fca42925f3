/**
 * Distinguishes the clock that a program has made, such as a faster one in a test, from a system clock that is wrong. A wrong system clock
 * is still as fast as the clock of the machine.
 */
import type { Clock } from "effect"
import { isTestClock } from "../../../core/engine/time.ts"

/** Largest drift between two clocks of the same speed, in milliseconds. */
const mostDrift = 1000

export class ClockCheck {
  private readonly difference: number
  private isOwn: boolean

  constructor(clock: Clock.Clock) {
    this.difference = differenceOf(clock)
    this.isOwn = isTestClock(clock)
  }

  /** Whether a clock is independent of the system clock. Waits on such a clock do not depend on the time of the server. */
  has(clock: Clock.Clock): boolean {
    this.isOwn ||= isTestClock(clock) || Math.abs(differenceOf(clock) - this.difference) > mostDrift
    return this.isOwn
  }
}

const differenceOf = (clock: Clock.Clock): number => clock.currentTimeMillisUnsafe() - Date.now()
