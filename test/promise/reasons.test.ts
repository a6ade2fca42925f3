/** The one-line `reason` of a run says what went wrong, even if the error's own message does not. */
import { Rejected, Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { expect, it } from "vitest"
import * as z from "zod"
import * as z3 from "zod/v3"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Rejected)
  .state("Pay", z.boolean(), ["Done"])
  .exit("Done")
  .start("Pay") {}

const refused = new AggregateError([new Error("refused ::1"), new Error("refused postgres://shop:s3cr3t@db")])
const circular = new AggregateError([new Error("down")])
circular.errors.push(circular)
const invalid = z.object({ cart: z.object({ cents: z.int("not whole") }) }).safeParse({ cart: {} }).error!

it.each([
  ["AggregateError: refused ::1; refused postgres://<redacted>@db", refused],
  ["All failed: a; b; c; and 1 more", new AggregateError(["a", "b", "c", "d"], "All failed")],
  ["AggregateError: down", circular],
  ["AggregateError: cart.cents: not whole", new AggregateError([new AggregateError([invalid])])],
  [": cart.cents: not whole", invalid],
  [": 0: not whole; 1: not whole", z.array(z.int("not whole")).safeParse(Array(500).fill("")).error],
  [": email: Required", z3.object({ email: z3.string() }).safeParse({}).error],
  [': [ { "code": 7 } ]', new Error(JSON.stringify([{ code: 7 }], null, 2))]
])("the reason of a failure or a defect contains '%s'", async (expected, error) => {
  const pay = (isAsync: boolean): Promise<void> => {
    if (isAsync) return Promise.reject(error)
    throw error
  }
  const order = Order.implement({ Pay: ({ payload, to }) => pay(payload).then(() => to.Done()) })
  await using orders = await open(order, { journal: MemoryJournal.layer, logger: false })
  for (const isAsync of [true, false]) {
    const id = await orders.start(isAsync)
    await expect(orders.wait(id, { unlessBlocked: true })).rejects.toThrow()
    expect((await orders.get(id)).reason).toContain(expected)
  }
})

it("a `Rejected` keeps the whole message of a `ZodError`, which user code may parse", () =>
  expect(new Rejected({ cause: invalid }).message).toBe(invalid.message))
