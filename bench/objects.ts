/** What one order costs in a Durable Object, and the size of a Worker with one. Counts do not depend on the machine. */
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { gzipSync } from "node:zlib"
import { startShop } from "../test/durable/backends/cloudflare/withShop.ts"
import { bundleWorker } from "../test/support/workerd.ts"

await using shop = await startShop()
const { call } = shop

/** Returns the counts as soon as the object has nothing left to do. */
const settled = async (): Promise<Record<string, number>> => {
  await setTimeout(1500)
  return call("used")
}

/** A start, a charge, a signal to the parked run, and a wait for its end. */
const order = async (): Promise<Record<string, number>> => {
  const id = await call("Order/start", { item: "lamp" })
  await settled()
  await call("Order/signal", id, { signal: "Decision", payload: true })
  await call("Order/wait", id)
  return settled()
}

// The first order makes the tables.
const before = await order()
const after = await order()
const used = (name: string): number => after[name]! - before[name]!
console.log(
  `One order: ${used("rows") + used("alarmsSet")} rows written (${used("alarmsSet")} for alarms), ${used("calls")} calls, ${used("alarms")} alarms`
)

// A Worker cannot load Graphviz, so any small module takes its place.
const replace = { "@hpcc-js/wasm-graphviz": join(import.meta.dirname, "../src/core/base/errorLine.ts") }
for (const [name, path] of [
  ["The entry, with what it uses of Effect", "src/operate/cloudflare/ObjectJournal.ts"],
  ["A Worker with four workflows, HTTP, the page and a scheduler", "test/durable/backends/cloudflare/shop.ts"]
] as const) {
  const code = await bundleWorker(join(import.meta.dirname, "..", path), { minify: true, replace })
  console.log(`${name}: ${Math.round(gzipSync(code).length / 1000)} KB gzipped`)
}
