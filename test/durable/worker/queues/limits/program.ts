/**
 * One of several processes that start and execute runs with tag limits. It logs `finished` once its own runs have
 * ended. If it is killed, its replacement continues with the same share of the runs.
 */
import { appendFileSync, readFileSync } from "node:fs"
import { PgClient } from "@effect/sql-pg"
import { Effect, Fiber, Layer, Redacted, Schema } from "effect"
import * as PostgresJournal from "../../../../../src/durable/backends/postgres/PostgresJournal.ts"
import * as SqliteJournal from "../../../../../src/durable/backends/sqlite/SqliteJournal.ts"
import * as Durable from "../../../../../src/durable/index.ts"
// Import from the sources, because in a separate process "sluice" resolves to the last build.
import { Workflow } from "../../../../../src/index.ts"
import type { Share } from "./share.ts"

const { file, log, name, starts, url }: Share = JSON.parse(process.argv[2]!)
const write = (...line: ReadonlyArray<unknown>) => appendFileSync(log, `${line.join(" ")}\n`)

class Serve extends Workflow.durable("Serve", { timeout: Infinity })
  .tag("customer", Schema.String, { concurrency: 3 })
  .state("Work", Schema.Struct({ customer: Schema.String }), ["Done"])
  .exit("Done")
  .start("Work") {}

const readLog = () =>
  readFileSync(log, "utf8")
    .split("\n")
    .map((line) => line.split(" "))

/**
 * Customers for whom three runs have started. The first runs wait for this, so that the limit is reached on a machine
 * of any speed.
 */
const filled = new Set<string>()

const isFilled = (customer: string): boolean => {
  if (filled.has(customer)) return true
  const begun = readLog().flatMap(([what, of, id]) => (what === "begin" && of === customer ? [id] : []))
  if (new Set(begun).size >= 3) filled.add(customer)
  return filled.has(customer)
}

const serve = Serve.implement({
  *Work({ payload: { customer }, run, to }) {
    write("begin", customer, run.id)
    do yield* Effect.sleep(5)
    while (!isFilled(customer))
    write("end", customer, run.id)
    return to.Done()
  }
})

class Call extends Workflow.durable("Call", { timeout: Infinity })
  .tag("bank", Schema.String, { rate: { limit: 20, window: "400 millis" } })
  .state("Ask", Schema.Struct({ bank: Schema.String }), ["Answered"])
  .exit("Answered")
  .start("Ask") {}

const call = Call.implement({ Ask: ({ to }) => to.Answered() })

const Change = Schema.Struct({ shop: Schema.String, by: Schema.String, n: Schema.Int })

class Sync extends Workflow.durable("Sync", { timeout: Infinity })
  .tag("shop", Schema.String, { concurrency: 1, latest: true })
  .state("Copy", Change, ["Copied"])
  .exit("Copied", Change)
  .start("Copy") {}

const sync = Sync.implement({
  Copy: ({ payload, to }) =>
    Effect.delay(
      Effect.sync(() => to.Copied(payload)),
      5
    )
})

const journal =
  url === undefined
    ? SqliteJournal.layer({ filename: file! })
    : Layer.provide(PostgresJournal.layer(), PgClient.layer({ url: Redacted.make(url) }))

const live = Layer.mergeAll(
  Durable.layer(serve, { tags: ({ input: { customer } }) => ({ customer }) }),
  Durable.layer(call, { tags: ({ input: { bank } }) => ({ bank }) }),
  Durable.layer(sync, { tags: ({ input: { shop } }) => ({ shop }) })
).pipe(Layer.provide(journal))

/** The number of the last `Sync` run that this process's predecessor started. */
const last = Math.max(-1, ...readLog().flatMap(([what, by, n]) => (what === "started" && by === name ? Number(n) : [])))
const own = Array.from({ length: starts }, (_, n) => n)

const program = Effect.gen(function* () {
  write("ready", name)
  const serving = Effect.forEach(
    own,
    (n) =>
      Effect.flatMap(Durable.start(Serve, { customer: `c-${n % 2}` }, { id: `${name}-${n}` }), (id) =>
        Durable.wait(Serve, id)
      ),
    { concurrency: 50 }
  )
  const calling = Effect.forEach(
    own,
    (n) =>
      Effect.flatMap(Durable.start(Call, { bank: `b-${n % 2}` }, { id: `${name}-${n}` }), (id) =>
        Durable.wait(Call, id)
      ),
    { concurrency: 50 }
  )
  // Start these runs one at a time, so that it is clear which input is newer.
  const syncing = Effect.forEach(own.slice(last + 1), (n) =>
    Effect.gen(function* () {
      const id = yield* Durable.start(Sync, { shop: "s-1", by: name, n })
      write("started", name, n)
      const copied = Effect.map(Durable.wait(Sync, id), ({ payload }) =>
        write("copied", name, n, payload.by, payload.n)
      )
      return yield* Effect.forkChild(copied)
    })
  ).pipe(Effect.flatMap(Fiber.joinAll))
  yield* Effect.all([serving, calling, syncing], { concurrency: "unbounded" })
  write("finished", name)
  // Stay alive, because this process may be executing the runs of the others.
  yield* Effect.sleep("1 hour")
})

process.on("disconnect", () => process.exit())
await Effect.runPromise(Effect.provide(program, live))
