/**
 * Fiber in which a run executes its states, once it has to wait. When a fiber ends, Effect interrupts the fibers that it has forked. So the
 * fibers that handlers fork end with their run, and not with its caller.
 */
import { Cause, Context, Effect, Exit, type Fiber, Scheduler } from "effect"
import type { AnyEffect } from "../../handler/Spec.ts"

type AnyFiber = Fiber.Fiber<unknown, unknown>
type AnyExit = Exit.Exit<unknown, unknown>

/** Makes an Effect interruptible if the caller of the run is. */
export type Restore = <A, E, R>(effect: Effect.Effect<A, E, R>) => Effect.Effect<A, E, R>

/** Work of a run in its own fiber, and the rest of the run in the fiber of its caller. */
interface Work {
  /** Returns the context of the work, from that of the caller. */
  readonly contextFrom: (caller: Context.Context<never>) => Context.Context<never>
  readonly effect: AnyEffect
  readonly end: (exit: AnyExit) => AnyEffect
}

/**
 * Executes work in a fiber of its own, and then its end. The caller must be uninterruptible. An interruption of the caller is passed on to
 * the work, and the caller waits for the end in any case.
 */
export const inOwnFiber = (work: Work, restore: Restore): AnyEffect => {
  let own: AnyFiber | undefined
  const started = Effect.withFiber((caller) => {
    const context = withDispatcherOf(caller, work.contextFrom(caller.context))
    // The context has the services that the work needs.
    const effect = restore(work.effect) as Effect.Effect<unknown, unknown>
    own = nested(() => Effect.runForkWith(context)(effect, uninterruptible))
    return own.pollUnsafe() ?? Effect.interruptible(join(own))
  })
  return Effect.flatMap(Effect.exit(restore(withFreeStack(started))), (exit) => {
    if (own === undefined || Exit.isSuccess(exit)) return work.end(exit)
    const ended = own.pollUnsafe()
    return ended === undefined ? Effect.flatMap(interrupt(own, exit.cause), work.end) : work.end(ended)
  })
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
  const { scheduler } = caller.cache
  if (scheduler.executionMode === "async" || sharing.has(scheduler)) return context
  const dispatcher = caller.currentDispatcher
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
