/**
 * Shows that an order survives when workerd, Cloudflare's runtime, is killed during the charge. This process plays both
 * the customer and the bank.
 */
import { EventEmitter, once } from "node:events"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { startWorkerd } from "../../test/support/workerd.ts"
import { openBank } from "../plain-orders/mockBank.ts"

interface Wrangler {
  readonly main: string
  readonly vars: Readonly<Record<string, string>>
  readonly durable_objects: { readonly bindings: ReadonlyArray<{ readonly name: string; readonly class_name: string }> }
}

const text = readFileSync(join(import.meta.dirname, "wrangler.jsonc"), "utf8")
const wrangler: Wrangler = JSON.parse(text.replace(/^\s*\/\/.*$/gm, ""))

const events = new EventEmitter()
const bank = await openBank(async () => {
  await workerd.kill()
  events.emit("killed")
})

console.log("workerd starts")
const workerd = await startWorkerd({
  entry: join(import.meta.dirname, wrangler.main),
  objects: Object.fromEntries(wrangler.durable_objects.bindings.map(({ class_name, name }) => [name, class_name])),
  variables: wrangler.vars,
  // Route all of the Worker's outgoing `fetch` calls to the simulated bank.
  outboundPort: Number(new URL(bank.url).port)
})

/** Sends a request to the Worker, as a POST if there is a body. */
const ask = async (path: string, body?: object): Promise<string> => {
  const post = body && { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) }
  const response = await workerd.fetch(`/acme/orders${path}`, post)
  if (!response.ok) throw new Error(`The Worker has answered ${response.status}: ${await response.text()}`)
  return response.text()
}

try {
  const killed = once(events, "killed", { signal: AbortSignal.timeout(120_000) })
  // This request may fail because workerd is killed after the charge. If nothing was charged yet, the failure is a real
  // error.
  await ask("", { id: "o-1", input: { cents: 4000 } }).catch((error) => {
    if (bank.ledger.length === 0) throw error
  })
  await killed
  console.log("workerd is killed before the bank responds")
  console.log("workerd starts, and the alarm wakes the object")
  await workerd.restart()

  await ask("/o-1?until=Decide&wait=45s")
  await ask("/o-1/signals/Decision", { approved: true })
  console.log(`The order: o-1 ${JSON.parse(await ask("/o-1?wait=45s")).state}`)
  console.log(`The ledger: ${bank.ledger.length} entry of ${bank.ledger.join()} cents`)
} finally {
  await workerd.stop()
  bank.close()
}
