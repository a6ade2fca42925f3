/** Blocked runs with SQL, migrations, jobs, child workflows and observers. */
import { expect, it } from "@effect/vitest"
import { Cause, Effect, Fiber, Layer, Logger, Metric, Schema } from "effect"
import { PrometheusMetrics } from "effect/observability"
import { SqlClient } from "effect/sql"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Metrics from "sluice/metrics"
import * as Scheduler from "sluice/scheduler"
import { newFile } from "../../files.ts"
import { assertBlocked, minute, Office } from "../office.ts"

class Bill extends Workflow.durable("Bill", { timeout: Infinity })
  .failure(Schema.Unknown)
  .signal("Note")
  .state("Pay", Schema.Int, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const start = Effect.andThen(Durable.start(Bill, 2, { id: "b" }), minute)
const get = Durable.get(Bill, "b")

const decline = (): void => {
  throw new Error("declined")
}
const Pay = Bill.task("Pay", ({ to }) => Effect.as(Effect.sync(decline), to.Paid()))
const failing = Bill.implement({ Pay })

it.effect("a blocked run is logged once with a stack trace, and metrics count it as blocked rather than ended", () => {
  const log: Array<string> = []
  const logger = Logger.make(({ cause, logLevel, message }) =>
    log.push(`${logLevel} ${message} ${Cause.pretty(cause)}`)
  )
  const layer = Durable.metrics(Bill).pipe(
    Layer.provideMerge(Durable.layer(failing)),
    Layer.provide([MemoryJournal.layer, Metrics.layer, Logger.layer([logger])])
  )
  return Effect.gen(function* () {
    yield* start
    expect(log).toEqual([
      expect.stringMatching(/^Error Run 'b' .* 'Pay', and is blocked: retry or cancel it.*declined.*rules\.test\.ts/s)
    ])
    const text = yield* PrometheusMetrics.format({ metricNameMapper: Metrics.prometheusName })
    expect(text).toMatch(/workflow_durable_runs\{.*"blocked".*\} 1/)
    expect(text).not.toMatch(/^workflow_runs_total.* 1$/m)
  }).pipe(Effect.provide(layer), Effect.provideService(Metric.MetricRegistry, new Map()))
})

// Two attempts fail and block the run. An operator retries the run each time.
it.effect("a `Durable.once` step commits the SQL of its successful attempt and discards that of failed attempts", () =>
  Effect.gen(function* () {
    let calls = 0
    const book = Durable.once(function* ({ to }: Workflow.Context<typeof Bill, "Pay">) {
      yield* SqlClient.SqlClient.use((sql) => sql`insert into ledger values (${++calls})`)
      if (calls < 3) yield* Effect.fail("deadlock")
      return to.Paid()
    })
    const client = SqliteJournal.sqlClient({ filename: yield* newFile })
    const playing = Effect.gen(function* () {
      const sql = yield* SqlClient.SqlClient
      yield* sql`create table ledger (call integer)`
      yield* start
      for (const _ of [1, 2]) {
        assertBlocked(yield* get, /deadlock/)
        yield* Effect.andThen(Durable.retry(Bill, "b"), minute)
      }
      expect([(yield* get).status, yield* sql`select call from ledger`.values]).toEqual(["done", [[3]]])
    })
    yield* new Office().process(Layer.provideMerge(Durable.layer(Bill.implement({ Pay: book })), client), playing)
  })
)

it.effect.each(["retry", "cancel"] as const)(
  "a failed step keeps its idempotency key when an operator retries the run after a migration (operator's final command: `%s`)",
  (act) =>
    Effect.gen(function* () {
      class Next extends Workflow.durable("Bill", { version: 2, timeout: Infinity })
        .failure(Schema.Unknown)
        .signal("Note")
        .state("Pay", Schema.String, ["Paid"])
        .exit("Paid")
        .start("Pay") {}
      const office = new Office()
      const old = Bill.task("Pay", (c) => Effect.as(office.pay("sum", c), c.to.Paid())).undo(office.bank.refund)
      const next = Next.task("Pay", (c) => Effect.as(office.pay("sum", c), c.to.Paid())).undo(office.bank.refund)
      const migration = Durable.migrate(Bill, Next, {
        input: ({ input }) => `${input}`,
        states: { Pay: ({ payload, to }) => to.Pay(`${payload}`) }
      })
      office.failing.add("sum")
      yield* office.process(Durable.layer(Bill.implement({ Pay: old })), start)
      const layer = Durable.layer(Next.implement({ Pay: next }), { migrations: [migration] })
      yield* office.process(layer, Durable.retry(Next, "b"))
      office.failing.clear()
      const read = office.process(layer, Effect.andThen(minute, Durable.get(Next, "b")))
      assertBlocked(yield* read, /down/)
      yield* office.process(layer, act === "retry" ? Durable.retry(Next, "b") : Durable.cancel(Next, "b"))
      expect((yield* read).status).toBe(act === "retry" ? "done" : "cancelled")
      office.bank.check(...(act === "retry" ? ["sum"] : []))
    })
)

it.effect("a scheduler keeps starting a job's runs while an earlier run of that job has the status `blocked`", () => {
  const jobs = Scheduler.define("Jobs", { bill: Scheduler.job(Bill, { every: "2 minutes", input: 1 }) })
  const counting = Effect.andThen(Effect.repeat(minute, { times: 6 }), Durable.counts(Bill))
  return Effect.map(
    new Office().process(Layer.provideMerge(jobs.layer(), Durable.layer(failing)), counting),
    (counts) => {
      expect(Object.keys(counts)).toEqual(["blocked"])
      expect(counts.blocked).toBeGreaterThan(1)
    }
  )
})

it.effect(
  "calling `Durable.wait` with the `unlessBlocked` option fails when a grandchild of the awaited run becomes blocked",
  () => {
    class Middle extends Workflow.durable("Middle", { timeout: Infinity })
      .failure(Schema.Unknown)
      .state("Call", Schema.Void, ["Done"])
      .exit("Done")
      .start("Call") {}
    class Top extends Workflow.durable("Top", { timeout: Infinity })
      .failure(Schema.Unknown)
      .state("Call", Schema.Void, ["Done"])
      .exit("Done")
      .start("Call") {}
    const top = Top.implement({ Call: Workflow.call(Middle, () => undefined, { Done: ({ to }) => to.Done() }) })
    const middle = Middle.implement({ Call: Workflow.call(Bill, () => 1, { Paid: ({ to }) => to.Done() }) })
    const late = Bill.implement({
      Pay: ({ to }) => Effect.as(Effect.delay(Effect.sync(decline), "20 seconds"), to.Paid())
    })
    const waited = Effect.gen(function* () {
      const waiting = yield* Effect.forkChild(Effect.exit(Durable.wait(Top, "t", { unlessBlocked: true })), {
        startImmediately: true
      })
      return String(yield* Effect.andThen(minute, Fiber.join(waiting)))
    })
    const playing = Effect.gen(function* () {
      yield* Durable.start(Top, undefined, { id: "t" })
      expect(yield* waited).toContain("of workflow 'Bill' is blocked: state 'Pay' has failed")
      yield* Durable.cancel(Top, "t")
      expect(yield* waited).toContain("Interrupt")
      expect(yield* Durable.counts(Bill)).toEqual({ cancelled: 1 })
    })
    return new Office().process(
      Durable.layer(top).pipe(Layer.provide(Durable.layer(middle)), Layer.provideMerge(Durable.layer(late))),
      playing
    )
  }
)

// The run is blocked by a failure of the step itself.
it.effect("an operator cannot retry a blocked run with the `skipSignal` option if no signal handler has failed", () => {
  const Pay = Bill.task("Pay", ({ to }) => Effect.as(Effect.delay(Effect.sync(decline), "90 seconds"), to.Paid())).on({
    Note: ({ stay }) => Effect.delay(Effect.succeed(stay()), "40 seconds")
  })
  const playing = Effect.gen(function* () {
    yield* Effect.all([start, Durable.signal(Bill, "b", { signal: "Note" }), minute])
    assertBlocked(yield* get, /state 'Pay' has failed: /)
    expect(yield* Effect.flip(Durable.retry(Bill, "b", { skipSignal: true }))).toBeInstanceOf(Durable.RunNotReady)
  })
  return new Office().process(Durable.layer(Bill.implement({ Pay })), playing)
})

// That failure is what blocked the parent.
it.effect("retrying a blocked parent executes a child's failed compensation again", () => {
  class Top extends Workflow.durable("Top", { timeout: Infinity })
    .failure(Schema.Unknown)
    .state("Call", Schema.Void, ["Done"])
    .exit("Done")
    .start("Call") {}
  const ledger: Array<string> = []
  let isDown = true
  const refund = Effect.suspend(() => (isDown ? Effect.fail("down") : Effect.sync(() => void ledger.push("refund"))))
  const Pay = Bill.task("Pay", ({ to }) =>
    Effect.as(
      Effect.sync(() => ledger.push("pay")),
      to.Paid()
    )
  ).undo(() => refund, { retry: { times: 0 } })
  const Call = Top.split("Call", {
    bill: Workflow.call(Bill, () => 1),
    stock: () => Effect.delay(Effect.fail("sold out"), "1 second")
  })
    .join(Join.all, ({ to }) => to.Done())
    .catch(({ to }) => to.Done())
  const playing = Effect.gen(function* () {
    yield* Effect.andThen(Durable.start(Top, undefined, { id: "t" }), minute)
    assertBlocked(yield* Durable.get(Top, "t"), /CompensationFailed/)
    isDown = false
    yield* Effect.andThen(Durable.retry(Top, "t"), minute)
    expect((yield* Durable.get(Top, "t")).status).toBe("done")
    expect(ledger.join()).toMatch(/^(pay,refund,?)+$/)
  })
  const bills = Durable.layer(Bill.implement({ Pay }))
  return new Office().process(Layer.provideMerge(Durable.layer(Top.implement({ Call })), bills), playing)
})
