/**
 * Checks that Sluice does not slow down as data accumulates. `npm run bench -- growth` measures three things:
 *
 * 1. The size and speed of a long conversation. `--conversation` measures only this.
 * 2. The cost per unit of each kind of work, in runs of 300 and 3,000 units. `--units` measures only this, and `--size`
 *    replaces the 300.
 * 3. The same work with and without a million ended runs, each of which has handled a signal. `--rows 100000` uses
 *    fewer.
 *
 * Figures are median CPU times. With `--postgres` they are elapsed times, because the server does most of the work.
 * The command fails if a figure misses its budget.
 */
import assert from "node:assert/strict"
import { mkdtempSync, rmSync, statSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { parseArgs } from "node:util"
import { PgClient } from "@effect/sql-pg"
import { type Context, Effect, Layer, Metric, Redacted, References, Schema, Stream } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { startServer } from "../test/durable/server.ts"
import { copyRows } from "../test/support/copies.ts"
import { growingWork } from "../test/support/growingWork.ts"
import { atMost } from "./budgets.ts"
import { converse, turns } from "./conversation.ts"
import { type Cost, costOf, runConcurrently } from "./cost.ts"
import { median } from "./harness.ts"
import { Wait, wait } from "./workflows.ts"

const rounds = Number(process.env.BENCH_ROUNDS ?? 7)
const { values } = parseArgs({
  options: {
    rows: { type: "string", default: "1000000" },
    postgres: { type: "boolean" },
    units: { type: "boolean" },
    size: { type: "string", default: "300" },
    conversation: { type: "boolean" }
  }
})
const rows = Number(values.rows)

class Order extends Workflow.durable("Order", { version: 2, timeout: Infinity })
  .tag("customer", Schema.String)
  .state("Pay", Schema.String, ["Paid"])
  .exit("Paid", Schema.String)
  .start("Pay") {}

const order = Order.implement({ Pay: ({ payload, to }) => to.Paid(payload) })

/** The old version of `Order` had a signal, so each process must check at startup whether any are still pending. */
class FirstOrder extends Workflow.durable("Order", { timeout: Infinity })
  .tag("customer", Schema.String)
  .signal("Confirm")
  .state("Pay", Schema.String, ["Paid"])
  .exit("Paid", Schema.String)
  .start("Pay") {}

const orders = Durable.layer(order, {
  tags: ({ input }) => ({ customer: input }),
  migrations: [Durable.migrate(FirstOrder, Order)]
})

/** A journal under test. `copy` fills it with copies of its first run, half of which belong to one customer. */
interface Storage {
  readonly journal: Layer.Layer<Durable.Journal, unknown>
  readonly copy: (rows: number) => Effect.Effect<unknown, unknown>
  /** The size of all tables and indexes. Read it after closing the journal. */
  readonly bytes: Effect.Effect<number, unknown>
}

const live = ({ journal }: Storage) =>
  Layer.fresh(Layer.provideMerge(Layer.merge(orders, Durable.layer(wait)), journal))

/** Starts runs that wait for a signal, and returns their ids as soon as all of them wait. */
const park = (runs: number) =>
  Effect.gen(function* () {
    const ids = yield* Effect.forEach(Array.from({ length: runs }), () => Durable.start(Wait, 0), {
      concurrency: "unbounded"
    })
    while ((yield* Durable.list(Wait, { status: "running", limit: 1 })).length > 0) yield* Effect.sleep(1)
    return ids
  })

const startRuns = runConcurrently(500, () => Order.run("new"))

/** Starts the metrics Layer and waits until it has counted the runs once. */
const measure = Effect.gen(function* () {
  const registry = new Map()
  yield* Layer.build(Durable.metrics(Order)).pipe(Effect.provideService(Metric.MetricRegistry, registry))
  while (!Array.from(registry.values()).some(({ id }) => id === "workflow.backlog.age")) yield* Effect.sleep(1)
}).pipe(Effect.scoped)

const listed = (status?: "failed") =>
  runConcurrently(50, () =>
    Effect.map(Durable.list(Order, { tags: { customer: "large" }, limit: 20, ...(status && { status }) }), (runs) =>
      assert.equal(runs.length, 20)
    )
  )

/** Measures each kind of work in a journal. */
const work = (storage: Storage) =>
  Effect.gen(function* () {
    let services: Context.Context<Order | Wait> | undefined
    const opening = Effect.gen(function* () {
      services = yield* Layer.build(live(storage))
      yield* Effect.provide(Order.run("first"), services)
    })
    const start = yield* costOf(opening)
    return yield* Effect.gen(function* () {
      const ids = yield* park(500)
      const [watched] = yield* park(1)
      const costs = {
        "start of a process with an old migration": start,
        "500 runs, from start to end": yield* costOf(startRuns),
        "500 signals": yield* costOf(
          runConcurrently(ids.length, (n) => Effect.andThen(Wait.signal(ids[n]!, "Go", n), Durable.wait(Wait, ids[n]!)))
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

/** How many of the copied runs are marked as failed. They are the oldest ones. */
const failed = 40

// Tag values are stored as JSON, hence the inner quotes.
const customer = `case when i % 2 = 0 then '"large"' else '"c-' || (i % 10000) || '"' end`
const status = `case when i <= ${failed} then 'failed' else 'done' end`

const inFile = (filename: string): Storage => ({
  journal: SqliteJournal.layer({ filename }),
  bytes: Effect.sync(() => statSync(filename).size),
  copy: (rows) =>
    Effect.sync(() => {
      const db = new DatabaseSync(filename)
      const tags = `json_object('customer', ${customer})`
      copyRows(db, "sluice_run", 1, rows, { n: "n + i", id: "'old-' || i", status, tags })
      copyRows(db, "sluice_step", 1, rows, { n: "null", run: "run + i" })
      copyRows(db, "sluice_tag", 1, rows, { run: "run + i", value: customer })
      db.exec(`insert into sluice_message (run, kind, name, payload, at, taken)
        select n, 'signal', 'Go', '0', since, 1 from sluice_run where n <= ${rows}`)
      db.close()
    })
})

const inSchema = (url: string, schema: string): Storage => {
  const client = PgClient.layer({ url: Redacted.make(url) })
  const copy = (rows: number) =>
    Effect.gen(function* () {
      const sql = yield* PgClient.PgClient
      const copyTable = (table: string, changed: string) =>
        sql.unsafe(`insert into ${schema}.${table} overriding system value
          select copy.* from ${schema}.${table} as first, generate_series(1, ${rows}) as i,
            jsonb_populate_record(first, jsonb_build_object(${changed})) as copy`)
      const tags = `jsonb_build_object('customer', ${customer})`
      yield* copyTable("sluice_run", `'n', 1 + i, 'id', 'old-' || i, 'status', ${status}, 'tags', ${tags}`)
      yield* copyTable("sluice_step", "'run', 1 + i")
      yield* copyTable("sluice_tag", `'run', 1 + i, 'value', ${customer}`)
      yield* sql.unsafe(`insert into ${schema}.sluice_message (run, kind, name, payload, at, taken)
        select n, 'signal', 'Go', '0', since, true from ${schema}.sluice_run`)
      yield* sql.unsafe(`alter table ${schema}.sluice_run alter n restart with ${rows + 2}`)
      yield* sql.unsafe("vacuum analyze")
      yield* sql.unsafe("checkpoint")
    }).pipe(Effect.provide(client))
  const bytes = Effect.gen(function* () {
    const sql = yield* PgClient.PgClient
    const [all] = yield* sql<{ bytes: number }>`select sum(pg_total_relation_size(relid))::float8 as bytes
      from pg_stat_user_tables where schemaname = ${schema}`
    return all!.bytes
  }).pipe(Effect.provide(client))
  return { journal: Layer.provide(PostgresJournal.layer({ schema }), client), bytes, copy }
}

const fill = (storage: Storage, rows: number) =>
  Effect.andThen(Effect.provide(Order.run("large"), live(storage)), storage.copy(rows))

const folder = mkdtempSync(join(tmpdir(), "sluice-bench-"))
const server = values.postgres ? await startServer() : undefined
const storage = (name: string) =>
  server ? inSchema(server.url, `${name}_journal`) : inFile(join(folder, `${name}.db`))
const time = (cost: Cost) => (server ? cost.wall : cost.processor)

const conversation = Effect.gen(function* () {
  const { bytes, journal } = storage("long")
  const pairs = yield* converse(storage("short").journal, journal)
  const [early, late] = [
    median(pairs.map(([baseline]) => time(baseline))),
    median(pairs.map(([, loaded]) => time(loaded)))
  ]
  const megabytes = (yield* bytes) / 1e6
  console.table([
    {
      name: `${turns.toLocaleString("en")} turns of 2 kB`,
      MB: megabytes.toFixed(1),
      budget: atMost(8, megabytes),
      "ms early": early.toFixed(2),
      "ms late": late.toFixed(2),
      ratio: (late / early).toFixed(2)
    }
  ])
})

const units = Effect.gen(function* () {
  const size = Number(values.size)
  const table: Array<object> = []
  for (const [name, { layer, run }] of Object.entries(growingWork)) {
    const micros = (size: number) => Effect.map(costOf(run(size)), (cost) => (1000 * time(cost)) / size)
    const few = Effect.replicateEffect(micros(size), 3)
    // The first runs warm up the JIT compiler. Small runs are timed before and after the large one, to cancel out drift
    // in the machine's speed.
    const [, before, large, after] = yield* Effect.all([few, few, micros(10 * size), few]).pipe(
      Effect.provide(Layer.provide(layer, storage(`units_${table.length}`).journal)),
      Effect.provideService(References.MinimumLogLevel, "Error")
    )
    const small = median([...before, ...after])
    table.push({
      name,
      "µs small": small.toFixed(),
      "µs large": large.toFixed(),
      ratio: (large / small).toFixed(2),
      budget: atMost(2, large / small)
    })
  }
  console.log(`One unit in a run of ${size} and of ${10 * size} units`)
  console.table(table)
})

try {
  await Effect.gen(function* () {
    if (!values.units) yield* conversation
    if (!values.conversation) yield* units
    if (values.conversation || values.units) return
    const [full, empty] = [storage("full"), storage("empty")]
    yield* fill(full, rows)
    // Give the "empty" journal a few runs too, so that list queries return the same number of results in both.
    yield* fill(empty, failed)
    const done: Array<{
      full: Effect.Success<ReturnType<typeof work>>
      empty: Effect.Success<ReturnType<typeof work>>
    }> = []
    for (let round = -1; round < rounds; round++) {
      const costs = { empty: yield* work(empty), full: yield* work(full) }
      // The first round only warms up the JIT compiler.
      if (round >= 0) done.push(costs)
    }
    const row = (name: string, maxRatio: number, pairs: ReadonlyArray<readonly [Cost, Cost]>) => {
      const ratio = median(pairs.map(([baseline, loaded]) => time(loaded) / time(baseline)))
      return {
        name,
        "ms without": median(pairs.map(([baseline]) => time(baseline))).toFixed(1),
        "ms with": median(pairs.map(([, loaded]) => time(loaded))).toFixed(1),
        ratio: ratio.toFixed(2),
        budget: atMost(maxRatio, ratio)
      }
    }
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
  await server?.end()
  rmSync(folder, { recursive: true })
}
