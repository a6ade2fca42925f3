import { AsyncLocalStorage } from "node:async_hooks"
import { expect, it } from "vitest"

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
