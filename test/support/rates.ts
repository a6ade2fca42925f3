import { RateLimiter } from "effect/persistence"

/** Returns the largest number of timestamps that fall within any period of `window` milliseconds. */
export const peakOf = (times: ReadonlyArray<number>, window = 1000): number =>
  Math.max(...times.map((from) => times.filter((at) => at >= from && at < from + window).length))

/** The store of the oldest supported Effect never forgets a key. */
export const sweepsRateLimits: boolean = "makeMemoryStore" in RateLimiter
