/**
 * The interface through which a test sends signals to its run and disturbs it, and the implementation for in-memory
 * runs. DurableService.ts has the durable one.
 */
import { Cause, Effect, Exit, Layer, type Scope } from "effect"
import type { NotWaiting, RunNotFound } from "sluice"
import { inMemoryLayer } from "../support/bothWays.ts"
import { inMemoryCatalog } from "./Catalog.ts"
import type { Cell } from "./cells.ts"
import type { Sending } from "./circumstances.ts"
import { implement } from "./implement.ts"
import type { World } from "./World.ts"

/** The run's state at the end of a test. */
export interface End {
  /** The exit that the run reached, or its status if it reached none. */
  readonly result: string
  readonly reason?: string | undefined
  readonly booked: ReadonlyArray<string>
}

export interface Service {
  readonly send: (sending: Sending) => Effect.Effect<unknown, NotWaiting | RunNotFound>
  /** Waits until the run has ended for good, after any retry by an operator. */
  readonly ended: Effect.Effect<void>
  readonly read: Effect.Effect<End>
  readonly cancel: Effect.Effect<void>
  readonly pause: (seconds: number) => Effect.Effect<void>
  /** Kills the process, and starts a new one after `seconds`. */
  readonly kill: (seconds: number, meanwhile?: Effect.Effect<void>) => Effect.Effect<void>
  /** Shuts the process down, and starts one with this version of the workflow. */
  readonly replace: (version: number) => Effect.Effect<void>
  /** Makes the journal lose the worker's most recent writes, while the worker keeps running. */
  readonly failOver: Effect.Effect<void>
}

export const startInMemory = (world: World, scenario: Cell): Effect.Effect<Service, never, Scope.Scope> =>
  Effect.gen(function* () {
    const Order = inMemoryCatalog.order(1, false)
    const { callee, order } = implement(world, scenario, Order, inMemoryCatalog.callee, new AbortController().signal)
    const services = yield* Layer.build(inMemoryLayer(callee))
    const run = yield* Effect.provide(
      Order.fork(1, { from: { Open: undefined } }),
      yield* Layer.build(Layer.provide(inMemoryLayer(order), Layer.succeedContext(services)))
    )
    const impossible = () => Effect.die("this disturbance needs a journal")
    return {
      // All signals have the same payload type.
      send: ({ id, signal }) => run.signal(signal as "Tip", id),
      ended: Effect.asVoid(run.await),
      read: Effect.map(run.snapshot, ({ status, store: { booked = [] } }) => {
        const exit = run.fiber.pollUnsafe()
        if (exit === undefined) return { result: status, booked }
        if (Exit.isSuccess(exit)) return { result: exit.value._tag, booked }
        const result = Cause.hasInterruptsOnly(exit.cause) ? "cancelled" : "failed"
        return { result, reason: String(Cause.squash(exit.cause)), booked }
      }),
      cancel: Effect.asVoid(Effect.forkDetach(run.interrupt)),
      ...{ pause: impossible, kill: impossible, replace: impossible, failOver: impossible() }
    }
  })
