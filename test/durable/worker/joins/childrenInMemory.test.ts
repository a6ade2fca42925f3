/** An in-memory child saves each completed step before it waits, so the next worker can undo it after a crash. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { type Bank, play } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"

class Room extends Workflow.define("Room")
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Stay"])
  .state("Stay", Schema.Void, ["Left"])
  .exit("Left")
  .start("Pay") {}

class Trip extends Workflow.define("Trip")
  .failure(Schema.Unknown)
  .state("Book", Schema.Void, ["Done"])
  .exit("Done")
  .start("Book") {}

type Pay = (bank: Bank) => Handler<typeof Room, "Pay", "Stay", unknown, never>

const trip = Trip.implement({
  Book: Trip.task(
    "Book",
    Workflow.call(Room, () => {}, { Left: ({ to }) => to.Done() })
  )
})

const paying = (bank: Bank, delay?: "1 hour") =>
  Room.task("Pay", ({ run, to }) =>
    Effect.as(bank.pay("room", run), delay === undefined ? to.Stay() : to.Stay.after(delay))
  ).compensate({ Stay: bank.refund })

it.live.each<[string, Pay]>([
  ["its next state", (bank) => paying(bank)],
  ["a delayed transition", (bank) => paying(bank, "1 hour")],
  [
    "another branch",
    (bank) =>
      Room.split("Pay", { room: ({ run }) => bank.pay("room", run), key: () => Effect.never })
        .compensate({ room: bank.refund })
        .join(Join.all, ({ to }) => to.Stay())
  ]
])("a cancellation after a crash undoes the step of a child that was waiting for %s", ([, pay]) =>
  play(function* ({ bank, memory }) {
    const client = Effect.provide(Durable.client(Trip))
    const room = Room.implement({ Pay: pay(bank), Stay: ({ to }) => Effect.as(Effect.never, to.Left()) })
    const crash = yield* keepUp(memory, Layer.provide(Durable.layer(trip), Workflow.layer(room)))
    yield* client(Durable.start(Trip, undefined, { id: "t" }))
    yield* Effect.delay(Effect.sync(crash), 1000)
    yield* client(Durable.cancel(Trip, "t"))
    expect(yield* client(Effect.delay(Durable.get(Trip, "t"), "5 minutes"))).toMatchObject({ status: "cancelled" })
    expect(bank.statement).toEqual(["+room", "-room"])
  })
)
