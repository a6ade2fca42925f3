/** A `forEach` restarts, and `items` would now return another list. The stored items keep their results and their keys. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { untyped } from "../../../support/loose.ts"
import { ends, Failure, minute, Office, options, Transfer } from "../office.ts"

class Batch extends Workflow.durable("Batch", { timeout: Infinity })
  .failure(Failure)
  .state("Pay", Schema.Void, ["Book"])
  .state("Book", Schema.Array(Schema.String), ["Paid"])
  .exit("Paid", Schema.Array(Schema.String))
  .start("Pay") {}

interface Row {
  readonly id: string
  readonly readAt?: number
  readonly due?: Date
}

const sources = {
  "a list": (rows: ReadonlyArray<Row>): Iterable<Row> | Stream.Stream<Row> => rows,
  "an iterator": (rows: ReadonlyArray<Row>) => rows.values(),
  "a stream": (rows: ReadonlyArray<Row>) => Stream.fromIterable(rows)
}

interface Program {
  readonly rows: () => ReadonlyArray<Row>
  readonly source?: keyof typeof sources
  readonly name?: (row: Row) => string
  readonly rule?: object
  readonly work?: "plain" | "stored" | "undone" | "child"
}

const layerOf = (
  office: Office,
  { name, rows, rule = Join.allSettled, source = "a list", work = "plain" }: Program
) => {
  const { refund } = office.bank
  const items = () => sources[source](rows())
  const settings = { concurrency: 1, ...(name && { name: ({ item }: { item: Row }) => name(item) }) }
  const each = Batch.forEach("Pay", items, (c) => office.pay(c.item.id, c), settings)
  const stored = each.journal(Schema.String)
  const paying = {
    plain: each,
    stored,
    undone: stored.undo(refund, { grace: 0 }),
    child: Batch.forEach(
      "Pay",
      items,
      Workflow.call(Transfer, ({ item }) => ({ to: item.id })),
      settings
    )
  }[work]
  const batch = Batch.implement({
    Pay: untyped<typeof each>(paying).join(untyped<typeof Join.allSettled>(rule), ({ results, to }) =>
      to.Book(results.successes.map(({ item }) => item.id))
    ),
    Book: ({ payload, to }) => (office.failing.has("book") ? Effect.fail("down") : Effect.succeed(to.Paid(payload)))
  })
  return Layer.merge(Durable.layer(batch, options), Layer.empty).pipe(
    Layer.provide(Durable.layer(office.transfer(), options))
  )
}

const start = Durable.start(Batch, undefined, { id: "b" })
const later = Effect.andThen(minute, Durable.get(Batch, "b"))
const abc = (more: Omit<Row, "id"> = {}) => ["A", "B", "C"].map((id) => ({ id, ...more }))
const byId = ({ id }: Row) => id

/** The first process pays A and ends while it is paying B. Returns the run as the second process leaves it. */
const restarted = (office: Office, before: Program, after: Program, end: "stop" | "crash" = "crash") => {
  office.hanging.add("B")
  return Effect.andThen(
    office.process(layerOf(office, before), start, end),
    office.process(layerOf(office, after), later)
  )
}

describe.each(Object.keys(sources) as Array<keyof typeof sources>)(
  "`forEach` lists recomputed after a restart (list type: %s)",
  (source) => {
    describe.each(["stored", "undone", "child"] as const)("missing or renamed items (item kind: %s)", (work) => {
      const fees = work === "child" ? ["fee A", "fee B", "fee C"] : []
      const program = (office: Office): Program => ({
        rows: () => abc({ due: new Date(0) }).filter(({ id }) => !office.paid.has(id)),
        name: byId,
        source,
        work
      })
      const known = ["A", "B", "C"]

      it.effect.each(ends)(
        "the join receives a finished item's saved result when the recomputed list lacks that item (process ended by: %s)",
        (end) =>
          Effect.gen(function* () {
            const office = new Office()
            const run = yield* restarted(office, program(office), program(office), end)
            assert.deepStrictEqual([run.status, run.state && run.payload], ["done", known])
            office.bank.check("A", "B", "C", ...fees)
          })
      )

      it.effect(
        "`Join.atLeast` counts an item that succeeded before the restart but is missing from the recomputed list",
        () =>
          Effect.gen(function* () {
            const office = new Office()
            const rows = () => ["A", "B", "C", "D"].filter((id) => !office.paid.has(id)).map((id) => ({ id }))
            const early = { ...program(office), rows, rule: Join.atLeast(known.length) }
            const run = yield* restarted(office, early, early)
            assert.sameMembers([...(run.state === "Paid" ? run.payload : [])], known)
            office.bank.check("A", "B", "C", ...fees)
          })
      )

      it.effect(
        "a rollback compensates an item that was processed before the restart but is missing from the recomputed list",
        () =>
          Effect.gen(function* () {
            const office = new Office()
            office.failing.add("book")
            assert.strictEqual((yield* restarted(office, program(office), program(office))).status, "blocked")
            yield* office.process(layerOf(office, program(office)), Durable.cancel(Batch, "b"))
            office.bank.check(...(work === "stored" ? ["A", "B", "C"] : fees))
          })
      )
    })

    describe.each(["plain", "stored", "undone", "child"] as const)("changed items (item kind: %s)", (work) => {
      const kept = (...ids: Array<string>) => [...ids, ...(work === "child" ? ids.map((id) => `fee ${id}`) : [])]
      const named: Program = { rows: abc, source, work, name: byId }
      const changed = () => ["C", "B", "A"].map((id) => ({ readAt: 1, id }))
      const unnamed: Program = { rows: abc, source, work }
      const changes: Readonly<Record<string, readonly [Program, Program]>> = {
        "different contents and order": [named, { ...named, rows: changed }],
        "a different `name` option": [named, { ...named, name: ({ id }) => `row ${id}` }],
        ...(source === "a list" && {
          "different contents without a `name`": [unnamed, { ...unnamed, rows: changed }],
          "a newly added `name` option": [unnamed, named],
          "a removed `name` option": [named, unnamed]
        })
      }

      it.effect.each(Object.entries(changes))(
        "a restarted run pays each item once (change to the items: %s)",
        ([, [before, after]]) =>
          Effect.gen(function* () {
            const office = new Office()
            const run = yield* restarted(office, before, after)
            assert.deepStrictEqual([run.status, run.state && run.payload], ["done", ["A", "B", "C"]])
            office.bank.check(...kept("A", "B", "C"))
          })
      )
    })
  }
)

// The `forEach` has no `name` option.
it.effect(
  "a `forEach` completes after a crash even if its recomputed list omits the items that were already processed",
  () =>
    Effect.gen(function* () {
      const office = new Office()
      const program: Program = { rows: () => abc().filter(({ id }) => !office.paid.has(id)), work: "undone" }
      const run = yield* restarted(office, program, program)
      assert.deepStrictEqual([run.status, run.state && run.payload], ["done", ["A", "B", "C"]])
      office.bank.check("A", "B", "C")
    })
)

// The `name` option identifies the items. One item has finished before the migration, and another is in progress.
it.effect("migrating a run in the middle of a `forEach` does not duplicate the items' side effects", () =>
  Effect.gen(function* () {
    const office = new Office()
    const V2 = Workflow.durable("Batch", { version: 2, timeout: Infinity })
      .failure(Failure)
      .state("Pay", Schema.Void, ["Book"])
      .state("Book", Schema.Array(Schema.String), ["Paid"])
      .exit("Paid", Schema.Array(Schema.String))
      .start("Pay")
    const ids = () => ["A", "B", "C"].filter((id) => id === "B" || !office.paid.has(id))
    const implement = (D: typeof Batch) =>
      D.implement({
        Pay: D.forEach("Pay", ids, (c) => office.pay(c.item, c), { concurrency: 1, name: ({ item }) => item })
          .journal(Schema.String)
          .join(Join.all, ({ results, to }) => to.Book(results)),
        Book: ({ payload, to }) => to.Paid(payload)
      })
    office.hanging.add("B")
    yield* office.process(Durable.layer(implement(Batch), options), start)
    const migrations = untyped<[]>([Durable.migrate(Batch, V2, {})])
    const second = Durable.layer(implement(untyped<typeof Batch>(V2)), { migrations })
    const run = yield* office.process(second, Effect.andThen(minute, Durable.get(untyped<typeof Batch>(V2), "b")))
    assert.deepStrictEqual([run.status, run.state && run.payload], ["done", ["A", "B", "C"]])
    office.bank.check("A", "B", "C")
  })
)
