/**
 * Checks a shared rate limit: calls are spaced out across all processes, and a process makes no calls while it is
 * backing off.
 */
import { Array } from "effect"
import type { Business } from "../program/Program.ts"
import { backOffMillis, windowMillis } from "../program/sharedRate.ts"

export const judgeRates = ({ diary: { closings, turns }, world }: Business): void => {
  // A call starts late if the journal is slow to confirm its reservation, which brings it closer to the next one.
  // So does a branch whose undo record, which is written after its turn, has to wait for an outage to end.
  const hasOutage = world.life.events?.some(({ act }) => act === "outage" || act === "cutOff")
  // SQLite has one writer, so the journal also waits for the application's transactions.
  const hasLocks = world.life.database === "SQLite" && world.life.startInTransaction
  const toleranceMillis = world.life.slowReads || hasOutage || hasLocks ? Number.POSITIVE_INFINITY : 200
  for (const [before, { at }] of Array.zip(turns, turns.slice(1)))
    if (at - before.at < windowMillis - toleranceMillis)
      world.violate("calls exceed a shared rate", `at ${before.at} and ${at}`)
  for (const closing of closings)
    for (const { at, by } of turns)
      if (by === closing.by && at > closing.at && at < closing.at + backOffMillis)
        world.violate("a call ignores `retryAfter`", `closed at ${closing.at}, called at ${at}`)
}
