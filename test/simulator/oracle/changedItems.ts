/**
 * Recognises a stated limit: an item without a `name` gets a new key when its content changes, and an in-memory child
 * saves no items by which to notice that. See "Names of items" in docs/reference/joins.md.
 */
import { stepIn } from "../life/Life.ts"
import { framesOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import type { Payment } from "../world/Bank.ts"
import type { Excuse } from "../world/Cases.ts"

const withoutItemName = ({ key }: Payment): string => key.replace(/\.\w+$/, "")

/** Excuses only an item's second payment, and only if another process made the first. */
export const whyItemRepeats = ({ bank, world: { life } }: Business, payment: Payment): Excuse => {
  const [parentStep, step] = [-2, -1].map((index) => stepIn(life, framesOf(payment.id).at(index)?.step ?? ""))
  if (!parentStep?.child?.inMemory || step?.kind !== "forEach" || step.name) return undefined
  const [first, second] = bank.payments.filter(({ id }) => id === payment.id)
  return (
    payment === second &&
    first!.by !== payment.by &&
    withoutItemName(first!) === withoutItemName(payment) &&
    [...(life.acts ?? []), ...(life.events ?? [])].some(({ change }) => change === "rowField") &&
    "a deploy changed the unnamed items of a restarted in-memory child"
  )
}
