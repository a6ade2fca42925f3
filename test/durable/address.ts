/** A TCP relay that can be pointed at a different server, as the host name of a hosted database is after a failover. */
import { once } from "node:events"
import { connect, createServer, type Socket } from "node:net"
import { freePort } from "../support/ports.ts"

export const startAddress = async (url: string) => {
  let target = url
  const sockets = new Set<Socket>()
  const silent = new WeakSet<Socket>()
  const relay = createServer({ noDelay: true }, (client) => {
    const server = connect({ port: Number(new URL(target).port), host: "127.0.0.1", noDelay: true })
    for (const [source, destination] of [
      [client, server],
      [server, client]
    ] as const) {
      sockets.add(source)
      source.on("error", () => {}).pipe(destination)
      source.on("close", () => {
        sockets.delete(source)
        if (!silent.has(source)) destination.end()
      })
    }
  })
  const port = await freePort()
  await once(relay.listen(port, "127.0.0.1"), "listening")
  return {
    url: Object.assign(new URL(url), { port }).href,
    /** Sends new connections to another server. Open connections are not affected. */
    pointTo: (url: string) => {
      target = url
    },
    /** Stops forwarding data on the open connections, without notifying either side. */
    silence: () => {
      for (const socket of sockets) silent.add(socket.unpipe().pause())
    },
    end: async () => {
      for (const socket of sockets) socket.destroy()
      await once(relay.close(), "close")
    }
  }
}
