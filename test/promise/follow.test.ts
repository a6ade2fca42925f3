import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { describe, expect, it, onTestFinished } from "vitest"
import { makeOrder } from "./shop.ts"

/** Follows a run that waits for a signal in its second step, and reads the first `read` steps. */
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

describe("stopping `follow` on a waiting run", () => {
  it("calling `return` on the iterator also ends a pending `next`", async () => {
    const { steps } = await following(2)
    expect(await Promise.all([steps.next(), steps.return!(), steps.next()])).toEqual([done, done, done])
  })

  it("calling `throw` on the iterator rejects with the given error and ends a pending `next`", async () => {
    const { steps } = await following(2)
    const next = steps.next()
    await expect(steps.throw!(reason)).rejects.toBe(reason)
    expect(await next).toEqual(done)
  })

  it("aborting the AbortSignal rejects a pending `next` with the abort reason", async () => {
    const { controller, steps } = await following(2)
    const next = steps.next()
    controller.abort(reason)
    await expect(next).rejects.toBe(reason)
  })

  it.each([0, 1, 2])(
    "the iterator's `next` method rejects once the AbortSignal is aborted (steps already read: %i)",
    async (read) => {
      const { controller, steps } = await following(read)
      controller.abort(reason)
      await expect(steps.next()).rejects.toBe(reason)
    }
  )

  // The `events` endpoint streams what `follow` yields.
  it("an HTTP client stops waiting for a run's next event when it cancels the event stream", async () => {
    const { id, orders } = await following(0)
    const handler = orders.handler({ api: "/orders", endpoints: ["events"], showData: true })
    const response = await handler(new Request(`http://localhost/orders/${id}/events`))
    const reader = response.body!.getReader()
    while (!new TextDecoder().decode((await reader.read()).value ?? expect.fail()).includes("Approve"));
    const next = reader.read()
    await reader.cancel()
    expect(await next).toEqual(done)
  })
})
