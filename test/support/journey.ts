/**
 * Fixtures for rolling back child workflows: the parent `Journey`, its child `Stay`, and the `Desk` service that the
 * child's compensations use.
 */
import { Context, Effect, Layer, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import type { Handler, Transitions } from "sluice/types"
import type { Ledger } from "./saga.ts"

/** The failure of a stay for which no table is available. */
export class NoTable extends Schema.TaggedError<NoTable>()("NoTable", { at: Schema.String }) {}

/** The service that cancels the bookings of a stay. */
export class Desk extends Context.Service<Desk, { readonly cancel: (what: string) => Effect.Effect<void, string> }>()(
  "test/Desk"
) {
  /** A desk that records each cancellation in the ledger. */
  static readonly writing = (ledger: Ledger, prefix = "") =>
    Layer.succeed(Desk, Desk.of({ cancel: (what) => ledger.undo(`${prefix}${what}`) }))

  /** A desk whose cancellations always fail. */
  static readonly closed = Layer.succeed(Desk, Desk.of({ cancel: () => Effect.fail("closed") }))

  /** A desk that never answers. */
  static readonly busy = Layer.succeed(Desk, Desk.of({ cancel: () => Effect.never }))
}

/** The child workflow, which books a room and then a table. */
export class Stay extends Workflow.define("Stay")
  .failure(Schema.Union([NoTable, CompensationFailed]))
  .state("Room", Schema.String, ["Table"])
  .state("Table", Schema.String, ["Booked", "Full"])
  .exit("Booked", Schema.String)
  .exit("Full", Schema.String, { rollback: true })
  .start("Room") {}

/** The handler of the `Table` state. */
export type Table = (
  context: Workflow.Context<typeof Stay, "Table">
) => Effect.Effect<Transitions<typeof Stay, "Table">, NoTable>

/** Implements `Stay`, with compensations that cancel the room and the table through `Desk`. */
export const stay = (table: Table) =>
  Workflow.layer(
    Stay.implement({
      Room: Stay.task("Room", ({ payload, to }) => Effect.as(Effect.sleep(10), to.Table(`room in ${payload}`))).undo(
        ({ result }) => result && Desk.use((desk) => desk.cancel(result.payload)),
        { grace: 0, retry: { times: 0 } }
      ),
      Table: Stay.task("Table", table).undo(
        ({ result }) => result?._tag === "Booked" && Desk.use((desk) => desk.cancel(result.payload)),
        { grace: 0, retry: { times: 0 } }
      )
    })
  )

/** Books the table after 10 milliseconds. */
export const bookedTable: Table = ({ to }) => Effect.as(Effect.sleep(10), to.Booked("table 9"))

/** Fails with `NoTable` after 10 milliseconds. */
export const noTable: Table = () => Effect.andThen(Effect.sleep(10), Effect.fail(new NoTable({ at: "nine" })))

/** Never finishes booking the table. */
export const silentTable: Table = () => Effect.never

/** The parent workflow, which has compensated steps before and after its call to `Stay`. */
export class Journey extends Workflow.define("Journey")
  .state("Flight", Schema.String, ["Sleep"])
  .state("Sleep", Schema.String, ["Car", "Home"])
  .state("Car", Schema.String, ["Pay"])
  .state("Pay", Schema.Unknown, ["Done", "Off"])
  .state("Home", Schema.Unknown, ["Done"])
  .exit("Done", Schema.Unknown)
  .exit("Off", Schema.Void, { rollback: true })
  .start("Flight") {}

/** The handler that calls `Stay` as a child. */
export const sleep = Journey.task(
  "Sleep",
  Workflow.call(Stay, ({ payload }) => payload, {
    Booked: ({ result, to }) => to.Car(result),
    Full: ({ result, to }) => to.Home(result)
  })
)

/** The handler of the `Pay` state. */
export type Pay<E> = (
  context: Workflow.Context<typeof Journey, "Pay">
) => Effect.Effect<Transitions<typeof Journey, "Pay">, E>

/**
 * Implements `Journey` with the given `Sleep` and `Pay` handlers. The compensations of the flight and the car are
 * recorded in the ledger.
 */
export const journey = <E, R, E2>(
  ledger: Ledger,
  Sleep: Handler<typeof Journey, "Sleep", "Car" | "Home", E, R>,
  Pay: Pay<E2>,
  home: Effect.Effect<void, E2> = Effect.void
) =>
  Journey.implement({
    Flight: Journey.task("Flight", ({ payload, to }) => to.Sleep(payload)).undo(
      ({ result }) => result && ledger.undo("flight"),
      { grace: 0 }
    ),
    Sleep,
    Car: Journey.task("Car", ({ payload, to }) => to.Pay(payload)).undo(() => ledger.undo("car")),
    Pay,
    Home: ({ payload, to }) => Effect.as(home, to.Done(payload))
  })
