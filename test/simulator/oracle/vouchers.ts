/** Recognises the cases in which a catch may get a second key. See "A catch after an undo" in docs/reference/keys.md. */
import { stepIn } from "../life/Life.ts"
import { framesOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import type { Payment } from "../world/Bank.ts"
import { wasBlockedOrEnded } from "../world/StoredRuns.ts"
import { warnedLimit } from "./warnings.ts"

/** Returns the stated limit that explains why this payment repeats a voucher, if there is one. */
export const whyVoucherRepeats = ({ bank, runs, world }: Business, payment: Payment): string | undefined => {
  const { step } = framesOf(payment.id).at(-1)!
  const earlier = bank.payments.slice(0, bank.payments.indexOf(payment)).findLast(({ id }) => id === payment.id)
  if (earlier === undefined || !payment.followsUndo) return undefined
  const run = runs.find(payment.runId!)
  if (earlier.runId !== payment.runId || (run && wasBlockedOrEnded(run, earlier.at, payment.at)))
    return world.life.durable !== true ||
      [earlier, payment].some(({ runId }) => warnedLimit(world, runId!, "repeatedCatch"))
      ? "a catch after an undo, in a state that was retried"
      : undefined
  if (run === undefined) return "a catch after an undo, in an in-memory child"
  const losesClass = world.life.durable !== true && (stepIn(world.life, step)?.async || world.life.anyFailure)
  const hasCrashed = earlier.by !== payment.by || earlier.by.losses.length > 0
  return losesClass && hasCrashed ? "a catch after an undo, for an error that would lose its class" : undefined
}
