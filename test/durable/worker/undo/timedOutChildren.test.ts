/** What a join does, once it decides, about a child whose branch timed out long before. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, everySecond, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import * as family from "../stopping/family.ts"

const { Cart, done, untilSecond } = family

class Sale extends Workflow.durable("Sale", { timeout: "1 hour" })
  .state("Charge", Schema.Void, ["Ship", "Declined"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .exit("Declined", Schema.Void, { rollback: true })
  .start("Charge") {}

class Agent extends Workflow.durable("Agent", { timeout: "2 hours" })
  .state("Order", Schema.Void, ["Done"])
  .exit("Done")
  .start("Order") {}

const playCart = playWith(Layer.merge(Durable.client(Cart), Durable.client(Sale)))

type Act = Effect.Effect<unknown, unknown, Sale | Durable.Journal>

interface Case {
  readonly hasGrandchild?: boolean
  readonly chargesIn?: "a branch"
  readonly isDefect?: boolean
  readonly failsByItself?: boolean
  readonly at?: readonly [second: number, act: (id: string) => Act]
}

const saleOf = (bank: Bank, { chargesIn, failsByItself, isDefect }: Case) => {
  const refund: Bank["refund"] = (context) => (isDefect ? Effect.orDie(bank.refund(context)) : bank.refund(context))
  const options = { retry: everySecond(2) }
  const ship = ({ to }: Pick<Workflow.Context<typeof Sale, "Charge">, "to">) =>
    failsByItself ? to.Declined.after(8000) : to.Ship.after(10_000)
  const task = Sale.task("Charge", (context) => Effect.as(bank.pay("a", context.run), ship(context)))
  const split = Sale.split("Charge", { a: ({ run }) => bank.pay("a", run) }).journal({ a: Schema.String })
  return Sale.implement({
    Charge: chargesIn ? split.undo({ a: refund }, options).join(Join.all, ship) : task.undo(refund, options),
    Ship: ({ to }) => to.Done()
  })
}

const undoAgain = (id: string): Act => Durable.undoAgain(Sale, id)
const terminate = (id: string): Act => Durable.cancel(Sale, id, { compensate: false })

// The branch times out at the second 9, refunds fail until the second 30, and the join decides at the second 60.
it.live.each<[string, Case, string, number]>([
  ["blocks the parent", {}, "blocked +a", 3],
  ["blocks the parent if it belongs to a branch", { chargesIn: "a branch" }, "blocked +a", 3],
  ["blocks the parent if it belongs to a grandchild", { hasGrandchild: true }, "blocked +a", 3],
  ["blocks the parent if the child had begun it before the timeout", { failsByItself: true }, "blocked +a", 3],
  ["blocks the parent after a defect", { isDefect: true }, "blocked +a", 1],
  ["blocks the parent if an operator has ended it", { at: [9.5, terminate] }, "blocked +a", 1],
  ["does not block the parent once an operator has repeated it", { at: [40, undoAgain] }, "done +a -a", 4]
])("a refund that has failed %s", ([, options, outcome, refundCalls]) =>
  playCart(function* ({ bank }) {
    const { at, hasGrandchild } = options
    const sale = saleOf(bank, options)
    const agent = Agent.implement({
      Order: Workflow.call(Sale, () => undefined, { Done: ({ to }) => to.Done(), Declined: ({ to }) => to.Done() })
    })
    const Buy = Cart.split("Buy", {
      sale: Workflow.call(hasGrandchild ? untyped<typeof Sale>(Agent) : Sale, () => undefined),
      packing: () => Effect.sleep(60_000)
    })
      .policy({ sale: (call) => call.timeout(9000) })
      .join(Join.allSettled, done)
    const parents = Durable.group().add(agent).add(Cart.implement({ Buy }))
    bank.down.add("refund")
    yield* boot(parents.add(sale).layer(abruptly))
    yield* Effect.forkScoped(Effect.map(untilSecond(30), () => bank.down.clear()))
    yield* Durable.start(Cart, [], { id: "c" })
    if (at) yield* Effect.flatMap(Effect.andThen(untilSecond(at[0]), Durable.list(Sale)), ([run]) => at[1](run!.id))
    const { status } = yield* Effect.andThen(untilSecond(90), Durable.get(Cart, "c"))
    expect([[status, ...bank.statement].join(" "), bank.timesOf("refund").length]).toEqual([outcome, refundCalls])
  })
)
