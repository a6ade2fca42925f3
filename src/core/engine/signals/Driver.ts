/**
 * Drives the states that wait for signals and timers, in memory and in a journal.
 *
 * Whatever a waiting run holds survives a garbage collection, which costs far more than creating it. So such a state is
 * not a chain of Effects and fibers, but a record with a synchronous `next` method. The state loop drives all of a run's
 * records with one `Driver`, whose Effects are built once.
 *
 * A record is also an Effect, which brings its own driver. So a policy, a span or a hold wraps it like any other work.
 */
import { Effect, Effectable, Exit } from "effect"
import { type AnyExit, isExit } from "../../base/effectInternals.ts"
import { once } from "../../base/once.ts"
import type { AnyEffect } from "../../graph/HandlerSpec.ts"
import type { PendingTimer } from "../model/signals.ts"
import { Alarm } from "../time/Alarm.ts"
import { needsAlarm, type Receiver, type SignalQueue, type Watcher } from "./SignalQueue.ts"

/** Says that nothing is due. The driver calls `next` again once `poll` returns true. */
export const asleep: unique symbol = Symbol("asleep")

const noResult = Symbol("no result")

/** Says that something was done, and that the state goes on. The fiber can yield or be interrupted in between. */
export const again: AnyEffect = /* @__PURE__ */ Exit.succeed(noResult)

export const isAgain = (result: unknown): boolean => result === noResult

export const thenAgain = (effect: AnyEffect): AnyEffect => Effect.flatMap(effect, () => again)

/** What a record does next. An Effect ends like `again`, or else with the record's result. */
export type Step = typeof asleep | AnyEffect

/** One execution of something that takes turns in the run's queue. */
export abstract class Listening extends Effectable.Class<unknown, unknown, unknown> {
  protected driver: Driver | undefined = undefined
  private isAsleep = false
  /** The queue's `changeCount` when the sleeper last looked. Until that changes, only its own alarm wakes it. */
  private seenChanges = 0
  private alarm: Alarm<PendingTimer> | undefined = undefined

  abstract get queue(): SignalQueue

  /** Whose turn ends a sleep. */
  protected abstract get receiver(): Receiver

  abstract next(): Step

  /** Stops listening. After a failure or an interruption, it may return an Effect that waits for fibers to stop. */
  close(_exit: AnyExit): Effect.Effect<void> | undefined {
    this.endSleep()
    return undefined
  }

  attachTo(driver: Driver | undefined): void {
    this.driver = driver
  }

  /** Ends the sleep if it is the receiver's turn, and returns whether `next` has something to do. */
  poll(): boolean {
    if (!this.isAsleep) return true
    const { queue } = this
    if (queue.changeCount !== this.seenChanges && queue.peek(this.receiver) !== undefined) this.takeUpTurn()
    this.seenChanges = queue.changeCount
    return !this.isAsleep
  }

  protected takeUpTurn(): void {
    this.endSleep()
  }

  /**
   * Sleeps until the receiver's turn, or until its first timer.
   *
   * Each turn starts the sleep again. One sleep for all turns would be cheaper, but would change the order of events in
   * virtual time, where sleeps that end at the same instant end in the order in which they began.
   */
  sleep(): Step {
    const { clock, timers } = this.receiver
    if (this.alarm?.failure !== undefined) return this.alarm.failure
    // The driver may call `next` while the record sleeps. A forgotten alarm would keep the process alive.
    this.alarm?.cancel()
    this.isAsleep = true
    this.seenChanges = this.queue.changeCount
    if (!needsAlarm(timers)) return asleep
    this.alarm = new Alarm(this)
    this.alarm.start(timers, clock)
    return this.isAsleep ? asleep : again
  }

  protected endSleep(): void {
    this.isAsleep = false
    this.alarm?.cancel()
    this.alarm = undefined
  }

  /** `timer` is `undefined` if the clock has failed. */
  onAlarm(timer: PendingTimer | undefined): void {
    if (timer !== undefined) timer.hasCome = true
    this.isAsleep = false
    this.driver?.wake()
  }

  asEffect(): AnyEffect {
    return this.continueAfter(again)
  }

  /** Runs a step that `next` has returned, and then the rest of the record, with a driver of its own. */
  continueAfter(step: AnyEffect): AnyEffect {
    return new Driver(this.queue).run(this, step)
  }
}

/** Executing a driver takes its record's next step. Only the driver itself does so, which saves an Effect for each step. */
export class Driver extends Effectable.Class<unknown, unknown, unknown> implements Watcher {
  private readonly queue: SignalQueue
  private record: Listening | undefined = undefined
  /** The result of the last step, until the fiber gets to it. */
  private result: unknown = noResult
  /** Set while the fiber sleeps. */
  private resume: ((next: AnyEffect) => void) | undefined = undefined
  /** Whether something has changed since the record fell asleep. The fiber may yield before it sleeps too. */
  private isStale = false
  /** The sleep needs no finalizer, because `run` cleans up after an interruption. */
  private readonly sleep = Effect.callback(this.onAsleep.bind(this))

  constructor(queue: SignalQueue) {
    super()
    this.queue = queue
  }

  /** Receives the result of each record, and may call `start` with the next one. */
  protected onResult(result: unknown): AnyEffect {
    return Effect.succeed(result)
  }

  /** Drives the first record, and all those that `onResult` starts. */
  run(record: Listening, step: AnyEffect = again): AnyEffect {
    this.attach(record)
    const steps = once(() => {
      this.queue.addWatcher(this)
      return this.continueAfter(step)
    })
    return Effect.onExitPrimitive(steps, this.end.bind(this))
  }

  start(record: Listening): AnyEffect {
    this.attach(record)
    return this.step(record)
  }

  private attach(record: Listening): void {
    this.record = record
    record.attachTo(this)
  }

  private step(record: Listening): AnyEffect {
    const step = record.next()
    this.isStale = false
    return step === asleep ? this.sleep : this.continueAfter(step)
  }

  /** Even a finished step goes back to the fiber, which can then yield or be interrupted. */
  private continueAfter(step: AnyEffect): AnyEffect {
    if (!isExit(step) || step._tag === "Failure") return Effect.flatMap(step, this.follow.bind(this))
    this.result = step.value
    return this
  }

  asEffect(): AnyEffect {
    const { result } = this
    this.result = noResult
    return this.follow(result)
  }

  private follow(result: unknown): AnyEffect {
    const record = this.record!
    if (result === noResult) return this.queue.isRunInterrupted ? this.yieldThenStep(record) : this.step(record)
    this.record = undefined
    record.close(Exit.succeed(result))
    return this.onResult(result)
  }

  /** An interruption cannot stop a fiber while we are executing on its stack. Let it, before another handler starts. */
  private yieldThenStep(record: Listening): AnyEffect {
    return Effect.flatMap(Effect.yieldNow, () => this.step(record))
  }

  private onAsleep(resume: (next: AnyEffect) => void): void {
    if (this.isStale && this.record!.poll()) resume(this)
    else this.resume = resume
  }

  onQueueChange(): void {
    if (this.resume === undefined || this.record!.poll()) this.wake()
  }

  wake(): void {
    const { resume } = this
    this.isStale = true
    this.resume = undefined
    resume?.(this)
  }

  private end(exit: AnyExit): Effect.Effect<void> | undefined {
    const { record } = this
    this.record = this.resume = undefined
    this.queue.removeWatcher(this)
    return record?.close(exit)
  }
}

/** A record that sleeps for a receiver which is not a record itself, or is driven elsewhere. */
export class ListeningFor extends Listening {
  private readonly ownQueue: SignalQueue
  private readonly ownReceiver: Receiver
  private readonly step: (self: Listening) => Step

  constructor(queue: SignalQueue, receiver: Receiver, step: (self: Listening) => Step) {
    super()
    this.ownQueue = queue
    this.ownReceiver = receiver
    this.step = step
  }

  get queue(): SignalQueue {
    return this.ownQueue
  }

  protected get receiver(): Receiver {
    return this.ownReceiver
  }

  next(): Step {
    return this.step(this)
  }
}
