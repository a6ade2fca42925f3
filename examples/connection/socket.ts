/** A TCP socket that exchanges lines of text, and closes with its scope. */
import { createConnection } from "node:net"
import { createInterface } from "node:readline"
import { Cause, Data, Effect, Queue, type Scope } from "effect"

export class SocketError extends Data.TaggedError("SocketError")<{ readonly message: string }> {}

export interface Address {
  readonly host: string
  readonly port: number
}

export interface Socket {
  readonly address: Address
  readonly read: Effect.Effect<string, SocketError>
  write(line: string): Effect.Effect<void, SocketError>
}

export const openSocket = Effect.fnUntraced(function* (address: Address): Effect.fn.Return<Socket, never, Scope.Scope> {
  const lines = yield* Queue.unbounded<string, SocketError>()
  const end = (message: string) => Queue.failCauseUnsafe(lines, Cause.fail(new SocketError({ message })))
  const open = Effect.sync(() => {
    const socket = createConnection(address)
      .on("error", ({ message }) => end(message))
      .on("close", () => end("the peer hung up"))
    createInterface({ input: socket })
      .on("line", (line) => Queue.offerUnsafe(lines, line))
      .on("error", ({ message }) => end(message))
    return socket
  })
  const socket = yield* Effect.acquireRelease(open, (socket) => Effect.sync(() => socket.destroy()))
  return {
    address,
    read: Queue.take(lines),
    write: (line) =>
      Effect.callback((resume) => {
        socket.write(`${line}\n`, (error) =>
          resume(error ? Effect.fail(new SocketError({ message: error.message })) : Effect.void)
        )
      })
  }
})
