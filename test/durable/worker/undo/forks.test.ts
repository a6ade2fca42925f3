/**
 * A fork relies on the steps before its starting point, so the original run must not undo them once the fork's work lasts.
 * Releases up to 0.12.0 could fork a run that had not ended, and a parent can still roll back a child that is done.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot, playWith } from "../../../support/business.ts"
import { forkParkedRun } from "../../../support/forks.ts"

class Hotel extends Workflow.durable("Hotel", { timeout: "1 day" })
  .state("Book", Schema.Void, ["Done"])
  .exit("Done")
  .start("Book") {}

class Trip extends Workflow.durable("Trip", { timeout: "7 days" })
  .signal("Finish")
  .signal("Depart", Schema.Struct({ afterMillis: Schema.Int }))
  .signal("Return")
  .state("Flight", Schema.Void, ["Hotel"])
  .state("Hotel", Schema.Void, ["Car"])
  .state("Car", Schema.Void, ["Wait"])
  .state("Wait", Schema.Void, ["Away", "Done"])
  .state("Away", Schema.Void, ["Home"], { final: true })
  .state("Home", Schema.Void, ["Done"])
  .exit("Done")
  .start("Flight") {}

const playTrip = playWith(Durable.client(Trip))

const workersOf = (bank: Bank, isHotelRefundable: boolean) => {
  const Book = Hotel.task("Book", ({ run, to }) => Effect.as(bank.pay(`hotel ${run.id[0]}`, run), to.Done()))
  const trip = Trip.implement({
    Flight: Trip.task("Flight", ({ run, to }) => Effect.as(bank.pay("flight", run), to.Hotel())).undo(bank.refund),
    Hotel: Workflow.call(Hotel, () => undefined, { Done: ({ to }) => to.Car() }),
    Car: Trip.task("Car", ({ run, to }) => Effect.as(bank.pay(`car ${run.id}`, run), to.Wait())).undo(bank.refund),
    Wait: Trip.wait("Wait", {
      Finish: ({ to }) => to.Done(),
      Depart: ({ signal, to }) => (signal.afterMillis === 0 ? to.Away() : to.Away.after(signal.afterMillis))
    }),
    Away: Trip.wait("Away", { Return: ({ to }) => to.Home() }),
    Home: ({ to }) => to.Done.after("1 day")
  })
  return Durable.group()
    .add(Hotel.implement({ Book: isHotelRefundable ? Book.undo(bank.refund) : Book }))
    .add(trip)
    .layer()
}

type Act = Effect.Effect<unknown, unknown, Trip | Durable.Journal>

const fork = (original: string, id: string, from: number): Act => forkParkedRun(Trip, original, { from, id })
const remove = (id: string): Act =>
  Durable.Journal.use((journal) => Effect.flatMap(journal.find("Trip", id), (run) => journal.remove([run!.key])))
const depart = (afterMillis: number): Act => Trip.signal("f", "Depart", { afterMillis })
const [finish, cancel] = [(id: string): Act => Trip.signal(id, "Finish"), (id: string): Act => Durable.cancel(Trip, id)]

/** Starts the trip "t", does an act every four seconds, and cancels the trip. Returns its status and its refunds. */
const cancelAfter = (bank: Bank, acts: ReadonlyArray<Act>, isHotelRefundable = true) =>
  Effect.gen(function* () {
    yield* boot(workersOf(bank, isHotelRefundable))
    for (const act of [Durable.start(Trip, undefined, { id: "t" }), ...acts, cancel("t")])
      yield* Effect.andThen(act, Effect.sleep("4 seconds"))
    const { reason, status } = yield* Durable.get(Trip, "t")
    const refunds = bank.statement.filter((entry) => /^-(flight|\w+ t)$/.test(entry))
    return { reason, status, refunds, toUndo: (yield* Durable.toUndo(Trip, "t")).map(({ state }) => state) }
  })

it.live.each<[string, ReadonlyArray<Act>]>([
  ["has finished", [finish("f")]],
  ["is in a final state", [depart(0)]],
  ["has left a final state, and waits for a delay", [depart(0), Trip.signal("f", "Return")]],
  ["has entered a final state after a delay", [depart(1000)]],
  ["was cancelled in a final state", [depart(1000), cancel("f")]],
  ["was cancelled, and has been deleted since", [cancel("f"), remove("f")]],
  ["was cancelled, but its own fork has finished", [fork("f", "g", 1), cancel("f"), finish("g")]]
])("a rollback leaves the steps before a fork to an operator if the fork %s", ([, acts]) =>
  playTrip(function* ({ bank }) {
    const { reason, refunds, toUndo } = yield* cancelAfter(bank, [fork("t", "f", 2), ...acts])
    expect([refunds, toUndo.toSorted()]).toEqual([["-car t"], ["Flight", "Hotel"]])
    expect(reason).toContain("The fork 'f' needs this step")
  })
)

it.live.each<[string, ReadonlyArray<Act>]>([
  ["can still be rolled back", []],
  ["was cancelled", [cancel("f")]],
  ["waits to enter a final state", [depart(3_600_000)]],
  ["was cancelled before the delay of a final state had passed", [depart(6000), cancel("f")]],
  ["has a fork of its own that can still be rolled back", [fork("f", "g", 1)]]
])("a rollback undoes every step if the fork %s", ([, acts]) =>
  playTrip(function* ({ bank }) {
    expect(yield* cancelAfter(bank, [fork("t", "f", 2), ...acts])).toMatchObject({
      status: "cancelled",
      refunds: ["-car t", "-hotel t", "-flight"],
      toUndo: []
    })
  })
)

it.live("a rollback does not ask an operator about a child that has nothing to undo", () =>
  playTrip(function* ({ bank }) {
    const { refunds, toUndo } = yield* cancelAfter(bank, [fork("t", "f", 2), finish("f")], false)
    expect([refunds, toUndo]).toEqual([["-car t"], ["Flight"]])
  })
)
