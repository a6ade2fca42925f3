/** A branch that calls a child has an `.undo` of its own, which must run whenever the call does not count. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, Batch, batchAfter, boot, play } from "../../../support/business.ts"
import { bootUntil, mishaps } from "../decisions/mishaps.ts"
import { downUntil } from "../refundOutages/parcels.ts"

/** With a `key`, the child books under that instead of its own. */
const Booking = Schema.Struct({ name: Schema.String, key: Schema.optionalKey(Schema.String) })

class Seat extends Workflow.durable("Seat", { timeout: "1 minute" })
  .state("Book", Booking, ["Confirm"])
  .state("Confirm", Schema.String, ["Booked"])
  .exit("Booked")
  .start("Book") {}

const workersOf = (bank: Bank, trip: Workflow.Workflow<typeof Batch, unknown, Seat>) => {
  const seat = Seat.implement({
    Book: ({ payload: { key, name }, run, to }) =>
      Effect.as(bank.pay(`book ${name}`, { idempotencyKey: key ?? run.idempotencyKey }), to.Confirm(name)),
    Confirm: ({ payload, run, to }) => Effect.as(bank.pay(`confirm ${payload}`, run), to.Booked())
  })
  return Layer.provideMerge(Durable.layer(trip, abruptly), Durable.layer(seat, abruptly))
}

const seats = Batch.forEach(
  "All",
  ({ payload }) => payload,
  Workflow.call(Seat, ({ item }) => ({ name: item }))
)

const release =
  (bank: Bank) =>
  ({ item, run }: { readonly item: string; readonly run: { readonly idempotencyKey: string } }) =>
    bank.pay(`release ${item}`, run)

const leaveTo =
  (exit: "Cancelled" | "Done") =>
  ({ to }: Pick<Workflow.Context<typeof Batch, "All">, "to">) =>
    to[exit]()

const tripOf = (bank: Bank, exit: "Cancelled" | "Done" = "Done") =>
  workersOf(bank, Batch.implement({ All: seats.undo(release(bank)).journal(Schema.Any).join(Join.all, leaveTo(exit)) }))

/** The first child times out, which blocks a trip that neither retries nor tolerates it. */
const startInOutage = (bank: Bank, endSecond = 150) =>
  Effect.all([downUntil(bank, endSecond, "confirm a"), Durable.start(Batch, ["a"], { id: "b" }), Effect.sleep(200_000)])

const [retry, cancel] = [Durable.retry(Batch, "b"), Durable.cancel(Batch, "b")]

/** Returns the trip's status, and the last thing that happened to its seat. */
const outcomeOf = (bank: Bank) =>
  Effect.map(batchAfter("5 minutes"), ({ status }) => [
    status,
    bank.statement.findLast((entry) => /book|release/.test(entry))
  ])

it.live("a rollback after a retry releases the seat, which the new child has not booked again", () =>
  play(function* ({ bank }) {
    yield* Effect.all([boot(tripOf(bank, "Cancelled")), startInOutage(bank), retry])
    expect(yield* outcomeOf(bank)).toEqual(["undone", "+release a"])
    expect(bank.statement.filter((entry) => entry === "+book a")).toHaveLength(1)
  })
)

it.live.each([0, 1])("a cancellation releases the seat after %i failed retries", (retries) =>
  play(function* ({ bank }) {
    yield* Effect.all([boot(tripOf(bank)), startInOutage(bank, 1000)])
    yield* Effect.andThen(Effect.replicateEffect(Effect.andThen(retry, Effect.sleep(200_000)), retries), cancel)
    expect(yield* outcomeOf(bank)).toEqual(["cancelled", "+release a"])
  })
)

it.live.each([undefined, ...mishaps])("a cancellation during the new call releases the seat (mishap: %s)", (mishap) =>
  play(function* (world) {
    const { bank } = world
    bank.slow.set("confirm a", 5000)
    const restart = yield* bootUntil(mishap ?? "a shutdown", world, tripOf(bank))
    yield* Effect.all([
      startInOutage(bank),
      retry,
      Effect.sleep(500),
      mishap ? restart : Effect.void,
      Effect.delay(cancel, 300)
    ])
    expect(yield* outcomeOf(bank)).toEqual(["cancelled", "+release a"])
  })
)

it.live("a branch's `.retry` leaves the seat booked", () =>
  play(function* ({ bank }) {
    const All = seats
      .policy((seat) => seat.retry({ times: 5 }))
      .undo(release(bank))
      .journal(Schema.Any)
      .join(Join.all, leaveTo("Done"))
    yield* Effect.all([boot(workersOf(bank, Batch.implement({ All }))), startInOutage(bank)])
    expect(yield* outcomeOf(bank)).toEqual(["done", "+book a"])
  })
)

it.live("a join that tolerates the failure releases the seat", () =>
  play(function* ({ bank }) {
    const All = seats.undo(release(bank)).journal(Schema.Any).join(Join.allSettled, leaveTo("Done"))
    yield* Effect.all([boot(workersOf(bank, Batch.implement({ All }))), startInOutage(bank)])
    expect(yield* outcomeOf(bank)).toEqual(["done", "+release a"])
  })
)

it.live.each([
  ["Done", 1],
  ["Cancelled", 2]
] as const)(
  "a failed call that charged under its branch's key is refunded, if the retry leads to %s",
  ([exit, refunds]) =>
    play(function* ({ bank }) {
      const All = Batch.forEach(
        "All",
        ({ payload }) => payload,
        Workflow.call(Seat, ({ item, run }) => ({ name: item, key: run.idempotencyKey }))
      )
        .undo(bank.refund)
        .journal(Schema.Any)
        .join(Join.all, leaveTo(exit))
      yield* Effect.all([
        boot(workersOf(bank, Batch.implement({ All }))),
        startInOutage(bank),
        retry,
        Effect.sleep(60_000)
      ])
      const count = (entry: string) => bank.statement.filter((one) => one === entry).length
      expect([count("+book a"), count("-book a")]).toEqual([2, refunds])
    })
)
