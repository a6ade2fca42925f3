import { AsyncLocalStorage } from "node:async_hooks"
import { expect, it } from "vitest"
import { z } from "zod"

it("`work` gives no handler the storage of its request, or of the request that has loaded Sluice", async () => {
  const tenant = new AsyncLocalStorage<string>()
  const { open, work } = await tenant.run("first", () => import("sluice/promise"))
  const { layer: journal } = await import("sluice/durable/memory")
  const { makeOrder, Order } = await import("./shop.ts")
  const seen: Array<string> = []
  const order = makeOrder((what) => seen.push(`${what} ${tenant.getStore()}`))
  await using orders = await open.client(Order, { journal })
  const id = await tenant.run("beta", () => orders.start("lamp"))
  await tenant.run("acme", async () => {
    await work(order, { journal })
    await orders.cancel(id)
    await work(order, { journal })
    expect(tenant.getStore()).toBe("acme")
  })
  expect(seen).toEqual(["charge undefined", "refund undefined"])
})

it("`work` gives it to no job and no migration either", async () => {
  const { Workflow } = await import("sluice")
  const { migrate } = await import("sluice/durable")
  const { layer: journal } = await import("sluice/durable/memory")
  const { open, work } = await import("sluice/promise")
  const Scheduler = await import("sluice/scheduler")
  const tenant = new AsyncLocalStorage<string>()
  const seen = new Set<string>()
  const note = (what: string) => seen.add(`${what} ${tenant.getStore()}`).size
  class V1 extends Workflow.define("Report").state("Old", z.int(), ["Done"]).exit("Done").start("Old") {}
  class V2 extends Workflow.define("Report", { version: 2 })
    .state("New", z.int(), ["Done"])
    .exit("Done")
    .start("New") {}
  class Jobs extends Scheduler.define("Jobs", {
    report: Scheduler.job(V2, { every: "100 millis", input: () => note("job") })
  }) {}
  const report = V2.implement({ New: ({ to }) => to.Done() })
  const fromV1 = migrate(V1, V2, { states: { Old: ({ to }) => to.New(note("migration")) } })
  await using old = await open.client(V1, { journal })
  await old.start(1)
  const request = async () => {
    await work(report, {
      journal,
      migrations: [fromV1],
      alongside: [Jobs.layer()],
      timeout: "5 seconds",
      logger: false
    })
    return seen.size
  }
  await expect.poll(() => tenant.run("acme", request), { timeout: 30_000 }).toBeGreaterThan(1)
  expect(seen).toEqual(new Set(["job undefined", "migration undefined"]))
})
