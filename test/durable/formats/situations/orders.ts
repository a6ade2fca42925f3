/** Orders that an operator has retried, forked or undone, or to which a deploy has added a compensation. */
import { Effect, Schema } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { immediately, request } from "../names/service.ts"
import { forkOf, orderNamed, type Situation } from "./situation.ts"

/** An order that has paid 1. Its retry is blocked before it pays 2. */
const blockedOrder = (name: string) => {
  const { Order, usual } = orderNamed(name, () => 2)
  const client = Effect.provide(Durable.client(Order))
  const work = Effect.asVoid(Durable.work(Durable.layer(Order.implement(usual))))
  return {
    work,
    cancel: Effect.andThen(client(Durable.cancel(Order, name)), work),
    confirm: client(Durable.retry(Order, name, { from: { Pay: 2 } }))
  }
}

export const doubted = (name: string): Situation => ({ name, resume: blockedOrder(name).cancel })

export const undecided = (name: string): Situation => {
  const { confirm, work } = blockedOrder(name)
  return { name, mark: "undecided", resume: Effect.andThen(confirm, work) }
}

export const confirmed = (name: string): Situation => ({ name, mark: "/new work", resume: blockedOrder(name).work })

/** The run has read its list twice, and has failed. */
export const listReadTwice = (name: string): Situation => {
  const { Order, usual } = orderNamed(name)
  const Pay = Order.forEach(
    "Pay",
    () => ["a", "b"],
    (c) => request(c, "pay"),
    { concurrency: 1 }
  )
    .journal(Schema.Void)
    .undo((c) => request(c, "refund"), immediately)
    .join(Join.allSettled, ({ to }) => to.Ship())
  const client = Effect.provide(Durable.client(Order))
  const work = Effect.asVoid(Durable.work(Durable.layer(Order.implement({ ...usual, Pay }))))
  return { name, resume: Effect.andThen(client(Durable.fork(Order, name, forkOf(name))), work) }
}

/** The run had failed without a rollback, and an operator has asked for one. */
export const orderedUndo = (name: string): Situation => {
  const { Order, usual } = orderNamed(name)
  const work = Effect.asVoid(Durable.work(Durable.layer(Order.implement(usual))))
  return { name, resume: work }
}

/** The run still waits, beside a fork that is done. */
export const forked = (name: string): Situation => {
  const { Order, untilGo, usual } = orderNamed(name)
  const client = Effect.provide(Durable.client(Order))
  const work = Effect.asVoid(Durable.work(Durable.layer(Order.implement({ ...usual, Ship: untilGo }))))
  return { name, mark: "relatives of run", resume: Effect.andThen(client(Durable.cancel(Order, name)), work) }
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
    .undo((c) => request(c, "refund"), immediately)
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
