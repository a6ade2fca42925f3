/** A minimal HTTP server for `sluice runs serve`. It binds to 127.0.0.1, so only this machine can reach it. */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http"
import type { AddressInfo } from "node:net"
import { Readable } from "node:stream"
import { pipeline } from "node:stream/promises"
import { Effect, type Scope } from "effect"
import { cliErrors, type UserError } from "./userErrors.ts"

type Handler = (request: Request) => Promise<Response>

/**
 * Listens until the scope closes. Pass port 0 to pick a free port. Returns the actual port, and a function to install
 * the request handler.
 */
export const listen = (
  port: number
): Effect.Effect<{ readonly port: number; readonly setHandler: (handler: Handler) => void }, UserError, Scope.Scope> =>
  Effect.gen(function* () {
    const server = yield* Effect.acquireRelease(
      Effect.callback<ReturnType<typeof createServer>, UserError>((resume) => {
        const server = createServer()
        server.once("error", (cause) => resume(Effect.fail(cliErrors.portUnavailable(port, cause))))
        server.listen(port, "127.0.0.1", () => resume(Effect.succeed(server)))
      }),
      (server) => Effect.sync(() => server.close().closeAllConnections())
    )
    return {
      // The cast is safe because a server that is listening on a TCP port always has an `AddressInfo`.
      port: (server.address() as AddressInfo).port,
      setHandler: (handler) =>
        server.on("request", (incoming, outgoing) => {
          // If the client has disconnected or its request is invalid, just drop the connection.
          respond(handler, incoming, outgoing).catch(() => outgoing.destroy())
        })
    }
  })

const respond = async (handler: Handler, incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> => {
  const { headers, method = "GET", url = "/" } = incoming
  const disconnect = new AbortController()
  outgoing.once("close", () => disconnect.abort())
  const request = new Request(new URL(url, "http://localhost"), {
    method,
    headers: Object.entries(headers).map(([name, value]): [string, string] => [name, String(value)]),
    signal: disconnect.signal,
    // The body is streamed, so that the handler can reject a stranger or a huge body without reading it. The cast is
    // safe because Node's web streams are the global ones.
    ...(method === "GET" || method === "HEAD"
      ? {}
      : { body: Readable.toWeb(incoming) as ReadableStream, duplex: "half" })
  })
  const response = await handler(request)
  outgoing.writeHead(response.status, Object.fromEntries(response.headers))
  if (response.body === null) outgoing.end()
  // The cast is safe because web streams are async iterable in Node.
  else await pipeline(response.body as object as AsyncIterable<Uint8Array>, outgoing)
}
