/** The test kit with `Workflow.durable` and `.undo`. */
import { expect, it } from "@effect/vitest"
import { Effect, Logger, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import type { UndoRunInfo } from "sluice/types"

class Payment extends Workflow.durable("Payment", { timeout: "1 day" })
  .state("Charge", Schema.Int, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

class Order extends Workflow.durable("Order", { timeout: "7 days" })
  .state("Pay", Schema.Int, ["Book"])
  .state("Book", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Shipped"])
  .exit("Shipped")
  .start("Pay") {}

const ledger = new Map<string, number>()
const charge = (key: string, cents: number) =>
  Effect.delay(
    Effect.sync(() => void ledger.set(key, cents)),
    "1 second"
  )
const refund = ({ run }: { readonly run: UndoRunInfo }) =>
  Effect.sync(() => void (ledger.has(run.workKey) && ledger.set(run.idempotencyKey, -ledger.get(run.workKey)!)))
const world = { reset: () => ledger.clear(), effects: () => [...ledger.values()].sort() }

const payment = Payment.implement({
  Charge: Payment.task("Charge", ({ payload, run, to }) =>
    Effect.as(charge(run.idempotencyKey, payload), to.Paid())
  ).undo(refund)
})

const order = Order.implement({
  Pay: Workflow.call(Payment, ({ payload }) => payload, { Paid: ({ to }) => to.Book() }),
  Book: Order.forEach(
    "Book",
    () => [1, 2],
    ({ item, run }) => charge(run.idempotencyKey, item)
  )
    .undo(refund)
    .journal(Schema.Void)
    .join(Join.all, ({ to }) => to.Ship()),
  Ship: ({ to }) => Effect.as(Effect.fail("carrier is down"), to.Shipped())
})

const refunded = [-1, -2, -40, 1, 2, 40]
const quiet = Effect.provide(Logger.layer([]))

it.effect(
  "`Testing.explore` confirms that a rollback compensates a task's side effect in every order of events",
  () => {
    const bank = Testing.world({ charged: {} as Record<string, number> })
    const explored = Payment.implement({
      Charge: Payment.task("Charge", ({ payload, run, to }) =>
        Effect.as(
          bank.ask("charge", {
            paid: ({ charged }) => Effect.succeed(Object.assign(charged, { [run.idempotencyKey]: payload }))
          }),
          to.Paid()
        )
      ).undo(({ run }) =>
        bank.ask("refund", { refunded: ({ charged }) => Effect.sync(() => delete charged[run.workKey]) })
      )
    })
    const searching = Testing.explore(explored, 40, {
      world: bank,
      cancel: true,
      invariant: ({ run, world }) =>
        Object.keys(world.charged).length === (run.status === "done" ? 1 : 0) || "wrong ledger"
    })
    return Effect.map(searching, ({ ends }) => expect(ends).toBeGreaterThan(1))
  }
)

it.effect(
  "the crash simulator `Testing.crashes` rolls back a blocked run if its `onBlocked` callback returns `cancel`",
  () =>
    Effect.gen(function* () {
      const blocked = new Set<string>()
      const onBlocked = ({ state }: { readonly state: string }) => {
        blocked.add(state)
        return "cancel" as const
      }
      const report = yield* Testing.crashes(order, 40, { ...world, onBlocked, process: Durable.layer(payment) })
      Testing.assertSurvives(report)
      expect([[...blocked], world.effects()]).toEqual([["Ship"], refunded])
    }).pipe(quiet)
)
