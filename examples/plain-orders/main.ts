/**
 * Shows that orders survive crashes: the shop is killed once during a charge and once during a refund. This process
 * plays both the customer and the bank.
 */
import { fork } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { openBank } from "./mockBank.ts"

const folder = mkdtempSync(join(tmpdir(), "plain-orders-"))
const withTimeout = () => ({ signal: AbortSignal.timeout(120_000) })

const bank = await openBank(async (entry) => {
  if (entry !== "charge o-2" && entry !== "refund o-3") return
  shop.child.kill("SIGKILL")
  await shop.ended
})

const startShop = async () => {
  console.log("The shop starts")
  const child = fork(join(import.meta.dirname, "shop.ts"), [join(folder, "orders.db"), bank.url], {
    stdio: ["ignore", "ignore", "inherit", "ipc"]
  })
  const ended = once(child, "exit")
  const [url] = await once(child, "message", withTimeout())
  return { child, ended, url: String(url) }
}

/** Sends a request to the shop, as a POST if there is a body. */
const ask = async (path: string, body?: object): Promise<string> => {
  const post = body && { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) }
  const response = await fetch(`${shop.url}/orders${path}`, { ...post, ...withTimeout() })
  if (!response.ok) throw new Error(`The shop has answered ${response.status}: ${await response.text()}`)
  return response.text()
}

/** Sends a request that makes the simulated bank kill the shop, and then restarts the shop. */
const crashAfter = async (path: string, body: object) => {
  // Ignore a failed request, because the shop may be killed before it responds.
  await Promise.all([once(shop.child, "exit", withTimeout()), ask(path, body).catch(() => {})])
  console.log("The shop is killed before the bank responds")
  shop = await startShop()
}

const untilCharged = (id: string) => ask(`/${id}?until=Decide&wait=45s`)

let shop = await startShop()
try {
  await ask("", { id: "o-1", input: { cents: 4000 } })
  await untilCharged("o-1")
  await crashAfter("", { id: "o-2", input: { cents: 1500 } })
  await untilCharged("o-2")
  await ask("", { id: "o-3", input: { cents: 9000 } })
  await untilCharged("o-3")
  await crashAfter("/o-3/signals/Decision", { approved: false })

  for (const id of ["o-1", "o-2"]) await ask(`/${id}/signals/Decision`, { approved: true })
  const runs = await Promise.all(["o-1", "o-2", "o-3"].map(async (id) => JSON.parse(await ask(`/${id}?wait=45s`))))
  console.log(`The orders: ${runs.map(({ id, state }) => `${id} ${state}`).join(", ")}`)
  console.log(`The ledger: ${bank.ledger.length} entries, balance ${bank.ledger.reduce((a, b) => a + b, 0)} cents`)
} finally {
  shop.child.kill("SIGTERM")
  await shop.ended
  bank.close()
  rmSync(folder, { recursive: true })
}
