import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { describe, expect, it, onTestFinished } from "vitest"
import { makeOrder } from "./shop.ts"

/** Follows a run that waits after two steps, and reads some of them. */
const following = async (read: number) => {
  const orders = await open(makeOrder(), { journal: MemoryJournal.layer })
  onTestFinished(() => orders.close())
  const id = await orders.start("lamp")
  await orders.wait(id, { until: "Approve" })
  const controller = new AbortController()
  const steps = orders.with({ signal: controller.signal }).follow(id)[Symbol.asyncIterator]()
  for (let n = 0; n < read; n++) await steps.next()
  return { controller, id, orders, steps }
}

const done = { done: true, value: undefined }
const reason = new Error("gone")

describe("`follow` of a run that waits ends", () => {
  it("by `return`, while `next` is pending", async () => {
    const { steps } = await following(2)
    expect(await Promise.all([steps.next(), steps.return!(), steps.next()])).toEqual([done, done, done])
  })

  it("by `throw`", async () => {
    const { steps } = await following(2)
    const next = steps.next()
    await expect(steps.throw!(reason)).rejects.toBe(reason)
    expect(await next).toEqual(done)
  })

  it("by its signal, while `next` is pending", async () => {
    const { controller, steps } = await following(2)
    const next = steps.next()
    controller.abort(reason)
    await expect(next).rejects.toBe(reason)
  })

  it.each([0, 1, 2])("by its signal, after %i steps", async (read) => {
    const { controller, steps } = await following(read)
    controller.abort(reason)
    await expect(steps.next()).rejects.toBe(reason)
  })

  it("when the body of its response is cancelled", async () => {
    const { id, orders } = await following(0)
    const handler = orders.handler({ api: "/orders", endpoints: ["events"] })
    const response = await handler(new Request(`http://localhost/orders/${id}/events`))
    const reader = response.body!.getReader()
    while (!new TextDecoder().decode((await reader.read()).value ?? expect.fail()).includes("Approve"));
    const next = reader.read()
    await reader.cancel()
    expect(await next).toEqual(done)
  })
})
