/**
 * Sleeps in the background until the first of some deadlines. Effect's own clock would only call `setTimeout`, so we do
 * that ourselves, and save a fiber.
 */
import { type Clock, Effect, Exit, Fiber } from "effect"
import { type Deadline, SleepStage, sleepUntilFirst } from "./deadlines.ts"
import { isDefaultClock } from "./time.ts"

interface AlarmOwner<D> {
  /** `first` is `undefined` if the clock has failed. */
  onAlarm(first: D | undefined): void
}

export class Alarm<D extends Deadline> extends SleepStage<D> {
  private readonly owner: AlarmOwner<D>
  private timer: ReturnType<typeof setTimeout> | undefined = undefined
  private stopSleeper: (() => void) | undefined = undefined
  failure: Exit.Exit<unknown> | undefined = undefined

  constructor(deadlines: ReadonlyArray<D>, clock: Clock.Clock, owner: AlarmOwner<D>) {
    super(deadlines, clock)
    this.owner = owner
  }

  /** Call this in the fiber that waits. */
  start(): void {
    if (isDefaultClock(this.clock)) this.sleepOneStage()
    else this.sleepInFiber()
  }

  cancel(): void {
    if (this.timer !== undefined) clearTimeout(this.timer)
    this.stopSleeper?.()
  }

  private sleepOneStage(): void {
    if (this.millis > 0) this.timer = setTimeout(this.onTimeout.bind(this), this.millis)
    else this.owner.onAlarm(this.first)
  }

  private onTimeout(): void {
    this.timer = undefined
    this.end()
    this.begin()
    this.sleepOneStage()
  }

  private sleepInFiber(): void {
    const { context, id } = Fiber.getCurrent()!
    const sleeper = Effect.runForkWith(context)(sleepUntilFirst(this.deadlines, this.clock))
    const stopObserving = sleeper.addObserver((exit) => {
      if (Exit.isFailure(exit)) this.failure = exit
      this.owner.onAlarm(Exit.isSuccess(exit) ? exit.value : undefined)
    })
    this.stopSleeper = () => {
      stopObserving()
      sleeper.interruptUnsafe(id)
    }
  }
}
