/** The routes of `handler`. Import only types from this file, so that a program without HTTP does not load it. */
import { type Context, Layer } from "effect"
import { HttpRouter, HttpServer, type HttpServerRequest } from "effect/http"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import { PrometheusMetrics } from "effect/observability"
import type { HasGraph } from "../core/graph/Graph.ts"
import type { AnyDefinition } from "../core/types/Table.ts"
import { prometheusName } from "../observe/metrics/index.ts"
import type { EndpointName } from "../operate/http/exposure.ts"
import * as Http from "../operate/http/index.ts"
import * as Page from "../operate/page/index.ts"

/** Options of `handler`. Paths are those of the whole URL. A part without a path is not served. */
export interface HandlerOptions<D extends AnyDefinition>
  extends Pick<Http.HttpOptions, "allowedOrigins">,
    Pick<Page.PageOptions<HasGraph>, "fork" | "hosts" | "readOnly"> {
  /** Path above the endpoints and their `openapi.json`. */
  readonly api?: `/${string}` | undefined
  /** What clients of `api` may do, as in `Http.group`. Default: everything, with a warning. It does not limit the page. */
  readonly endpoints?: ReadonlyArray<EndpointName<D>> | undefined
  /** Whether responses of `api` contain the input, payload, progress and store of a run. Default: `true`. */
  readonly showData?: boolean | undefined
  /** Path of the page for operators. Everyone who can open the page can use all of its functions. */
  readonly page?: `/${string}` | undefined
  /** Further runs from `open` that the dashboard shows, such as those of child workflows. */
  readonly workflows?: ReadonlyArray<{ readonly layer: Layer.Any; close(): Promise<void> }> | undefined
  /** Path of the metrics of this process, for Prometheus. `Metrics.layer` in `provide` counts the runs. */
  readonly metrics?: `/${string}` | undefined
  /** Returns the name of the person or program that has sent a request, for the `actions` of the runs that it changes. */
  readonly operator?: ((request: Request) => string | undefined) | undefined
}

export interface FetchHandler {
  readonly handler: (request: Request) => Promise<Response>
  readonly dispose: () => Promise<void>
}

/** Serves the endpoints of `definition`, and the dashboard of `workflows`. */
export const serveRoutes = (
  definition: HasGraph,
  workflows: ReadonlyArray<HasGraph>,
  services: Context.Context<never>,
  options: HandlerOptions<AnyDefinition>
): FetchHandler => {
  const {
    allowedOrigins,
    api,
    endpoints,
    fork,
    hosts,
    metrics,
    operator: operatorOf,
    page,
    readOnly,
    showData
  } = options
  // The source of each request of a web handler is a `Request`.
  const operator = operatorOf && (({ source }: HttpServerRequest.HttpServerRequest) => operatorOf(source as Request))
  const serveApi = (path: `/${string}`) => {
    // The endpoints of all definitions are served in the same way.
    const served = definition as never
    const described = HttpApi.make(definition.graph.name).add(
      Http.group(served, { path, endpoints: endpoints as never, showData })
    )
    return Layer.provide(
      HttpApiBuilder.layer(described, { openapiPath: `/${path.slice(1)}/openapi.json` }),
      Http.layer(described, served, { allowedOrigins, operator })
    )
  }
  const routes = Layer.mergeAll(
    api === undefined ? Layer.empty : serveApi(api),
    page === undefined ? Layer.empty : Page.layer({ path: page, workflows, fork, hosts, operator, readOnly }),
    metrics === undefined
      ? Layer.empty
      : PrometheusMetrics.layerHttp({ path: metrics, metricNameMapper: prometheusName })
  ).pipe(Layer.provide(HttpServer.layerServices), Layer.provideMerge(Layer.succeedContext(services)))
  const routerConfig = {
    maxParamLength: Number.POSITIVE_INFINITY,
    // In a decoded path, the router misreads an id with "İ", which is longer in lower case. So it decodes only where a route needs that.
    decodeStaticPath: /[^\w/.~-]/.test(
      [api, page, metrics, ...definition.graph.signals.map(({ name }) => name)].join("/")
    )
  }
  // The context has the service of the definition.
  return HttpRouter.toWebHandler(routes as Layer.Layer<never, never, HttpRouter.HttpRouter>, {
    disableLogger: true,
    routerConfig
  })
}
