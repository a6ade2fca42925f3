/** Orders that an operator has retried, forked or undone, or to which a deploy has added a compensation. */
import { Effect, Schema } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { request, service } from "../names/service.ts"
import { orderNamed, type Situation } from "./situation.ts"

/** An order that has paid 1. Its retry is blocked before it pays 2. */
const blockedOrder = (name: string) => {
  let reservations = 0
  const { Order, usual } = orderNamed(name, () => (service.isLeaving ? ++reservations : 2))
  const client = Effect.provide(Durable.client(Order))
  const work = Effect.asVoid(Durable.work(Durable.layer(Order.implement(usual))))
  const retry = Effect.andThen(client(Durable.retry(Order, name)), work)
  return {
    work,
    retry,
    block: Effect.all([client(Durable.start(Order, undefined, { id: name })), work, retry]),
    cancel: Effect.andThen(client(Durable.cancel(Order, name)), work),
    confirm: client(Durable.retry(Order, name, { from: { Pay: 2 } }))
  }
}

export const doubted = (name: string): Situation => {
  const { block, cancel, retry } = blockedOrder(name)
  return { name, mark: "/doubted", leave: block, resume: Effect.andThen(cancel, retry) }
}

export const undecided = (name: string): Situation => {
  const { block, confirm, work } = blockedOrder(name)
  return { name, mark: "undecided", leave: block, resume: Effect.andThen(confirm, work) }
}

export const confirmed = (name: string): Situation => {
  const { block, confirm, work } = blockedOrder(name)
  return { name, mark: "/new work", leave: Effect.andThen(block, confirm), resume: work }
}

/** The answer for `a` is lost, and `c` takes its place. So two items of two are refunded, but `a` is not. */
export const listReadTwice = (name: string): Situation => {
  const { Order, usual } = orderNamed(name, () => (service.isLeaving ? 1 : 2))
  let readings = 0
  const Pay = Order.forEach(
    "Pay",
    () => (service.isLeaving && ++readings === 2 ? ["b", "c"] : ["a", "b"]),
    (c) => Effect.andThen(request(c, "pay"), c.item === "a" ? Effect.fail("no answer") : Effect.void),
    { concurrency: 1 }
  )
    .journal(Schema.Void)
    .compensate((c) => request(c, "refund"))
    .join(Join.allSettled, ({ to }) => (readings === 1 ? Effect.fail("down") : Effect.succeed(to.Ship())))
    .retry({ times: 1 })
  const client = Effect.provide(Durable.client(Order))
  const work = Effect.asVoid(Durable.work(Durable.layer(Order.implement({ ...usual, Pay }))))
  return {
    name,
    mark: "/reread",
    leave: Effect.andThen(client(Durable.start(Order, undefined, { id: name })), work),
    resume: Effect.andThen(client(Durable.retry(Order, name)), work)
  }
}

export const orderedUndo = (name: string): Situation => {
  const { Order, usual } = orderNamed(name)
  const work = Effect.asVoid(Durable.work(Durable.layer(Order.implement(usual, { rollback: () => false }))))
  const leave = Effect.all([Durable.start(Order, undefined, { id: name }), work, Durable.undoAgain(Order, name)])
  return { name, mark: "isOrdered", leave: Effect.provide(leave, Durable.client(Order)), resume: work }
}

export const forked = (name: string): Situation => {
  const { Order, untilGo, usual } = orderNamed(name)
  const client = Effect.provide(Durable.client(Order))
  const work = Effect.asVoid(Durable.work(Durable.layer(Order.implement({ ...usual, Ship: untilGo }))))
  return {
    name,
    mark: "relatives of run",
    leave: Effect.gen(function* () {
      yield* Durable.start(Order, undefined, { id: name })
      yield* work
      yield* Durable.fork(Order, name, { from: 2, id: `${name}-fork` })
      yield* Durable.signal(Order, `${name}-fork`, { signal: "Go" })
      yield* work
    }).pipe(client),
    resume: Effect.andThen(client(Durable.cancel(Order, name)), work)
  }
}

/** Soon after a deploy, a visit without steps may be one in which the old code has paid. */
export const emptyList = (name: string): Situation => {
  const { Order, untilGo, usual } = orderNamed(name)
  const items = Order.forEach(
    "Pay",
    (): ReadonlyArray<string> => [],
    (c) => request(c, "pay")
  )
  const before = items.join(Join.all, ({ to }) => to.Ship())
  const after = items
    .journal(Schema.Void)
    .compensate((c) => request(c, "refund"))
    .join(Join.all, ({ to }) => to.Ship())
  const client = Effect.provide(Durable.client(Order))
  const work = Effect.asVoid(Durable.work(Durable.layer(Order.implement({ ...usual, Pay: after, Ship: untilGo }))))
  return {
    name,
    mark: "undo/branches",
    leave: Effect.gen(function* () {
      yield* Durable.work(Durable.layer(Order.implement({ ...usual, Pay: before, Ship: untilGo })))
      yield* work
      // The run must not start in the millisecond of the deploy.
      yield* Effect.sleep(10)
      yield* Durable.start(Order, undefined, { id: name })
      yield* work
    }).pipe(client),
    resume: Effect.andThen(client(Durable.cancel(Order, name)), work)
  }
}
