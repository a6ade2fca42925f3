/**
 * A `forEach` restarts with a list that has changed. An item that has started still counts even if it has left the
 * list. A new item blocks the run if it might be an earlier item under a different name.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { untyped } from "../../../support/loose.ts"
import { assertBlocked, ends, Failure, minute, Office, options, Transfer } from "../office.ts"

class Batch extends Workflow.define("Batch")
  .failure(Failure)
  .state("Pay", Schema.Void, ["Book"])
  .state("Book", Schema.Array(Schema.String), ["Paid"])
  .exit("Paid", Schema.Array(Schema.String))
  .start("Pay") {}

interface Row {
  readonly id: string
  readonly readAt?: number
  readonly due?: Date
  readonly more?: unknown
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
  readonly work?: "plain" | "stored" | "compensated" | "unfinished" | "child" | "no key"
  /** Collects the items that finish, if `work` is "no key". */
  readonly finished?: Array<Row>
}

const layerOf = (
  office: Office,
  { finished, name, rows, rule = Join.allSettled, source = "a list", work = "plain" }: Program
) => {
  const { refund } = office.bank
  const items = () => sources[source](rows())
  const settings = { concurrency: 1, ...(name && { name: ({ item }: { item: Row }) => name(item) }) }
  const finish = (row: Row) =>
    Effect.sync(() => finished?.push(row)).pipe(Effect.as(row.id), Effect.delay("25 seconds"))
  const each = Batch.forEach(
    "Pay",
    items,
    (c) => (work === "no key" ? finish(c.item) : office.pay(c.item.id, c)),
    settings
  )
  const stored = each.journal(Schema.String)
  const paying = {
    plain: each,
    "no key": stored,
    stored,
    compensated: stored.compensate(refund),
    unfinished: stored.compensate(refund, { unfinished: refund }),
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
    describe.each(["stored", "compensated", "unfinished", "child"] as const)(
      "missing or renamed items (item kind: %s)",
      (work) => {
        const fees = work === "child" ? ["fee A", "fee B", "fee C"] : []
        const program = (office: Office): Program => ({
          rows: () => abc({ due: new Date(0) }).filter(({ id }) => !office.paid.has(id)),
          name: byId,
          source,
          work
        })
        // Without `unfinished`, the journal does not record that B has started.
        const known = work === "stored" || work === "compensated" ? ["A", "C"] : ["A", "B", "C"]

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

        // The contents of the items change too, so the engine cannot recognize them that way either.
        it.effect("a run becomes `blocked` if a deploy changes the `name` option that identifies the items", () =>
          Effect.gen(function* () {
            const office = new Office()
            const before = { ...program(office), rows: () => abc({ due: new Date(office.paid.size) }) }
            assertBlocked(
              yield* restarted(office, before, { ...before, name: ({ id }) => `row ${id}` }),
              /may be the same/
            )
            office.bank.check("A", "B", ...fees.slice(0, 2))
          })
        )

        it.effect(
          "a rollback compensates an item that was processed before the restart but is missing from the recomputed list",
          () =>
            Effect.gen(function* () {
              const office = new Office()
              office.failing.add("book")
              assert.strictEqual((yield* restarted(office, program(office), program(office))).status, "failed")
              office.bank.check(...(work === "stored" ? ["A", "B", "C"] : work === "compensated" ? ["B"] : fees))
            })
        )
      }
    )

    describe.each(["plain", "stored", "compensated", "unfinished", "child"] as const)(
      "changed items (item kind: %s)",
      (work) => {
        const kept = (...ids: Array<string>) => [...ids, ...(work === "child" ? ids.map((id) => `fee ${id}`) : [])]
        const same: Program = { rows: abc, source, work }
        const changes: Readonly<Record<string, readonly [Program, Program]>> = {
          "different contents": [same, { ...same, rows: () => abc({ readAt: 1 }) }],
          "a newly added `name` option": [same, { ...same, name: byId }],
          "a removed `name` option": [
            { ...same, name: byId },
            { ...same, rows: () => abc({ readAt: 1 }) }
          ],
          "a different `name` option": [
            { ...same, name: byId },
            { ...same, name: ({ id }) => `row ${id}` }
          ]
        }

        // The new items may be the same work under different names.
        it.effect.each(Object.entries(changes))(
          "a restarted run stays `blocked` until a change to its items is reverted (change to the items: %s)",
          ([, [before, after]]) =>
            Effect.gen(function* () {
              const office = new Office()
              assertBlocked(yield* restarted(office, before, after), /has begun item .* may be the same/)
              office.bank.check(...kept("A", "B"))
              assert.match(office.warnings.join(), /Run 'b' of workflow 'Batch' is blocked/)
              const again = Effect.andThen(Durable.retry(Batch, "b"), later)
              assertBlocked(yield* office.process(layerOf(office, after), again), /may be the same/)
              const run = yield* office.process(layerOf(office, before), again)
              assert.deepStrictEqual([run.status, run.state && run.payload], ["done", ["A", "B", "C"]])
              office.bank.check(...kept("A", "B", "C"))
            })
        )

        // The two items have different ids.
        it.effect.each(ends)(
          "a restarted run completes if a finished item was replaced by an item with a different id (process ended by: %s)",
          (end) =>
            Effect.gen(function* () {
              const office = new Office()
              // A long row is named by a hash, so its id can only be found in the stored copy of the item.
              const more = work === "plain" ? "" : "long".repeat(20)
              const of = (ids: string) => ({ ...same, rows: () => Array.from(ids, (id) => ({ more, id })) })
              const run = yield* restarted(office, of("ABC"), of("DBC"), end)
              assert.strictEqual(run.status, "done", run.reason)
              office.bank.check(...kept("A", "B", "C", "D"))
            })
        )

        // The properties of each item are reordered too.
        // The `forEach` has no `name` option.
        it.effect("reordering the items duplicates no side effects", () =>
          Effect.gen(function* () {
            const office = new Office()
            const rows = () => ["D", "C", "B", "A"].map((id) => ({ readAt: 0, id }))
            const run = yield* restarted(office, { ...same, rows: () => abc({ readAt: 0 }) }, { ...same, rows })
            assert.strictEqual(run.status, "done")
            office.bank.check(...kept("A", "B", "C", "D"))
          })
        )
      }
    )

    // Without keys, a changed item cannot repeat a side effect under a new key.
    it.effect("a run completes with changed items if the item handler uses no idempotency keys", () =>
      Effect.gen(function* () {
        const office = new Office()
        const program: Program = { rows: abc, source, work: "no key", finished: [] }
        yield* restarted(office, program, { ...program, rows: () => abc({ readAt: 1 }) })
        const run = yield* office.process(layerOf(office, program), later)
        assert.deepStrictEqual([run.status, run.state && run.payload], ["done", ["A", "B", "C"]])
        // The first process finishes A and B. Their changed versions count as new items.
        assert.deepStrictEqual(program.finished, [{ id: "A" }, { id: "B" }, ...abc({ readAt: 1 })])
      })
    )
  }
)

describe.each(["by itself", "as a child in memory"])(
  "retrying `forEach` with a changed list (how the workflow runs: %s)",
  (how) => {
    class Flush extends Workflow.define("Flush")
      .failure(Failure)
      .state("Send", Schema.Void, ["Sent"])
      .exit("Sent")
      .start("Send") {}
    type Ids = Readonly<Record<string, number | string | undefined>>

    // The `forEach` has no `name` option to identify the items. The run is blocked if a new row may be an old one.
    it.effect.each<readonly [string, Ids, Ids, string, string]>([
      ["a row with a new id replaces another", { A: 1, B: 2 }, { B: 2, C: 3 }, "done", "ABC"],
      ["a row has the same id but different contents", { A: 1, B: 2 }, { B: 2, a: "1" }, "blocked", "AB"],
      ["the rows get new ids each time they are read", { A: 1, B: 2 }, { A: 3, B: 4 }, "blocked", "AB"],
      ["the same ids now belong to different rows", { A: 1, B: 2 }, { B: 3, C: 2, A: 1 }, "blocked", "AB"],
      ["a row without an id disappears", { A: undefined, B: 2 }, { B: 2, A: 1 }, "blocked", "AB"],
      ["a row without an id appears", { A: 1, B: 2 }, { B: 2, A: undefined }, "blocked", "AB"]
    ])("a retry does not duplicate an item's side effect (change to the list: %s)", ([, first, next, status, sent]) =>
      Effect.gen(function* () {
        const office = new Office()
        const rows = () => {
          const isRetried = office.paid.has("B") && office.failing.delete("B")
          return Object.entries(isRetried ? next : first).map(([to, id]) => ({ to, text: "long".repeat(20), id }))
        }
        const flush = Flush.implement({
          Send: Flush.forEach("Send", rows, (c) => office.pay(c.item.to, c), { concurrency: 1 }).join(
            Join.all,
            ({ to }) => to.Sent()
          )
        })
        const own = Batch.forEach("Pay", rows, (c) => office.pay(c.item.to, c), { concurrency: 1 })
          .join(Join.all, ({ to }) => to.Book([]))
          .retry({ times: 1 })
        const call = Batch.task(
          "Pay",
          Workflow.call(Flush, () => undefined, { Sent: ({ to }) => to.Book([]) })
        ).retry({ times: 1 })
        const batch = Batch.implement({
          Pay: how === "by itself" ? own : call,
          Book: ({ payload, to }) => to.Paid(payload)
        })
        office.failing.add("B")
        const run = yield* office.process(
          Layer.provide(Durable.layer(batch), Workflow.layer(flush)),
          Effect.andThen(start, later)
        )
        assert.strictEqual(run.status, status, run.reason)
        office.bank.check(...sent)
      })
    )
  }
)

// The `forEach` has no `name` option.
it.effect(
  "a `forEach` completes after a crash even if its recomputed list omits the items that were already processed",
  () =>
    Effect.gen(function* () {
      const office = new Office()
      const program: Program = { rows: () => abc().filter(({ id }) => !office.paid.has(id)), work: "unfinished" }
      const run = yield* restarted(office, program, program)
      assert.deepStrictEqual([run.status, run.state && run.payload], ["done", ["A", "B", "C"]])
      office.bank.check("A", "B", "C")
    })
)

// The `name` option identifies the items. One item has finished before the migration, and another is in progress.
it.effect("migrating a run in the middle of a `forEach` does not duplicate the items' side effects", () =>
  Effect.gen(function* () {
    const office = new Office()
    const V2 = Workflow.define("Batch", { version: 2 })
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

// The items are class instances, which the journal cannot restore.
// The recomputed list no longer contains the item either.
it.effect.each(["stored", "unfinished"] as const)(
  "a restarted run becomes `blocked` if it cannot recover a started `forEach` item that its recomputed list lacks (item kind: %s)",
  (work) =>
    Effect.gen(function* () {
      class Invoice {
        readonly id: string
        constructor(id: string) {
          this.id = id
        }
      }
      const office = new Office()
      const rows = () => ["A", "B", "C"].filter((id) => !office.paid.has(id)).map((id) => new Invoice(id))
      const program: Program = { rows, name: byId, work }
      assertBlocked(yield* restarted(office, program, program), /item 'A', .* which the journal cannot restore/)
      office.bank.check("A", "B")
    })
)

it.effect(
  "a retried run becomes `blocked` if its `forEach` items have changed and there is no `name` option to identify them",
  () =>
    Effect.gen(function* () {
      const office = new Office()
      let readAt = 0
      const batch = Batch.implement({
        Pay: Batch.forEach(
          "Pay",
          () => abc({ readAt: readAt++ }),
          (c) => office.pay(c.item.id, c)
        ).join(Join.all, ({ results, to }) => to.Book(results)),
        Book: ({ payload, to }) => to.Paid(payload)
      })
      office.failing.add("C")
      const retried = Effect.all([start, minute, Durable.retry(Batch, "b"), later])
      const [, , , run] = yield* office.process(Durable.layer(batch), retried)
      assertBlocked(run, /may be the same/)
      office.bank.check("A", "B", "C")
    })
)

// The contents of the items differ each time the list is read.
// The results of the items are not saved.
describe.each(Object.keys(sources) as Array<keyof typeof sources>)(
  "recognizing `forEach` items by name (list type: %s)",
  (source) => {
    const program = (office: Office): Program => ({
      rows: () => abc({ due: new Date(office.paid.size) }),
      name: byId,
      source
    })
    const renamed = (office: Office): Program => ({ ...program(office), name: ({ id }) => `row ${id}` })

    it.effect.each(ends)(
      "a run stays `blocked` after a deploy renames its items, until the deploy is reverted (process ended by: %s)",
      (end) =>
        Effect.gen(function* () {
          const office = new Office()
          assertBlocked(yield* restarted(office, program(office), renamed(office), end), /may be the same/)
          office.bank.check("A", "B")
          const run = yield* office.process(
            layerOf(office, program(office)),
            Effect.andThen(Durable.retry(Batch, "b"), later)
          )
          assert.strictEqual(run.status, "done")
          office.bank.check("A", "B", "C")
        })
    )

    it.effect(
      "a restarted run recognizes items with changed contents if the `name` option gives them the same names",
      () =>
        Effect.gen(function* () {
          const office = new Office()
          const all = program(office)
          const unpaid = { ...all, rows: () => all.rows().filter(({ id }) => !office.paid.has(id)) }
          assert.strictEqual((yield* restarted(office, unpaid, unpaid)).status, "done")
          office.bank.check("A", "B", "C")
        })
    )

    it.effect("a retried run becomes `blocked` if a deploy has renamed its items", () =>
      Effect.gen(function* () {
        const office = new Office()
        office.failing.add("B")
        yield* office.process(layerOf(office, { ...program(office), rule: Join.all }), start)
        const retried = Effect.andThen(Durable.retry(Batch, "b"), later)
        assertBlocked(yield* office.process(layerOf(office, renamed(office)), retried), /may be the same/)
        office.bank.check("A", "B")
      })
    )
  }
)

// The `forEach` has no `.journal`, so the results of its items are not saved.
describe("recomputed `forEach` lists without processed items", () => {
  class ObjectId {
    readonly #text: string
    constructor(text: string) {
      this.#text = text
    }
    toString(): string {
      return this.#text
    }
  }

  const crashAndRename = <Item>(
    office: Office,
    itemOf: (id: string) => Item,
    names: ReadonlyArray<(item: Item) => string>
  ) => {
    const [before, after] = names.map((name) => {
      const ids = new Map(["A", "B", "C"].map((id) => [itemOf(id), id]))
      const unpaid = () => [...ids].filter(([, id]) => id === "B" || !office.paid.has(id)).map(([item]) => item)
      const settings = { concurrency: 1, name: ({ item }: { item: Item }) => name(item) }
      const batch = Batch.implement({
        Pay: Batch.forEach("Pay", unpaid, (c) => office.pay(ids.get(c.item)!, c), settings).join(Join.all, ({ to }) =>
          to.Book([])
        ),
        Book: ({ payload, to }) => to.Paid(payload)
      })
      return Durable.layer(batch, options)
    })
    office.hanging.add("B")
    return Effect.andThen(office.process(before!, start, "crash"), office.process(after!, later))
  }

  const named = <Item>(what: string, itemOf: (id: string) => Item, name: (item: Item) => string, other: typeof name) =>
    // A deploy that changes the `name` option blocks the run.
    it.effect(
      `a restarted run completes only if the \`name\` option that identifies the items is unchanged (kind of items: ${what})`,
      () =>
        Effect.gen(function* () {
          const [same, changed] = [new Office(), new Office()]
          assert.strictEqual((yield* crashAndRename(same, itemOf, [name, name])).status, "done")
          same.bank.check("A", "B", "C")
          assertBlocked(yield* crashAndRename(changed, itemOf, [name, other]), /may be the same/)
          changed.bank.check("A", "B")
        })
    )

  named(
    "strings",
    (id) => id,
    (id) => id,
    (id) => `invoice ${id}`
  )
  named(
    "numbers",
    (id) => id.charCodeAt(0),
    String,
    (id) => `invoice ${id}`
  )
  named(
    "rows whose id is a class instance",
    (id) => ({ _id: new ObjectId(id), email: `${id}@example.org` }),
    ({ _id }) => _id.toString(),
    ({ email }) => email
  )
  named(
    "large rows",
    (id) => ({ id, bytes: new Uint8Array(100_000) }),
    byId,
    ({ id }) => `invoice ${id}`
  )
})

// The engine fingerprints each item in order to recognize it after a restart.
describe.each(["plain", "stored", "compensated", "unfinished", "child"] as const)(
  "fingerprinting unusual `forEach` items (item kind: %s)",
  (work) => {
    const finishWithItem = (more: unknown) =>
      Effect.gen(function* () {
        const office = new Office()
        const run = yield* office.process(
          layerOf(office, { rows: () => abc({ more }), name: byId, work }),
          Effect.andThen(start, later)
        )
        assert.strictEqual(run.status, "done", run.reason)
      })

    it.effect("computing an item's fingerprint reads just a small part of a very deeply nested value", () =>
      Effect.gen(function* () {
        let reads = 0
        const rowAt = (at: number): object => ({
          due: new Date(0),
          get next() {
            reads++
            return at < 100_000 ? rowAt(at + 1) : undefined
          }
        })
        yield* finishWithItem(rowAt(0))
        assert.isBelow(reads, 2000)
      })
    )

    it.effect("computing an item's fingerprint does not serialize a large byte array inside the item", () =>
      Effect.gen(function* () {
        let reads = 0
        class File extends Uint8Array {
          toJSON() {
            return ++reads
          }
        }
        yield* finishWithItem(new File(5_000_000))
        assert.strictEqual(reads, 0)
      })
    )

    it.effect("a run completes when an item contains a value that cannot be serialized", () =>
      finishWithItem(Object.assign(new Date(0), { toJSON: () => assert.fail("closed") }))
    )
  }
)
