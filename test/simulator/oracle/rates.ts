/**
 * Checks a shared rate limit: calls are spaced out across all processes, and a process makes no calls while it is
 * backing off.
 */
import { Array } from "effect"
import type { Business } from "../program/Program.ts"
import { backOffMillis, windowMillis } from "../program/sharedRate.ts"
import type { Network } from "../world/Network.ts"

const maxLagMillis = 200

/** How long the writes that an outage has held back may take to reach the journal. */
const backlogMillis = 2000

export const judgeRates = ({ diary: { closings, turns }, world }: Business, network: Network): void => {
  // A call starts late if the journal is slow to confirm its reservation, which brings it closer to the next one.
  // So does a branch whose undo record, which is written after its turn, has to wait for an outage to end.
  const hasOutage = world.life.events?.some(({ act }) => act === "outage" || act === "cutOff")
  const toleranceMillis = world.life.slowReads || hasOutage ? Number.POSITIVE_INFINITY : maxLagMillis
  // SQLite has one writer, so a call that directly follows an application's transaction may have waited for it.
  // The same goes for a call that directly follows a slow write.
  const releaseTimes = [...world.unlockTimes, ...network.slowWrites.map(({ to }) => to)]
  const punctual = turns.filter(({ at }) => !releaseTimes.some((time) => at >= time && at <= time + maxLagMillis))
  for (const [before, { at }] of Array.zip(punctual, punctual.slice(1)))
    if (at - before.at < windowMillis - toleranceMillis)
      world.violate("calls exceed a shared rate", `at ${before.at} and ${at}`)
  // A call that has had its turn slips through if the 429 comes while its undo record waits for the journal.
  const catchUpMillis = maxLagMillis + 3 * (world.life.lag ?? 0)
  const wasHeldUp = (closedAt: number, calledAt: number): boolean =>
    network.slowWrites.some(
      ({ from, to }) => from < closedAt && closedAt <= to && to <= calledAt && calledAt <= to + catchUpMillis
    )
  // After an outage, that record also waits behind the writes that have piled up.
  const wasQueued = (closedAt: number, calledAt: number): boolean =>
    hasOutage === true &&
    calledAt <= closedAt + catchUpMillis &&
    network.delayWithin(closedAt - backlogMillis, closedAt) > 0
  for (const closing of closings)
    for (const { at, by } of turns)
      if (by === closing.by && at > closing.at && at < closing.at + backOffMillis)
        world.violateUnlessLimit(
          (wasHeldUp(closing.at, at) || wasQueued(closing.at, at)) && "a call slips through just after a 429",
          "a call ignores `retryAfter`",
          `closed at ${closing.at}, called at ${at}`
        )
}
