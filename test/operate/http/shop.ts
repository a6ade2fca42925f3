/** Shared fixture of the HTTP tests: an order workflow whose API is served on the loopback interface. */
import { createServer } from "node:http"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { Effect, Layer, Schema } from "effect"
import { FetchHttpClient, HttpClient, HttpClientRequest, HttpRouter, HttpServer } from "effect/http"
import { HttpApi, HttpApiBuilder, HttpApiClient } from "effect/http-api"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { everything } from "../../support/endpoints.ts"

export class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.String)
  .tag("customer", Schema.String)
  .signal("Approval", Schema.Struct({ by: Schema.NonEmptyString }))
  .signal("call off", Schema.Void)
  .state("Charge", Schema.Struct({ item: Schema.String, card: Schema.RedactedFromValue(Schema.String) }), ["Approve"])
  .state("Approve", Schema.Struct({ receipt: Schema.String }), ["Shipped", "CalledOff"])
  .exit("Shipped", Schema.Struct({ by: Schema.String }))
  .exit("CalledOff", Schema.Void, { rollback: true })
  .start("Charge") {}

/** Items for which `Charge` fails. */
export const soldOut = new Set<string>()
/** The id of the run for each charge that was made. */
export const charged: Array<string> = []

const order = Order.implement({
  Charge: ({ payload: { item }, run, to }) => {
    if (soldOut.has(item)) return Effect.fail(`no ${item}`)
    charged.push(run.id)
    return Effect.succeed(to.Approve({ receipt: `for ${item}` }))
  },
  Approve: Order.wait("Approve", {
    Approval: ({ signal, to }) => to.Shipped(signal),
    "call off": ({ to }) => to.CalledOff()
  })
})

class OrderHttp extends Http.group(Order, { ...everything, path: "/orders" }) {}
export class Api extends HttpApi.make("Shop").add(OrderHttp) {}

/** The runs of the shop, in a journal. */
export const ordersIn = (journal: Layer.Layer<Durable.Journal>) =>
  Layer.provide(Durable.layer(order, { tags: ({ input }) => ({ customer: input.item.slice(0, 1) }) }), journal)

/** The API of the shop. */
export const routesOver = (journal: Layer.Layer<Durable.Journal>, options?: Http.HttpOptions) =>
  HttpApiBuilder.layer(Api, { openapiPath: "/openapi.json" }).pipe(
    Layer.provide(Http.layer(Api, Order, options)),
    Layer.provide(ordersIn(journal))
  )

export const routes = routesOver(MemoryJournal.layer)

/**
 * A server on a free port, with a client for it. Connections stay open until the client closes them. Otherwise, on a
 * busy machine, the client could send on a connection that the server has just closed.
 */
const server = HttpServer.layerTestClient.pipe(
  Layer.provide(FetchHttpClient.layer),
  Layer.provideMerge(NodeHttpServer.layer(() => createServer({ keepAliveTimeout: 0 }), { port: 0 }))
)

/** Serves routes on a free port, and provides a client for them. */
export const served = <E, R>(routes: Layer.Layer<never, E, R>) =>
  HttpRouter.serve(routes, { disableLogger: true, disableListenLog: true }).pipe(Layer.provideMerge(server))

/**
 * A client that calls the API without a network, because a busy machine may not cope with hundreds of concurrent
 * connections.
 */
export const inProcessClient = Layer.effect(
  HttpClient.HttpClient,
  Effect.gen(function* () {
    const { handler } = yield* Effect.acquireRelease(
      Effect.sync(() =>
        HttpRouter.toWebHandler(Layer.provide(routes, HttpServer.layerServices), { disableLogger: true })
      ),
      ({ dispose }) => Effect.promise(dispose)
    )
    return HttpClient.transform(yield* HttpClient.HttpClient, (response) =>
      Effect.provideService(response, FetchHttpClient.Fetch, (url, init) => handler(new Request(url, init)))
    ).pipe(HttpClient.mapRequest(HttpClientRequest.prependUrl("http://shop.test")))
  })
).pipe(Layer.provide(FetchHttpClient.layer))

/** The typed client. */
export const client = Effect.map(HttpApiClient.make(Api), ({ Order }) => Order)

/** Sends a raw request, and returns the response's status, headers and body. */
export const send = (method: "GET" | "POST", path: string, body?: unknown, headers: Record<string, string> = {}) =>
  Effect.gen(function* () {
    const request = HttpClientRequest.make(method)(path, { headers })
    const response = yield* HttpClient.execute(
      body === undefined ? request : HttpClientRequest.bodyText(request, JSON.stringify(body), "application/json")
    )
    const text = yield* response.text
    return {
      status: response.status,
      headers: response.headers,
      text,
      body: text === "" ? undefined : JSON.parse(text)
    }
  })

export const card = "4111 1111 1111 1111"
