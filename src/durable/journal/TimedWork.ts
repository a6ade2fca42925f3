/**
 * Measures how much time work has lost to the journal, so that its timeouts can leave that time out. Otherwise a charge
 * that succeeded immediately would time out while its result is being written, and be refunded and made again.
 *
 * Work nests: a join's timeout contains branches, which contain their own timeouts. Branches wait for the journal side
 * by side, so the outer work loses only as much as its most delayed branch. If it lost every moment in which some write
 * is under way, a long list would never time out.
 */
import { type Clock, Context, Effect, Iterable } from "effect"

interface JournalWait {
  /** What the work had lost when the wait began. */
  readonly baseMillis: number
  readonly elapsedMillis: () => number
  /** A wait in a queue adds up many stalls. This is the length of the current one. */
  readonly stallMillis: () => number
}

export const CurrentTimedWork: Context.Reference<TimedWork | undefined> = Context.Reference<TimedWork | undefined>(
  "sluice/TimedWork",
  { defaultValue: () => undefined }
)

export class TimedWork {
  readonly clock: Clock.Clock
  private readonly outer: TimedWork | undefined
  private readonly inner = new Set<TimedWork>()
  private readonly waits = new Set<JournalWait>()
  /** What had been lost before this work began. An item that takes over a slot is as late as the item that freed it. */
  private readonly inheritedMillis: number
  /** What the next inner work inherits. */
  private nextInheritedMillis: number
  /** Includes `inheritedMillis`, so that it can be compared with the outer work's. */
  private totalMillis: number
  /** Is told of each further loss. */
  onLoss: ((millis: number) => void) | undefined

  constructor(clock: Clock.Clock, outer: TimedWork | undefined) {
    this.clock = clock
    this.outer = outer
    this.inheritedMillis = outer?.nextInheritedMillis ?? 0
    this.nextInheritedMillis = this.inheritedMillis
    this.totalMillis = this.inheritedMillis
  }

  run<A, E, R>(effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> {
    const { outer } = this
    const measured = Effect.provideService(effect, CurrentTimedWork, this)
    if (outer === undefined) return measured
    const registered = Effect.suspend(() => {
      outer.inner.add(this)
      return measured
    })
    return Effect.onExitPrimitive(registered, () => {
      outer.nextInheritedMillis = this.totalMillis
      return void outer.inner.delete(this)
    })
  }

  /** Returns the function that ends the wait. By default, all of the time until then is lost. */
  beginWait(
    elapsedMillis: () => number = startStopwatch(this.clock),
    stallMillis: () => number = elapsedMillis
  ): () => undefined {
    const wait = { baseMillis: this.totalMillis, elapsedMillis, stallMillis }
    this.waits.add(wait)
    return () => (this.waits.delete(wait) ? this.countEnded(wait) : undefined)
  }

  /** Returns a function that declares the time from now until its call as lost, for work that has to be repeated. */
  beginRepeatable(): () => undefined {
    const wait = { baseMillis: this.totalMillis, elapsedMillis: startStopwatch(this.clock) }
    return () => this.countEnded(wait)
  }

  /** The time lost so far, including the waits that are still under way. */
  measureLostMillis(): number {
    for (const work of this.inner) work.measureLostMillis()
    for (const { baseMillis, elapsedMillis } of this.waits) this.raiseTotal(baseMillis + elapsedMillis())
    return this.totalMillis - this.inheritedMillis
  }

  /** How long the longest stall that is still under way has lasted. */
  get stallMillis(): number {
    const own = Iterable.reduce(this.waits, 0, (longest, { stallMillis }) => Math.max(longest, stallMillis()))
    return Iterable.reduce(this.inner, own, (longest, { stallMillis }) => Math.max(longest, stallMillis))
  }

  /** Whether any of the work is doing something other than waiting for the journal. */
  get isWorking(): boolean {
    return this.inner.size === 0 ? this.waits.size === 0 : Iterable.some(this.inner, ({ isWorking }) => isWorking)
  }

  private countEnded({ baseMillis, elapsedMillis }: Omit<JournalWait, "stallMillis">): undefined {
    this.raiseTotal(baseMillis + elapsedMillis())
    this.nextInheritedMillis = this.totalMillis
  }

  private raiseTotal(totalMillis: number): void {
    if (totalMillis <= this.totalMillis) return
    this.onLoss?.(totalMillis - this.totalMillis)
    this.totalMillis = totalMillis
    this.outer?.raiseTotal(totalMillis)
  }
}

const startStopwatch = (clock: Clock.Clock): (() => number) => {
  const startedAt = clock.currentTimeMillisUnsafe()
  return () => clock.currentTimeMillisUnsafe() - startedAt
}

/** Waits for the journal on the engine's behalf, without counting that time toward any timeout around the wait. */
export const offTheClock = <A, E, R>(operation: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
  Effect.withFiber((fiber) => {
    const work = fiber.getRef(CurrentTimedWork)
    if (work === undefined) return operation
    let endWait: (() => undefined) | undefined
    // The wait begins inside the finalizer's reach, because one that never ended would stop the timeouts for good.
    const waiting = Effect.suspend(() => {
      endWait = work.beginWait()
      return operation
    })
    return Effect.onExitPrimitive(waiting, () => endWait?.())
  })
