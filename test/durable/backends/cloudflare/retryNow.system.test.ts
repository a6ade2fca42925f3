import { join } from "node:path"
import { expect, it } from "vitest"
import { patiently } from "../../../operate/outage.ts"
import { startShop } from "./withShop.ts"

it("`now` ends the delays of runs in a Durable Object", async () => {
  await using shop = await startShop({ entry: join(import.meta.dirname, "parcels.ts"), objects: { ORDERS: "Orders" } })
  const { call } = shop
  for (const id of ["task", "guarded", "items"]) {
    await call("start", id, { id })
    await expect.poll(() => call("get", id), patiently).toHaveProperty("retrying")
    expect(await call("retry", id, { now: true })).toBeNull()
    expect(await call("wait", id)).toMatchObject({ _tag: "Sent" })
  }
})
