/**
 * Two parents whose children's fates are decided. One is blocked, and its child's rollback at an exit was resolved by
 * hand. The other has a child that timed out while a sibling is still open.
 */
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"

export class Seat extends Workflow.durable("Seat", { timeout: "100 days" })
  .signal("Confirm")
  .state("Pay", Schema.String, ["Confirm", "Ticket", "Aborted"])
  .state("Confirm", Schema.Void, ["Booked"])
  .state("Ticket", Schema.Void, ["Booked"])
  .exit("Booked")
  .exit("Aborted", Schema.Void, { rollback: true })
  .start("Pay") {}

export class Trip extends Workflow.durable("Trip", { timeout: "100 days" })
  .state("Book", Schema.Void, ["Booked", "Aborted"])
  .exit("Booked")
  .exit("Aborted")
  .start("Book") {}

export class Tour extends Workflow.durable("Tour", { timeout: "100 days" })
  .state("Book", Schema.Void, ["Done"])
  .exit("Done")
  .start("Book") {}

export const workersWith = (request: (what: string, key: string) => Effect.Effect<void, "down">) => {
  const seat = Seat.implement({
    Pay: Seat.task("Pay", ({ payload, run, to }) =>
      Effect.as(
        request("charge", run.idempotencyKey),
        payload === "unwanted" ? to.Aborted() : payload === "slow" ? to.Ticket.after("1 day") : to.Confirm()
      )
    ).undo(({ run }) => request("refund", run.workKey), { grace: 0, retry: { times: 1, delay: "10 millis" } }),
    Confirm: Seat.wait("Confirm", { Confirm: ({ to }) => to.Booked() }),
    Ticket: ({ run, to }) => Effect.as(request("ticket", run.idempotencyKey), to.Booked())
  })
  const trip = Trip.implement({
    Book: Workflow.call(Seat, () => "unwanted", { Booked: ({ to }) => to.Booked(), Aborted: ({ to }) => to.Aborted() })
  })
  const tour = Tour.implement({
    Book: Tour.split("Book", { slow: Workflow.call(Seat, () => "slow"), open: Workflow.call(Seat, () => "open") })
      .policy({ slow: (branch) => branch.timeout("5 seconds") })
      .join(Join.allSettled, ({ to }) => to.Done())
  })
  return Durable.group().add(seat).add(trip).add(tour).layer()
}

export const leave = Effect.gen(function* () {
  // Stored stack traces would name the folder of the clone.
  Error.stackTraceLimit = 0
  const workers = workersWith((what, key) => {
    console.log(what, key)
    if (what !== "refund") return Effect.void
    // The child that times out is cancelled immediately, so it only stays unfinished if its refund hangs.
    return key.startsWith("tour/") ? Effect.never : Effect.fail("down")
  })
  const starting = Effect.gen(function* () {
    yield* Durable.start(Trip, undefined, { id: "trip" })
    yield* Durable.start(Tour, undefined, { id: "tour" })
    yield* Effect.sleep("15 seconds")
    const [failed] = yield* Durable.list(Seat, { status: "failed" })
    yield* Durable.resolve(Seat, failed!.id, "refunded by hand")
  })
  yield* Effect.provide(starting, yield* Layer.build(workers))
})
