/** Lets a Worker listen for changes to a run over a WebSocket. For the Durable Object's side, see `Subscribers.ts`. */
import { Effect } from "effect"
import { type Stub, subscriptionUrl, takesSubscriptions } from "./protocol.ts"

/**
 * Calls `onChange` once the socket opens, and again for each message. Completes when the connection is lost, and
 * returns whether it was ever open.
 */
export const subscribe = (makeStub: () => Stub, run: number, onChange: () => void): Effect.Effect<boolean> =>
  Effect.tryPromise(async (signal) => {
    if (!("value" in (await makeStub().journal(takesSubscriptions)))) return false
    const socket = (await makeStub().fetch?.(subscriptionUrl + run, { headers: { upgrade: "websocket" } }))?.webSocket
    if (!socket) return false
    socket.accept()
    if (!signal.aborted)
      await new Promise<unknown>((resolve) => {
        signal.addEventListener("abort", resolve)
        for (const eventType of ["close", "error"] as const)
          socket.addEventListener(eventType, () => resolve(eventType))
        socket.addEventListener("message", onChange)
        onChange()
      })
    socket.close(1000)
    return true
  }).pipe(Effect.orElseSucceed(() => false))
