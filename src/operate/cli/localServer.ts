/** Web server on a port that only this machine can reach. */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http"
import type { AddressInfo } from "node:net"
import { pipeline } from "node:stream/promises"
import { Effect, type Scope } from "effect"
import { refusal, type UserError } from "./userErrors.ts"

type Handler = (request: Request) => Promise<Response>

/** Listens on a port until the scope closes; 0 selects a free port. Returns the port, and a function that sets the handler of requests. */
export const listen = (
  port: number
): Effect.Effect<{ readonly port: number; readonly answer: (handler: Handler) => void }, UserError, Scope.Scope> =>
  Effect.gen(function* () {
    const server = yield* Effect.acquireRelease(
      Effect.callback<ReturnType<typeof createServer>, UserError>((resume) => {
        const server = createServer()
        server.once("error", (cause) => resume(Effect.fail(refusal.portUnavailable(port, cause))))
        server.listen(port, "127.0.0.1", () => resume(Effect.succeed(server)))
      }),
      (server) => Effect.sync(() => server.close().closeAllConnections())
    )
    return {
      // A server that listens on a port has an address.
      port: (server.address() as AddressInfo).port,
      answer: (handler) =>
        server.on("request", (incoming, outgoing) => {
          // A client that has gone, or has sent no valid request, gets no response.
          respond(handler, incoming, outgoing).catch(() => outgoing.destroy())
        })
    }
  })

const respond = async (handler: Handler, incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> => {
  const { headers, method = "GET", url = "/" } = incoming
  const gone = new AbortController()
  outgoing.once("close", () => gone.abort())
  const request = new Request(new URL(url, "http://localhost"), {
    method,
    headers: Object.entries(headers).map(([name, value]): [string, string] => [name, String(value)]),
    signal: gone.signal,
    ...(method === "GET" || method === "HEAD" ? {} : { body: Buffer.concat(await incoming.toArray()) })
  })
  const response = await handler(request)
  outgoing.writeHead(response.status, Object.fromEntries(response.headers))
  if (response.body === null) outgoing.end()
  // In Node, a web stream is iterable.
  else await pipeline(response.body as object as AsyncIterable<Uint8Array>, outgoing)
}
