/** Works out which payments a run reports in its `toUndo` list, directly or through a child. */
import type { Report, Statement } from "../Auditor.ts"
import { type Life, type Step, stepIn } from "../life/Life.ts"
import { type Frame, framesOf } from "../program/businessIds.ts"
import type { StepToUndo } from "../program/untyped.ts"
import type { Payment } from "../world/Bank.ts"
import { endedStatuses } from "../world/Network.ts"

/**
 * Returns as many of the payments as can each be given an entry of their own. Otherwise, one entry would hide the lost
 * refund of another item, or of another round of a loop.
 */
export const listedAmong = (life: Life, report: Report, payments: ReadonlyArray<Payment>): ReadonlyArray<Payment> => {
  const holders = new Map<object, Payment>()
  const assign = (payment: Payment, tried: Set<object>): boolean =>
    entriesFor(life, report, payment).some((entry) => {
      if (tried.has(entry)) return false
      const holder = holders.get(entry)
      if (holder !== undefined && !assign(holder, tried.add(entry))) return false
      holders.set(entry, payment)
      return true
    })
  return payments.filter((payment) => assign(payment, new Set()))
}

/**
 * A child that has not ended answers for any number of payments, and so does the one entry for branches that were never
 * stored. Each of those payments stands in as its own entry.
 */
const entriesFor = (life: Life, report: Report, payment: Payment): ReadonlyArray<object> => {
  const frames = framesOf(payment.id)
  const search = ({ toUndo }: Statement, frame: Frame): ReadonlyArray<object> =>
    toUndo.flatMap((entry) => {
      const isForAllBranches = entry.kind === "branch" && entry.name === ""
      if (entry.kind !== "run")
        return mayReferTo(entry, stepIn(life, frame.step)!, frame) ? [isForAllBranches ? payment : entry] : []
      const child = report.children.find(({ run }) => run.id === entry.name)
      if (child === undefined) return []
      const inner = frames.find(({ path }) => path === child.run.input?.path)
      if (inner === undefined) return []
      return endedStatuses.has(child.run.status) ? search(child, inner) : [payment]
    })
  return report.run.status === "done" ? [] : search(report, frames[0]!)
}

/**
 * Whether a `toUndo` entry may refer to a payment. An unnamed item has only an index, which may not match its row, so
 * it matches any item. So does an unnamed branch.
 */
const mayReferTo = ({ kind, name, state }: StepToUndo, step: Step, { part }: Frame): boolean => {
  if (state.replaceAll("_", "") !== step.id) return false
  const isUnfinishedBranch = kind === "unfinished" && name !== ""
  if (kind === "branch" || (isUnfinishedBranch && step.kind === "split")) return name === `p${part}` || name === ""
  return (kind !== "item" && !isUnfinishedBranch) || !step.name || step.child !== undefined || name.includes(part)
}
