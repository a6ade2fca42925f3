/** Calls of the store, for a number, a small object and a list of 1,000 rows, in memory and in a journal. */
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import type { Subject } from "./harness.ts"

const Row = Schema.Struct({ id: Schema.Int, cents: Schema.Int })
const keys = { total: Schema.Int, row: Row, rows: Schema.Array(Row) }
const rows = Array.from({ length: 1000 }, (_, id) => ({ id, cents: 0 }))

class Ledger extends Workflow.durable("Ledger", { timeout: "1 day" })
  .store(keys, { total: 0, row: { id: 0, cents: 0 }, rows: [] })
  .state("Book", Schema.Void, ["Done"])
  .exit("Done")
  .start("Book") {}

class LocalLedger extends Workflow.define("Ledger")
  .store(keys, { total: 0, row: { id: 0, cents: 0 }, rows: [] })
  .state("Book", Schema.Void, ["Done"])
  .exit("Done")
  .start("Book") {}

type Store = Workflow.Context<typeof Ledger, "Book">["store"]

type Call = (store: Store, n: number) => Effect.Effect<unknown>

const calls: Readonly<Record<string, Call>> = {
  "get a number": (store) => store.get("total"),
  "update a number": (store) => store.update("total", (total) => total + 1),
  "get an object": (store) => store.get("row"),
  "update an object": (store) => store.update("row", ({ cents, id }) => ({ id, cents: cents + 1 })),
  "get 1,000 rows": (store) => store.get("rows"),
  "update one of 1,000 rows": (store, n) =>
    store.update("rows", (rows) => rows.map((row, id) => (id === n % 1000 ? { id, cents: row.cents + 1 } : row)))
}

/** One step makes all the calls, so that starting the run and writing its store hardly count. */
const subjectOf = (call: Call, hasRows: boolean, isDurable: boolean): Subject => {
  const operations = (hasRows ? 1000 : 50_000) / (isDurable ? 5 : 1)
  function* book(store: Store) {
    if (hasRows) yield* store.set("rows", rows)
    for (let n = 0; n < operations; n++) yield* call(store, n)
  }
  const work = (store: Store) => Effect.gen(() => book(store))
  const local = LocalLedger.implement({ Book: ({ store, to }) => Effect.as(work(store), to.Done()) })
  const durable = Ledger.implement({ Book: ({ store, to }) => Effect.as(work(store), to.Done()) })
  const layer = Layer.provide(Durable.layer(durable), MemoryJournal.layer)
  return {
    operations,
    run: () => (isDurable ? Effect.runPromise(Effect.provide(Ledger.run(), layer)) : Effect.runPromise(local.run()))
  }
}

export const storeCalls: Readonly<Record<string, Subject>> = Object.fromEntries(
  [false, true].flatMap((isDurable) =>
    Object.entries(calls).map(([name, call]) => [
      `store ${isDurable ? "in a journal" : "in memory"}: ${name}`,
      subjectOf(call, name.endsWith("rows"), isDurable)
    ])
  )
)
