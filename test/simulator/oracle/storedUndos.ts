/**
 * Checks that `history` tells the truth about undos. An operator who reads "undone" refunds nothing by hand, and one who
 * finds no record may refund a second time.
 *
 * - Each `done` record needs a refund of its own, which the bank had served by the record's time.
 * - Each refunded payment needs an entry of its own in its step. That need not be a `done` record, because the bank's
 *   answer may have been lost.
 * - A child that is recorded as undone has kept no payment that it could undo.
 */
import { Array } from "effect"
import type { StepWork } from "sluice/types"
import { type Life, stepIn } from "../life/Life.ts"
import { framesOf, orderOf, visitOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import type { Visit } from "../program/untyped.ts"
import { byHand } from "../world/Bank.ts"
import type { Order } from "./Order.ts"
import { cameAfterUndo } from "./owedRefunds.ts"

/** Drops the part of a business id if a record does not name it, as for an item that has only a position. */
const workOf = (life: Life, id: string): string => {
  const { part, step, visit } = framesOf(id).at(-1)!
  return `${visit}/${stepIn(life, step)?.kind === "split" ? part : ""}`
}

/** An undo that finds no payment does not always know which round of a loop it belongs to. */
const withoutRound = (work: string): string => work.replace(/:[^:/]*(?=\/[^/]*$)/, ":")

const entriesOf = <A extends StepWork>(life: Life, visit: Visit, entries: ReadonlyArray<A> = []) => {
  const { payload, state } = visit.state === undefined ? visit.stored : visit
  return entries.flatMap((entry) => {
    const id = `${visitOf(payload.path, state.replaceAll("_", ""), payload.looped)}/${entry.branch?.slice(1) ?? ""}`
    return entry.child === undefined ? { ...entry, work: workOf(life, id) } : []
  })
}

/** `visits` are the histories of the order's run and of its children. */
export const judgeStoredUndos = (business: Business, order: Order, visits: ReadonlyArray<Visit>): void => {
  const { bank, world } = business
  const { cases, life } = world
  const isRedacted = visits.some((visit) => visit.state === undefined && typeof visit.stored.payload === "string")
  if (!cases.admit("Stored undos, histories", isRedacted && "an old version never stored its schemas", order.id)) return
  const records = visits.flatMap((visit) => entriesOf(life, visit, visit.undos))
  const inEffect = visits.flatMap((visit) => entriesOf(life, visit, visit.inEffect))
  // A migration's undo that finds no payment has no business id, so it may stand for any of the order's work.
  const refunds = bank.refunds.filter(({ id, key }) => orderOf(id || key) === order.id && key !== byHand)

  const done = records.filter(({ result }) => result === "done")
  for (const [work, some] of Object.entries(Array.groupBy(done, ({ work }) => withoutRound(work)))) {
    const served = refunds.filter(({ id }) => id === "" || withoutRound(workOf(life, id)) === work)
    const times = some.map(({ at }) => at.epochMilliseconds).sort((one, other) => one - other)
    for (const [index, time] of times.entries())
      if (
        cases.admit("Stored undos, records", undefined, `${work} ${index}`) &&
        (served[index]?.at ?? Infinity) > time + 1
      )
        world.violate("history shows an undo that the bank has not seen", work)
  }

  const refunded = bank.payments.filter(
    ({ id, refundedBy = byHand }) => orderOf(id) === order.id && refundedBy !== byHand
  )
  const excuse = life.keepVisits && "old steps may have been deleted"
  for (const [work, { length }] of Object.entries(Array.groupBy(refunded, ({ id }) => workOf(life, id))))
    if (
      cases.admit("Stored undos, refunds", excuse, work) &&
      [...records, ...inEffect].filter((entry) => entry.work === work).length < length
    )
      world.violate("history omits a refund", work)

  for (const { child, result } of visits.flatMap(({ undos = [] }) => undos)) {
    if (child === undefined || result !== "done") continue
    const kept = bank.payments.find(
      (payment) =>
        payment.runId === child.id && payment.undo && !payment.refundedBy && !cameAfterUndo(business, payment)
    )
    if (cases.admit("Stored undos, children", undefined, child.id) && kept !== undefined)
      world.violate("history shows a child as undone that has kept a payment", kept.id)
  }
}
