/**
 * Runs an Effect synchronously with its own scheduler and clock, so that a test can inject an interruption or a timer
 * after any single fiber operation.
 */
import { Clock, Duration, Effect, type Exit, type Fiber, Scheduler } from "effect"

/**
 * The event to inject, and the operation after which it happens. Operations are counted across all fibers of the run.
 */
export interface Moment {
  readonly operation: number
  /** The run is interrupted from another fiber, or interrupts itself, or the next pending sleep ends. */
  readonly what: "interrupted" | "interrupts itself" | "time is up"
  /**
   * The number of operations after which a fiber yields. With 1 or 2, no fiber ever finishes, because it is asked to
   * yield again as soon as it resumes.
   */
  readonly budget: number
}

/** The result of `runWithEvent`. */
export interface Played<A, E> {
  readonly exit: Exit.Exit<A, E>
  /** Whether the run had enough operations for the event to be injected. */
  readonly happened: boolean
}

/** In milliseconds. Only timeouts that are not meant to fire last this long. */
const hour = 3_600_000

interface Sleep {
  readonly end: number
  readonly wake: () => void
}

/** A clock whose sleeps end only when `wakeNext` is called, earliest first. */
class HeldClock implements Clock.Clock {
  private readonly sleeps = new Set<Sleep>()
  private now = 0

  currentTimeMillisUnsafe = () => this.now
  currentTimeMillis = Effect.sync(this.currentTimeMillisUnsafe)
  currentTimeNanosUnsafe = () => BigInt(this.now) * 1_000_000n
  currentTimeNanos = Effect.sync(this.currentTimeNanosUnsafe)
  monotonicTimeNanosUnsafe = this.currentTimeNanosUnsafe
  monotonicTimeNanos = this.currentTimeNanos

  sleep(duration: Duration.Duration): Effect.Effect<void> {
    return Effect.callback((resume) => {
      const sleep = { end: this.now + Duration.toMillis(duration), wake: () => resume(Effect.void) }
      this.sleeps.add(sleep)
      return Effect.sync(() => void this.sleeps.delete(sleep))
    })
  }

  /** Ends the earliest sleep if it is due in less than `within` milliseconds. Returns whether a sleep was ended. */
  wakeNext(within = Number.POSITIVE_INFINITY): boolean {
    const [next] = [...this.sleeps].sort((a, b) => a.end - b.end)
    if (next === undefined || next.end >= this.now + within) return false
    this.sleeps.delete(next)
    this.now = Math.max(this.now, next.end)
    next.wake()
    return true
  }
}

/** A scheduler that runs tasks only on demand, and counts fiber operations. */
class CountingScheduler implements Scheduler.Scheduler {
  readonly executionMode = "async"
  private readonly tasks: Array<() => void> = []
  private readonly budget: number
  /** Called after each operation. Returns whether the fiber must yield. */
  private readonly counted: () => boolean

  constructor(budget: number, counted: () => boolean) {
    this.budget = budget
    this.counted = counted
  }

  shouldYield(fiber: Fiber.Fiber<unknown, unknown>): boolean {
    return this.counted() || fiber.currentOpCount >= this.budget
  }

  makeDispatcher(): Scheduler.SchedulerDispatcher {
    return { scheduleTask: (task) => void this.tasks.push(task), flush: () => {} }
  }

  /** Runs the next task, and returns whether there was one. */
  goOn(): boolean {
    const task = this.tasks.shift()
    task?.()
    return task !== undefined
  }
}

/**
 * Runs an Effect and injects the given event. Once nothing can make progress and `isParked` returns true, the Effect is
 * interrupted.
 */
export const runWithEvent = <A, E>(
  effect: Effect.Effect<A, E>,
  { budget, operation, what }: Moment,
  isParked: () => boolean
): Played<A, E> => {
  const clock = new HeldClock()
  let operations = 0
  let isDue = false
  let isStopped = false
  const happen = () => {
    isDue = false
    if (what === "time is up") clock.wakeNext()
    else fiber.interruptUnsafe()
  }
  const scheduler = new CountingScheduler(budget, () => {
    if (!hasBegun || ++operations !== operation) return false
    if (what === "interrupts itself") happen()
    else isDue = true
    return isDue
  })
  let hasBegun = false
  const begun = Effect.suspend(() => {
    hasBegun = true
    return effect
  })
  // Yielding first ensures that `fiber` is assigned before the Effect starts.
  const fiber = Effect.runFork(
    Effect.andThen(Effect.yieldNow, begun).pipe(
      Effect.provideService(Clock.Clock, clock),
      Effect.provideService(Scheduler.Scheduler, scheduler)
    ),
    { scheduler }
  )
  const goOn = () => {
    if (isDue) happen()
    // Work started by a guard may still continue after the run has reached its final waiting point.
    if (scheduler.goOn() || clock.wakeNext(hour)) return true
    if (isStopped || !isParked()) return clock.wakeNext()
    isStopped = true
    fiber.interruptUnsafe()
    return true
  }
  for (let turns = 0; fiber.pollUnsafe() === undefined; turns++) {
    if (turns > 100_000 || !goOn())
      throw new Error(`comes to no end: ${what} after operation ${operation} of ${budget}`)
  }
  // Drains the tasks that outlive the run.
  while (scheduler.goOn()) {}
  return { exit: fiber.pollUnsafe()!, happened: operations >= operation }
}
