/**
 * Divides the time that the seller allows for a response (`tmax`) among the exchange's steps. All times are in
 * milliseconds.
 */
import { Clock, Effect, Option } from "effect"
import type { BidRequest } from "./openrtb.ts"

/** The longest that the exchange waits for its partners' bids. */
export const partnerTime = 200

/** The time reserved for running the auction and sending the response. */
const ownTime = 20

/** The time limit for looking up the user, country and device: 100 ms, or less if the seller's `tmax` is tight. */
export const lookupTime = ({ tmax = Number.POSITIVE_INFINITY }: BidRequest): number =>
  Math.max(0, Math.min(100, tmax - ownTime))

/** Returns the time by which all bids must be in, or none if the seller set no limit. */
export const deadlineOf = ({ tmax }: BidRequest): Effect.Effect<Option.Option<number>> =>
  Effect.map(Clock.currentTimeMillis, (now) => (tmax === undefined ? Option.none() : Option.some(now + tmax - ownTime)))

/** Returns `limit`, or the time left until the deadline if that is shorter. */
export const leftOf = (limit: number, deadline: Option.Option<number>): Effect.Effect<number> =>
  Effect.map(Clock.currentTimeMillis, (now) =>
    Option.match(deadline, {
      onNone: () => limit,
      onSome: (at) => Math.max(0, Math.min(limit, Math.floor(at - now)))
    })
  )
