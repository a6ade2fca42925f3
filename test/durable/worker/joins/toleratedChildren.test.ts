/** A join gives up a child that has timed out as soon as it can do without it, and keeps one that it still needs. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, Batch, batchAfter, boot, play } from "../../../support/business.ts"

class Booking extends Workflow.durable("Booking", { timeout: "10 minutes" })
  .signal("Confirmed")
  .state("Pay", Schema.String, ["Confirm"])
  .state("Confirm", Schema.Void, ["Booked"])
  .exit("Booked")
  .start("Pay") {}

/** Nobody confirms a booking, so each one times out. */
const bookingOf = (bank: Bank) =>
  Booking.implement({
    Pay: Booking.task("Pay", ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Confirm())).undo(
      bank.refund
    ),
    Confirm: Booking.wait("Confirm", { Confirmed: ({ to }) => to.Booked() })
  })

const book = (account: string) => Workflow.call(Booking, () => account)
const slowWork = () => Effect.sleep("1 hour")
const toleratesOne = Join.allSettled({ failures: 1 })
const done = ({ payload, to }: Pick<Workflow.Context<typeof Batch, "All">, "payload" | "to">) =>
  payload.length === 0 ? to.Done() : to.Cancelled()

const start = function* (bank: Bank, batch: Workflow.Workflow<typeof Batch, unknown, Booking>) {
  yield* boot(Layer.provideMerge(Durable.layer(batch), Durable.layer(bookingOf(bank))))
  yield* Durable.start(Batch, [], { id: "b" })
}

it.live("the last failure that a join tolerates is refunded while a sibling is still working", () =>
  play(function* ({ bank }) {
    const All = Batch.split("All", { car: book("car"), slowWork }).join(toleratesOne, done)
    yield* start(bank, Batch.implement({ All }))
    expect(yield* batchAfter("11 minutes")).toMatchObject({ status: "running" })
    expect(bank.statement).toEqual(["+car", "-car"])
    expect(yield* batchAfter("1 hour")).toMatchObject({ status: "done" })
  })
)

it.live("a child whose timeout its branch has caught does not count against the tolerated failures", () =>
  play(function* ({ bank }) {
    const All = Batch.split("All", { slowWork, car: book("car"), hotel: book("hotel") }, { concurrency: 2 })
      .policy({ car: (branch) => branch.catch(() => "no car") })
      .join(toleratesOne, done)
    yield* start(bank, Batch.implement({ All }))
    expect(yield* batchAfter("21 minutes")).toMatchObject({ status: "running" })
    expect(bank.statement).toEqual(["+car", "-car", "+hotel", "-hotel"])
    expect(yield* batchAfter("1 hour")).toMatchObject({ status: "done" })
  })
)

it.live("a child whose timeout exceeds the tolerance keeps its payment for an operator's retry", () =>
  play(function* ({ bank }) {
    const All = Batch.split("All", { car: book("car"), hotel: book("hotel") }).join(toleratesOne, done)
    yield* start(bank, Batch.implement({ All }))
    expect((yield* batchAfter("1 hour")).status).not.toBe("done")
    expect(bank.statement.slice(0, 2)).toEqual(["+car", "+hotel"])
    expect(bank.statement).toHaveLength(3)
  })
)
