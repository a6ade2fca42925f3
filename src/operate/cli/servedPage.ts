/** Page of `sluice runs serve`. It is the page that a service can have on its router. */
import { Effect, Layer, type Scope } from "effect"
import { HttpRouter } from "effect/http"
import type { Graph } from "../../core/graph/Graph.ts"
import * as Durable from "../../durable/index.ts"
import { Journal } from "../../durable/journal/Journal.ts"
import type { Served } from "../http/readRuns.ts"
import * as Page from "../page/index.ts"

/** Returns a handler of requests for the page of a journal, which works until the scope closes. It executes no runs. */
export const makePage = (
  journal: Journal,
  graphs: ReadonlyArray<Graph>,
  port: number,
  by: string | undefined
): Effect.Effect<(request: Request) => Promise<Response>, never, Scope.Scope> => {
  // A client needs only the graph of a definition.
  const clients = graphs.map((graph) => Durable.client({ graph } as object as Served))
  const hosts = [`localhost:${port}`, `127.0.0.1:${port}`]
  const workflows = graphs.map((graph) => ({ graph }))
  const page = Page.layer({ workflows, hosts, operator: () => by }).pipe(
    Layer.provide(Layer.mergeAll(Layer.empty, ...clients)),
    Layer.provide(Layer.succeed(Journal)(journal))
  )
  return Effect.acquireRelease(
    Effect.sync(() => HttpRouter.toWebHandler(page, { disableLogger: true })),
    ({ dispose }) => Effect.promise(dispose)
  ).pipe(
    Effect.map(
      ({ handler }) =>
        (request) =>
          handler(request)
    )
  )
}
