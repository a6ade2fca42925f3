/** The error of a rejected Promise leads to the function that threw, and names the place in the workflow. */
import { inspect } from "node:util"
import { Join, Rejected, Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open, toPromise } from "sluice/promise"
import { expect, it } from "vitest"
import * as z from "zod"

class Order extends Workflow.define("Order")
  .failure(Rejected)
  .state("Quote", z.void(), ["Done"])
  .exit("Done", z.unknown())
  .start("Quote") {}

class Shop extends Workflow.define("Shop")
  .state("Sell", z.void(), ["Done"])
  .exit("Done", z.unknown(), { rollback: true })
  .start("Sell") {}

function priceOfLamp(): void {
  throw new TypeError("no price")
}

const errorOf = (run: Promise<unknown>): Promise<Error> =>
  run.then(
    () => expect.unreachable(),
    (error) => error
  )

const fail = async () => priceOfLamp()
const split = Order.split("Quote", { road: async () => {}, air: fail })
const handlers = { Quote: Order.task("Quote", async ({ to }) => to.Done(await fail())) }
const order = Order.implement(handlers)

it.each<readonly [string, string, Workflow.Workflow<typeof Order, unknown, never>]>([
  ["an async handler", "state", order],
  ["a plain handler", "state", Order.implement({ Quote: ({ to }) => to.Done(priceOfLamp()) })],
  [
    "a branch",
    "branch 'air'",
    Order.implement({ Quote: split.join(Join.all, ({ to }) => to.Done(1)).retry({ times: 1 }) })
  ],
  [
    "a plain item",
    "item 0",
    Order.implement({
      Quote: Order.forEach(
        "Quote",
        () => [7],
        () => priceOfLamp()
      ).join(Join.all, ({ to }) => to.Done(1))
    })
  ],
  [
    "every branch",
    "state",
    Order.implement({ Quote: Order.split("Quote", { air: fail, sea: fail }).join(Join.any, ({ to }) => to.Done(1)) })
  ],
  [
    "a join after a failed branch",
    "state",
    Order.implement({ Quote: split.join(Join.allSettled, async ({ to }) => to.Done(await fail())) })
  ]
])("the stack and `console.error` show the function and the location if %s throws", async (_, work, workflow) => {
  const error = await errorOf(toPromise(workflow.run()))
  for (const text of [error.stack, inspect(error)])
    for (const part of ["no price", "at priceOfLamp", `at Order.Quote (${work})`]) expect(text).toContain(part)
})

it("the stack names a failed child before its parent", async () => {
  const shop = Shop.implement({
    Sell: Shop.split("Sell", { lamp: Workflow.call(Order, () => undefined) }).join(Join.all, ({ to }) => to.Done(1))
  })
  const { stack } = await errorOf(toPromise(shop.run(), { provide: [Order.layer(handlers)] }))
  expect(stack).toMatch(/at priceOfLamp.*at Order.Quote \(state\)\s+at Shop.Sell \(branch 'lamp'\)$/s)
})

it("the stack shows the function that made a compensation fail", async () => {
  const shop = Shop.implement({ Sell: Shop.task("Sell", ({ to }) => to.Done(1)).compensate({ Done: fail }) })
  expect((await errorOf(toPromise(shop.run()))).stack).toContain("at priceOfLamp")
})

it("the stack shows the function that made a durable run fail", async () => {
  await using orders = await open(order, { journal: MemoryJournal.layer, logger: false })
  expect((await errorOf(orders.wait(await orders.start()))).stack).toContain("at priceOfLamp")
})

const throwing = (error: unknown) => (): void => {
  throw error
}

it("an error object that is thrown in many runs names only the last location", async () => {
  const error = new Error("closed")
  const { stack } = error
  await errorOf(toPromise(Order.implement({ Quote: ({ to }) => to.Done(throwing(error)()) }).run()))
  await errorOf(toPromise(Shop.implement({ Sell: ({ to }) => to.Done(throwing(error)()) }).run()))
  expect(error.stack).toBe(`${stack}\n    at Shop.Sell (state)`)
  expect(Object.keys(error)).toEqual([])
})

it.each([Object.freeze(new Error("frozen")), "text", null, { code: 7 }])(
  "a thrown value keeps its identity (%#)",
  async (thrown) => {
    const work = throwing(thrown)
    expect(await errorOf(toPromise(Order.implement({ Quote: ({ to }) => to.Done(work()) }).run()))).toBe(thrown)
    const error = await errorOf(toPromise(Order.implement({ Quote: async ({ to }) => to.Done(work()) }).run()))
    expect(error).toStrictEqual(new Rejected({ cause: thrown }))
    expect(error.cause).toBe(thrown)
    expect(error.stack).toContain("at Order.Quote (state)")
  }
)
