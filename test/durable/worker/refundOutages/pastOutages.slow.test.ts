/** A timed-out child's early refund uses up its retries. Its partner has recovered by the time that the join decides. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, type Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank } from "../../../support/business.ts"
import { untilSecond } from "../stopping/family.ts"
import {
  batch,
  buy,
  done,
  downUntil,
  hosts,
  ledgerOf,
  Parcel,
  Purchase,
  parcelOf,
  playPurchase,
  serve,
  statusAt,
  workersOf
} from "./parcels.ts"

class Agent extends Workflow.durable("Agent", { timeout: "6 days" })
  .state("Order", Schema.String, ["Done"])
  .exit("Done")
  .start("Order") {}

const agent = Agent.implement({
  Order: Workflow.call(Parcel, ({ payload }) => payload, {
    Sent: ({ to }) => to.Done(),
    Aborted: ({ to }) => to.Done()
  })
})

const throughAgents = Purchase.implement({
  Buy: Purchase.forEach(
    "Buy",
    ({ payload }) => payload,
    Workflow.call(Agent, ({ item }) => item)
  )
    .policy((call) => call.timeout(({ item }) => (item === "slow" ? "1 hour" : 25_000)))
    .join(Join.allSettled, done)
})

const families = {
  children: (bank: Bank): Layer.Layer<Purchase, unknown, Durable.Journal> => workersOf(bank, batch),
  grandchildren: (bank: Bank) => Durable.group().add(parcelOf(bank)).add(agent).add(throughAgents).layer(abruptly)
}

const buyInOutage = (bank: Bank) =>
  Effect.all([
    downUntil(bank, 480, "refund", "pack a", "pack b"),
    downUntil(bank, 780, "pack slow"),
    buy("a", "b", "slow")
  ])

describe.each(hosts)("with %s", (host) => {
  it.live.each(Object.entries(families))("a batch refunds its timed-out %s, and ends", ([, family]) =>
    playPurchase(function* (world) {
      yield* Effect.all([serve<Purchase, unknown>(world, host, family(world.bank)), buyInOutage(world.bank)])
      expect([yield* statusAt(900), ledgerOf(world.bank)]).toEqual(["done", "+a +b +parcel slow +slow -a -b"])
    })
  )

  it.live("a batch that is cancelled after the outage refunds everyone", () =>
    playPurchase(function* (world) {
      yield* Effect.all([serve(world, host, workersOf(world.bank, batch)), buyInOutage(world.bank), untilSecond(600)])
      yield* Durable.cancel(Purchase, "p")
      expect([yield* statusAt(700), ledgerOf(world.bank)]).toEqual(["cancelled", "+a +b +slow -a -b -slow"])
    })
  )
})
