/** What a process leaves that dies in the middle of its work. */
import { Effect, Layer, Schedule, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { hang, immediately, request, service } from "../names/service.ts"
import { orderNamed, type Situation } from "./situation.ts"

const withJournal = (change: (journal: Durable.Journal) => Partial<Durable.Journal>) =>
  Effect.updateService(Durable.Journal, (journal) => ({ ...journal, ...change(journal) }))

/** A deploy has stored a new limit, but has not moved the open run to its queue. */
export const unfinishedDeploy = (name: string): Situation => {
  const deskWith = (limit: { readonly concurrency?: number }) => {
    class Desk extends Workflow.durable(name, { timeout: Infinity })
      .tag("team", Schema.String, limit)
      .signal("Close")
      // With a stream, the text of a browser storage has format 2.
      .event("Opened", Schema.String, { keep: "all" })
      .state("Open", Schema.Void, ["Serve"])
      .state("Serve", Schema.Void, ["Done"])
      .exit("Done")
      .start("Open") {}

    const options = { tags: () => ({ team: "blue" }) }
    const Open = Desk.task("Open", ({ emit, to }) => Effect.as(emit.Opened("blue"), to.Serve()))
    const Serve = Desk.wait("Serve", { Close: ({ to }) => to.Done() })
    const work = Effect.asVoid(Durable.work(Durable.layer(Desk.implement({ Open, Serve }), options)))
    const client = Effect.provide(Durable.client(Desk, options))
    return { work, open: (id: string) => Effect.andThen(client(Durable.start(Desk, undefined, { id })), work) }
  }
  const limited = deskWith({ concurrency: 1 })
  const untilLimitIsStored = withJournal(({ note }) => ({
    note: (key, text) => Effect.tap(note(key, text), key === `limits of ${name}` && text ? hang : Effect.void)
  }))
  return {
    name,
    mark: "stale",
    leave: Effect.all([
      deskWith({}).open(name),
      Effect.forkScoped(untilLimitIsStored(limited.work)),
      service.hanging.take(1)
    ]),
    resume: limited.open(`${name}-next`)
  }
}

/** The journal has reported to a living process that it counts as dead. */
export const lostRun = (name: string): Situation => {
  const { Order, usual } = orderNamed(name)
  const order = Order.implement({ ...usual, Ship: ({ to }) => Effect.as(hang, to.Done()) })
  const live = Durable.layer(order, { maxRecoveries: 0 })
  let lose: (() => void) | undefined
  const losing = withJournal(({ own }) => ({
    own: (changed, lost) => {
      lose = lost
      return own(changed, lost)
    }
  }))
  return {
    name,
    mark: "lost visits of",
    leave: Effect.gen(function* () {
      yield* Effect.provide(Durable.start(Order, undefined, { id: name }), yield* losing(Layer.build(live)))
      yield* service.hanging.take(1)
      lose!()
    }),
    resume: Effect.asVoid(Durable.work(live))
  }
}

/** A payment has timed out, and its Promise never settles. */
export const overduePayment = (name: string): Situation => {
  const { Order, usual } = orderNamed(name)
  const Pay = Order.task("Pay", async (c) => {
    await Effect.runPromise(Effect.andThen(request(c, "pay"), hang))
    return c.to.Ship()
  })
    .undo((c) => c.result && request(c, "refund"), immediately)
    .timeout(() => (service.isLeaving ? "1 second" : "1 hour"))
    .retry({ times: 1, delay: 0 })
  const live = Durable.layer(Order.implement({ ...usual, Pay }))
  /** Only a run with an owner shows what it waits for. This owner stands for the process of the release. */
  const whyStalled = Effect.gen(function* () {
    const journal = yield* Durable.Journal
    yield* journal.own(() => {})
    // In a server, the run is free when the lease of its owner is over.
    const taken = yield* Effect.repeat(
      Effect.suspend(() => journal.take({ [name]: [1] }, Date.now(), 1)),
      { schedule: Schedule.spaced(100), times: 600, until: ({ length }) => length > 0 }
    )
    const keys = taken.map(({ key }) => key)
    const { stalled } = yield* Durable.get(Order, name)
    yield* journal.putOff(keys, Date.now())
    return stalled
  }).pipe(Effect.scoped, Effect.provide(Durable.client(Order)))
  return {
    name,
    mark: "overdue function",
    leave: Effect.gen(function* () {
      const worker = Effect.provide(yield* Layer.build(live))
      yield* worker(Durable.start(Order, undefined, { id: name }))
      yield* service.hanging.take(1)
      while ((yield* worker(Durable.get(Order, name))).stalled === undefined) yield* Effect.sleep(100)
    }),
    resume: Effect.tap(whyStalled, Durable.work(live))
  }
}
