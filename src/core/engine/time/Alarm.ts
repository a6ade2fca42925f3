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

export class Alarm<D extends Deadline> {
  /** `cancel` clears these two, because V8 may keep a cancelled timer for long, and with it all that we refer to. */
  private owner: AlarmOwner<D> | undefined
  private stage: SleepStage<D> | undefined = undefined
  private timer: ReturnType<typeof setTimeout> | undefined = undefined
  private stopSleeper: (() => void) | undefined = undefined
  failure: Exit.Exit<unknown> | undefined = undefined

  constructor(owner: AlarmOwner<D>) {
    this.owner = owner
  }

  /** Call this in the fiber that waits. */
  start(deadlines: ReadonlyArray<D>, clock: Clock.Clock): void {
    if (isDefaultClock(clock)) this.sleep(new SleepStage(deadlines, clock))
    else this.sleepInFiber(sleepUntilFirst(deadlines, clock))
  }

  cancel(): void {
    if (this.timer !== undefined) clearTimeout(this.timer)
    this.owner = this.stage = this.timer = undefined
    this.stopSleeper?.()
  }

  private sleep(stage: SleepStage<D>): void {
    this.stage = stage
    if (stage.millis > 0) this.timer = setTimeout(this.onTimeout.bind(this), stage.millis)
    else this.owner!.onAlarm(stage.first)
  }

  private onTimeout(): void {
    this.timer = undefined
    if (this.stage !== undefined) this.sleep(this.stage.next())
  }

  private sleepInFiber(sleep: Effect.Effect<D>): void {
    const { context, id } = Fiber.getCurrent()!
    const sleeper = Effect.runForkWith(context)(sleep)
    const stopObserving = sleeper.addObserver((exit) => {
      if (Exit.isFailure(exit)) this.failure = exit
      this.owner?.onAlarm(Exit.isSuccess(exit) ? exit.value : undefined)
    })
    this.stopSleeper = () => {
      stopObserving()
      sleeper.interruptUnsafe(id)
    }
  }
}
