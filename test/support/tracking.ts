/**
 * Tracks a parcel until it is delivered. The run asks the carrier for an hour, waits until the next day, and gives up after some days.
 */
import { Context, type Effect, Layer, Schedule, Schema } from "effect"
import { CircuitBreaker } from "effect/persistence"
import { Workflow } from "sluice"
import * as Guard from "sluice/guard"
import { match } from "ts-pattern"

/** Failure of a carrier that does not answer. A retry may succeed. */
export class Unavailable extends Schema.TaggedError<Unavailable>()("Unavailable", { carrier: Schema.String }) {}

export type Whereabouts = "on its way" | "delivered" | "lost"

export class Carriers extends Context.Service<
  Carriers,
  { locate(carrier: string, number: string): Effect.Effect<Whereabouts, Unavailable> }
>()("poller/Carriers") {}

/** A parcel in transit. `daysLeft` is the number of days for which the run keeps polling the carrier. */
export const Shipment = Schema.Struct({ number: Schema.String, carrier: Schema.String, daysLeft: Schema.Int })
export type Shipment = typeof Shipment.Type

export class Parcel extends Workflow.durable("Parcel", { timeout: Infinity })
  .state("Track", Shipment, ["Track", "Delivered", "Lost", "Overdue"])
  .exit("Delivered")
  .exit("Lost")
  .exit("Overdue")
  .start("Track") {}

type Tracking = Workflow.Context<typeof Parcel, "Track">

/** Enters the same state again after a day, or gives up after the last day. */
const tomorrow = ({ payload, to }: Pick<Tracking, "payload" | "to">) =>
  payload.daysLeft > 1 ? to.Track.after("1 day", { ...payload, daysLeft: payload.daysLeft - 1 }) : to.Overdue()

export const Track = Parcel.poll(
  "Track",
  function* ({ payload: { carrier, number }, pending, to }) {
    const whereabouts = yield* Carriers.use((_) => _.locate(carrier, number))
    return match(whereabouts)
      .with("on its way", () => pending)
      .with("delivered", () => to.Delivered())
      .with("lost", () => to.Lost())
      .exhaustive()
  },
  { schedule: Schedule.spaced("20 minutes").pipe(Schedule.upTo({ times: 3 })), failures: 1 }
)
  // This catch comes before the breaker, because a slow parcel is not a failure of the carrier.
  .catchTag("PollExhausted", tomorrow)
  .guard(Guard.circuitBreaker({ key: ({ payload }) => payload.carrier }))
  // The carrier did not answer, or the circuit breaker rejected the call because of earlier failures.
  .catch(tomorrow)

export const parcel = Parcel.implement({ Track })

/** A circuit breaker that stops calls to a carrier for twelve hours after two consecutive failures. */
export const breaker = CircuitBreaker.layer({
  tripPolicy: CircuitBreaker.consecutive(2),
  openDuration: "12 hours"
}).pipe(Layer.provide(CircuitBreaker.layerStoreMemory({ idleTimeToLive: "1 week" })))
