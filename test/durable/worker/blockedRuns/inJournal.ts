/** Tests of blocked runs that run against every kind of journal. */
import { type Layer, Logger } from "effect"
import { Rejected, Workflow } from "sluice"
import type { Journal } from "sluice/durable"
import { open, work } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import { z } from "zod"
import { makeShop, Order } from "./orders.ts"

const unlessBlocked = { unlessBlocked: true }
const provide = [Logger.layer([])] as const
const down = "Run 'o' of workflow 'Order' is blocked: state 'Ship' has failed: Rejected: carrier is down"

/** `newJournal` returns a Layer that connects to the same runs each time it is built. */
export const blocksIn = (newJournal: () => Layer.Layer<Journal, unknown>): void => {
  const blocked = async () => {
    const shop = makeShop()
    const orders = await open(shop.order, { journal: newJournal(), provide })
    onTestFinished(() => orders.close())
    await orders.start(40, { id: "o" })
    await expect(orders.wait("o", unlessBlocked)).rejects.toThrow(down)
    return { ...shop, orders }
  }

  it("`retry` repeats only the failed step and keeps the run's pending signals", async () => {
    const { calls, carrier, orders } = await blocked()
    const waiting = orders.wait("o")
    await orders.signal("o", { signal: "Tip", payload: 2 })
    await orders.retry("o")
    await expect(orders.wait("o", { ...unlessBlocked, until: "Rate" })).rejects.toThrow(down)
    expect(await orders.wait("o", { ...unlessBlocked, until: "Ship" })).toEqual({ _tag: "Ship", payload: 40 })
    carrier.isDown = false
    await orders.retry("o")
    expect(await waiting).toEqual({ _tag: "Done", payload: 2 })
    expect(calls).toEqual(["charge 0", "ship 1", "ship 1", "ship 1", "tip 2"])
    const ends: Array<string> = []
    for await (const { _tag } of orders.stream("o")) if (_tag !== "Emitted") ends.push(_tag)
    expect(ends).toEqual(["Discarded", "Discarded", "Kept"])
  })

  it("reading a run's stream with the `unlessBlocked` option throws if the run's status is `blocked`", async () => {
    const { carrier, orders } = await blocked()
    const tags: Array<string> = []
    const read = async (after?: number) => {
      for await (const { _tag } of orders.stream("o", { ...unlessBlocked, after })) tags.push(_tag)
    }
    await expect(read()).rejects.toThrow(down)
    expect(tags.splice(0)).toEqual(["Emitted", "Discarded"])
    await orders.retry("o")
    await expect(read(1)).rejects.toThrow(down)
    expect(tags.splice(0)).toEqual(["Emitted", "Discarded"])
    carrier.isDown = false
    await orders.signal("o", { signal: "Tip", payload: 2 })
    await orders.retry("o")
    await read(3)
    expect(tags).toEqual(["Emitted", "Kept"])
  })

  // A retried run is queued while other runs with the same tag value are still blocked. Here 'a' is queued. The last
  // run to be retried, 'b', does not wait for the limit.
  it("retrying several failed runs at once is subject to their shared rate limit", async () => {
    class Payment extends Workflow.durable("Payment", { timeout: Infinity })
      .tag("bank", z.string(), { rate: { limit: 2, window: "1 hour" } })
      .failure(Rejected)
      .state("Book", z.void(), ["Booked"])
      .exit("Booked")
      .start("Book") {}
    let isDown = true
    const payment = Payment.implement({
      Book: async ({ to }) => (isDown ? Promise.reject(new Error("503")) : to.Booked())
    })
    await using payments = await open(payment, { journal: newJournal(), provide, tags: () => ({ bank: "north" }) })
    for (const id of ["a", "b"])
      await expect(payments.wait(await payments.start(undefined, { id }), unlessBlocked)).rejects.toThrow("503")
    isDown = false
    for (const id of ["a", "b"]) await payments.retry(id)
    await payments.wait("b")
    await expect.poll(() => payments.get("a"), { timeout: 60_000, interval: 5 }).toMatchObject({ status: "queued" })
  })

  it("`cancel` rolls back a blocked run, which then cannot be retried", async () => {
    const { calls, orders } = await blocked()
    await orders.cancel("o")
    await expect(orders.wait("o", unlessBlocked)).rejects.toThrow("cancelled")
    for (const options of [{}, { visit: 0 }, { from: { Ship: 1 } }])
      await expect(orders.retry("o", options)).rejects.toThrow("Start a new run")
    expect(calls).toEqual(["charge 0", "ship 1", "refund 0"])
  })

  it("`retry` can move a blocked run to a later state, but not back to a completed step that has a compensation", async () => {
    const { calls, orders } = await blocked()
    for (const options of [{ visit: 0 }, { from: { Charge: 1 } }, { visit: 0, repeat: true }])
      await expect(orders.retry("o", options)).rejects.toThrow("would repeat a step of state 'Charge'")
    await orders.retry("o", { from: { Done: 0 } })
    expect(await orders.wait("o", unlessBlocked)).toEqual({ _tag: "Done", payload: 0 })
    expect(calls).toEqual(["charge 0", "ship 1"])
  })

  it("a blocked run can be forked only once it has ended, and the fork goes on without it", async () => {
    const { carrier, orders } = await blocked()
    carrier.isDown = false
    await expect(orders.fork("o", { from: 1, repeat: true })).rejects.toThrow("needs a run that has ended")
    await orders.cancel("o", { compensate: false })
    await expect(orders.wait("o")).rejects.toThrow("cancelled")
    const id = await orders.fork("o", { from: 1 })
    expect(await orders.wait(id, { ...unlessBlocked, until: "Rate" })).toMatchObject({ _tag: "Rate" })
    expect(await orders.get("o")).toMatchObject({ status: "cancelled" })
  })

  it("retrying with `skipSignal` drops a signal whose handler failed, and the run still handles later signals", async () => {
    const { calls, carrier, orders } = await blocked()
    const poison = { signal: "Tip", payload: -1, id: "t-1" } as const
    await orders.signal("o", poison)
    await expect(orders.retry("o", { skipSignal: true })).rejects.toThrow("that the handler of a signal has blocked")
    carrier.isDown = false
    for (const _ of [1, 2]) {
      await orders.retry("o")
      await expect(orders.wait("o", unlessBlocked)).rejects.toThrow("state 'Rate' has failed at signal 'Tip'")
    }
    await expect(orders.retry("o", { skipSignal: true, visit: 2 })).rejects.toThrow("leave out `from`, `visit`")
    await orders.retry("o", { skipSignal: true })
    await orders.signal("o", poison)
    await orders.signal("o", { signal: "Tip", payload: 3 })
    expect(await orders.wait("o", unlessBlocked)).toEqual({ _tag: "Done", payload: 3 })
    expect(calls.slice(3)).toEqual(["tip 2", "tip 2", "tip signal"])
  })

  it("after a step fails, workers leave the run alone until a client retries or cancels it", async () => {
    const { calls, order } = makeShop()
    const journal = newJournal()
    await using orders = await open.client(Order, { journal })
    await orders.start(40, { id: "o" })
    for (const act of [orders.get, orders.retry, orders.cancel]) {
      await work(order, { journal, provide })
      await expect(orders.wait("o", unlessBlocked)).rejects.toThrow(down)
      await act("o")
    }
    await work(order, { journal, provide })
    expect(await orders.get("o")).toMatchObject({ status: "cancelled" })
    expect(calls).toEqual(["charge 0", "ship 1", "ship 1", "refund 0"])
  })
}
