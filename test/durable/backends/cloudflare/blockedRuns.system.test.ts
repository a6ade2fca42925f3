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

/** Leaves two blocked runs, which have used up their tag's rate for the next hour. */
const blockTransfers = async () => {
  const shop = await startShop({
    entry: join(import.meta.dirname, "transfers.ts"),
    objects: { TRANSFERS: "Transfers" }
  })
  for (const id of ["a", "b"])
    await shop.call("wait", await shop.call("start", "ACME", { id }), { unlessBlocked: true })
  await shop.call("repair")
  return shop
}

it("a blocked run that a Worker retries waits for its tag's rate again", async () => {
  await using shop = await blockTransfers()
  for (const id of ["a", "b"]) expect(await shop.call("retry", id)).toBe(null)
  // The last blocked run need not wait. It became due later, so the object has also dealt with the first.
  expect(await shop.call("wait", "b")).toEqual({ _tag: "Booked" })
  expect(await shop.call("get", "a")).toMatchObject({ status: "queued", state: "Book" })
})
