/**
 * Checks a tag's limits: no more runs execute concurrently, or start per minute, than the tag allows, and queued runs
 * start in order.
 */
import { orderOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import type { Order } from "./Order.ts"

/** Returns the period from the first to the last handler activity, for each attempt of an order. */
const periodsOf = ({ diary, world }: Business, order: Order) => {
  // If a rollback is skipped or times out, children can outlive their parent. The tag limits only the parent,
  // so ignore them.
  const mayOutliveParent = (at: number) =>
    world.life.undoTimeout || at >= (order.attemptAt(at).terminatedAt ?? Infinity)
  const isOwn = (path: string, at: number) => (mayOutliveParent(at) ? path : orderOf(path)) === order.id
  const times = [...diary.beginnings, ...diary.decisions].flatMap(({ at, path }) => (isOwn(path, at) ? at : []))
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
    // The rate counts a run when a process claims it, which may be long before its first handler starts. So check the
    // total, not the gaps.
    for (const [before, { from, order }] of firsts.toSorted((one, other) => one.from - other.from).entries())
      if (from < before * 60_000) world.violate("more runs begin than the rate allows", order.id)
    return
  }
  // Ignore empty periods: a run that is cancelled just as it starts frees its slot for another run at the same instant.
  for (const { from, order } of periods.filter(({ from, to }) => from < to))
    if (periods.filter((other) => other.order !== order && other.from <= from && from < other.to).length >= limit)
      world.violate("more runs work than the limit allows", order.id)
  // Other runs may overtake a paused run.
  if (limit > 1 || events.some(({ act }) => act === "pause")) return
  for (const [index, { from, order }] of firsts.entries())
    if (from < (firsts[index - 1]?.from ?? 0)) world.violate("a run overtakes another in its queue", order.id)
}
