/**
 * The durable runs of a workflow over HTTP: endpoints that Effect's `HttpApi` serves, calls and describes.
 */
import { Layer } from "effect"
import type { HttpRouter } from "effect/http"
import type { HttpApi, HttpApiEndpoint, HttpApiGroup, HttpApiMiddleware } from "effect/http-api"
import type { HasGraph } from "../../core/graph/Graph.ts"
import type { NoProblem } from "../../core/types/Problem.ts"
import type { Storable } from "../../core/types/Storable.ts"
import type { AnyDefinition, ServiceOf, WorkflowName } from "../../core/types/Table.ts"
import { makeGroup } from "./endpoints.ts"
import type { HttpGroup } from "./HttpGroup.ts"
import { handlersOf } from "./handlers.ts"
import { explainErrors, gate, type HttpOptions } from "./middleware.ts"
import type { Served } from "./readRuns.ts"

export type * from "./deprecated.ts"
export type { HttpGroup } from "./HttpGroup.ts"
export type { HttpOptions } from "./middleware.ts"

/**
 * Makes the endpoints of a workflow from its definition alone, as a group of an `HttpApi`. `layer` serves them.
 *
 * `path` is the path above all endpoints. Default: the name of the group. `name` is the name of the group. Default: the name of the
 * workflow. If one API has two versions of a workflow, one of them needs another `name`, here and in `layer`.
 *
 * ```ts
 * import { Schema } from "effect"
 * import { HttpApi } from "effect/http-api"
 * import { Workflow } from "sluice"
 * import * as Http from "sluice/http"
 *
 * class Order extends Workflow.define("Order")
 *   .state("Ship", Schema.String, ["Shipped"])
 *   .exit("Shipped", Schema.String)
 *   .start("Ship") {}
 *
 * class OrderHttp extends Http.group(Order, { path: "/orders" }) {}
 * class Api extends HttpApi.make("Shop").add(OrderHttp) {}
 * ```
 */
export const group = <D extends AnyDefinition, Name extends string = WorkflowName<D>>(
  definition: D & HasGraph & Storable<D, never>,
  options: { readonly path?: HttpRouter.PathInput | undefined; readonly name?: Name | undefined } = {}
): HttpGroup<D, NoInfer<Name>> => {
  const { name = definition.graph.name, path = `/${encodeURIComponent(name)}` } = options
  // The endpoints and their types come from the same definition. Their schemas have the name of the group.
  return makeGroup({ ...definition.graph, name }, path) as object as HttpGroup<D, Name>
}

/**
 * Serves the endpoints of a workflow in an API that contains them. The runs come from the Layer that provides the definition. This is
 * `Durable.layer`, or `Durable.client` in a process that does not execute the runs.
 *
 * POST requests from pages of other origins are rejected, except those of `allowedOrigins`.
 */
export const layer = <
  ApiId extends string,
  Groups extends HttpApiGroup.Constraint,
  D extends AnyDefinition,
  Name extends string = WorkflowName<D>
>(
  api: HttpApi.HttpApi<ApiId, Groups>,
  definition: D & HasGraph & NoProblem<Missing<Groups, Name>>,
  options: HttpOptions & { readonly name?: Name | undefined } = {}
): Layer.Layer<HttpApiGroup.Service<ApiId, NoInfer<Name>>, never, Needed<Groups, D, Name>> => {
  const { name = definition.graph.name } = options
  // The groups of all definitions are served in the same way.
  const served = api as object as HttpApi.HttpApi<ApiId, HttpGroup<AnyDefinition>>
  const handlers = handlersOf(served, name, definition as object as Served)
  const errors = explainErrors(served.groups[name]!.endpoints.start.path)
  const all: object = Layer.provide(Layer.merge(handlers, errors), gate(options))
  // Handlers have the services that their Layer is made with.
  return all as Layer.Layer<HttpApiGroup.Service<ApiId, Name>, never, Needed<Groups, D, Name>>
}

type Missing<Groups extends HttpApiGroup.Constraint, Name extends string> =
  Name extends HttpApiGroup.Identifier<Groups>
    ? never
    : `the API has no endpoints of '${Name}': add Http.group(${Name})`

/** Services that the Layer needs: the runs of the workflow, the router, and any further middleware of the endpoints. */
type Needed<Groups extends HttpApiGroup.Constraint, D extends AnyDefinition, Name extends string> =
  | ServiceOf<D>
  | HttpRouter.HttpRouter
  | Exclude<MiddlewareOf<HttpApiGroup.EndpointsWithIdentifier<Groups, Name>>, ProvidedServices>

type MiddlewareOf<Endpoint> = HttpApiEndpoint.Middleware<Endpoint> | HttpApiEndpoint.MiddlewareServices<Endpoint>

type ProvidedServices = HttpApiMiddleware.ProblemDetails | HttpRouter.Provided
