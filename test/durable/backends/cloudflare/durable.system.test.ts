import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { expect, it, vi } from "vitest"
import { startShop } from "./withShop.ts"

it("a `Workflow.durable` run in a Durable Object refunds a charge that completes after the run was cancelled", async () => {
  await using shop = await startShop({ entry: join(import.meta.dirname, "durable.ts"), objects: { ORDERS: "Orders" } })
  const { call } = shop
  const refunded = ["0: 40", "0/refund: -40"]

  await call("start", { cents: 40, form: "async", isSlow: false }, { id: "blocked" })
  expect(await call("wait", "blocked", { unlessBlocked: true })).toContain("is blocked: state 'Ship' has failed")
  await call("cancel", "blocked")
  expect(await call("wait", "blocked")).toContain("was cancelled")

  for (const form of ["effect", "async"]) {
    await call("start", { cents: 40, form, isSlow: true }, { id: form })
    await vi.waitUntil(async () => (await call("bank")).pending, { timeout: 20_000 })
    await call("cancel", form)
    await sleep(200)
    await call("land")
    expect(await call("wait", form)).toContain("was cancelled")
  }
  expect((await call("bank")).entries).toEqual([...refunded, ...refunded, ...refunded])

  expect(await call("hold")).toContain("RunTimeout")
})
