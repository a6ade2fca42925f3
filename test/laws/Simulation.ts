/**
 * Virtual time for fibers that also use a real database. Time only advances when no fiber can continue and no query is
 * in flight.
 */
import { AsyncLocalStorage } from "node:async_hooks"
import { setImmediate } from "node:timers/promises"
import { Clock, Context, Duration, Effect, type Exit, Fiber, Logger, Scheduler } from "effect"

/** After this many scheduler turns without time advancing, the fibers are assumed to be in a busy loop. */
const defaultMaxTurns = 200_000

/** A query that takes longer than this in real time is assumed to hang, and is interrupted. */
const maxQueryMillis = 300_000

export class Simulation {
  /** The current virtual time, in seconds. */
  get now(): number {
    return this.millis / 1000
  }

  /** Whether any handlers return Promises. If so, time does not advance until pending Promise callbacks have run. */
  hasPromises = false

  /**
   * A simulated crash starts the next process from inside a run. This snapshot keeps the new process from inheriting
   * that run's async context.
   */
  private readonly outside = AsyncLocalStorage.snapshot()
  private millis = 0
  private readonly tasks: Array<() => void> = []
  private readonly timers = new Set<{ readonly at: number; readonly ring: () => void }>()
  private readonly queries = new Set<Promise<unknown>>()

  private readonly clock: Clock.Clock = {
    currentTimeMillisUnsafe: () => this.millis,
    currentTimeMillis: Effect.sync(() => this.millis),
    currentTimeNanosUnsafe: () => this.nanos,
    currentTimeNanos: Effect.sync(() => this.nanos),
    monotonicTimeNanosUnsafe: () => this.nanos,
    monotonicTimeNanos: Effect.sync(() => this.nanos),
    sleep: (duration) =>
      Effect.callback((resume) => {
        const timer = { at: this.millis + Math.ceil(Duration.toMillis(duration)), ring: () => resume(Effect.void) }
        this.timers.add(timer)
        return Effect.sync(() => this.timers.delete(timer))
      })
  }

  private get nanos(): bigint {
    return BigInt(this.millis) * 1_000_000n
  }

  /** Starts a fiber. Once `isAlive` returns false, the fiber and its children run no more code, not even finalizers. */
  fork<A, E>(effect: Effect.Effect<A, E>, isAlive = () => true): Fiber.Fiber<A, E> {
    const scheduler: Scheduler.Scheduler = {
      executionMode: "async",
      shouldYield: () => !isAlive(),
      makeDispatcher: () => ({
        scheduleTask: (task) => void this.tasks.push(() => isAlive() && task()),
        flush: () => {}
      })
    }
    const context = Context.make(Clock.Clock, this.clock).pipe(
      Context.add(Scheduler.Scheduler, scheduler),
      Context.add(Logger.CurrentLoggers, new Set())
    )
    return this.outside(() => Effect.runForkWith(context)(effect))
  }

  /**
   * Executes a query without advancing virtual time. Like a query that a server has received, it completes even if its
   * caller dies.
   */
  query<A, E>(effect: Effect.Effect<A, E>): Effect.Effect<A, E> {
    return Effect.suspend(() => {
      const fiber = Effect.runFork(Effect.provideService(effect, Clock.Clock, this.clock))
      const exit = fiber.pollUnsafe()
      if (exit !== undefined) return Effect.andThen(Effect.yieldNow, exit)
      const limit = setTimeout(() => fiber.interruptUnsafe(), maxQueryMillis)
      const ended: Promise<unknown> = new Promise((resolve) => fiber.addObserver(resolve)).then(() => {
        clearTimeout(limit)
        this.queries.delete(ended)
      })
      this.queries.add(ended)
      return Effect.flatten(Fiber.await(fiber))
    })
  }

  sleepUntil(seconds: number): Effect.Effect<void> {
    return Effect.suspend(() => (seconds > this.now ? Effect.sleep((seconds - this.now) * 1000) : Effect.void))
  }

  private async continuesAfterPromises(fiber: Fiber.Fiber<unknown, unknown>): Promise<boolean> {
    await setImmediate()
    return this.tasks.length > 0 || this.queries.size > 0 || fiber.pollUnsafe() !== undefined
  }

  /**
   * Advances time until the Effect ends. Returns `undefined` if the fibers are in a busy loop, or are all waiting with
   * no timer pending.
   */
  async run<A, E>(effect: Effect.Effect<A, E>, maxTurns = defaultMaxTurns): Promise<Exit.Exit<A, E> | undefined> {
    const fiber = this.fork(effect)
    for (let turns = 0; fiber.pollUnsafe() === undefined && turns < maxTurns; turns++) {
      if (this.tasks.length > 0) for (const task of this.tasks.splice(0)) task()
      else if (this.queries.size > 0) await Promise.race(this.queries)
      else if (this.hasPromises && (await this.continuesAfterPromises(fiber))) continue
      else {
        const [next] = [...this.timers].sort((one, other) => one.at - other.at)
        if (next === undefined || next.at === Number.POSITIVE_INFINITY) break
        if (next.at > this.millis) turns = 0
        this.millis = Math.max(this.millis, next.at)
        this.timers.delete(next)
        next.ring()
      }
    }
    await Promise.all([...this.queries, setImmediate()])
    return fiber.pollUnsafe()
  }
}
