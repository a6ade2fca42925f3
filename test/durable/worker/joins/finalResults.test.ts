/** Entering a final state makes the results of a join permanent, even those of branches that have an undo. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, playWith } from "../../../support/business.ts"

class Trip extends Workflow.durable("Trip", { timeout: "1 day" })
  .state("Book", Schema.Array(Schema.String), ["Issue"])
  .state("Issue", Schema.Void, ["Insure"], { final: true })
  .state("Insure", Schema.Void, ["Travel"])
  .state("Travel", Schema.Void, ["Done"])
  .exit("Done")
  .start("Book") {}

it.live.each([false, true])(
  "a cancellation refunds only what was paid after the final state (restarted: %s)",
  (isRestarted) =>
    playWith(Durable.client(Trip))(function* ({ bank }) {
      const trip = Trip.implement({
        Book: Trip.forEach(
          "Book",
          ({ payload }) => payload,
          ({ item, run }) => bank.pay(item, run)
        )
          .journal(Schema.String)
          .undo(bank.refund)
          .join(Join.all, ({ to }) => to.Issue()),
        Issue: ({ to }) => to.Insure(),
        Insure: Trip.task("Insure", ({ run, to }) =>
          Effect.as(bank.pay("insurance", run), to.Travel.after("1 hour"))
        ).undo(bank.refund),
        Travel: ({ to }) => to.Done()
      })
      const workers = Durable.layer(trip, abruptly)
      const shutDown = yield* boot(workers)
      yield* Effect.andThen(Durable.start(Trip, ["flight", "hotel"], { id: "t" }), Effect.sleep(1000))
      if (isRestarted) yield* Effect.andThen(shutDown, boot(workers))
      expect((yield* Durable.toUndo(Trip, "t")).map(({ state }) => state)).toEqual(["Insure"])

      yield* Effect.andThen(Durable.cancel(Trip, "t"), Effect.sleep("5 minutes"))
      expect(bank.statement).toEqual(["+flight", "+hotel", "+insurance", "-insurance"])
    })
)
