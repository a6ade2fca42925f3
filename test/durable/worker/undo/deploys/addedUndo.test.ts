/** A deploy adds `.undo` to a charge that has started under the old code, and has no result. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { untyped } from "../../../../support/loose.ts"
import { Failure, minute, Office, options } from "../../office.ts"

class Order extends Workflow.durable("Order", { timeout: "1 hour" })
  .failure(Failure)
  .state("Charge", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

const situations = ["blocked", "retrying", "stopped", "crashed"] as const

it.effect.each([
  ...situations.flatMap((situation) => ["cancel", "timeout"].map((end) => [situation, end] as const)),
  ["not started", "cancel"] as const
])("the customer is owed nothing (the charge: %s, the end: %s)", ([situation, end]) =>
  Effect.gen(function* () {
    const office = new Office()
    const task = Order.task("Charge", (c) => Effect.as(office.pay("charge", c), c.to.Paid()))
    const charge = situation === "retrying" ? task.retry({ times: 1, delay: "1 day" }) : task
    const layer = (Charge: object) => Durable.layer(Order.implement({ Charge: untyped<typeof task>(Charge) }), options)
    const trouble = situation === "stopped" || situation === "crashed" ? office.hanging : office.failing
    trouble.add("charge")
    const id = yield* office.process(
      layer(charge),
      Durable.start(Order, undefined, situation === "not started" ? { at: new Date(1e6) } : {}),
      situation === "crashed" ? "crash" : "stop"
    )
    yield* end === "cancel"
      ? office.process(Durable.client(Order), Durable.cancel(Order, id))
      : TestClock.adjust("2 hours")
    const [{ status }, toUndo] = yield* office.process(
      layer(charge.undo(office.bank.refund)),
      Effect.andThen(minute, Effect.all([Durable.get(Order, id), Durable.toUndo(Order, id)]))
    )
    expect([status, toUndo]).toEqual([end === "cancel" ? "cancelled" : "failed", []])
    office.bank.check()
  })
)
