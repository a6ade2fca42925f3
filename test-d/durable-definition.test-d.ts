/**
 * Checks the types that `Workflow.durable` and `.undo` infer. Their compiler errors are tested in `test/types/cases`.
 */
import { Context, Effect, Schema } from "effect"
import { type CompensationFailed, Join, type Rejected, type RunTimeout, Workflow } from "sluice"
import * as Testing from "sluice/testing"
import { expectType } from "tsd"
import { z } from "zod"

class Down extends Schema.TaggedError<Down>()("Down", {}) {}
class Bank extends Context.Service<Bank, { readonly refund: (key: string) => Effect.Effect<void, Down> }>()("Bank") {}

const Message = z.object({ role: z.enum(["user", "agent"]), at: z.string().transform((text) => new Date(text)) })

class Order extends Workflow.durable("Order", { timeout: "7 days" })
  .store({ messages: z.array(Message) }, { messages: [] })
  .state("Charge", z.int(), ["Paid"])
  .exit("Paid")
  .failure(Down)
  .start("Charge") {}

// `.undo` adds the services of its function and `CompensationFailed`, but not the function's own errors.
const order = Order.implement({
  Charge: Order.task("Charge", async ({ to }) => to.Paid()).undo(({ run }) =>
    Bank.use((bank) => bank.refund(run.workKey))
  )
})
expectType<Workflow.Workflow<typeof Order, CompensationFailed | Rejected, Bank>>(order)

// `Order.run` fails only with `CompensationFailed` or `RunTimeout`, whichever failures the definition declares.
expectType<Effect.Effect<Workflow.Outcome<typeof Order>, CompensationFailed | RunTimeout, Order>>(Order.run(1))

// `Testing.run` runs in memory, so its report can also contain the handlers' errors.
expectType<Effect.Effect<Testing.Report<typeof Order, CompensationFailed | Rejected | RunTimeout>, never, Bank>>(
  Testing.run(order, 1)
)

// An `AsyncIterable` of items can fail with `Rejected`, although nothing declares it.
declare const pages: AsyncIterable<string>
Order.forEach(
  "Charge",
  () => pages,
  ({ item }) => item
)
  .join(Join.all, ({ to }) => to.Paid())
  .catchTag("Rejected", ({ to }) => to.Paid())

// Stored values have readonly properties, but arrays and Dates keep their types.
Order.task("Charge", async ({ store, to }) => {
  expectType<Array<{ readonly role: "user" | "agent"; readonly at: Date }>>(await store.get("messages"))
  return to.Paid()
})

// A literal that `store.update` returns is not widened to `string`. This also holds with `Workflow.define`.
class Chat extends Workflow.define("Chat")
  .store({ last: Message })
  .state("Talk", z.void(), ["Done"])
  .exit("Done")
  .start("Talk") {}

Chat.task("Talk", ({ store, to }) =>
  Effect.as(
    store.update("last", ({ at }) => ({ role: "user", at })),
    to.Done()
  )
)
