/** Starts a service that executes a workload's workflow, and connects the driver of an interface to it. */
import { type Context, Effect, Layer, type Scope } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { open } from "sluice/promise"
import type { ServiceOf } from "sluice/types"
import type { fromFirst } from "../deployed.ts"
import type { Interface } from "../Feature.ts"
import { type OrderDefinition, tags } from "../order.ts"
import type { Storage } from "../storage.ts"
import { until } from "../workloads.ts"
import { cliDriver } from "./cli.ts"
import type { Driver } from "./Driver.ts"
import { effectDriver } from "./effect.ts"
import { httpDriver } from "./http.ts"
import { type Fork, inMemoryDriver } from "./inMemory.ts"
import { promiseDriver } from "./promise.ts"

export interface Served {
  /** The interface under test. */
  readonly runs: Driver
  /** The cheapest way to prepare and check a round. */
  readonly direct: Driver & {
    /** Waits until no run is executing. */
    readonly settled: Effect.Effect<void, unknown>
  }
}

export type Serve = <R = never>(
  Order: OrderDefinition,
  workflow: Workflow.Workflow<OrderDefinition, unknown, R>,
  options?: {
    readonly journal?: Storage["journal"]
    readonly provide?: Layer.Layer<R, unknown, Durable.Journal>
    readonly migrations?: ReadonlyArray<typeof fromFirst>
  }
) => Effect.Effect<Served, unknown, Scope.Scope>

/** Provides a child workflow, in memory or with a worker. */
export const childLayer = <D extends Workflow.AnyDefinition>(
  { kind }: Storage,
  child: Workflow.Workflow<D, unknown, never>
): Layer.Layer<ServiceOf<D>, never, Durable.Journal> =>
  // The types call every workflow of the survey durable, whereas `define` has chosen by the same `kind`.
  kind === "none" ? (Workflow.layer(child as never) as never) : Durable.layer(child as never, ...([] as never))

export const serve =
  (storage: Storage, via: Interface): Serve =>
  (Order, typedWorkflow, { journal = storage.journal, migrations = [], provide: typedProvide } = {}) =>
    Effect.gen(function* () {
      // The signature has checked that `provide` has the workflow's services.
      const workflow = typedWorkflow as Workflow.Workflow<OrderDefinition, unknown, never>
      const provide: Layer.Layer<never, unknown, Durable.Journal> = typedProvide ?? Layer.empty
      if (storage.kind === "none") {
        const context = yield* Layer.build(Layer.provide(provide, journal))
        // Without a journal, `define` has used `Workflow.define`, whose workflows have `fork`.
        const local = workflow as unknown as { readonly fork: Fork }
        const fork: Fork = (cart) => Effect.provideContext(local.fork(cart), context)
        const runs = inMemoryDriver(fork, yield* Effect.scope, via)
        return { runs, direct: { ...runs, settled: Effect.sleep(1) } }
      }
      const connect = (context: Context.Context<ServiceOf<OrderDefinition>>) => ({
        ...effectDriver(Order, context),
        settled: Durable.list(Order, { status: "running", limit: 1 }).pipe(
          Effect.map(({ length }) => length === 0),
          until,
          Effect.provideContext(context)
        )
      })
      if (via === "effect") {
        const layer = Durable.layer(workflow, { tags, migrations }).pipe(Layer.provide(provide), Layer.provide(journal))
        const runs = connect(yield* Layer.build(layer))
        return { runs, direct: runs }
      }
      const opened = yield* Effect.acquireRelease(
        Effect.promise(() => open(workflow, { journal, tags, migrations, provide: [provide], logger: silent })),
        (runs) => Effect.promise(runs.close)
      )
      const direct = connect(yield* Layer.build(opened.layer))
      return {
        runs: via === "cli" ? cliDriver(storage, direct) : (via === "http" ? httpDriver : promiseDriver)(opened),
        direct
      }
    })

const silent = { debug() {}, info() {}, warn() {}, error() {} }
