/** An address that leads to one server after another, as the host name of a hosted database does. */
import { once } from "node:events"
import { connect, createServer, type Socket } from "node:net"
import { freePort } from "../support/ports.ts"

export const startAddress = async (url: string) => {
  let target = url
  const sockets = new Set<Socket>()
  const silent = new WeakSet<Socket>()
  const relay = createServer({ noDelay: true }, (client) => {
    const server = connect({ port: Number(new URL(target).port), host: "127.0.0.1", noDelay: true })
    for (const [one, other] of [
      [client, server],
      [server, client]
    ] as const) {
      sockets.add(one)
      one.on("error", () => {}).pipe(other)
      one.on("close", () => {
        sockets.delete(one)
        if (!silent.has(one)) other.end()
      })
    }
  })
  const port = await freePort()
  await once(relay.listen(port, "127.0.0.1"), "listening")
  return {
    url: Object.assign(new URL(url), { port }).href,
    /** Changes where new connections go. Open ones stay where they are. */
    pointTo: (url: string) => {
      target = url
    },
    /** Lets nothing more pass on the open connections, and tells neither side. */
    silence: () => {
      for (const socket of sockets) silent.add(socket.unpipe().pause())
    },
    end: async () => {
      for (const socket of sockets) socket.destroy()
      await once(relay.close(), "close")
    }
  }
}
