import { join } from "node:path"
import { expect, it } from "vitest"
import { startShop } from "./withShop.ts"

it("a blocked run in a Durable Object can be cancelled or retried", async () => {
  await using shop = await startShop({ entry: join(import.meta.dirname, "blocks.ts"), objects: { ORDERS: "Orders" } })
  const { call } = shop
  const wait = (id: string) => call("wait", id, { unlessBlocked: true })
  for (const id of ["cancelled", "o"])
    expect(await wait(await call("start", 40, { id }))).toContain("is blocked: state 'Ship' has failed")
  await call("cancel", "cancelled")
  expect(await wait("cancelled")).toContain("was cancelled")
  await call("repair")
  for (const payload of [-1, 2]) await call("signal", "o", { signal: "Tip", payload })
  await call("retry", "o")
  expect(await wait("o")).toContain("at signal 'Tip'")
  await call("retry", "o", { skipSignal: true })
  expect(await wait("o")).toEqual({ _tag: "Done", payload: 2 })
  expect((await call("calls")).slice(4)).toEqual(["refund 0", "ship 1", "tip 2", "tip signal"])

  await call("start", 40, { id: "late", timeout: "2 seconds" })
  await call("signal", "late", { signal: "Tip", payload: -1 })
  expect(await call("wait", "late")).toContain("RunTimeout")
})
