/** The Worker's side of `Subscribers`. */
import { Effect } from "effect"
import { type Stub, subscriptionUrl, takesSubscriptions } from "./protocol.ts"

/** Calls `changed` when the socket has opened, and at each message. Ends when it is lost, and returns whether it had opened. */
export const subscribe = (stub: () => Stub, run: number, changed: () => void): Effect.Effect<boolean> =>
  Effect.tryPromise(async (signal) => {
    if (!("value" in (await stub().journal(takesSubscriptions)))) return false
    const socket = (await stub().fetch?.(subscriptionUrl + run, { headers: { upgrade: "websocket" } }))?.webSocket
    if (!socket) return false
    socket.accept()
    if (!signal.aborted)
      await new Promise<unknown>((resolve) => {
        signal.addEventListener("abort", resolve)
        for (const end of ["close", "error"] as const) socket.addEventListener(end, () => resolve(end))
        socket.addEventListener("message", changed)
        changed()
      })
    socket.close(1000)
    return true
  }).pipe(Effect.orElseSucceed(() => false))
