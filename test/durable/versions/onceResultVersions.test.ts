/**
 * A result that `Durable.once` recorded in an older version must be migrated before use. Here, an amount in euros must
 * never be read as cents.
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Record, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { onceResultsEntryName, onceVersionKey } from "../../../src/durable/journal/storedNames.ts"
import { untyped } from "../../support/loose.ts"
import { assertBlocked, Failure, minute, Office, options } from "../worker/office.ts"

const define = (version: number) =>
  Workflow.durable("Order", { version: untyped<1>(version), timeout: Infinity })
    .failure(Failure)
    .signal("Go")
    .state("Reserve", Schema.Void, ["Approve"])
    .state("Approve", Schema.Void, ["Price"])
    .state("Price", Schema.Void, ["Pay"])
    .state("Pay", Schema.Int, ["Done"])
    .exit("Done")
    .start("Reserve")

const [V1, V2] = [define(1), define(2)]
const migrating = (convert: (euros: number) => number) => ({
  from: V1.graph,
  to: V2.graph,
  cases: { states: { Pay: ({ payload }: { payload: number }) => ({ _tag: "Pay", payload: convert(payload) }) } }
})
const toCents = migrating((euros) => euros * 100)

/** Writes the results of `Durable.once` as release 0.1.0c did, without their workflow version. */
const withoutResultVersions = (journal: Durable.Journal): Durable.Journal => ({
  ...journal,
  commit: (change) => {
    const strip = (text: string | null, name: string) =>
      name === onceResultsEntryName && text !== null ? text.replace(/,"version":\d+/g, "") : text
    return journal.commit({ ...change, cells: change.cells && Record.map(change.cells, strip) })
  }
})

interface Code {
  readonly migrations?: ReadonlyArray<unknown>
  readonly isRelease?: boolean
  readonly end?: "fails" | "crashes"
}

const shop = (hasRefund = false) => {
  const office = new Office()
  const booked: Array<number> = []
  const process = Effect.fnUntraced(function* (
    Order: typeof V1,
    { end, isRelease, migrations = [] }: Code,
    ...acts: ReadonlyArray<"start" | "go" | "retry" | "skip" | "cancel">
  ) {
    const sql = yield* SqlClient.SqlClient
    const Price = Order.task("Price", (c) => {
      const price = Durable.once(({ to }: typeof c) => Effect.succeed(to.Pay(Order === V1 ? 12 : 1200)))
      return Effect.tap(Effect.orDie(price(c)), end === "crashes" ? Effect.never : Effect.void)
    })
    const order = Order.implement({
      Reserve: Order.task("Reserve", ({ to }) => to.Approve()).undo(() => Effect.void),
      Approve: Order.wait("Approve", { Go: ({ to }) => to.Price() }),
      Price: hasRefund
        ? untyped<typeof Price>(
            Price.undo(({ result }) => result && Effect.sync(() => booked.push(-result.payload)), { grace: 0 })
          )
        : Price,
      *Pay({ payload, to }) {
        if (end === "fails") return yield* Effect.fail("down")
        booked.push(payload)
        return to.Done()
      }
    })
    const journal = Layer.effect(
      Durable.Journal,
      Durable.Journal.useSync((own) => (isRelease ? withoutResultVersions(own) : own))
    )
    const layer = Layer.provide(Durable.layer(order, { ...options, migrations: untyped<[]>(migrations) }), [
      journal,
      Layer.succeed(SqlClient.SqlClient, sql)
    ])
    const acting = Effect.gen(function* () {
      yield* minute
      for (const act of acts) {
        if (act === "start") yield* Durable.start(Order, undefined, { id: "o" })
        if (act === "go") yield* Durable.signal(Order, "o", { signal: "Go" })
        if (act === "retry") yield* Durable.retry(Order, "o")
        if (act === "skip") yield* Durable.retry(Order, "o", { from: { Pay: 1200 } })
        if (act === "cancel") yield* Durable.cancel(Order, "o")
        yield* minute
      }
      return { ...(yield* Durable.get(Order, "o")), toUndo: yield* Durable.toUndo(Order, "o") }
    })
    const run = yield* office.process(layer, acting, end === "crashes" ? "crash" : "stop")
    if (isRelease) yield* sql`update sluice_once set cells = json_remove(cells, ${`$."${onceVersionKey}"`})`
    return run
  })
  return { booked, process }
}

const folder = Effect.acquireRelease(
  Effect.sync(() => mkdtempSync(join(tmpdir(), "sluice-"))),
  (path) => Effect.sync(() => rmSync(path, { recursive: true }))
)

const database = Effect.provide(
  Layer.unwrap(Effect.map(folder, (path) => SqliteJournal.sqlClient({ filename: join(path, "books.db") })))
)

const migrations = [toCents]

// An earlier workflow version saved the result. A retry with a working migration unblocks the run.
it.effect("a run becomes blocked if its saved `Durable.once` result cannot be migrated", () =>
  Effect.gen(function* () {
    const { booked, process } = shop()
    yield* process(V1, { end: "crashes" }, "start", "go")
    assertBlocked(yield* process(V2, { migrations: [migrating(() => JSON.parse("?"))] }), /a result of version 1/)
    yield* process(V2, { migrations }, "retry")
    expect(booked).toEqual([1200])
  }).pipe(database)
)

it.effect(
  "a migrated run is blocked if its `Durable.once` result was stored without recording which workflow version produced it",
  () =>
    Effect.gen(function* () {
      const { booked, process } = shop(true)
      yield* process(V1, { isRelease: true, end: "crashes" }, "start", "go")
      assertBlocked(yield* process(V2, { migrations }, "retry"), /version 1 or of a later one/)
      const { toUndo } = yield* process(V2, { migrations }, "cancel")
      expect([booked, toUndo]).toMatchObject([[], [{ state: "Price" }]])
    }).pipe(database)
)

// The operator skips the step by calling `retry` with `from`.
// Such a result cannot be migrated, so it blocks the run.
it.effect.each([true, false])(
  "an operator can skip a step whose `Durable.once` result was saved without a workflow version number (step has a compensation: %s)",
  (hasRefund) =>
    Effect.gen(function* () {
      const { booked, process } = shop(hasRefund)
      yield* process(V1, { isRelease: true, end: "crashes" }, "start", "go")
      const { status } = yield* process(V2, { migrations }, "skip")
      expect([status, booked]).toEqual(["done", [1200]])
    }).pipe(database)
)

// The first migration throws and blocks the run. The run is retried with a working migration, then fails, and is cancelled.
it.effect(
  "a compensation receives a result that `Durable.once` saved in an older version, converted to the new version",
  () =>
    Effect.gen(function* () {
      const { booked, process } = shop(true)
      yield* process(V1, { end: "crashes" }, "start", "go")
      assertBlocked(yield* process(V2, { migrations: [migrating(() => JSON.parse("?"))] }), /a result of version 1/)
      const { toUndo } = yield* process(V2, { migrations, end: "fails" }, "retry", "cancel")
      expect([booked, toUndo]).toEqual([[-1200], []])
    }).pipe(database)
)

it.effect("a result whose field has been renamed within its version blocks the run, and is used after a revert", () =>
  Effect.gen(function* () {
    const [office, sql, paid] = [new Office(), yield* SqlClient.SqlClient, [] as Array<unknown>]
    const process = (field: string, act: "crash" | "wait" | "retry") => {
      class Bill extends Workflow.durable("Bill", { timeout: Infinity })
        .state("Price", Schema.Void, ["Pay"])
        .state("Pay", Schema.Struct({ [field]: Schema.optional(Schema.Int) }), ["Done"])
        .exit("Done")
        .start("Price") {}
      const bill = Bill.implement({
        Price: (context) => {
          const price = Durable.once(({ to }: typeof context) => Effect.succeed(to.Pay({ [field]: 40 })))
          return Effect.tap(Effect.orDie(price(context)), act === "crash" ? Effect.never : Effect.void)
        },
        Pay: ({ payload, to }) =>
          Effect.as(
            Effect.sync(() => paid.push(payload)),
            to.Done()
          )
      })
      const acting = Effect.gen(function* () {
        yield* act === "retry" ? Durable.retry(Bill, "b") : Durable.start(Bill, undefined, { id: "b" })
        return yield* Effect.andThen(minute, Durable.get(Bill, "b"))
      })
      const layer = Layer.provide(Durable.layer(bill, options), Layer.succeed(SqlClient.SqlClient, sql))
      return office.process(layer, acting, act === "crash" ? "crash" : "stop")
    }
    yield* process("discount", "crash")
    expect((yield* process("discountCents", "wait")).reason).toContain("would lose the field 'discount'")
    yield* process("discount", "retry")
    expect(paid).toEqual([{ discount: 40 }])
  }).pipe(database)
)
