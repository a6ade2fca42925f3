/**
 * Fiber in which a run executes its states, once it has to wait. When a fiber ends, Effect interrupts the fibers that it has forked. So the
 * fibers that handlers fork end with their run, and not with its caller.
 */

import { Cause, Context, Effect, Exit, Scheduler, Scope } from "effect"
import type { AnyEffect } from "../../graph/HandlerSpec.ts"
import { type AnyExit, type AnyFiber, dispatcherOf, isExit, schedulerOf } from "../effectInternals.ts"
import type { Run } from "../model.ts"
import { annotateLogs } from "../telemetry/logAnnotations.ts"

/** Makes an Effect interruptible if the caller of the run is. */
export type Restore = <A, E, R>(effect: Effect.Effect<A, E, R>) => Effect.Effect<A, E, R>

/** Result of a state that has needed no fiber so far: the rest of its work, which does. */
export class OwnWork {
  readonly effect: AnyEffect

  constructor(effect: AnyEffect) {
    this.effect = effect
  }
}

/** Makes sure that an Effect of the user is executed in the fiber of its run. */
export const inOwnFiber = (run: Run, effect: AnyEffect): AnyEffect =>
  run.hasFiber || isExit(effect) ? effect : Effect.succeed(new OwnWork(effect))

/** Returns the context for the fibers of a run, from the fiber in which the run executes. */
export const contextOfRun = (run: Run, fiber: AnyFiber): Context.Context<never> =>
  run.hasFiber ? fiber.context : contextBelow(fiber, run)

const contextBelow = (caller: AnyFiber, run: Run): Context.Context<never> =>
  withDispatcherOf(caller, annotateLogs(caller.context, run))

/** Number of times that a fiber returns to a caller that still executes. The next time, it yields, so that the caller waits from then on. */
const mostReturns = 256

export class OwnFiber {
  private fiber: AnyFiber | undefined
  /** Whether the fiber executes within an operation of its caller. Effect holds back an interruption of the caller during that time. */
  private isWithinCaller = false
  /** Continues the fiber, if it has returned to its caller. */
  private proceed: (() => void) | undefined
  private returns = 0
  /** Work, until it starts. A run that waits must not keep it. */
  private effect: AnyEffect | undefined

  constructor(effect: AnyEffect) {
    this.effect = effect
  }

  /**
   * Executes the work in the fiber, and then `end` in that of the caller. The caller must be uninterruptible. An interruption of the caller
   * is passed on to the work, and the caller waits for the end in any case.
   */
  execute<R extends Run>(
    run: R,
    restore: Restore,
    end: (run: R, exit: AnyExit, restore: Restore) => AnyEffect
  ): AnyEffect {
    const started = Effect.withFiber((caller) => this.start(run, caller, restore))
    return Effect.flatMap(Effect.exit(restore(withFreeStack(started))), (exit) => {
      const { fiber } = this
      if (fiber === undefined || Exit.isSuccess(exit)) return end(run, exit, restore)
      const ended = fiber.pollUnsafe()
      if (ended !== undefined) return end(run, ended, restore)
      return Effect.flatMap(interrupt(fiber, exit.cause), (exit) => end(run, exit, restore))
    })
  }

  private start(run: Run, caller: AnyFiber, restore: Restore): AnyEffect {
    // The context has the services that the work needs.
    const effect = restore(this.effect!) as Effect.Effect<unknown, unknown>
    const context = Context.add(contextBelow(caller, run), Scope.Scope, run.scope!)
    this.effect = undefined
    return this.withinCaller(() => {
      this.fiber = Effect.runForkWith(context)(effect, uninterruptible)
    })
  }

  /**
   * Lets the caller notice an interruption between two states, so that the next one does not start. `undefined` if the caller waits, and so
   * passes on an interruption at once.
   */
  get checkpoint(): Effect.Effect<void> | undefined {
    if (!this.isWithinCaller) return undefined
    if (this.returns++ === mostReturns) return Effect.yieldNow
    return Effect.callback((resume) => {
      if (this.isWithinCaller) this.proceed = () => resume(Effect.void)
      else resume(Effect.void)
    })
  }

  /** Executes the fiber until it ends, waits or reaches a checkpoint. Returns the rest of the wait of the caller. */
  private withinCaller(execute: () => void): AnyEffect {
    this.proceed = undefined
    this.isWithinCaller = true
    nested(execute)
    this.isWithinCaller = false
    const { fiber, proceed } = this
    if (proceed !== undefined) return Effect.suspend(() => this.withinCaller(proceed))
    return fiber!.pollUnsafe() ?? Effect.interruptible(join(fiber!))
  }
}

const uninterruptible: Effect.RunOptions = { uninterruptible: true }

/** Passes the interruption of a caller on to a fiber, and returns the exit of that fiber. */
const interrupt = (fiber: AnyFiber, cause: Cause.Cause<unknown>): Effect.Effect<AnyExit, unknown, unknown> => {
  const passed = cause.reasons.filter(Cause.isInterruptReason)
  const ended = Effect.suspend(() => {
    for (const reason of passed) nested(() => fiber.interruptUnsafe(reason.fiberId, Cause.reasonAnnotations(reason)))
    return join(fiber)
  })
  // The fiber adds its spans to an interruption. Effect would treat the result as a second interruption of the caller.
  const original = (reason: Cause.Reason<unknown>) =>
    passed.find(({ fiberId }) => Cause.isInterruptReason(reason) && reason.fiberId === fiberId) ?? reason
  return Effect.matchCause(withFreeStack(ended), {
    onSuccess: Exit.succeed,
    onFailure: ({ reasons }) => Exit.failCause(Cause.fromReasons([...new Set(reasons.map(original))]))
  })
}

const join = (fiber: AnyFiber): AnyEffect =>
  Effect.callback((resume) => {
    fiber.addObserver((exit) => {
      const result = withFreeStack(exit)
      nested(() => resume(result))
    })
  })

/** Schedulers that pass all tasks to the dispatcher of a caller. */
const sharing = new WeakSet<Scheduler.Scheduler>()

/** Lets a run within `Effect.runSync` schedule its tasks through its caller. `Effect.runSync` only executes the tasks of its own fiber. */
const withDispatcherOf = (caller: AnyFiber, context: Context.Context<never>): Context.Context<never> => {
  const scheduler = schedulerOf(caller)
  if (scheduler.executionMode === "async" || sharing.has(scheduler)) return context
  const dispatcher = dispatcherOf(caller)
  const shared: Scheduler.Scheduler = {
    executionMode: "sync",
    shouldYield: (fiber) => scheduler.shouldYield(fiber),
    makeDispatcher: () => dispatcher
  }
  sharing.add(shared)
  return Context.add(context, Scheduler.Scheduler, shared)
}

/** Number of calls between callers and their runs that are on the stack. A run may call another one, and so on, without a limit. */
let depth = 0

/** Largest such number. Further calls wait for an empty stack. */
const deepest = 50

const nested = <A>(call: () => A): A => {
  depth++
  try {
    return call()
  } finally {
    depth--
  }
}

const withFreeStack = (effect: AnyEffect): AnyEffect =>
  depth < deepest ? effect : Effect.andThen(Effect.yieldNow, effect)
