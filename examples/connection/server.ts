/** A loopback server for the demonstration and the tests. */
import { type AddressInfo, createServer, type Socket } from "node:net"
import { createInterface } from "node:readline"
import { Effect, Queue } from "effect"

/** What the server answers to a new connection (`open`), and to each line. It ignores anything else. */
type Answers = Readonly<Record<string, string>>

export const healthy: Answers = { open: "READY", HELLO: "WELCOME", PING: "PONG" }

export const serve = Effect.fnUntraced(function* (answers: Answers) {
  const host = "127.0.0.1"
  const sockets = new Set<Socket>()
  const received = yield* Queue.unbounded<string>()
  const server = createServer((socket) => {
    const receive = (line: string) => {
      if (Object.hasOwn(answers, line)) socket.write(`${answers[line]}\n`)
      Queue.offerUnsafe(received, line)
    }
    const destroy = () => socket.destroy()
    sockets.add(socket)
    socket.on("error", destroy).on("close", () => {
      sockets.delete(socket)
      receive("close")
    })
    createInterface({ input: socket }).on("line", receive).on("error", destroy)
    receive("open")
  })
  const hangUp = Effect.sync(() => {
    for (const socket of sockets) socket.end()
  })
  yield* Effect.acquireRelease(
    Effect.callback<void>((resume) => void server.listen(0, host, () => resume(Effect.void))),
    () => Effect.map(hangUp, () => server.close())
  )
  // The cast is safe because the server is listening on a TCP port.
  return { address: { host, port: (server.address() as AddressInfo).port }, received, hangUp }
})
