/** A race keeps its winner although its `.timeout` passes while a loser is being refunded, even across a restart. */
import { describe, expect, it } from "@effect/vitest"
import { DateTime, Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"

class Trip extends Workflow.durable("Trip", { timeout: "1 day" })
  .state("Book", Schema.Void, ["Booked", "NoRoom"])
  .exit("Booked", Schema.String)
  .exit("NoRoom")
  .start("Book") {}

const playWithTrips = playWith(Durable.client(Trip))

const limits = { "a duration": () => 60_000, "a date": () => DateTime.makeUnsafe(60_000) }

const tripOf = (bank: Bank, limit: () => number | DateTime.Utc) =>
  Trip.implement({
    Book: Trip.forEach(
      "Book",
      () => ["inn", "hotel"],
      ({ item, run }) => bank.pay(item, run)
    )
      .undo(bank.refund, { grace: 0, retry: { times: 9, delay: "2 minutes", maxDelay: "2 minutes" } })
      .journal(Schema.String)
      .join(Join.any, ({ results, to }) => to.Booked(results.value))
      .timeout(limit)
      .catch(({ to }) => to.NoRoom())
  })

const troubles = {
  "is slow": (bank: Bank) => bank.slow.set("refund", 100_000),
  "has to be retried": (bank: Bank) => bank.down.add("refund")
}

describe.each(Object.entries(limits))("with %s as its timeout", (_, limit) => {
  describe.each(Object.entries(troubles))("a race whose loser's refund %s", (_, trouble) => {
    it.live.each([undefined, 30_000, 50_000, 90_000])("keeps its winner (restart after %s ms)", (restartAfter) =>
      playWithTrips(function* ({ bank }) {
        bank.slow.set("inn", 20_000).set("hotel", 600_000)
        trouble(bank)
        const stop = yield* boot(Durable.layer(tripOf(bank, limit), abruptly))
        yield* Durable.start(Trip, undefined, { id: "t" })
        yield* Effect.sleep(restartAfter ?? 90_000)
        if (restartAfter !== undefined) {
          yield* stop
          yield* Effect.delay(boot(Durable.layer(tripOf(bank, limit))), 20_000)
        }
        bank.down.clear()
        expect(yield* Durable.wait(Trip, "t")).toEqual({ _tag: "Booked", payload: "inn" })
        expect(bank.statement).toEqual(["+inn"])
      })
    )
  })
})
