/** Starts an in-memory run in the background, and builds its handle. */
import { Effect, Effectable, Exit, Fiber, type Scope, Stream } from "effect"
import { RunNotFound } from "../base/Errors.ts"
import { type AnyExit, type AnyFiber, awaitingOf, trackObservers } from "../base/effectInternals.ts"
import { once } from "../base/once.ts"
import { Run } from "../engine/run/Run.ts"
import { deliverSignal } from "../engine/run/signalDelivery.ts"
import { type RunWatcher, startRun } from "../engine/run/start.ts"
import { logIfUnawaited } from "../engine/run/unhandledFailures.ts"
import { EventLog } from "../engine/telemetry/EventLog.ts"
import { LiveEvents } from "../engine/telemetry/LiveEvents.ts"
import { getHandleTelemetry } from "../engine/telemetry/RunTelemetry.ts"
import type { Machine, Node, RunSettings } from "../engine/visit/Visit.ts"
import type { AnyEffect } from "../graph/HandlerSpec.ts"
import { HandleWithoutEvents } from "./handleEvents.ts"
import { SnapshotTracker } from "./snapshots/SnapshotTracker.ts"

/** Starts a run at the state `start`, in a new fiber tied to the caller's scope. */
export const forkRun = (
  machine: Machine,
  start: Node,
  payload: unknown,
  input: unknown,
  settings: RunSettings | undefined,
  keepsEvents: boolean
): Effect.Effect<object, never, Scope.Scope> =>
  Effect.withFiber((caller) => {
    const log = keepsEvents ? new (machine.isPrivate ? LiveEvents : EventLog)() : undefined
    const telemetry = getHandleTelemetry(caller, machine.isPrivate, log?.add.bind(log))
    const forked = new ForkedRun(new Run(machine, start, input, settings, telemetry))
    // The cast is safe because the public signature of `fork` declares the required services.
    const execution = once(() => startRun(forked.run, payload, forked)) as Effect.Effect<unknown, unknown>
    return Effect.map(Effect.forkScoped(execution, startImmediately), (fiber) => {
      const handle = new Handle(forked, fiber)
      return log === undefined ? handle : { ...handle, events: log.stream }
    })
  })

const startImmediately = { startImmediately: true }

class ForkedRun implements RunWatcher {
  readonly run: Run
  readonly snapshots: SnapshotTracker
  /** Unset until the run first waits. */
  fiber: AnyFiber | undefined = undefined
  changes: Stream.Stream<unknown> | undefined = undefined

  constructor(run: Run) {
    this.run = run
    this.snapshots = new SnapshotTracker(run)
    run.hooks!.progress = this.snapshots
  }

  onEnded(exit: AnyExit): Effect.Effect<void> | undefined {
    return logIfUnawaited(this.run, exit, () => this.fiber !== undefined && awaitingOf(this.fiber).size > 0)
  }

  signal(name: string, payload?: unknown): AnyEffect {
    const { run } = this
    return Effect.suspend(
      (): AnyEffect =>
        run.isRegistered
          ? deliverSignal(run, name, payload)
          : Effect.fail(new RunNotFound({ workflow: run.workflow, runId: run.id, hasEnded: true }))
    )
  }
}

/** An Effect of a handle. It takes less memory than a closure in `Effect.suspend`, and every waiting run has four. */
class HandleEffect<A> extends Effectable.Class<A> {
  readonly #forked: ForkedRun
  readonly #use: (forked: ForkedRun) => Effect.Effect<A>

  constructor(forked: ForkedRun, use: (forked: ForkedRun) => Effect.Effect<A>) {
    super()
    this.#forked = forked
    this.#use = use
  }

  asEffect(): Effect.Effect<A> {
    return this.#use(this.#forked)
  }
}

/** Implements `RunHandle`. Its members are its own properties, so that it can be spread and destructured. */
class Handle extends HandleWithoutEvents {
  readonly id: string
  readonly fiber: AnyFiber
  readonly await: AnyEffect
  readonly state: AnyEffect
  readonly snapshot: AnyEffect
  readonly signal: ForkedRun["signal"]
  readonly interrupt: AnyEffect
  readonly #forked: ForkedRun

  /** A Stream takes more memory than the rest of the handle, so it is created when it is first read. */
  private static readonly changes: PropertyDescriptor = {
    enumerable: true,
    configurable: true,
    set(this: Handle, changes: Stream.Stream<unknown>): void {
      this.#forked.changes = changes
    },
    get(this: Handle): Stream.Stream<unknown> {
      this.#forked.changes ??= Stream.fromPull(new HandleEffect(this.#forked, pullChanges))
      return this.#forked.changes
    }
  }

  constructor(forked: ForkedRun, fiber: AnyFiber) {
    super()
    forked.fiber = fiber
    trackObservers(fiber)
    this.id = forked.run.id
    this.fiber = fiber
    this.await = new HandleEffect(forked, awaitEnd)
    this.state = new HandleEffect(forked, readState)
    this.snapshot = new HandleEffect(forked, readSnapshot)
    this.signal = forked.signal.bind(forked)
    this.interrupt = new HandleEffect(forked, interrupt)
    this.#forked = forked
    Object.defineProperty(this, "changes", Handle.changes)
  }
}

const readState = ({ run }: ForkedRun) => Exit.succeed(run.state)

const readSnapshot = ({ snapshots }: ForkedRun) => Exit.succeed(snapshots.latest)

const pullChanges = ({ snapshots }: ForkedRun) => Exit.succeed(snapshots.makePull())

const interrupt = ({ fiber }: ForkedRun) => Fiber.interrupt(fiber!)

/** `trackObservers` leaves out whoever begins to wait after an interruption, but this fiber does want the result. */
const awaitEnd = (forked: ForkedRun): Effect.Effect<AnyExit> => {
  const fiber = forked.fiber!
  if (fiber.pollUnsafe() !== undefined) return Fiber.await(fiber)
  return Effect.withFiber((waiter) => {
    awaitingOf(fiber).add(waiter)
    return Effect.onExitPrimitive(Fiber.await(fiber), () => void awaitingOf(fiber).delete(waiter))
  })
}
