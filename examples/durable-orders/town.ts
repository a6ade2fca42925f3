/** Simulates the suppliers with a local HTTP server, which prints each request that it fulfils or undoes. */
import { createServer } from "node:http"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { Console, Deferred, Effect, Schema } from "effect"
import { HttpRouter, HttpServer, HttpServerRequest, HttpServerResponse } from "effect/http"
import type { Kind } from "./suppliers.ts"

/** The verbs to print when a request is fulfilled or undone. */
const words: Readonly<Record<Kind, readonly [done: string, undone: string]>> = {
  reservations: ["reserved", "released"],
  charges: ["charged", "refunded"],
  parcels: ["sent", "called back"]
}

const Params = Schema.Struct({ kind: Schema.Literals(["reservations", "charges", "parcels"]), key: Schema.String })

/** An idempotency key starts with its run's id, which here is the order id. */
const orderOf = (key: string) => key.split("/")[0]

/**
 * Starts the server, which stops when the scope closes. To set up the crash, it charges the order `unanswered` but
 * never responds to that first request. `isDone` completes once that charge has been made.
 */
export const open = Effect.fnUntraced(function* (unanswered: string) {
  const resources = new Map<string, string>()
  const isDone = yield* Deferred.make<void>()
  const say = (what: string, key: string, resource: string) => Console.log(`  ${what}: ${resource} (${orderOf(key)})`)

  const put = Effect.gen(function* () {
    const { key, kind } = yield* HttpRouter.schemaPathParams(Params)
    const resource = yield* HttpServerRequest.HttpServerRequest.use(({ text }) => text)
    const [done] = words[kind]
    if (resources.has(key)) {
      yield* say(`${done} already`, key, resource)
      return HttpServerResponse.empty()
    }
    resources.set(key, resource)
    yield* say(done, key, resource)
    if (kind !== "charges" || orderOf(key) !== unanswered) return HttpServerResponse.empty()
    yield* Deferred.succeed(isDone, undefined)
    return yield* Effect.never
  })

  const remove = Effect.gen(function* () {
    const { key, kind } = yield* HttpRouter.schemaPathParams(Params)
    const resource = resources.get(key)
    if (resource !== undefined) yield* say(words[kind][1], key, resource)
    resources.delete(key)
    return HttpServerResponse.empty()
  })

  const http = createServer()
  const server = yield* NodeHttpServer.make(() => http, { host: "127.0.0.1", port: 0 })
  const routes = HttpRouter.addAll([
    HttpRouter.route("PUT", "/:kind/:key", put),
    HttpRouter.route("DELETE", "/:kind/:key", remove)
  ])
  yield* server.serve(yield* HttpRouter.toHttpEffect(routes))
  // Without this, shutting down would wait for the shop's keep-alive connections.
  yield* Effect.addFinalizer(() => Effect.sync(() => http.closeAllConnections()))
  return { url: HttpServer.formatAddress(server.address), isDone: Deferred.await(isDone) }
})
