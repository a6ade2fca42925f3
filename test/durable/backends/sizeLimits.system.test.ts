/** Tests runs whose data is just below the size limits, and runs that are too large to load from PostgreSQL. */
import { isDeepStrictEqual } from "node:util"
import { describe, expect, it } from "@effect/vitest"
import { Array, Effect, Layer, Schema, type Scope, Stream } from "effect"
import { SqlClient } from "effect/sql/SqlClient"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { long } from "../../support/long.ts"
import { memoryJournal, type Open, sqliteJournal } from "../kinds.ts"
import { postgresJournal, serverOfTests, until } from "../postgres.ts"
import { program, query } from "./shop.ts"
import { Archive, archive, full } from "./sizes.ts"

const server = serverOfTests()
const minutes = 600_000

type Journals = Effect.Effect<Open, never, Scope.Scope>

/** Executes an Effect in a process that ends with it. */
const inProcess = <S, F>(open: Open, layer: Layer.Layer<S, F, Journal>) =>
  Effect.provide(Layer.fresh(Layer.provideMerge(layer, Layer.effect(Journal, open))))

const close = (id: string) => Durable.signal(Archive, id, { signal: "Close" })

const fullList = (journals: Journals) =>
  Effect.gen(function* () {
    const open = yield* journals
    yield* Effect.gen(function* () {
      yield* Durable.start(Archive, "line", { id: "small" })
      yield* Durable.start(Archive, full, { id: "large" })
      for (let n = 0; n < 16; n++) yield* Durable.signal(Archive, "large", { signal: "Add", payload: n === 0 ? 15 : 0 })
      const journal = yield* Journal
      yield* until(Effect.delay(journal.find("Archive", "large", true), 300), (run) => run?.visit.seq === 16)
    }).pipe(inProcess(open, Durable.layer(archive)))
    yield* Effect.forEach(["large", "small"], close).pipe(inProcess(open, Durable.client(Archive)))
    yield* Effect.gen(function* () {
      expect((yield* Durable.wait(Archive, "small")).payload).toBe(0)
      expect((yield* Durable.wait(Archive, "large")).payload).toBe(17)
      expect((yield* Durable.get(Archive, "large")).store.lines?.length).toBe(16)
      expect((yield* Durable.list(Archive)).length).toBe(2)
      expect((yield* Durable.history(Archive, "large")).length).toBe(18)
      const entries = yield* Stream.runCollect(Durable.stream(Archive, "large"))
      expect(entries.filter((entry) => "payload" in entry && entry.payload === full).length).toBe(15)
    }).pipe(inProcess(open, Durable.layer(archive)))
  })

class Inbox extends Workflow.durable("Inbox", { timeout: Infinity })
  .signal("Letter", Schema.String)
  .state("Read", Schema.Int, ["Read", "Empty"])
  .exit("Empty")
  .start("Read") {}

const signals = (journals: Journals, count: number, payload: string) =>
  Effect.gen(function* () {
    const open = yield* journals
    const inbox = Inbox.implement({
      Read: Inbox.wait("Read", {
        Letter: ({ payload: left, signal, to }) =>
          left === 1 ? to.Empty() : to.Read(left - Number(signal === payload))
      })
    })
    yield* Effect.gen(function* () {
      yield* Durable.start(Inbox, count, { id: "large" })
      for (let n = 0; n < count; n++) yield* Durable.signal(Inbox, "large", { signal: "Letter", payload })
    }).pipe(inProcess(open, Durable.client(Inbox)))
    expect((yield* Durable.wait(Inbox, "large").pipe(inProcess(open, Durable.layer(inbox))))._tag).toBe("Empty")
  })

class Scan extends Workflow.durable("Scan", { timeout: Infinity })
  .state("Pages", Schema.Int, ["Done"])
  .exit("Done", Schema.Int)
  .start("Pages") {}

const scanning = (page: (n: number) => Effect.Effect<string>) =>
  Durable.layer(
    Scan.implement({
      Pages: Scan.forEach(
        "Pages",
        ({ payload }) => Array.range(0, payload),
        ({ item }) => page(item)
      )
        .journal(Schema.String)
        .join(Join.all, ({ results, to }) => to.Done(results.filter((text) => text === full).length))
    }),
    { shutdownTimeout: 0 }
  )

const [firstScan, secondScan] = [
  scanning((n) => (n === 0 ? Effect.never : Effect.succeed(full))),
  scanning(() => Effect.succeed(""))
]

/** Another row holds the list of items. */
const countResults = (run: { readonly parts: ReadonlyArray<{ readonly kind: string }> } | undefined) =>
  run?.parts.filter(({ kind }) => kind === "item").length

const storeBranches = Effect.gen(function* () {
  yield* Durable.start(Scan, 10, { id: "large" })
  const journal = yield* Journal
  yield* until(Effect.delay(journal.find("Scan", "large"), 300), (run) => countResults(run) === 10)
})

const branches = (journals: Journals) =>
  Effect.gen(function* () {
    const open = yield* journals
    yield* storeBranches.pipe(inProcess(open, firstScan))
    expect((yield* Durable.wait(Scan, "large").pipe(inProcess(open, secondScan))).payload).toBe(10)
  })

describe.each([
  ["memory", memoryJournal],
  ["SQLite", sqliteJournal],
  ["PostgreSQL", postgresJournal(() => server().url)]
] as const)("large runs in %s", (name, journals) => {
  it.live(
    "a run with ten stored branch results of 1 MiB each resumes after a restart",
    () => branches(journals),
    minutes
  )
  const usual = name === "PostgreSQL" ? it : long.it
  usual.live(
    "a run whose input, payload, store and stream are all near their size limits resumes after a restart",
    () => fullList(journals),
    minutes
  )
  long.it.live(
    "a run receives all its queued 1 MiB signals, even if there are too many to load at once",
    () => signals(journals, 101, full),
    minutes
  )
  long.it.live(
    "a run receives all of 1,000 signals that were queued before the worker started",
    () => signals(journals, 1000, "letter"),
    minutes
  )
})

describe("a run larger than the 16 MiB limit of the application's `PgClient`", () => {
  it.live(
    "loading the run inside an application transaction does not break the transaction",
    () =>
      Effect.gen(function* () {
        const { run } = yield* program(Layer.merge(firstScan, Layer.effect(Journal, Journal)), server().url, {
          schema: "within"
        })
        const sql = yield* run(SqlClient)
        const journal = yield* run(storeBranches.pipe(Effect.andThen(Journal)))
        const again = Effect.andThen(
          Durable.start(Scan, 10, { id: "large" }),
          journal.within(undefined, journal.find("Scan", "large"))
        )
        const found = yield* run(sql.withTransaction(again))
        expect(countResults(found)).toBe(10)
        expect(isDeepStrictEqual(found, yield* journal.find("Scan", "large"))).toBe(true)
      }),
    minutes
  )
})

it.live(
  "a run whose store is too large to load from PostgreSQL is blocked and logged, without affecting other runs",
  () =>
    Effect.gen(function* () {
      const { url } = server()
      const schema = "store"
      const client = yield* program(Durable.client(Archive), url, { schema })
      for (const id of ["large", "small"])
        yield* client.run(Effect.andThen(Durable.start(Archive, "line", { id }), close(id)))
      yield* query(
        url,
        `insert into store.sluice_cell (run, name, seq, value) select n, 'value ' || i, 0, repeat('a', 1024 * 1024)
          from store.sluice_run, generate_series(1, 257) as i where id = 'large'`
      )
      const { problems, run } = yield* program(Durable.layer(archive), url, { schema })
      expect((yield* run(Durable.wait(Archive, "small")))._tag).toBe("Closed")
      const large = yield* until(run(Durable.get(Archive, "large")), ({ status }) => status === "blocked")
      expect([large.reason, large.store]).toEqual([expect.stringContaining("too large to load"), {}])
      expect(problems()).toEqual([expect.stringContaining("Run 'large' of workflow 'Archive' is blocked")])
      expect((yield* run(Durable.list(Archive))).map(({ status }) => status)).toEqual(["done", "blocked"])
      expect((yield* Effect.flip(run(Durable.retry(Archive, "large")))).message).toContain("too large to load")
      yield* run(Durable.cancel(Archive, "large", { compensate: false }))
      yield* until(run(Durable.get(Archive, "large")), ({ status }) => status === "cancelled")
    }),
  minutes
)
