/** A result that the journal cannot store in full still reaches its compensation as the function returned it. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"

const Seat = Schema.Struct({ row: Schema.Int })

class Show extends Workflow.define("Show")
  .failure(Schema.Unknown)
  .state("Reserve", Schema.Void, ["Print"])
  .state("Print", Seat, ["Done"])
  .exit("Done")
  .start("Reserve") {}

class Evening extends Workflow.define("Evening")
  .signal("Bid", Schema.Finite)
  .failure(Schema.Unknown)
  .state("Plan", Schema.Void, ["Done"])
  .exit("Done")
  .start("Plan") {}

const playShow = playWith(Layer.merge(Durable.client(Show), Durable.client(Evening)))

const print = ({ to }: Pick<Workflow.Context<typeof Show, "Reserve">, "to">) => to.Print({ row: 1 })

/** The row fails the schema, and no journal can store the function. */
const seatOf = (released: Array<string>) => ({ row: 0.5, release: () => void released.push("seat") })
const release = (seat: unknown) => Effect.sync(untyped<ReturnType<typeof seatOf>>(seat).release)

const reservations = {
  "a task": (seat: typeof Seat.Type) =>
    Show.task("Reserve", ({ to }) => to.Print(seat)).compensate({ Print: ({ payload }) => release(payload) }),
  "a branch": (seat: typeof Seat.Type) =>
    Show.split("Reserve", { seat: () => Effect.succeed(seat) })
      .journal({ seat: Seat })
      .compensate({ seat: ({ value }) => release(value) })
      .join(Join.all, print),
  "an item": (seat: typeof Seat.Type) =>
    Show.forEach(
      "Reserve",
      () => [1],
      () => Effect.succeed(seat)
    )
      .journal(Seat)
      .compensate(({ value }) => release(value))
      .join(Join.all, print)
}

it.live.each(Object.entries(reservations))("the invalid result of %s fails the run, and is undone", ([, reserve]) =>
  playShow(function* () {
    const released: Array<string> = []
    const Reserve = untyped<typeof print>(reserve(seatOf(released)))
    yield* boot(Durable.layer(Show.implement({ Reserve, Print: ({ to }) => to.Done() })))
    yield* Effect.exit(Show.run(undefined, { id: "s" }))
    const outcome = [(yield* Durable.get(Show, "s")).status, released, yield* Durable.toUndo(Show, "s")]
    expect(outcome).toEqual(["failed", ["seat"], []])
  })
)

it.live.each([
  ["undoes a step that it could not store", true, ["seat"]],
  ["leaves a stored step to the next process", false, []]
] as const)("at a shutdown, an in-memory child %s", ([, hasFunction, expected]) =>
  playShow(function* () {
    const released: Array<string> = []
    const seat = hasFunction ? seatOf(released) : { row: 1 }
    const Reserve = Show.split("Reserve", { seat: () => Effect.succeed(seat) })
      .compensate({ seat: () => Effect.sync(() => released.push("seat")) })
      .join(Join.all, print)
    const show = Show.implement({ Reserve, Print: ({ to }) => Effect.as(Effect.never, to.Done()) })
    const evening = Evening.implement({ Plan: Workflow.call(Show, () => undefined, { Done: ({ to }) => to.Done() }) })
    const stop = yield* boot(Layer.provide(Durable.layer(evening, abruptly), Workflow.layer(show)))
    yield* Effect.all([Durable.start(Evening, undefined), Effect.sleep(2000), stop, Effect.sleep(2000)])
    expect(released).toEqual(expected)
  })
)

it.live.each([
  ["is consumed if its branch can store it", 2, "done", [], 0],
  ["is not consumed if its branch can store it only for the compensation", 2.5, "failed", [2.5], 1]
] as const)("a signal %s", ([, bid, ...expected]) =>
  playShow(function* ({ warnings }) {
    const refunds: Array<number> = []
    const Plan = Evening.split("Plan", { bid: Workflow.signal("Bid") })
      .journal({ bid: Schema.Int })
      .compensate({ bid: ({ value }) => Effect.sync(() => refunds.push(value)) })
      .join(Join.all, ({ to }) => to.Done())
    yield* Effect.andThen(
      boot(Durable.layer(Evening.implement({ Plan }))),
      Durable.start(Evening, undefined, { id: "e" })
    )
    yield* Effect.andThen(Evening.signal("e", "Bid", bid), Effect.sleep(5000))
    const unconsumed = warnings.filter((warning) => warning.includes("'Bid'"))
    expect([(yield* Durable.get(Evening, "e")).status, refunds, unconsumed.length]).toEqual(expected)
  })
)

it.live("at a shutdown, an in-memory child keeps its stored step if the one that it could not store is undone", () =>
  playShow(function* () {
    const undone: Array<number> = []
    const Reserve = Show.split("Reserve", {
      seat: ({ attempt }) => Effect.succeed(attempt === 1 ? seatOf([]) : { row: 2 })
    })
      .compensate({ seat: ({ value }) => Effect.sync(() => undone.push(value.row)) })
      .join(Join.all, (context) => (context.attempt === 1 ? Effect.fail("taken") : Effect.succeed(print(context))))
      .retry({ times: 1 })
    const show = Show.implement({ Reserve, Print: ({ to }) => Effect.as(Effect.never, to.Done()) })
    const evening = Evening.implement({ Plan: Workflow.call(Show, () => undefined, { Done: ({ to }) => to.Done() }) })
    const stop = yield* boot(Layer.provide(Durable.layer(evening, abruptly), Workflow.layer(show)))
    yield* Effect.all([Durable.start(Evening, undefined), Effect.sleep(5000), stop, Effect.sleep(2000)])
    expect(undone).toEqual([0.5])
  })
)
