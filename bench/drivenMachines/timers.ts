/**
 * Replaces `setTimeout`, `clearTimeout` and `Date.now`, so that every library does the same work however busy the
 * computer is. Unlike a `TestClock`, this leaves Effect's and XState's own clocks in use, as they are in production.
 */
import { setImmediate } from "node:timers/promises"

interface Timer {
  readonly at: number
  readonly callback: () => void
}

const timersByTime = new Map<number, Set<Timer>>()
let now = Date.now()

export const installTimers = (): void => {
  Date.now = () => now
  Object.assign(globalThis, {
    setTimeout: (callback: () => void, millis = 0): Timer => {
      const timer = { at: now + Math.max(1, Math.ceil(millis)), callback }
      timersByTime.set(timer.at, (timersByTime.get(timer.at) ?? new Set<Timer>()).add(timer))
      return timer
    },
    clearTimeout: (timer: Timer | undefined): void => void (timer && timersByTime.get(timer.at)?.delete(timer))
  })
}

const letFibersRun = async (): Promise<void> => {
  for (let turn = 0; turn < 4; turn++) await setImmediate()
}

export const advanceTime = async (millis: number): Promise<void> => {
  const end = now + millis
  await letFibersRun()
  while (Math.min(...timersByTime.keys()) <= end) {
    now = Math.min(...timersByTime.keys())
    for (const { callback } of timersByTime.get(now)!) callback()
    timersByTime.delete(now)
    await letFibersRun()
  }
  now = end
}
