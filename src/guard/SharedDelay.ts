/**
 * Passes the journal's delays on to the calls that queue behind a guard. If a bulkhead's permit is held by a call whose
 * result is being written, the next call is waiting for the journal too, and its timeout must leave that time out.
 */

import { Clock, Effect, type Semaphore } from "effect"
import { EarlierProgress } from "../core/graph/guardProtocol.ts"
import { CurrentTimedWork, TimedWork } from "../durable/journal/TimedWork.ts"
import { WithinRun } from "../durable/journal/WithinRun.ts"

/**
 * A measurement visits every holder, and every call asks for several. So we reuse it for a millisecond per this many
 * holders. Otherwise a call would cost more the more permits there are, and nested queues would multiply that cost.
 */
const holdersPerMilli = 100

/** The queues that are being measured, outermost first. A holder of each waits in the next. */
const measuring: Array<SharedDelay> = []

export class SharedDelay {
  /** The work that the queue is waiting for, each with the loss that has been counted so far. */
  private readonly holders = new Map<TimedWork, number>()
  /** The functions that end the waits in the queue. */
  private readonly waits = new Set<() => undefined>()
  private readonly measured = { totalMillis: 0, stallMillis: 0 }
  /** Set while a holder is being measured. It may contain a call that waits in this same queue. */
  private current: { waitsHere: boolean } | undefined
  private measuredAt = Number.NEGATIVE_INFINITY
  /** Whether this queue and another have waited for each other. A reused measurement would hide which holders do. */
  private isInCycle = false

  /** Runs `effect` as `work`, which holds up the queue meanwhile. */
  hold<A, E, R>(work: TimedWork, effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> {
    const holding = Effect.suspend(() => {
      this.holders.set(work, 0)
      return work.run(effect)
    })
    return Effect.onExitPrimitive(holding, () => {
      if (this.waits.size > 0) {
        this.measure(work.clock)
        // If the measurement was reused, this is the last chance to count the holder's latest loss.
        const newMillis = work.measureLostMillis() - (this.holders.get(work) ?? 0)
        this.measured.totalMillis += newMillis / Math.max(this.holders.size, 1)
      }
      return void this.holders.delete(work)
    })
  }

  /** Runs the Effect that `queue` returns. It counts as queueing until it ends, or calls `leave`. */
  waitIn<A, E, R>(work: TimedWork, queue: (leave: () => void) => Effect.Effect<A, E, R>): Effect.Effect<A, E, R> {
    let leave: (() => undefined) | undefined
    const waiting = Effect.suspend(() => {
      const before = this.measure(work.clock).totalMillis
      const elapsedMillis = (): number => Math.ceil(this.measure(work.clock).totalMillis - before)
      const endWait = work.beginWait(elapsedMillis, () => Math.min(elapsedMillis(), this.measured.stallMillis))
      this.waits.add(endWait)
      leave = () => (this.waits.delete(endWait) ? endWait() : undefined)
      return queue(leave)
    })
    return Effect.onExitPrimitive(waiting, () => leave?.())
  }

  /** If one of ten holders stalls, the queue moves a tenth more slowly. */
  private measure(clock: Clock.Clock): SharedDelay["measured"] {
    if (this.current !== undefined) {
      this.current.waitsHere = true
      if (measuring.at(-1) !== this) for (const queue of measuring) queue.isInCycle = true
      return this.measured
    }
    const ageMillis = Math.abs(clock.currentTimeMillisUnsafe() - this.measuredAt)
    if (ageMillis < this.holders.size / holdersPerMilli && !this.isInCycle) return this.measured
    measuring.push(this)
    let [count, newMillis, longestMillis] = [0, 0, 0]
    for (const [work, countedMillis] of this.holders) {
      this.current = { waitsHere: false }
      const [lostMillis, { stallMillis }] = [work.measureLostMillis(), work]
      this.holders.set(work, lostMillis)
      // Such a holder has its loss from this queue, so counting it again would feed the delay back into itself.
      if (this.current.waitsHere) continue
      count++
      newMillis += lostMillis - countedMillis
      longestMillis = Math.max(longestMillis, stallMillis)
    }
    measuring.pop()
    this.current = undefined
    this.measuredAt = clock.currentTimeMillisUnsafe()
    this.measured.totalMillis += newMillis / Math.max(count, 1)
    this.measured.stallMillis = longestMillis
    return this.measured
  }
}

const delaysBySemaphore = new WeakMap<Semaphore.Semaphore, SharedDelay>()

/** Runs `effect` with a permit. A durable call without a time limit is measured too, because it holds others up. */
export const withTimedPermit = <A, E, R>(
  semaphore: Semaphore.Semaphore,
  effect: Effect.Effect<A, E, R>
): Effect.Effect<A, E, R> =>
  Effect.withFiber((fiber) => {
    if (fiber.getRef(WithinRun) === undefined) return semaphore.withPermit(effect)
    // A stored result makes no call, and could time out in the queue.
    if (fiber.getRef(EarlierProgress)() === "stored") return effect
    const work = fiber.getRef(CurrentTimedWork)
    const delay = delaysBySemaphore.get(semaphore) ?? new SharedDelay()
    delaysBySemaphore.set(semaphore, delay)
    const holding = Effect.suspend(() => delay.hold(new TimedWork(fiber.getRef(Clock.Clock), work), effect))
    if (work === undefined) return semaphore.withPermit(holding)
    return delay.waitIn(work, (leave) => semaphore.withPermit(Effect.andThen(Effect.sync(leave), holding)))
  })
