/**
 * Races a state's work against its `.on` and `.after` handlers.
 *
 * Each of the two sides gets a fiber only when it first has an Effect to run. Until then, the state's own fiber calls it
 * synchronously, so a wait with plain handlers needs none. A side keeps its fiber until the state ends, and so do the
 * fibers that its functions fork.
 */
import { Effect, Exit, Fiber } from "effect"
import { type AnyExit, type AnyFiber, isExit } from "../../base/effectInternals.ts"
import type { AnyEffect } from "../../graph/HandlerSpec.ts"
import { again, asleep, Listening, ListeningFor, type Step } from "../signals/Driver.ts"
import { WaitAttempt } from "./wait.ts"

const interrupted = /* @__PURE__ */ Exit.interrupt()

/** Until the handlers get a fiber, this record itself sleeps for them. */
export abstract class WorkAndHandlers extends Listening {
  hasWorkBegun = false
  /** Set if the work is a wait without policies. */
  private wait: WaitAttempt | undefined = undefined
  /** The wait starts first, and goes on until it has to sleep. */
  private isWaitAhead = false
  private workFiber: AnyFiber | undefined = undefined
  private handlersFiber: AnyFiber | undefined = undefined
  /** The fiber that has ended first. */
  private winner: AnyFiber | undefined = undefined
  private parentFiberId = 0
  /** Whether the handlers were woken because the work stopped listening. */
  private isWorkLeaving = false

  /** Takes the handlers' next turn, or else puts `sleeper` to sleep. Succeeds with a transition if a handler chose one. */
  protected abstract nextTurn(sleeper: Listening): Step

  /** Holds the work's result back while a handler is running. Returns `undefined` if none is. */
  protected abstract awaitHandlers(exit: AnyExit): AnyEffect | undefined

  /** Called with the work's outcome, while the handlers are still listening. */
  protected abstract onWorkEnded(exit: AnyExit): void

  /** Called before the work is interrupted, if that is because the handlers have ended with `exit`. */
  protected abstract onHandlersEnded(exit: AnyExit): void

  /** Returns the state's result, once both sides have stopped. */
  protected abstract conclude(exit: AnyExit, isFromHandler: boolean): AnyEffect

  protected beginWork(work: AnyEffect): Step {
    this.hasWorkBegun = true
    if (!(work instanceof WaitAttempt)) return this.followWork(work)
    this.wait = work
    this.isWaitAhead = true
    work.attachTo(this.driver)
    return this.duringWork()
  }

  protected duringWork(): Step {
    const { winner } = this
    if (winner !== undefined) return this.finish(winner.pollUnsafe()!, winner === this.handlersFiber)
    if (!this.isWaitAhead && this.pollHandlers()) {
      const step = this.stepOfHandlers(this)
      if (step !== asleep) return this.followHandlers(step)
    }
    if (this.pollWait()) {
      const step = this.wait!.next()
      if (step === again) return again
      this.isWaitAhead = false
      if (step !== asleep) return this.followWork(step)
    }
    return this.poll() ? this.duringWork() : asleep
  }

  override poll(): boolean {
    return this.winner !== undefined || this.pollWait() || this.pollHandlers()
  }

  private pollWait(): boolean {
    return this.wait !== undefined && this.workFiber === undefined && this.wait.poll()
  }

  private pollHandlers(): boolean {
    return this.handlersFiber === undefined && super.poll()
  }

  protected override takeUpTurn(): void {
    this.isWorkLeaving = this.queue.isWorkLeaving
    super.takeUpTurn()
  }

  /**
   * If the run is being interrupted, the state's wait or branches stop before the handlers do. Yield so that the
   * interruption reaches the handlers before another one starts.
   */
  private stepOfHandlers(sleeper: Listening): Step {
    if (!this.isWorkLeaving && !this.queue.isWorkLeaving) return this.nextTurn(sleeper)
    this.isWorkLeaving = false
    return Effect.flatMap(Effect.yieldNow, () => again)
  }

  private followHandlers(step: AnyEffect): AnyEffect {
    if (step === again) return again
    if (isExit(step)) {
      this.onHandlersEnded(step)
      return this.finish(step, true)
    }
    const handlers = new ListeningFor(this.queue, this.receiver, (self) => this.stepOfHandlers(self))
    this.handlersFiber = this.fork(handlers.continueAfter(step))
    return this.observe(this.handlersFiber)
  }

  private followWork(step: AnyEffect): AnyEffect {
    if (isExit(step) && !this.queue.hasOpenTurn(this.receiver)) {
      this.onWorkEnded(step)
      this.wait?.close(step)
      return this.finish(step, false)
    }
    const work = Effect.exit(this.wait?.continueAfter(step) ?? step)
    this.workFiber = this.fork(Effect.flatMap(work, this.holdResult.bind(this)))
    return this.observe(this.workFiber)
  }

  private holdResult(exit: AnyExit): AnyEffect {
    this.onWorkEnded(exit)
    const handlersIdle = this.awaitHandlers(exit)
    return handlersIdle === undefined ? exit : Effect.flatMap(handlersIdle, () => exit)
  }

  private fork(effect: AnyEffect): AnyFiber {
    const { context, id } = Fiber.getCurrent()!
    this.parentFiberId = id
    // The cast is safe because the state's own fiber has the services that its functions require.
    return Effect.runForkWith(context)(effect as Effect.Effect<unknown, unknown>)
  }

  private observe(fiber: AnyFiber): AnyEffect {
    fiber.addObserver(this.onFiberEnded.bind(this, fiber))
    return again
  }

  private onFiberEnded(fiber: AnyFiber): void {
    if (this.winner !== undefined) return
    this.winner = fiber
    if (fiber === this.handlersFiber) this.onHandlersEnded(fiber.pollUnsafe()!)
    // The state's own fiber may have yielded, and the loser must not go on meanwhile.
    this.interruptFibers()
    this.driver?.wake()
  }

  private finish(exit: AnyExit, isFromHandler: boolean): AnyEffect {
    const stopping = this.stopSides(interrupted)
    return stopping === undefined
      ? this.conclude(exit, isFromHandler)
      : this.concludeAfter(stopping, exit, isFromHandler)
  }

  private concludeAfter(stopping: Effect.Effect<void>, exit: AnyExit, isFromHandler: boolean): AnyEffect {
    return Effect.flatMap(stopping, () => this.conclude(exit, isFromHandler))
  }

  private interruptFibers(): void {
    this.workFiber?.interruptUnsafe(this.parentFiberId)
    this.handlersFiber?.interruptUnsafe(this.parentFiberId)
  }

  /** Stops both sides. Returns an Effect if a fiber needs time for that. */
  protected stopSides(exit: AnyExit): Effect.Effect<void> | undefined {
    const { handlersFiber, wait, workFiber } = this
    this.endSleep()
    if (workFiber === undefined) wait?.close(exit)
    if (workFiber === undefined && handlersFiber === undefined) return undefined
    // The fibers are stopping together, so neither has won.
    this.winner ??= workFiber ?? handlersFiber
    this.interruptFibers()
    const running = [workFiber, handlersFiber].filter(isRunning)
    // A fiber that is interrupted before its first step has not closed the wait.
    if (running.length === 0) return wait?.close(exit)
    return Effect.map(Fiber.awaitAll(running), () => wait?.close(exit))
  }
}

const isRunning = (fiber: AnyFiber | undefined): fiber is AnyFiber =>
  fiber !== undefined && fiber.pollUnsafe() === undefined
