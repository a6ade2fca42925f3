/**
 * Cost of a full journal. The same work runs in turn in two journals: with and without a million ended runs. Each of these runs has taken
 * one signal.
 *
 * `npm run bench:growth` prints both processor times and their ratio, each the median of the rounds. `--rows 100000` uses fewer runs.
 */
import assert from "node:assert/strict"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { parseArgs } from "node:util"
import { type Context, Effect, Layer, Metric, References, Schema, Stream } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { copyRows } from "../test/support/copies.ts"
import { all, type Cost, costOf } from "./cost.ts"
import { median } from "./harness.ts"
import { Wait, wait } from "./workflows.ts"

const rounds = Number(process.env.BENCH_ROUNDS ?? 7)
const { values } = parseArgs({ options: { rows: { type: "string", default: "1000000" } } })
const rows = Number(values.rows)

/** A workflow whose runs have their customer as a tag. */
class Order extends Workflow.define("Order")
  .tag("customer", Schema.String)
  .state("Pay", Schema.String, ["Paid"])
  .exit("Paid", Schema.String)
  .start("Pay") {}

const order = Order.implement({ Pay: ({ payload, to }) => to.Paid(payload) })

const live = (filename: string) =>
  Layer.fresh(
    Layer.merge(Durable.layer(order, { tags: ({ input }) => ({ customer: input }) }), Durable.layer(wait)).pipe(
      Layer.provideMerge(SqliteJournal.layer({ filename }))
    )
  )

/** Starts runs that wait for a signal, and returns their ids as soon as all of them wait. */
const park = (runs: number) =>
  Effect.gen(function* () {
    const ids = yield* Effect.forEach(Array.from({ length: runs }), () => Durable.start(Wait, 0), {
      concurrency: "unbounded"
    })
    while ((yield* Durable.list(Wait, { status: "running", limit: 1 })).length > 0) yield* Effect.sleep(1)
    return ids
  })

const startRuns = all(500, () => Order.run("new"))

/** Counts the runs for the metrics, once. */
const measure = Effect.gen(function* () {
  const registry = new Map()
  yield* Layer.build(Durable.metrics(Order)).pipe(Effect.provideService(Metric.MetricRegistry, registry))
  while (!Array.from(registry.values()).some(({ id }) => id === "workflow.backlog.age")) yield* Effect.sleep(1)
}).pipe(Effect.scoped)

const listed = (status?: "failed") =>
  all(50, () =>
    Effect.map(Durable.list(Order, { tags: { customer: "large" }, limit: 20, ...(status && { status }) }), (runs) =>
      assert.equal(runs.length, 20)
    )
  )

/** Measures each kind of work in a journal. */
const work = (filename: string) =>
  Effect.gen(function* () {
    let services: Context.Context<Order | Wait> | undefined
    const opening = Effect.gen(function* () {
      services = yield* Layer.build(live(filename))
      yield* Effect.provide(Order.run("first"), services)
    })
    const start = yield* costOf(opening)
    return yield* Effect.gen(function* () {
      const ids = yield* park(500)
      const [watched] = yield* park(1)
      const costs = {
        "start of a process": start,
        "500 runs, from start to end": yield* costOf(startRuns),
        "500 signals": yield* costOf(
          all(ids.length, (n) => Effect.andThen(Wait.signal(ids[n]!, "Go", n), Durable.wait(Wait, ids[n]!)))
        ),
        "50 lists by the tag of a large customer": yield* costOf(listed()),
        "50 lists by tag and status": yield* costOf(listed("failed")),
        "metrics, counted once": yield* costOf(measure)
      }
      const long = costOf(Effect.forEach(Array.from({ length: 4 }), () => startRuns))
      const alone = yield* long
      for (let n = 0; n < 500; n++) yield* Effect.forkScoped(Stream.runDrain(Durable.follow(Wait, watched!)))
      yield* Effect.sleep("1 second")
      return { costs, alone, followed: yield* long }
    }).pipe(Effect.provide(services!))
  }).pipe(Effect.scoped)

/** Number of failed runs, which are the oldest runs. */
const failed = 40

/** Fills a journal with copies of a run. Half of the copies belong to one customer. */
const fill = (filename: string, rows: number) =>
  Effect.gen(function* () {
    yield* Effect.provide(Order.run("large"), live(filename))
    const db = new DatabaseSync(filename)
    // The value of a tag is JSON.
    const customer = `iif(i % 2 = 0, '"large"', '"c-' || (i % 10000) || '"')`
    const status = `iif(i <= ${failed}, 'failed', 'done')`
    const tags = `json_object('customer', ${customer})`
    copyRows(db, "sluice_run", 1, rows, { n: "n + i", id: "'old-' || i", status, tags })
    copyRows(db, "sluice_step", 1, rows, { n: "null", run: "run + i" })
    copyRows(db, "sluice_tag", 1, rows, { run: "run + i", value: customer })
    db.exec(`insert into sluice_message (run, kind, name, payload, at, taken)
      select n, 'signal', 'Go', '0', since, 1 from sluice_run where n <= ${rows}`)
    db.close()
  })

const folder = mkdtempSync(join(tmpdir(), "sluice-bench-"))
try {
  await Effect.gen(function* () {
    const [full, empty] = [join(folder, "full.db"), join(folder, "empty.db")]
    yield* fill(full, rows)
    // So a list has the same number of runs in both journals.
    yield* fill(empty, failed)
    const done: Array<{
      full: Effect.Success<ReturnType<typeof work>>
      empty: Effect.Success<ReturnType<typeof work>>
    }> = []
    for (let round = -1; round < rounds; round++) {
      const costs = { empty: yield* work(empty), full: yield* work(full) }
      // The first round warms up the optimiser.
      if (round >= 0) done.push(costs)
    }
    const row = (name: string, most: number, pairs: ReadonlyArray<readonly [Cost, Cost]>) => ({
      name,
      "ms without": median(pairs.map(([one]) => one.processor)).toFixed(1),
      "ms with": median(pairs.map(([, other]) => other.processor)).toFixed(1),
      ratio: median(pairs.map(([one, other]) => other.processor / one.processor)).toFixed(2),
      "at most": most
    })
    const names = Object.keys(done[0]!.full.costs) as ReadonlyArray<keyof (typeof done)[0]["full"]["costs"]>
    console.log(`With and without ${rows.toLocaleString("en")} ended runs`)
    console.table(
      names.map((name) =>
        row(
          name,
          1.5,
          done.map(({ empty, full }) => [empty.costs[name], full.costs[name]])
        )
      )
    )
    console.log("With and without 500 followers of a run that waits")
    console.table([
      row(
        "2,000 runs, from start to end",
        1.1,
        done.map(({ full }) => [full.alone, full.followed])
      )
    ])
  }).pipe(Effect.provideService(References.MinimumLogLevel, "Warn"), Effect.runPromise)
} finally {
  rmSync(folder, { recursive: true })
}
