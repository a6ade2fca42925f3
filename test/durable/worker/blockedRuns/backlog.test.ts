/** What happens when many runs are blocked: observers learn of each, and retrying them respects the rate limit of their tag. */
import { describe, expect, it } from "@effect/vitest"
import { Array, Clock, Effect, Layer, Metric, Schema } from "effect"
import { PrometheusMetrics } from "effect/observability"
import { Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import * as Durable from "sluice/durable"
import * as Metrics from "sluice/metrics"
import * as Observer from "sluice/observer"
import type { RunEvent } from "sluice/types"
import { type MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { playWith, type Scenario } from "../../../support/business.ts"
import { peakOf } from "../../../support/rates.ts"

const itForDays = (name: string, scenario: Scenario<void, never>) =>
  it.live(name, () => playWith(Layer.empty, "60 days")(scenario))

const inProcess = <A, E>(memory: MemoryDatabase, layer: Layer.Layer<A, E, Durable.Journal>) =>
  Layer.fresh(Layer.provide(layer, Layer.succeed(Durable.Journal, make(memory))))

describe("retrying blocked runs", () => {
  const rate = { limit: 10, window: "1 hour" } as const

  /** Blocks one run for each bank, retries them all, and returns when each called its bank, in milliseconds since the retry. */
  const retryAll = Effect.fnUntraced(function* (
    memory: MemoryDatabase,
    limits: { readonly concurrency?: number; readonly rate: { readonly limit: number; readonly window: "1 hour" } },
    banks: ReadonlyArray<string>,
    { concurrency = 1, outage = 10 * 3_600_000 } = {}
  ) {
    class Payment extends Workflow.durable("Payment", { timeout: Infinity })
      .tag("bank", Schema.String, limits)
      .failure(Schema.String)
      .state("Book", Schema.String, ["Booked"])
      .exit("Booked", Schema.Finite)
      .start("Book") {}
    const Book = Payment.task("Book", ({ to }) =>
      Effect.flatMap(Clock.currentTimeMillis, (now) =>
        now <= outage ? Effect.fail("503") : Effect.succeed(to.Booked(now - outage - 1))
      )
    )
    const payments = Durable.layer(Payment.implement({ Book }), { tags: ({ input }) => ({ bank: input }) })
    return yield* Effect.gen(function* () {
      const ids = yield* Effect.forEach(banks, (bank) => Durable.start(Payment, bank))
      yield* Effect.sleep(outage)
      const blocked = yield* Durable.list(Payment, { status: "blocked", limit: 100 })
      yield* Effect.forEach(blocked.toReversed(), ({ id }) => Durable.retry(Payment, id), { concurrency })
      return yield* Effect.forEach(ids, (id) => Effect.map(Durable.wait(Payment, id), ({ payload }) => payload))
    }).pipe(Effect.provide(inProcess(memory, payments)))
  })

  for (const concurrency of [1, 50])
    itForDays(
      `retrying 50 blocked runs, ${concurrency} at a time, exceeds their tag's rate limit by at most one run`,
      function* ({ memory }) {
        const times = yield* retryAll(memory, { rate }, Array.replicate("north", 50), { concurrency })
        expect(peakOf(times, 3_600_000)).toBeLessThanOrEqual(11)
        expect(Math.max(...times)).toBeLessThan(4.1 * 3_600_000)
      }
    )

  itForDays(
    "the only blocked run of a tag value continues immediately, even if its own start used up the rate limit",
    function* ({ memory }) {
      const times = yield* retryAll(memory, { rate: { ...rate, limit: 1 } }, ["north", "south"], { outage: 60_000 })
      expect(times).toEqual([0, 0])
    }
  )

  itForDays(
    "runs that are retried directly at an exit end immediately, even though their tag's rate limit is used up",
    function* ({ memory }) {
      class Payment extends Workflow.durable("Payment", { timeout: Infinity })
        .tag("bank", Schema.String, { rate: { ...rate, limit: 3 } })
        .failure(Schema.String)
        .state("Book", Schema.Void, ["Declined"])
        .exit("Declined", Schema.Void, { rollback: true })
        .start("Book") {}
      const payment = Payment.implement({ Book: ({ to }) => Effect.as(Effect.fail("503"), to.Declined()) })
      yield* Effect.gen(function* () {
        const ids = yield* Effect.replicateEffect(Durable.start(Payment, undefined), 3)
        yield* Effect.sleep("1 minute")
        for (const id of ids) yield* Durable.retry(Payment, id, { from: { Declined: undefined } })
        yield* Effect.sleep("1 minute")
        expect((yield* Durable.list(Payment)).map(({ status }) => status)).toEqual(["undone", "undone", "undone"])
      }).pipe(Effect.provide(inProcess(memory, Durable.layer(payment, { tags: () => ({ bank: "north" }) }))))
    }
  )

  itForDays(
    "a retried run keeps its slot under its tag's `concurrency`, so no queued run overtakes it",
    function* ({ memory }) {
      const limits = { concurrency: 2, rate: { ...rate, limit: 2 } }
      const times = yield* retryAll(memory, limits, Array.replicate("north", 3), { outage: 60_000 })
      expect(times.slice(0, 2)).toEqual([0, 0])
      expect(times[2]).toBeGreaterThan(0)
    }
  )
})

class Bill extends Workflow.durable("Bill", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Pay", Schema.Int, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const Pay = Bill.task("Pay", ({ to }) => Effect.as(Effect.delay(Effect.fail("declined"), 1000), to.Paid()))
const declined = Bill.implement({ Pay })

itForDays("retrying a parent that waits for a blocked child retries that child", function* ({ memory }) {
  class Order extends Workflow.durable("Order", { timeout: Infinity })
    .failure(Schema.Unknown)
    .state("Settle", Schema.Void, ["Done"])
    .exit("Done")
    .start("Settle") {}
  const order = Order.implement({ Settle: Workflow.call(Bill, () => 1, { Paid: ({ to }) => to.Done() }) })
  yield* Effect.gen(function* () {
    yield* Durable.start(Order, undefined, { id: "o" })
    yield* Effect.sleep(5000)
    const [before] = yield* Durable.list(Bill)
    yield* Effect.andThen(Durable.retry(Order, "o"), Effect.sleep(5000))
    const [after] = yield* Durable.list(Bill)
    expect([before!.status, after!.status, after!.id]).toEqual(["blocked", "blocked", before!.id])
    expect(after!.since).not.toEqual(before!.since)
  }).pipe(Effect.provide(inProcess(memory, Layer.provideMerge(Durable.layer(order), Durable.layer(declined)))))
})

describe("the `RunParked` event of a blocked run", () => {
  const observed = <A, E>(events: Array<RunEvent>, layer: Layer.Layer<A, E, Durable.Journal>) =>
    Layer.provide(layer, [Observer.layer((event) => void events.push(event)), Metrics.layer])
  const parks = (events: ReadonlyArray<RunEvent>) => events.filter((event) => event._tag === "RunParked")

  itForDays(
    "the event carries the reason for the block, and is emitted after the journal has stored the status",
    function* ({ memory }) {
      const journal = make(memory)
      const slow = {
        ...journal,
        commit: (change: Parameters<typeof journal.commit>[0]) => Effect.delay(journal.commit(change), 500)
      }
      const seen: Array<unknown> = []
      const observer = Observer.layer((event) =>
        event._tag === "RunParked"
          ? Effect.map(journal.find("Bill", "b"), (run) => seen.push(event.blocked, event.duration, run?.status))
          : undefined
      )
      const bills = Layer.provide(Durable.layer(declined), [observer, Layer.succeed(Durable.Journal, slow)])
      yield* Effect.provide(Effect.andThen(Durable.start(Bill, 1, { id: "b" }), Effect.sleep(5000)), bills)
      expect(seen).toEqual(["state 'Pay' has failed: declined", 1000, "blocked"])
    }
  )

  itForDays(
    "the event has no `blocked` field if the run is cancelled before the block is written",
    function* ({ memory }) {
      const journal = make(memory)
      const cancel = Effect.orDie(Effect.provide(Durable.cancel(Bill, "b"), inProcess(memory, Durable.client(Bill))))
      const commit: typeof journal.commit = (change) =>
        Effect.andThen(change.standing?.status === "blocked" ? cancel : Effect.void, journal.commit(change))
      const events: Array<RunEvent> = []
      const bills = Layer.provide(
        observed(events, Durable.layer(declined)),
        Layer.succeed(Durable.Journal, { ...journal, commit })
      )
      const started = Effect.andThen(Durable.start(Bill, 1, { id: "b" }), Effect.delay(Durable.get(Bill, "b"), 5000))
      expect((yield* Effect.provide(started, bills)).status).toBe("cancelled")
      expect(parks(events)).toHaveLength(1)
      expect(parks(events)[0]).not.toHaveProperty("blocked")
    }
  )

  itForDays("a diagram built from the events shows the run as blocked until it is retried", function* ({ memory }) {
    const events: Array<RunEvent> = []
    yield* Effect.gen(function* () {
      yield* Effect.andThen(Durable.start(Bill, 1, { id: "b" }), Effect.sleep(5000))
      expect(Diagram.mermaid(Bill, { run: events })).toContain("class Pay blocked")
      yield* Effect.andThen(Durable.retry(Bill, "b"), Effect.sleep(500))
      expect(Diagram.mermaid(Bill, { run: events })).toContain("class Pay current")
    }).pipe(Effect.provide(inProcess(memory, observed(events, Durable.layer(declined)))))
  })

  itForDays("the event is emitted when a run is blocked because a deploy changed its timers", function* ({ memory }) {
    class Invoice extends Workflow.durable("Invoice", { timeout: Infinity })
      .signal("Payment")
      .state("Open", Schema.Void, ["Closed"])
      .exit("Closed")
      .start("Open") {}
    const withReminder = (name: string) => {
      const Open = Invoice.wait("Open", { Payment: ({ to }) => to.Closed() }).remind(name, 10_000, () => Effect.never)
      return Durable.layer(Invoice.implement({ Open }), { shutdownTimeout: 0 })
    }
    const events: Array<RunEvent> = []
    const started = Effect.andThen(Durable.start(Invoice, undefined), Effect.sleep("1 minute"))
    yield* Effect.provide(started, inProcess(memory, withReminder("fee")))
    yield* Effect.provide(Effect.sleep("10 minutes"), inProcess(memory, observed(events, withReminder("lateFee"))))
    expect(events).toMatchObject([
      { _tag: "RunResumed" },
      { _tag: "RunParked", blocked: expect.stringContaining("a deploy has moved or replaced it") }
    ])
  })

  itForDays(
    "a run blocked by a changed payload schema emits the event once, and is no longer counted as active",
    function* ({ memory }) {
      class Changed extends Workflow.durable("Bill", { timeout: Infinity })
        .state("Pay", Schema.String, ["Paid"])
        .exit("Paid")
        .start("Pay") {}
      yield* Effect.provide(Durable.start(Bill, 1, { id: "b" }), inProcess(memory, Durable.client(Bill)))
      const events: Array<RunEvent> = []
      const changed = Durable.layer(Changed.implement({ Pay: ({ to }) => to.Paid() }))
      yield* Effect.gen(function* () {
        yield* Effect.sleep(5000)
        yield* Effect.andThen(Durable.cancel(Changed, "b"), Effect.sleep("10 minutes"))
        const { reason, status } = yield* Durable.get(Changed, "b")
        expect(status).toBe("blocked")
        expect(events).toMatchObject([
          { _tag: "RunResumed", workflow: "Bill", runId: "b", state: "Pay" },
          { _tag: "RunParked", workflow: "Bill", runId: "b", state: "Pay", duration: 0, blocked: reason }
        ])
        expect(yield* PrometheusMetrics.format()).toMatch(/active\S*\{workflow_name="Bill"\} 0/)
      }).pipe(
        Effect.provide(inProcess(memory, observed(events, changed))),
        Effect.provideService(Metric.MetricRegistry, new Map())
      )
    }
  )
})
