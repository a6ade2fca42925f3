/**
 * A use of every options object in the public API. `unknownOptions.test.ts` passes an unknown key to each, and
 * `test/package/options.slow.test.ts` checks that none is missing.
 *
 * A case's name is the one that `optionsObjects` gives it. Its options arrive in a spread, where the compiler sees no
 * unknown key.
 */
import { Effect, Layer, Schema, type Scope, Stream } from "effect"
import { HttpApi } from "effect/http-api"
import { Join, Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Guard from "sluice/guard"
import * as Http from "sluice/http"
import * as Observer from "sluice/observer"
import * as Page from "sluice/page"
import { open, toPromise, work } from "sluice/promise"
import * as Scheduler from "sluice/scheduler"
import * as Testing from "sluice/testing"
import { scenarios } from "sluice/testing/fast-check"
import * as Timeline from "sluice/timeline"
import type { SharedRateOptions } from "sluice/types"

export const begin = (options?: object) => Workflow.define("Order", { ...options }).signal("Go")
export const Order = begin().state("Pay", Schema.Void, ["Done"]).exit("Done").start("Pay")
export const beginDurable = (options?: object) =>
  Workflow.durable("Order", { timeout: "1 day", ...options }).signal("Go")
export const DurableOrder = beginDurable().state("Pay", Schema.Void, ["Done"]).exit("Done").start("Pay")
const Order2 = Workflow.durable("Order", { timeout: "1 day", version: 2 })
  .signal("Go")
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay")
const Chat = beginDurable()
  .event("Token", Schema.String, { keep: "all" })
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay")

export const done = ({ to }: Pick<Workflow.Context<typeof Order, "Pay">, "to">) => to.Done()
export const order = Order.implement({ Pay: done })
export const waiting = Order.implement({ Pay: Order.wait("Pay", { Go: done }) })
export const durableOrder = DurableOrder.implement({ Pay: ({ to }) => to.Done() })
export const durableWaiting = DurableOrder.implement({ Pay: DurableOrder.wait("Pay", { Go: ({ to }) => to.Done() }) })
export const pay = Order.task("Pay", done)
const split = Order.split("Pay", { card: () => 1 })
const [list, one, undo] = [() => [1], () => 1, () => {}]
const items = Order.forEach("Pay", list, one)
const journal = MemoryJournal.layer
const charge = Workflow.activity(one, Schema.Int)
const api = HttpApi.make("Shop").add(Http.group(DurableOrder, { endpoints: ["get"] }))
const rate = { limit: 9, window: 5 }
const explored = { world: Testing.world({}), invariant: () => true as const, deaths: 0 }
const Jobs = Scheduler.define("Jobs", { bill: Scheduler.job(Order) })

const job = (options: object) => Scheduler.define("Jobs", { bill: Scheduler.job(Order, { ...options }) })
const scheduled = <A, E, R>(use: Effect.Effect<A, E, R>) =>
  Effect.provide(use, Layer.provide(Jobs.layer(), Workflow.layer(order)))
const inMemory = <A, E, R>(use: Effect.Effect<A, E, R>) => Effect.provide(use, Workflow.layer(order))
const guarded = (options: SharedRateOptions) =>
  Order.implement({ Pay: pay.guard(Guard.sharedRate("mail", () => options)) }).run()

/** Provides a worker whose run "o" is waiting. Expected failures are ignored, because only a defect is a rejection. */
export const durably = <A, E, R>(use: Effect.Effect<A, E, R>) =>
  Effect.andThen(Durable.start(DurableOrder, undefined, { id: "o" }), Effect.ignore(use)).pipe(
    Effect.provide(Layer.provide(Durable.layer(durableWaiting), journal))
  )

const openOrders = (options?: object) => open(durableOrder, { journal, ...options })
const closing = async (opening: Promise<{ close(): Promise<void> }>) => (await opening).close()
const opened = async (use: (runs: Awaited<ReturnType<typeof openOrders>>) => unknown) => {
  await using runs = await openOrders()
  await runs.start(undefined, { id: "o" })
  await use(runs)
}

type Cases<Result> = Readonly<Record<string, (options: object) => Result>>

/** These throw immediately. */
export const throwing: Cases<unknown> = {
  "Workflow.define": (o) => begin(o),
  "Workflow.durable": (o) => beginDurable(o),
  "Builder.state": (o) => begin().state("Pay", Schema.Void, ["Done"], { ...o }),
  "Builder.exit": (o) => begin().exit("Done", Schema.Void, { ...o }),
  "Builder.places": (o) => begin().places({ Pay: { to: { Done: true }, ...o }, Done: {} }),
  "Builder.signal": (o) => begin().signal("Ask", Schema.Void, { ...o }),
  "Builder.signals": (o) => begin().signals({ Ask: { ...o } }),
  "Builder.event": (o) => begin().event("Progress", Schema.Void, { keep: true, ...o }),
  "Builder.events": (o) => begin().events({ Progress: { ...o } }),
  "Builder.tag": (o) => begin().tag("shop", Schema.String, { ...o }),
  "Builder.tag rate": (o) => begin().tag("shop", Schema.String, { rate: { ...rate, ...o } }),
  "Builder.never": (o) =>
    begin()
      .state("Pay", Schema.Void, ["Done"])
      .exit("Done")
      .never({ reach: "Pay", after: "Done", ...o }),
  "Definition.implement": (o) => Order.implement({ Pay: done }, { ...o }),
  "Definition.implement hold": (o) => Order.implement({ Pay: done }, { hold: { Pay: { until: [], ...o } } }),
  "Definition.implement policy": (o) => Order.implement({ Pay: done }, { policy: (step) => step.retry({ ...o }) }),
  "HandlerConstructors.split": (o) => Order.split("Pay", { one }, { concurrency: 1, ...o }),
  "HandlerConstructors.forEach": (o) => Order.forEach("Pay", list, one, { ...o }),
  "HandlerConstructors.poll": (o) => Order.poll("Pay", done, { schedule: 5, ...o }),
  "Task.retry": (o) => pay.retry({ ...o }),
  "Task.after": (o) => pay.after(5, done, { ...o }),
  "Task.after, of a wait": (o) => Order.wait("Pay", { Go: done }).after(5, done, { ...o }),
  "Task.remind": (o) => pay.remind("nudge", 5, ({ stay }) => stay(), { ...o }),
  "Task.undo": (o) => pay.undo(undo, { ...o }),
  "Task.undo retry": (o) => pay.undo(undo, { retry: { ...o } }),
  "SplitNeedingJoin.policy": (o) => split.policy({ card: (branch) => branch.retry({ ...o }) }),
  "SplitNeedingJoin.undo": (o) => split.undo({ card: undo }, { ...o }),
  "SplitNeedingJoin.undo retry": (o) => split.undo({ card: undo }, { retry: { ...o } }),
  "ForEachNeedingJoin.undo": (o) => items.undo(undo, { ...o }),
  "ForEachNeedingJoin.undo retry": (o) => items.undo(undo, { retry: { ...o } }),
  "Join.allSettled": (o) => Join.allSettled({ within: 5, ...o }),
  "Workflow.perform": (o) => Workflow.perform(Order, "Pay", { charge: charge.with(undo) }, { concurrency: 1, ...o }),
  "Activity.undo": (o) => Workflow.perform(Order, "Pay", { charge: charge.undo(undo, { ...o }).with(undo) }),
  "Activity.undo retry": (o) =>
    Workflow.perform(Order, "Pay", { charge: charge.undo(undo, { retry: { ...o } }).with(undo) }),
  "durable.layer": (o) => Durable.layer(durableOrder, { ...o }),
  "durable.layer keep": (o) => Durable.layer(durableOrder, { keep: { ...o } }),
  "durable.client": (o) => Durable.client(DurableOrder, { ...o }),
  "durable.migrate": (o) => Durable.migrate(DurableOrder, Order2, { ...o }),
  "durable.metrics": (o) => Durable.metrics(DurableOrder, { ...o }),
  "DurableGroup.add": (o) => Durable.group().add(durableOrder, { ...o }),
  "DurableGroup.add keep": (o) => Durable.group().add(durableOrder, { keep: { ...o } }),
  "DurableGroup.layer": (o) =>
    Durable.group()
      .add(durableOrder)
      .layer({ ...o }),
  "durable/sqlite.layer": (o) => SqliteJournal.layer({ filename: "unopened.db", ...o }),
  "durable/sqlite.sqlClient": (o) => SqliteJournal.sqlClient({ filename: ":memory:", ...o }),
  "durable/postgres.layer": (o) => PostgresJournal.layer({ ...o }),
  "guard.circuitBreaker": (o) => Guard.circuitBreaker({ key: "k", ...o }),
  "guard.rateLimiter": (o) => Guard.rateLimiter({ key: "k", ...rate, ...o }),
  "guard.layer": (o) => Guard.layer({ ...o }),
  "scheduler.job": (o) => job(o),
  "scheduler.job backoff": (o) => job({ backoff: { delay: 1, ...o } }),
  "scheduler.job overlap": (o) => job({ overlap: { queue: 1, ...o } }),
  "Scheduler.layer": (o) => Jobs.layer({ ...o }),
  "observer.layer": (o) => Observer.layer(undo, { ...o }),
  "observer.of": (o) => Observer.of(Order, undo, { ...o }),
  "http.group": (o) => Http.group(DurableOrder, { endpoints: ["get"], ...o }),
  "http.layer": (o) => Http.layer(api, DurableOrder, { ...o }),
  "page.layer": (o) => Page.layer({ authorize: () => true, workflows: [DurableOrder], ...o }),
  "diagram.mermaid": (o) => Diagram.mermaid(Order, { ...o }),
  "diagram.dot": (o) => Diagram.dot(Order, { ...o }),
  "timeline.text": (o) => Timeline.text([], { ...o }),
  "timeline.text marks": (o) => Timeline.text([], { marks: [{ time: 0, label: "now", ...o }] }),
  "timeline.svg": (o) => Timeline.svg([], { ...o }),
  "timeline.svg marks": (o) => Timeline.svg([], { marks: [{ time: 0, label: "now", ...o }] }),
  "testing.paths": (o) => Testing.paths(Order, { ...o }),
  "testing.coverage": (o) => Testing.coverage(Order, { ...o }),
  "testing.assertCovered": (o) =>
    Testing.assertCovered(Testing.coverage(Order), { except: ["Pay", "Done", "Pay > Done"], ...o }),
  "testing/fast-check.scenarios": (o) => scenarios(order, { ...o })
}

/** These return an Effect that dies. */
export const dying: Cases<Effect.Effect<unknown, unknown, Scope.Scope>> = {
  "Workflow.run": (o) => order.run(undefined, { ...o }),
  "Workflow.fork": (o) => order.fork(undefined, { ...o }),
  "Workflow.step": (o) => order.step("Pay", undefined, { ...o }),
  "Workflow.signal": (o) => Effect.ignore(waiting.signal("o", "Go", undefined, { ...o })),
  "Definition.run": (o) => inMemory(Order.run(undefined, { ...o })),
  "Definition.run, durably": (o) => durably(DurableOrder.run(undefined, { timeout: 1, ...o })),
  "Definition.run, of a stub": (o) =>
    Effect.provide(
      Order.run(undefined, { ...o }),
      Testing.layer(Order, ({ to }) => to.Done())
    ),
  "Definition.fork": (o) => inMemory(Order.fork(undefined, { ...o })),
  "Definition.fork, durably": (o) => durably(DurableOrder.fork(undefined, { ...o })),
  "Definition.signal": (o) => inMemory(Effect.ignore(Order.signal("o", "Go", undefined, { ...o }))),
  "Definition.signal, durably": (o) => durably(DurableOrder.signal("o", "Go", undefined, { ...o })),
  "durable.start": (o) => durably(Durable.start(DurableOrder, undefined, { ...o })),
  "durable.signal": (o) => durably(Durable.signal(DurableOrder, "o", { signal: "Go", ...o })),
  "durable.signal start": (o) =>
    durably(Durable.signal(DurableOrder, "n", { signal: "Go", start: { input: undefined, ...o } })),
  "durable.list": (o) => durably(Durable.list(DurableOrder, { ...o })),
  "durable.history": (o) => durably(Durable.history(DurableOrder, "o", { ...o })),
  "durable.follow": (o) => durably(Stream.runHead(Durable.follow(DurableOrder, "o", { ...o }))),
  "durable.stream": (o) =>
    durably(
      Stream.runHead(Durable.stream(Chat, "none", { ...o })).pipe(
        Effect.provide(Layer.provide(Durable.client(Chat), journal))
      )
    ),
  "durable.wait": (o) => durably(Durable.wait(DurableOrder, "o", { until: "Pay", ...o })),
  "durable.counts": (o) => durably(Durable.counts(DurableOrder, { ...o })),
  "durable.cancel": (o) => durably(Durable.cancel(DurableOrder, "o", { ...o })),
  "durable.retry": (o) => durably(Durable.retry(DurableOrder, "o", { ...o })),
  "durable.fork": (o) => durably(Durable.fork(DurableOrder, "o", { from: 0, ...o })),
  "durable.work": (o) => Durable.work(Layer.provide(Durable.layer(durableOrder), journal), { ...o }),
  "guard.sharedRate": (o) => guarded({ limits: { all: rate }, ...o }),
  "guard.sharedRate limits": (o) => guarded({ limits: { all: { ...rate, ...o } } }),
  "Scheduler.trigger": (o) => scheduled(Jobs.trigger("bill", { ...o })),
  "Scheduler.stop": (o) => scheduled(Jobs.stop({ ...o })),
  "diagram.svg": (o) => Diagram.svg(Order, { ...o }),
  "testing.run": (o) => Testing.run(order, undefined, { ...o }),
  "testing.run signals": (o) => Testing.run(waiting, undefined, { signals: [{ at: 1, signal: "Go", ...o }] }),
  "testing.runDurable": (o) => Testing.runDurable(durableOrder, undefined, { ...o }),
  "testing.runDurable signals": (o) =>
    Testing.runDurable(durableWaiting, undefined, { signals: [{ at: 1, signal: "Go", ...o }] }),
  "testing.crashes": (o) => Testing.crashes(durableOrder, undefined, { ...o }),
  "testing.runDurable signals to": (o) =>
    Testing.runDurable(durableWaiting, undefined, {
      signals: [{ at: 1, signal: "Go", to: { workflow: DurableOrder, ...o } }]
    }),
  "testing.crashes signals": (o) =>
    Testing.crashes(durableOrder, undefined, { signals: [{ at: 1, signal: "Go", ...o }] }),
  "testing.explore": (o) => Testing.explore(durableOrder, undefined, { ...explored, ...o }),
  "testing.explore signals": (o) =>
    Testing.explore(durableWaiting, undefined, { ...explored, signals: [{ signal: "Go", ...o }] }),
  "testing.assertReport": (o) =>
    Effect.map(Testing.run(order, undefined), (report) => Testing.assertReport(report, { ...o }))
}

/** These return a Promise that is rejected. */
export const rejecting: Cases<Promise<unknown>> = {
  "promise.open": (o) => closing(openOrders(o)),
  "promise.open keep": (o) => closing(openOrders({ keep: o })),
  "promise.open.client": (o) => closing(open.client(DurableOrder, { journal, ...o })),
  "promise.open.start": (o) => opened((runs) => runs.start(undefined, { ...o })),
  "promise.open.signal": (o) => opened((runs) => runs.signal("n", { signal: "Go", start: { input: undefined }, ...o })),
  "promise.open.signal start": (o) =>
    opened((runs) => runs.signal("n", { signal: "Go", start: { input: undefined, ...o } })),
  "promise.open.wait": (o) => opened((runs) => runs.wait("o", { ...o })),
  "promise.open.list": (o) => opened((runs) => runs.list({ ...o })),
  "promise.open.with": (o) => opened((runs) => runs.with({ ...o })),
  "promise.open.with.handler": (o) => opened((runs) => runs.handler({ metrics: "/metrics", ...o })),
  "promise.work": (o) => work(durableOrder, { journal, ...o }),
  "promise.work keep": (o) => work(durableOrder, { journal, keep: { ...o } }),
  "promise.toPromise": (o) => toPromise(Effect.void, { ...o })
}
