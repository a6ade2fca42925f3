/** A parent cancels its unfinished children all together, so none starts a step while another is being refunded. */
import { describe, expect, it } from "@effect/vitest"
import { Context, Effect, Layer, Schema, Semaphore } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import { playWith } from "../../../support/business.ts"
import { local, shareOf } from "../../../support/shares.ts"
import { allOrders, Batch, drop, finish, firstOrder, Order, Shop, timedOrders } from "./shop.ts"

class Agent extends Workflow.durable("Agent", { timeout: Infinity })
  .state("Order", Schema.String, ["Done"])
  .exit("Done")
  .start("Order") {}

const rows = ["a", "b", "c", "d"]

/**
 * Executes the runs until the scope closes, either in a long-lived process or by calling `Durable.work` whenever a run
 * is due.
 */
const hosts = {
  "a process": <A, E>(workers: Layer.Layer<A, E, Durable.Journal>) => Effect.asVoid(Layer.build(Layer.fresh(workers))),
  "`Durable.work`": <A, E>(workers: Layer.Layer<A, E, Durable.Journal>) =>
    Effect.gen(function* () {
      const journal = yield* Durable.Journal
      const isDue = Effect.clockWith((clock) =>
        Effect.map(
          journal.nextDue({ Agent: [1], Batch: [1], Order: [1] }),
          (at) => at !== undefined && at <= clock.currentTimeMillisUnsafe()
        )
      )
      yield* Effect.when(Durable.work(workers), isDue).pipe(
        Effect.andThen(Effect.sleep(500)),
        Effect.forever,
        Effect.forkScoped
      )
    })
}

const playInShop = playWith(Layer.merge(Durable.client(Batch), Durable.client(Order)), "1 hour")

const endOfBatch = Effect.andThen(
  Effect.exit(Durable.wait(Batch, "batch", { unlessBlocked: true })),
  Effect.map(Durable.get(Batch, "batch"), ({ status }) => status)
)
const cancelAfter = (seconds: number) => Effect.delay(Durable.cancel(Batch, "batch"), seconds * 1000)
const statusesOfOrders = Effect.map(Effect.delay(Durable.list(Order), "1 minute"), (runs) => [
  ...new Set(runs.map(({ status }) => status))
])

describe.each(shareOf(Object.entries(hosts)))("parents with several unfinished children (worker: %s)", (_, host) => {
  it.live.each([
    { when: "the parent is cancelled", All: allOrders, end: "cancelled", cancels: true },

    { when: "the parent times out", All: allOrders, end: "failed", timeout: 2000 },
    { when: "the parent's state times out", All: allOrders.timeout(2000).catch(drop), end: "undone" },
    { when: "one child times out", All: timedOrders, end: "undone", extra: "hangs" },
    { when: "a parent whose items have policies is cancelled", All: timedOrders, end: "cancelled", cancels: true },
    { when: "one child wins the race", All: firstOrder, end: "done", extra: "wins" }
  ])(
    "a parent stops and compensates children that it no longer needs (reason: $when)",
    ({ All, cancels, end, extra, timeout }) =>
      playInShop(function* () {
        const shop = new Shop()
        yield* Durable.start(Batch, extra ? [...rows, extra] : rows, { id: "batch", timeout })
        yield* host(shop.layerOf(Batch.implement({ All: All as typeof allOrders })))
        if (cancels) yield* cancelAfter(2)
        const winners = extra === "wins" ? ["wins"] : []
        expect([yield* endOfBatch, shop.kept, [...shop.shipped]]).toEqual([end, winners, winners])
      })
  )

  // The children are waiting for a signal.
  it.live("cancelling a parent compensates its unfinished children concurrently", () =>
    playInShop(function* () {
      const shop = new Shop()
      shop.refundTime = "10 minutes"
      yield* Durable.start(Batch, rows, { id: "batch" })
      yield* host(shop.layerOf(Batch.implement({ All: allOrders })))
      yield* cancelAfter(20)
      expect([yield* Effect.timeout(endOfBatch, "11 minutes"), shop.refunded.toSorted()]).toEqual(["cancelled", rows])
    })
  )

  /** Each child of the batch only calls an order, so the orders are its grandchildren. */
  const withAgents = (shop: Shop) => {
    const agent = Agent.implement({
      Order: Agent.task(
        "Order",
        Workflow.call(Order, ({ payload }) => payload, { Done: ({ to }) => to.Done() })
      )
    })
    const All = Batch.forEach(
      "All",
      ({ payload }) => payload,
      Workflow.call(Agent, ({ item }) => item)
    ).join(Join.all, finish)
    return Durable.layer(Batch.implement({ All })).pipe(
      Layer.provide(Durable.layer(agent)),
      Layer.provide(Durable.layer(shop.order))
    )
  }

  it.live.each([
    { when: "executing a step", seconds: 2, shipped: [] },
    { when: "waiting for a signal", seconds: 20, shipped: rows }
  ])("cancelling a parent compensates its grandchild runs (grandchildren's activity: $when)", ({ seconds, shipped }) =>
    playInShop(function* () {
      const shop = new Shop()
      yield* Durable.start(Batch, rows, { id: "batch" })
      yield* host(withAgents(shop))
      yield* cancelAfter(seconds)
      expect([yield* endOfBatch, shop.refunded.toSorted(), [...shop.shipped]]).toEqual(["cancelled", rows, shipped])
    })
  )

  it.live("every grandchild ends if the rollback exceeds `compensationTimeout`, and `undoAgain` refunds them", () =>
    playInShop(function* () {
      const shop = new Shop()
      yield* Durable.start(Batch, rows, { id: "batch", compensationTimeout: "5 seconds" })
      yield* host(withAgents(shop))
      yield* cancelAfter(20)
      expect([yield* endOfBatch, yield* statusesOfOrders, shop.kept]).toEqual(["failed", ["failed"], rows])
      shop.refundTime = "1 second"
      yield* Durable.undoAgain(Batch, "batch")
      yield* endOfBatch
      expect(shop.refunded.toSorted()).toEqual(rows)
    })
  )

  it.live("an operator can resume a parent's timed-out rollback to compensate its children", () =>
    playInShop(function* () {
      const shop = new Shop()
      yield* Durable.start(Batch, rows, { id: "batch", compensationTimeout: "5 seconds" })
      yield* host(shop.layerOf(Batch.implement({ All: allOrders })))
      yield* cancelAfter(2)
      expect([yield* endOfBatch, yield* statusesOfOrders, shop.kept]).toEqual(["failed", ["failed"], rows])
      shop.refundTime = "1 second"
      yield* Durable.undoAgain(Batch, "batch")
      yield* endOfBatch
      expect([shop.refunded.toSorted(), [...shop.shipped]]).toEqual([rows, []])
    })
  )

  it.live("a parent refunds its other losers when it fails to compensate one of them", () =>
    playInShop(function* () {
      const shop = new Shop()
      shop.unrefundable.add("d")
      yield* Durable.start(Batch, [...rows, "wins"], { id: "batch" })
      yield* host(shop.layerOf(Batch.implement({ All: firstOrder })))
      expect(yield* endOfBatch).toBe("blocked")
      yield* Effect.sleep("1 minute")
      expect([shop.kept, [...shop.shipped]]).toEqual([["d", "wins"], ["wins"]])
    })
  )

  /** Each order takes a shared lock in `Charge`, and releases it in `Ship` or in the compensation. */
  const withLock = (refundNeedsLock: boolean) => {
    const lock = { owner: undefined as string | undefined }
    const refunded: Array<string> = []
    const acquire = (row: string) =>
      Effect.suspend(() => {
        lock.owner ??= row
        return lock.owner === row ? Effect.void : Effect.fail("locked")
      })
    const release = (row: string) =>
      Effect.sync(() => {
        if (lock.owner === row) lock.owner = undefined
      })
    const refund = ({ payload: row }: { readonly payload: string }) =>
      Effect.andThen(acquire(row), release(row)).pipe(Effect.map(() => refunded.push(row)))
    const patiently = { times: 1000, delay: "6 seconds" } as const
    const order = Order.implement({
      Charge: Order.task("Charge", ({ payload: row, to }) =>
        Effect.as(
          Effect.andThen(
            row === "a" || !refundNeedsLock
              ? Effect.retry(Effect.delay(acquire(row), 100), { times: 10_000 })
              : Effect.void,
            Effect.sleep("5 seconds")
          ),
          to.Ship(row)
        )
      ).undo(refund, { retry: patiently, grace: Infinity }),
      Ship: ({ payload: row, to }) => (row === "done" ? to.Done() : Effect.as(release(row), to.Deliver())),
      Deliver: Order.wait("Deliver", { Delivered: ({ to }) => to.Done() })
    })
    return {
      refunded,
      workers: Layer.provide(Durable.layer(Batch.implement({ All: allOrders })), Durable.layer(order))
    }
  }

  it.live.each([
    ["each child's compensation", true],
    ["each child's current step", false]
  ] as const)(
    "cancelling a parent does not deadlock children that share a lock (lock needed by: %s)",
    ([, refundNeedsLock]) =>
      playInShop(function* () {
        const { refunded, workers } = withLock(refundNeedsLock)
        yield* Durable.start(Batch, rows, { id: "batch" })
        yield* host(workers)
        yield* cancelAfter(2)
        expect(yield* Effect.timeout(endOfBatch, "5 minutes")).toBe("cancelled")
        expect(refunded.toSorted()).toEqual(rows)
      })
  )
})

local.describe("children that share a limited resource", () => {
  class Job extends Workflow.durable("Job", { timeout: Infinity })
    .tag("shop", Schema.String, { concurrency: 1 })
    .state("Charge", Schema.String, ["Ship"])
    .state("Ship", Schema.Void, ["Done"])
    .exit("Done")
    .start("Charge") {}

  const semaphore = Semaphore.makeUnsafe(1)
  const Bank = Context.Service<Semaphore.Semaphore>("Bank")
  const unguarded = <A, E>(work: Effect.Effect<A, E>) => work

  it.live.each([
    { what: "a tag with `concurrency: 1`", guard: unguarded, sharesTag: true },
    { what: "a worker with `concurrency: 1`", guard: unguarded, concurrency: 1 },
    { what: "a semaphore", guard: <A, E>(work: Effect.Effect<A, E>) => semaphore.withPermit(work) },
    {
      what: "a bulkhead",
      guard: <A, E>(work: Effect.Effect<A, E>) => Effect.provideService(Guard.bulkhead(Bank)(work), Bank, semaphore)
    }
  ])(
    "cancelling a parent does not hang while its children compete for a resource (resource: $what)",
    ({ concurrency, guard, sharesTag }) =>
      playInShop(function* () {
        const [kept, shipped] = [new Set<string>(), new Set<string>()]
        const useBank = (change: () => unknown) => guard(Effect.andThen(Effect.sleep(1000), Effect.sync(change)))
        const job = Job.implement({
          Charge: Job.task("Charge", ({ payload, to }) =>
            Effect.as(
              useBank(() => kept.add(payload)),
              to.Ship()
            )
          ).undo(({ input }) => useBank(() => kept.delete(input)), { grace: 0 }),
          Ship: ({ input, to }) =>
            Effect.as(
              useBank(() => shipped.add(input)),
              to.Done()
            )
        })
        const All = Batch.forEach(
          "All",
          ({ payload }) => payload,
          Workflow.call(Job, ({ item }) => item)
        ).join(Join.all, finish)
        const jobs = Durable.layer(job, { concurrency, tags: ({ input }) => ({ shop: sharesTag ? "one" : input }) })
        yield* Durable.start(Batch, rows, { id: "batch" })
        yield* Layer.build(Layer.provide(Durable.layer(Batch.implement({ All })), jobs))
        yield* cancelAfter(0.5)
        expect([yield* Effect.timeout(endOfBatch, "15 seconds"), kept.size, shipped.size]).toEqual(["cancelled", 0, 0])
      })
  )
})
