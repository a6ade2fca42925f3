/**
 * Booking a flight: the airline holds a seat, and then issues a ticket. Each step has a compensation.
 */
import { Context, type Effect, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"

export const FlightRequest = Schema.Struct({ traveller: Schema.String, destination: Schema.String })

const Hold = Schema.Struct({ seat: Schema.String, cents: Schema.Int })

export const Ticket = Schema.Struct({ ticket: Schema.String, cents: Schema.Int })

export class NoSeat extends Schema.TaggedError<NoSeat>()("NoSeat", {}) {}

export class Airline extends Context.Service<
  Airline,
  {
    hold(destination: string): Effect.Effect<typeof Hold.Type, NoSeat>
    release(seat: string): Effect.Effect<void>
    /** Issues a ticket for a held seat, and returns its number. */
    issue(seat: string, traveller: string): Effect.Effect<string>
    annul(ticket: string): Effect.Effect<void>
  }
>()("travel-booking/Airline") {}

export class Flight extends Workflow.define("Flight")
  .failure(CompensationFailed)
  .state("Hold", FlightRequest, ["Issue", "SoldOut"])
  .state("Issue", Hold, ["Booked"])
  .exit("Booked", Ticket)
  .exit("SoldOut")
  .start("Hold") {}

export const FlightLive = Workflow.layer(
  Flight.implement({
    Hold: Flight.task("Hold", function* ({ payload, to }) {
      return to.Issue(yield* Airline.use((_) => _.hold(payload.destination)))
    })
      .undo(({ result }) => result && Airline.use((_) => _.release(result.payload.seat)))
      .catchTag("NoSeat", ({ to }) => to.SoldOut()),

    Issue: Flight.task("Issue", function* ({ input, payload: { cents, seat }, to }) {
      return to.Booked({ ticket: yield* Airline.use((_) => _.issue(seat, input.traveller)), cents })
    }).undo(({ result }) => result && Airline.use((_) => _.annul(result.payload.ticket)))
  })
)
