/** Starts the Worker `shop.ts` in workerd, with a mock that records what its handlers do. */
import { once } from "node:events"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { type Options, startWorkerd } from "../../../support/workerd.ts"

export const entry = join(import.meta.dirname, "shop.ts")

export const startShop = async (options: Partial<Options> = {}) => {
  const told: Array<{ what: string; key: string }> = []
  /** The next request of each kind in this set gets no response. */
  const hanging = new Set<string>()
  const bank = createServer((request, response) => {
    const url = new URL(request.url!, "http://bank.test")
    const what = url.pathname.slice(1)
    told.push({ what, key: url.searchParams.get("key")! })
    if (!hanging.delete(what)) response.end("ok")
    bank.emit("told")
  }).listen(0, "127.0.0.1")
  await once(bank, "listening")
  const outboundPort = (bank.address() as AddressInfo).port
  const workerd = await startWorkerd({ entry, objects: { ORDERS: "Orders", TICKS: "Ticks" }, outboundPort, ...options })
  const keys = (kind: string) => told.filter(({ what }) => what === kind).map(({ key }) => key)
  return {
    workerd,
    hanging,
    keys,
    /** Calls a method of the runs of a workflow, such as `Order/start`. */
    call: async (path: string, ...given: ReadonlyArray<unknown>) => {
      const response = await workerd.fetch(`/${path}`, { method: "POST", body: JSON.stringify(given) })
      if (!response.ok) throw new Error(await response.text(), { cause: workerd.logs().slice(-4000) })
      return response.json()
    },
    /**
     * Waits until the mock has received `count` requests of a kind. Sends nothing to the Worker, so it cannot wake the
     * object.
     */
    heard: async (kind: string, count: number) => {
      const signal = AbortSignal.timeout(120_000)
      while (keys(kind).length < count)
        await once(bank, "told", { signal }).catch(() => {
          throw new Error(
            `Only ${keys(kind).length} of ${count} requests '${kind}' came:\n${workerd.logs().slice(-4000)}`
          )
        })
    },
    [Symbol.asyncDispose]: async () => {
      await workerd.stop()
      bank.closeAllConnections()
      bank.close()
    }
  }
}
