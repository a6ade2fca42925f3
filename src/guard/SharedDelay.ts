/**
 * Passes the journal's delays on to the calls that queue behind a guard. If a bulkhead's permit is held by a call whose
 * result is being written, the next call is waiting for the journal too, and its timeout must leave that time out.
 */
import { Effect, type Semaphore } from "effect"
import { CurrentTimedWork, TimedWork } from "../durable/journal/TimedWork.ts"

export class SharedDelay {
  /** The work that the queue is waiting for, each with the loss that has been counted so far. */
  private readonly holders = new Map<TimedWork, number>()
  private totalMillis = 0

  /** Runs `effect` as `work`, which holds up the queue meanwhile. */
  hold<A, E, R>(work: TimedWork, effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> {
    const holding = Effect.suspend(() => {
      this.holders.set(work, 0)
      return work.run(effect)
    })
    return Effect.onExitPrimitive(holding, () => {
      this.measureMillis()
      return void this.holders.delete(work)
    })
  }

  /** Runs the Effect that `queue` returns. It counts as queueing until it ends, or calls `leave`. */
  waitIn<A, E, R>(work: TimedWork, queue: (leave: () => void) => Effect.Effect<A, E, R>): Effect.Effect<A, E, R> {
    let leave: (() => undefined) | undefined
    const waiting = Effect.suspend(() => {
      const before = this.measureMillis()
      leave = work.beginWait(() => Math.ceil(this.measureMillis() - before))
      return queue(leave)
    })
    return Effect.onExitPrimitive(waiting, () => leave?.())
  }

  /** If one of ten holders stalls, the queue moves a tenth more slowly. */
  private measureMillis(): number {
    for (const [work, countedMillis] of this.holders) {
      const lostMillis = work.measureLostMillis()
      this.totalMillis += (lostMillis - countedMillis) / this.holders.size
      this.holders.set(work, lostMillis)
    }
    return this.totalMillis
  }
}

const delaysBySemaphore = new WeakMap<Semaphore.Semaphore, SharedDelay>()

/** Runs `effect` with a permit. Only a durable run with a time limit around the wait measures anything. */
export const withTimedPermit = <A, E, R>(
  semaphore: Semaphore.Semaphore,
  effect: Effect.Effect<A, E, R>
): Effect.Effect<A, E, R> =>
  Effect.withFiber((fiber) => {
    const work = fiber.getRef(CurrentTimedWork)
    if (work === undefined) return semaphore.withPermit(effect)
    const delay = delaysBySemaphore.get(semaphore) ?? new SharedDelay()
    delaysBySemaphore.set(semaphore, delay)
    return delay.waitIn(work, (leave) =>
      semaphore.withPermit(
        Effect.flatMap(Effect.sync(leave), () => delay.hold(new TimedWork(work.clock, work), effect))
      )
    )
  })
