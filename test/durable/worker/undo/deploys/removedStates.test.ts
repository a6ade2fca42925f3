/** A deploy removes payment by invoice, moves its runs to payment by card, and gives only the card a refund. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot, playWith } from "../../../../support/business.ts"

class Old extends Workflow.durable("Order", { timeout: "7 days" })
  .signal("Packed")
  .state("Choose", Schema.Literals(["Card", "Invoice", "later"]), ["Card", "Invoice"])
  .state("Card", Schema.Void, ["Pack"])
  .state("Invoice", Schema.Void, ["Pack"])
  .state("Pack", Schema.Void, ["Done"])
  .exit("Done")
  .start("Choose") {}

class Order extends Workflow.durable("Order", { timeout: "7 days", version: 2 })
  .signal("Packed")
  .state("Choose", Schema.Literals(["Card", "Invoice", "later"]), ["Card"])
  .state("Card", Schema.Void, ["Pack", "Card"])
  .state("Pack", Schema.Void, ["Done"])
  .exit("Done")
  .start("Choose") {}

const oldOrder = (bank: Bank) =>
  Old.implement({
    Choose: ({ payload, to }) => (payload === "later" ? to.Invoice.after("1 hour") : to[payload]()),
    Card: ({ run, to }) => Effect.as(bank.pay("card", run), to.Pack()),
    Invoice: ({ run, to }) => Effect.as(bank.pay("invoice", run), to.Pack()),
    Pack: Old.wait("Pack", { Packed: ({ to }) => to.Done() })
  })

const order = (bank: Bank) =>
  Order.implement({
    Choose: ({ to }) => to.Card(),
    Card: Order.task("Card", ({ run, to }) =>
      Effect.map(bank.pay("card", run), (receipt) => (receipt ? to.Pack() : to.Card()))
    ).undo(bank.refund),
    Pack: Order.wait("Pack", { Packed: ({ to }) => to.Done() })
  })

const migrations = [Durable.migrate(Old, Order, { states: { Invoice: ({ to }) => to.Card() } })] as const

it.live.each([
  ["that was paid by card", "Card", ["+card", "-card"], 1],
  ["that was paid by invoice", "Invoice", ["+invoice"], 0],
  ["that was moved before its invoice", "later", ["+card", "-card"], 1]
] as const)("the added refund undoes only the card's own step, in an order %s", ([, input, statement, refunds]) =>
  playWith(
    Durable.client(Order),
    "1 day"
  )(function* ({ bank }) {
    const shutDown = yield* boot(Durable.layer(oldOrder(bank)))
    yield* Effect.provide(Durable.start(Old, input, { id: "o" }), Durable.client(Old))
    yield* Effect.delay(shutDown, "1 minute")
    yield* boot(Durable.layer(order(bank), { migrations }))
    yield* Effect.delay(Durable.cancel(Order, "o"), "2 hours")
    expect(yield* Effect.delay(Durable.get(Order, "o"), "5 minutes")).toMatchObject({ status: "cancelled" })
    expect([bank.statement, bank.timesOf("refund").length]).toEqual([statement, refunds])
  })
)
