/** Ports for programs that cannot choose their own. */
import { randomInt } from "node:crypto"
import { createSocket } from "node:dgram"
import { once } from "node:events"
import { createServer } from "node:net"

/**
 * This range lies below the ephemeral ports, which the system uses for outgoing connections and for servers that listen
 * on port 0.
 */
const [lowest, highest] = [20_000, 32_767]

/**
 * Returns a free TCP port that no other test gets while this process lives, so that a server can be restarted on it.
 * The port is reserved by binding the UDP port with the same number.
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
