/** What a join does, once it decides, about a child whose branch timed out long before. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schedule, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, everySecond, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import * as family from "../stopping/family.ts"

const { Cart, done, line, untilSecond } = family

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
  readonly retry?: object
  readonly hasGrandchild?: boolean
  readonly chargesIn?: "a branch"
  readonly isDefect?: boolean
  readonly failsByItself?: boolean
  readonly isDownForGood?: boolean
  readonly at?: readonly [second: number, act: (id: string) => Act]
}

const saleOf = (bank: Bank, { chargesIn, failsByItself, isDefect, retry = everySecond(2) }: Case) => {
  const refund: Bank["refund"] = (context) => (isDefect ? Effect.orDie(bank.refund(context)) : bank.refund(context))
  const options = { retry: untyped<{ times: number }>(retry) }
  const ship = ({ to }: Pick<Workflow.Context<typeof Sale, "Charge">, "to">) =>
    failsByItself ? to.Declined.after(8000) : to.Ship.after(10_000)
  const task = Sale.task("Charge", (context) => Effect.as(bank.pay("a", context.run), ship(context)))
  const split = Sale.split("Charge", { a: ({ run }) => bank.pay("a", run) }).journal({ a: Schema.String })
  return Sale.implement({
    Charge: chargesIn ? split.undo({ a: refund }, options).join(Join.all, ship) : task.undo(refund, options),
    Ship: ({ to }) => to.Done()
  })
}

const [declines, noRetries] = [() => false, { times: 0 }]
const undoAgain = (id: string): Act => Durable.undoAgain(Sale, id)
const terminate = (id: string): Act => Durable.cancel(Sale, id, { compensate: false })

// The branch times out at the second 9, refunds fail until the second 30, and the join decides at the second 60.
it.live.each<[string, Case, string, number]>([
  ["is repeated if it has only `times` and delays", {}, "done +a -a", 4],
  ["is repeated if it has only `times`", { retry: { times: 1 } }, "done +a -a", 3],
  ["is repeated for a branch", { chargesIn: "a branch" }, "done +a -a", 4],
  ["is repeated for a grandchild", { hasGrandchild: true }, "done +a -a", 4],
  ["is repeated only once", { isDownForGood: true }, "blocked +a", 6],
  ["is not repeated if it has no retries", { retry: noRetries }, "blocked +a", 1],
  ["is not repeated if `while` has rejected the error", { retry: { times: 2, while: declines } }, "blocked +a", 1],
  ["is not repeated if `until` has ended it", { retry: { times: 2, until: () => true } }, "blocked +a", 1],
  ["is not repeated if it has a schedule", { retry: { schedule: Schedule.recurs(1) } }, "blocked +a", 2],
  ["is not repeated if the child had begun it before the timeout", { failsByItself: true }, "blocked +a", 3],
  ["is not repeated after a defect", { isDefect: true }, "blocked +a", 1],
  ["is not repeated for a branch without retries", { chargesIn: "a branch", retry: noRetries }, "blocked +a", 1],
  ["is not repeated for a grandchild without retries", { hasGrandchild: true, retry: noRetries }, "blocked +a", 1],

  ["is not repeated if an operator has ended it", { at: [10.5, terminate] }, "blocked +a", 1],
  ["does not block the parent once an operator has repeated it", { at: [40, undoAgain] }, "done +a -a", 4]
])("an early refund that has failed %s", ([, options, outcome, refundCalls]) =>
  playCart(function* ({ bank }) {
    const { at, hasGrandchild, isDownForGood } = options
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
    yield* Effect.forkScoped(Effect.map(untilSecond(30), () => isDownForGood || bank.down.clear()))
    yield* Durable.start(Cart, [], { id: "c" })
    if (at) yield* Effect.flatMap(Effect.andThen(untilSecond(at[0]), Durable.list(Sale)), ([run]) => at[1](run!.id))
    const { status } = yield* Effect.andThen(untilSecond(90), Durable.get(Cart, "c"))
    expect([[status, ...bank.statement].join(" "), bank.timesOf("refund").length]).toEqual([outcome, refundCalls])
  })
)

// The sale enters its final state immediately, and ships at the second 20.
it.live.each<["a rival" | "a signal", string, number, number, number]>([
  ["a rival", "warns if the child's branch had timed out", 5, 10, 1],
  ["a rival", "does not warn if the child has merely lost", 15, 10, 0],
  ["a rival", "does not warn if the timed-out child has ended since", 5, 30, 0],
  ["a signal", "warns if the child's branch had timed out", 5, 10, 1],
  ["a signal", "does not warn if the child still had time", 15, 10, 0]
])("a race that gives up a child past its final state for %s %s", ([ending, , timesOutAt, endsAt, count]) =>
  family.playFamily(function* ({ bank, warnings }) {
    const Buy = Cart.split("Buy", {
      sale: Workflow.call(family.Sale, () => line("a", 0, "Commit")),
      rival: () => (ending === "a rival" ? untilSecond(endsAt) : Effect.never)
    })
      .policy({ sale: (call) => call.timeout(timesOutAt * 1000) })
      .join(Join.any, done)
      .on({ Cancel: done })
    yield* Effect.andThen(boot(family.bothOf(bank, Cart.implement({ Buy }))), Durable.start(Cart, [], { id: "c" }))
    if (ending === "a signal") yield* Effect.andThen(untilSecond(endsAt), Cart.signal("c", "Cancel"))
    expect(yield* family.resultOf(bank)).toEqual(endsAt < 20 ? ["Done", "a"] : ["Done", "a", "parcel a"])
    expect(warnings.filter((warning) => warning.includes("has passed a `final` state, but"))).toHaveLength(count)
  })
)
