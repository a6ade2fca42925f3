/**
 * Page on which operators watch and control durable runs.
 */
import { Context, Effect, type Layer } from "effect"
import { HttpRouter, type HttpServerRequest } from "effect/http"
import type { RunsOf } from "../../core/builder/errorsAndServices.ts"
import { type AnyWorkflow, PartsKey } from "../../core/builder/Implementation.ts"
import { serviceOf } from "../../core/builder/service.ts"
import type { AnyDefinition, ServiceOf } from "../../core/types/Table.ts"
import type { Drawable } from "../../observe/diagram/options.ts"
import { namingOperator } from "../http/operator.ts"
import { answer } from "./router.ts"
import type { Shown, Site } from "./Site.ts"

export type * from "./deprecated.ts"

/** Options of the page. */
export interface PageOptions<W extends Drawable> {
  /** Path of the list of runs. All paths below it belong to the page. Default: `/runs`. */
  readonly path?: `/${string}` | undefined
  /** Definitions or workflows. The diagram of a workflow also shows what its states do. */
  readonly workflows: ReadonlyArray<W>
  /**
   * Hosts that a browser may ask for, such as `localhost:3000`. Default: any host.
   *
   * A page for one machine alone needs this option. Otherwise, a foreign site could use a host name of its own for that machine.
   */
  readonly hosts?: ReadonlyArray<string> | undefined
  /** Whether the page only shows runs, and neither has nor accepts forms. Default: `false`. */
  readonly readOnly?: boolean | undefined
  /** Whether operators can start a new run from a step. That run does the work again, under new idempotency keys. Default: `true`. */
  readonly fork?: boolean | undefined
  /**
   * Returns the name of the operator who has sent a request, for the history of the runs. It can read a header that a proxy sets after a
   * login, for example. Default: the `Operator` of `sluice/durable`, which a middleware can provide.
   */
  readonly operator?: ((request: HttpServerRequest.HttpServerRequest) => string | undefined) | undefined
}

/**
 * Adds the page to a router. The runs come from the Layers that provide the definitions. These are `Durable.layer`, or `Durable.client` in
 * a process that does not execute the runs.
 *
 * Everyone who can open the page can use all of its functions. A middleware of the router has to control the access. Forms from pages of
 * other origins are rejected.
 *
 * ```ts
 * import { Effect, Layer, Schema } from "effect"
 * import { HttpRouter } from "effect/http"
 * import { Workflow } from "sluice"
 * import * as Durable from "sluice/durable"
 * import * as MemoryJournal from "sluice/durable/memory"
 * import * as Page from "sluice/page"
 *
 * class Greeting extends Workflow.define("Greeting")
 *   .state("Greet", Schema.String, ["Greeted"])
 *   .exit("Greeted", Schema.String)
 *   .start("Greet") {}
 *
 * const greeting = Greeting.implement({ Greet: ({ payload, to }) => to.Greeted(`Hello ${payload}`) })
 *
 * const routes = Page.layer({ path: "/runs", workflows: [greeting] }).pipe(
 *   Layer.provide(Durable.layer(greeting)),
 *   Layer.provide(MemoryJournal.layer)
 * )
 * const app = HttpRouter.serve(routes)
 * ```
 */
export const layer = <W extends Drawable>({
  fork = true,
  hosts,
  operator,
  path = "/runs",
  readOnly: isReadOnly = false,
  workflows
}: PageOptions<W>): Layer.Layer<never, never, HttpRouter.HttpRouter | RunsOf<W>> => {
  const shown = workflows.map(shownOf)
  const site: Site = {
    path,
    isReadOnly,
    canFork: fork && !isReadOnly,
    workflows: new Map(shown.map((one) => [one.graph.name, one]))
  }
  return HttpRouter.use((router) =>
    Effect.gen(function* () {
      const context = yield* Effect.context<RunsOf<W>>()
      // A request has its own services, which those of the Layer must not replace. Only the runs are therefore taken from the Layer.
      const runs = Context.pick(...shown.map(({ graph }) => serviceOf(graph)))(context) as Context.Context<
        ServiceOf<AnyDefinition>
      >
      yield* router.add("*", `${path}/*`, (request) =>
        namingOperator(operator, request, Effect.provideContext(answer(site, request, hosts), runs))
      )
    })
  )
}

/** Returns the definition of a definition or workflow, by which its runs are found. */
const shownOf = (given: Drawable): Shown => {
  const { [PartsKey]: parts } = given as Partial<AnyWorkflow>
  // The types ensure that the runs of the definition are provided.
  return { graph: parts?.definition ?? given.graph, picture: given } as object as Shown
}
