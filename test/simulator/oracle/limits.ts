/** The laws of a tag with a limit: no more runs work at once, or begin in a minute, than it allows. They begin in their order. */
import { orderOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import type { Order } from "./Order.ts"

/** Returns the time from the first to the last work of each attempt of an order. */
const periodsOf = ({ diary, world }: Business, order: Order) => {
  // The children of a run that is not rolled back, or not in time, continue after its end. The tag limits only that run.
  const isOwn = (path: string) => (world.life.rollback || world.life.undoTimeout ? path : orderOf(path)) === order.id
  const times = [...diary.beginnings, ...diary.decisions].flatMap(({ at, path }) => (isOwn(path) ? at : []))
  return order.attempts.flatMap((attempt) => {
    const own = times.filter((at) => order.attemptAt(at) === attempt)
    return own.length === 0 ? [] : { order, attempt, from: Math.min(...own), to: Math.max(...own) }
  })
}

export const judgeLimits = (business: Business, orders: ReadonlyArray<Order>): void => {
  const { world } = business
  const { events = [], limit } = world.life
  if (limit === undefined) return
  const periods = orders.flatMap((order) => periodsOf(business, order))
  const firsts = periods.filter(({ attempt, order }) => attempt === order.attempts[0])
  if (limit === "rate") {
    // A run counts when a process takes it, and its first function may begin much later.
    for (const [before, { from, order }] of firsts.toSorted((one, other) => one.from - other.from).entries())
      if (from < before * 60_000) world.violate("more runs begin than the rate allows", order.id)
    return
  }
  // Work that is cancelled in the moment of its start gives way to a run that begins in that moment, too.
  for (const { from, order } of periods.filter(({ from, to }) => from < to))
    if (periods.filter((other) => other.order !== order && other.from <= from && from < other.to).length >= limit)
      world.violate("more runs work than the limit allows", order.id)
  // A paused run lets others pass.
  if (limit > 1 || events.some(({ act }) => act === "pause")) return
  for (const [index, { from, order }] of firsts.entries())
    if (from < (firsts[index - 1]?.from ?? 0)) world.violate("a run overtakes another in its queue", order.id)
}
