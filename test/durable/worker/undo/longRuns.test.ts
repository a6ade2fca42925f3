import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, play } from "../../../support/business.ts"

class Payroll extends Workflow.durable("Payroll", { timeout: "1 day" })
  .state("Pay", Schema.Int, ["Pay", "Paid"])
  .exit("Paid")
  .start("Pay") {}

// The worker reads the steps from the journal in pages of 256.
it.live("cancelling a parked run undoes hundreds of steps, newest first", () =>
  play(function* ({ bank }) {
    const count = 300
    const Pay = Payroll.task("Pay", ({ payload, run, to }) =>
      Effect.as(bank.pay(`${payload}`, run), payload < count ? to.Pay(payload + 1) : to.Paid.after("1 hour"))
    ).undo(bank.refund)
    yield* boot(Durable.layer(Payroll.implement({ Pay })))
    yield* Durable.start(Payroll, 1, { id: "p" }).pipe(
      Effect.andThen(Effect.delay(Durable.cancel(Payroll, "p"), "1 minute")),
      Effect.provide(Durable.client(Payroll))
    )
    yield* Effect.sleep("1 minute")
    expect(bank.statement.slice(count)).toEqual(Array.from({ length: count }, (_, index) => `-${count - index}`))
  })
)
