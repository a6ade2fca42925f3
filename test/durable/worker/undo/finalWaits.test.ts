/** A run that is loaded in a `final` state makes only the steps before that state irreversible. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, play } from "../../../support/business.ts"

class Booking extends Workflow.durable("Booking", { timeout: "7 days" })
  .signal("Confirm")
  .state("Deposit", Schema.Void, ["Hold"])
  .state("Hold", Schema.Void, ["Pay"], { final: true })
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Deposit") {}

it.live("a run that is woken in a `final` wait, pays and is cancelled refunds only the later payment", () =>
  play(function* ({ bank }) {
    const booking = Booking.implement({
      Deposit: Booking.task("Deposit", ({ run, to }) => Effect.as(bank.pay("deposit", run), to.Hold())).undo(
        bank.refund
      ),
      Hold: Booking.wait("Hold", { Confirm: ({ to }) => to.Pay() }),
      Pay: Booking.task("Pay", ({ run, to }) => Effect.as(bank.pay("rest", run), to.Ship())).undo(bank.refund),
      Ship: ({ to }) => Effect.delay(Effect.succeed(to.Done()), "1 minute")
    })
    yield* boot(Durable.layer(booking))
    yield* Effect.provide(
      Effect.gen(function* () {
        yield* Durable.start(Booking, undefined, { id: "b" })
        yield* Effect.delay(Booking.signal("b", "Confirm"), "10 minutes")
        yield* Effect.delay(Durable.cancel(Booking, "b"), "5 seconds")
        expect(yield* Effect.delay(Durable.get(Booking, "b"), "1 minute")).toMatchObject({ status: "cancelled" })
      }),
      Durable.client(Booking)
    )
    expect(bank.statement).toEqual(["+deposit", "+rest", "-rest"])
  })
)
