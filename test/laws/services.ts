/** The service that executes the run of a play, as senders, operators and disturbances see it. This file has the one without a journal. */
import { Cause, Effect, Exit, Layer, type Scope } from "effect"
import { type NotWaiting, type RunNotFound, Workflow } from "sluice"
import { firstCatalog } from "./Catalog.ts"
import type { Scenario } from "./cells.ts"
import type { Sending } from "./circumstances.ts"
import { implement } from "./implement.ts"
import type { World } from "./World.ts"

/** The run at the end of a play. */
export interface End {
  /** Its exit, or else its status. */
  readonly result: string
  readonly reason?: string | undefined
  readonly booked: ReadonlyArray<string>
}

export interface Service {
  readonly send: (sending: Sending) => Effect.Effect<unknown, NotWaiting | RunNotFound>
  /** Waits until the run has ended, and no operator retries it. */
  readonly ended: Effect.Effect<void>
  readonly read: Effect.Effect<End>
  readonly cancel: Effect.Effect<void>
  readonly pause: (seconds: number) => Effect.Effect<void>
  /** Kills the process. The next one starts some seconds later. */
  readonly kill: (seconds: number, meanwhile?: Effect.Effect<void>) => Effect.Effect<void>
  /** Shuts the process down, and starts one with this version of the workflow. */
  readonly replace: (version: number) => Effect.Effect<void>
  /** Lets the journal forget the last writes of the worker, which lives on. */
  readonly failOver: Effect.Effect<void>
}

export const startInMemory = (world: World, scenario: Scenario): Effect.Effect<Service, never, Scope.Scope> =>
  Effect.gen(function* () {
    const { callee, inMemory, order } = implement(
      world,
      scenario,
      firstCatalog.order(1, false),
      firstCatalog.callee,
      new AbortController().signal
    )
    const services = yield* Layer.build(Layer.merge(Workflow.layer(callee), inMemory))
    const run = yield* Effect.provide(order.fork(1, { from: { Open: undefined } }), services)
    const impossible = () => Effect.die("this disturbance needs a journal")
    return {
      // All signals have the same payload.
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
