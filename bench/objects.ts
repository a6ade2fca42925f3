/**
 * Measures what an order, an open dashboard and a step cost in a Durable Object. The counts of rows and calls do not
 * depend on the machine.
 */
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { startShop } from "../test/durable/backends/cloudflare/withShop.ts"
import { startWorkerd } from "../test/support/workerd.ts"

await using shop = await startShop()
const { call } = shop

/** Waits for the Durable Object to go idle, and returns its usage counters. */
const settled = async (): Promise<Record<string, number>> => {
  await setTimeout(1500)
  return call("used")
}

/** Runs one order from start to end, including the signal that wakes it, and returns the usage counters. */
const order = async (): Promise<Record<string, number>> => {
  const id = await call("Order/start", { item: "lamp" })
  await settled()
  await call("Order/signal", id, { signal: "Decision", payload: true })
  await call("Order/wait", id)
  return settled()
}

// The first order also creates the tables, so only the second is counted.
const before = await order()
const after = await order()
const used = (name: string): number => after[name]! - before[name]!
console.log(
  `One order: ${used("rows") + used("alarmsSet")} rows written (${used("alarmsSet")} for alarms), ${used("calls")} calls, ${used("alarms")} alarms`
)

await using tenants = await startShop({
  entry: join(import.meta.dirname, "../test/durable/backends/cloudflare/tenants.ts"),
  objects: { TENANTS: "Tenants" }
})
for (let n = 0; n < 20; n++) await Promise.all(Array.from({ length: 100 }, () => tenants.call("acme/start", "hold")))
while ((await tenants.call("acme/counts")).waiting !== 2000) await setTimeout(500)
await setTimeout(1500)
for (const [what, accept] of [
  ["first load", "text/html"],
  ["next load", "text/html"],
  ["five seconds open", "text/event-stream"]
] as const) {
  const first = await tenants.call("used")
  await (await tenants.workerd.fetch("/acme/runs", { headers: { accept } })).text()
  const { calls, rows } = await tenants.call("used")
  console.log(`The list of 2,000 runs, ${what}: ${rows - first.rows} rows read, ${calls - first.calls} calls`)
}

await using steps = await startWorkerd({
  entry: join(import.meta.dirname, "objectSteps.ts"),
  objects: { STEPS: "Steps" }
})
for (const runs of [1, 50])
  for (const query of ["", "?hasty"]) {
    const times: Array<number> = []
    for (let round = 0; round < 5; round++) {
      const began = performance.now()
      if (!(await steps.fetch(`/${runs}/${1000 / runs}${query}`)).ok) throw new Error(steps.logs())
      times.push((performance.now() - began) / 1000)
    }
    console.log(`A step, ${runs} at once${query && ", without giving way"}: ${Math.min(...times).toFixed(2)} ms`)
  }
