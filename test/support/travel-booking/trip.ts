/**
 * A trip: a flight and a hotel, which are separate workflows, and one payment for both.
 *
 * The trip depends on the exits of these workflows, but not on their steps or services. If the trip fails, or reaches an exit with
 * `rollback`, the steps of both workflows are undone, too: first the hotel, then the flight.
 */
import { Context, type Effect, Schema } from "effect"
import { Workflow } from "sluice"
import { Flight, Ticket } from "./flight.ts"
import { Hotel, Stay } from "./hotel.ts"

const TripRequest = Schema.Struct({
  traveller: Schema.String,
  destination: Schema.String,
  nights: Schema.Int,
  card: Schema.String
})
export type TripRequest = typeof TripRequest.Type

const Bookings = Schema.Struct({ flight: Ticket, stay: Stay, table: Schema.optionalKey(Schema.String) })

export class CardDeclined extends Schema.TaggedError<CardDeclined>()("CardDeclined", { card: Schema.String }) {}

export class Bank extends Context.Service<
  Bank,
  { charge(card: string, cents: number): Effect.Effect<void, CardDeclined> }
>()("travel-booking/Bank") {}

export class Trip extends Workflow.define("Trip")
  .state("BookFlight", TripRequest, ["BookHotel", "NotPossible"])
  .state("BookHotel", Ticket, ["Pay", "NotPossible"])
  .state("Pay", Bookings, ["Booked"])
  .exit("Booked", Bookings)
  .exit("NotPossible", Schema.Struct({ reason: Schema.String }), { rollback: true })
  .start("BookFlight") {}

export const trip = Trip.implement({
  BookFlight: Workflow.call(Flight, ({ payload }) => payload, {
    Booked: ({ result, to }) => to.BookHotel(result),
    SoldOut: ({ input, to }) => to.NotPossible({ reason: `no seat to ${input.destination}` })
  }),

  BookHotel: Workflow.call(Hotel, ({ input }) => ({ town: input.destination, nights: input.nights }), {
    WithTable: ({ payload, result: { table, ...stay }, to }) => to.Pay({ flight: payload, stay, table }),
    RoomOnly: ({ payload, result, to }) => to.Pay({ flight: payload, stay: result }),
    NoRoom: ({ input, to }) => to.NotPossible({ reason: `no room in ${input.destination}` })
  }),

  // No policy handles a declined card, so the trip fails and is rolled back.
  *Pay({ input, payload, to }) {
    yield* Bank.use((_) => _.charge(input.card, payload.flight.cents + payload.stay.cents))
    return to.Booked(payload)
  }
})
