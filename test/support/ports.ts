/** Ports for programs that cannot choose their own. */
import { randomInt } from "node:crypto"
import { createSocket } from "node:dgram"
import { once } from "node:events"
import { createServer } from "node:net"

/** Range of the ports. Systems choose higher ones for outgoing connections, and for servers that listen on port 0. */
const [lowest, highest] = [20_000, 32_767]

/**
 * Returns a TCP port that is free, and that no other test gets while this process lives. So a server can stop and start again on it. The
 * UDP port of the same number is the reservation.
 */
export const freePort = async (): Promise<number> => {
  for (let attempt = 1; ; attempt++) {
    const port = randomInt(lowest, highest)
    const reservation = createSocket("udp4").unref()
    try {
      await once(reservation.bind(port, "127.0.0.1"), "listening")
      const server = createServer().listen(port)
      await once(server, "listening")
      await once(server.close(), "close")
      return port
    } catch (error) {
      reservation.close()
      if (attempt === 100) throw error
    }
  }
}
