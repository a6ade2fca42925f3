/** Checks that each signal and cancellation is handled exactly once, rejected, or reported as left over. */
import { stepOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import type { Release } from "../program/releases.ts"
import { deadlineOf } from "../program/route.ts"
import type { Run } from "../program/untyped.ts"
import { endedStatuses } from "../world/Network.ts"
import { judgeCoins } from "./conversions.ts"
import { mayHaveFinalWork } from "./finalWork.ts"
import type { Order } from "./Order.ts"

/**
 * Whether the run reports the signal as unhandled. Its payload is redacted if a deploy has removed the signal's schema.
 */
const isShown = ({ leftOver = [], setAside = [] }: Run, signal: string, payload: string): boolean =>
  [...leftOver, ...setAside].some(
    (shown) => shown.signal === signal && [payload, "<redacted>"].includes(String(shown.payload))
  )

const judgeTips = ({ diary, world }: Business, order: Order, run: Run): void => {
  // When an operator rewinds a run to an earlier step, the store is rewound too.
  if (run.state === undefined || order.isMoved) return
  const tips = order.sent.filter(({ signal }) => signal === "Tip")
  for (const { answer, payload } of tips) {
    const count = run.store.tips?.filter((tip) => tip === payload).length ?? 0
    const isRefused = tips.every(
      (other) => other.payload !== payload || !["accepted", "unknown"].includes(other.answer)
    )
    if (count > 1) world.violate("signal obeyed twice", payload)
    if (count > 0 && isRefused) world.violate("signal refused, and obeyed", payload)
    if (count > 0 && diary.skippedTips.get(payload)) world.violate("signal skipped, and obeyed", payload)
    if (count > 0 || answer !== "accepted" || diary.skippedTips.has(payload)) continue
    if (world.life.tipReply) world.violate("signal answered, and not obeyed", payload)
    if (endedStatuses.has(run.status) && !isShown(run, "Tip", payload))
      world.violate("signal accepted, and shown nowhere", payload)
  }
}

const judgeApprovals = ({ diary, world }: Business, order: Order, run: Run, canWake: boolean): void => {
  for (const { answer, at, attempt, payload, signal } of order.sent) {
    if (!signal.startsWith("Ok") || answer !== "accepted" || diary.heard.has(payload)) continue
    const step = world.life.steps.find(({ id }) => signal === `Ok${id}`)!
    const hasExpired = diary.expired.some(
      (wait) => wait.path === order.id && stepOf(wait.visit) === step.id && order.attemptAt(wait.at) === attempt
    )
    if (hasExpired && at < deadlineOf(step)) world.violate("approved in time, and expired", payload)
    // In a split, a branch may have consumed an approval that never reached the join.
    if (step.kind !== "wait" || order.isMoved) continue
    if (canWake && run.status === "waiting" && run.waitsFor.includes(signal))
      world.violate("approved, and still waiting", payload)
    if (endedStatuses.has(run.status) && run.state !== undefined && !isShown(run, signal, payload))
      world.violate("signal accepted, and shown nowhere", payload)
  }
}

export const judgeMessages = (business: Business, release: Release, order: Order, run: Run, canWake: boolean): void => {
  const { world } = business
  const { attempt, id, sent } = order
  const isHalted = sent.some((one) => one.signal === "Halt" && one.answer === "accepted" && one.attempt === attempt)
  const lastStep = business.runs.find(run.id)?.position.previous?.place
  // A cancellation comes too late if final work leads straight to an exit.
  if (run.status === "done" && attempt.cancelledAt !== undefined && !mayHaveFinalWork(world.life, lastStep))
    world.violate("cancelled, and done", id)
  if (run.status === "done" && isHalted && order.attempts.length === 1) world.violate("halted, and done", id)
  if (run.status === "cancelled" && !order.attempts.some(({ mayBeCancelled }) => mayBeCancelled))
    world.violate("cancelled without a cancellation", id)
  judgeTips(business, order, run)
  judgeCoins(world, release, run)
  judgeApprovals(business, order, run, canWake)
}
