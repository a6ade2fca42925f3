/**
 * Runs never share mutable objects, and values are compared by content, regardless of the order of keys or set members.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Option, Schedule, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { z } from "zod"
import { deepCopy } from "../../../../src/core/base/deepCopy.ts"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { untyped } from "../../../support/loose.ts"
import { passing } from "../../../support/processes.ts"

const Line = z.object({ cents: z.int() })

const defineBill = (first: number, isDurable = true) =>
  declare("Bill", isDurable)
    .signal("Line", Line)
    .store({ lines: z.array(Line) }, { lines: [{ cents: first }] })
    .state("Open", Line, ["Add"])
    .state("Add", z.void(), ["Billed"])
    .exit("Billed", z.array(z.int()))
    .start("Open")

const implement = (Bill: ReturnType<typeof defineBill>) =>
  Bill.implement({
    Open: ({ to }) => to.Add.after("1 minute"),
    Add: Bill.wait("Add", {
      *Line({ input, signal, store, to }) {
        ;(yield* store.get("lines")).push({ cents: -1 })
        yield* store.remove("lines")
        const lines = yield* store.get("lines")
        lines.push(input, signal)
        yield* store.set("lines", lines)
        return to.Billed(lines.map(({ cents }) => cents))
      }
    })
  })

const Bill = defineBill(1)
const LocalBill = defineBill(1, false)
const durably = <A, E, R>(layer: Layer.Layer<A, E, R>) => Layer.provide(layer, MemoryJournal.layer)
const over = (memory: MemoryDatabase) => Layer.succeed(Durable.Journal, make(memory))

describe.each([
  ["in memory", LocalBill, inMemoryLayer(implement(LocalBill))],
  ["in a journal", Bill, durably(Durable.layer(implement(Bill)))]
])("isolation between runs (where runs are kept: %s)", (_, Bill, layer) => {
  it.effect("each run gets a separate copy of the input, signal payloads and initial store values", () =>
    Effect.gen(function* () {
      const line = { cents: 0 }
      const fibers = []
      for (const cents of [10, 20]) {
        line.cents = cents
        const run = yield* Bill.fork(line)
        line.cents = cents + 1
        yield* run.signal("Line", line)
        fibers.push(run.fiber)
      }
      line.cents = 99
      return (yield* Fiber.joinAll(fibers)).map(({ payload }) => payload.join())
    }).pipe(
      Effect.provide(layer),
      passing,
      Effect.map((bills) => expect(bills).toEqual(["1,10,11", "1,20,21"]))
    )
  )
})

describe("a run's initial store values", () => {
  it.effect("a run keeps the initial values that it started with after a deploy changes them", () =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const New = defineBill(2)
      yield* Effect.provide(
        Durable.start(Bill, { cents: 5 }, { id: "b" }),
        Layer.provide(Durable.client(Bill), over(memory))
      )
      const { store } = yield* Effect.provide(Durable.get(New, "b"), Layer.provide(Durable.client(New), over(memory)))
      expect(store).toEqual({ lines: [{ cents: 1 }] })
    })
  )

  it.effect("`store.get` returns a key's initial value even if that value does not match the key's schema", () => {
    class Mail extends Workflow.durable("Mail", { timeout: Infinity })
      .store({ to: z.email() }, { to: "" })
      .state("Read", z.void(), ["Done"])
      .exit("Done", z.string())
      .start("Read") {}
    const mail = Mail.implement({ Read: ({ store, to }) => Effect.map(store.get("to"), to.Done) })
    return Effect.map(Effect.provide(Mail.run(), durably(Durable.layer(mail))), ({ payload }) =>
      expect(payload).toBe("")
    )
  })
})

describe("`forEach` items with reordered properties", () => {
  class Batch extends Workflow.define("Batch")
    .failure(Schema.String)
    .state("Pay", Schema.Void, ["Paid"])
    .exit("Paid")
    .start("Pay") {}

  const batchOf = (keys: Set<string>) => {
    let reads = 0
    const rows = (read: number) =>
      ["A", "A", "B"].map((iban) => (read % 2 === 1 ? { iban, due: new Date(0) } : { due: new Date(0), iban }))
    return Batch.implement({
      Pay: Batch.forEach(
        "Pay",
        () => rows(++reads),
        ({ run }) => Effect.sync(() => void keys.add(run.idempotencyKey))
      )
        .journal(Schema.Void)
        .join(Join.all, ({ attempt, to }) => (attempt < 2 ? Effect.fail("busy") : Effect.succeed(to.Paid())))
        .retry({ schedule: Schedule.spaced("1 minute") })
    })
  }

  it.effect(
    "in memory, each item keeps its idempotency key when a retry of the whole `forEach` reorders the item's properties",
    () =>
      Effect.gen(function* () {
        const keys = new Set<string>()
        const layer = Workflow.layer(batchOf(keys))
        expect(yield* passing(Effect.provide(Batch.run(), layer))).toMatchObject({ _tag: "Paid" })
        expect(keys.size).toBe(3)
      })
  )
})

describe.each(["10 millis", "1 minute"] as const)("values in a durable run's handlers (retry delay: %s)", (pause) => {
  const Row = Schema.Struct({ iban: Schema.String })
  class Batch extends Workflow.durable("Batch", { timeout: Infinity })
    .failure(Schema.String)
    .signal("Ping", Schema.Void)
    .store({ rows: Schema.Array(Row) }, { rows: [] })
    .state("Pay", Schema.mutable(Schema.Array(Row)), ["Left"])
    .exit("Left", Schema.Array(Row))
    .start("Pay") {}
  const rows = [{ iban: "A" }, { iban: "B" }]
  const again = { times: 1, schedule: Schedule.spaced(pause) }
  const runWithPing = (batch: Workflow.Workflow<typeof Batch, string, never>) =>
    Effect.gen(function* () {
      const run = yield* Batch.fork(rows)
      yield* Effect.ignore(Effect.delay(run.signal("Ping"), "1 second"))
      return (yield* Fiber.join(run.fiber)).payload
    }).pipe(Effect.provide(durably(Durable.layer(batch))), passing)

  // This holds even in the attempt that wrote the properties.
  it.effect("`store.get` omits properties that the schema does not declare", () => {
    const Pay = Batch.task("Pay", function* ({ store }) {
      yield* store.update("rows", () => rows.map((row, id) => ({ id, ...row })))
      expect(yield* store.get("rows")).toEqual(rows)
      return yield* Effect.fail("busy")
    })
    const batch = Batch.implement({
      Pay: Pay.retry(again).catch(({ store, to }) => Effect.map(store.get("rows"), to.Left))
    })
    return Effect.map(runWithPing(batch), (left) => expect(left).toEqual(rows))
  })

  it.effect("a `catch` handler sees the last attempt's changes to the payload", () => {
    const Pay = Batch.task("Pay", ({ attempt, payload }) => {
      payload.splice(0, attempt - 1)
      return Effect.fail("busy")
    })
    const batch = Batch.implement({ Pay: Pay.retry(again).catch(({ payload, to }) => to.Left(payload)) })
    return Effect.map(runWithPing(batch), (left) => expect(left).toEqual([{ iban: "B" }]))
  })

  // A signal is handled while the items are running.
  it.effect(
    "a `forEach` returns the original input objects, not copies, when its handler returns them unchanged",
    () => {
      const Pay = Batch.forEach(
        "Pay",
        ({ input }) => input,
        ({ item }) => Effect.delay(Effect.succeed(item), "2 seconds")
      )
        .join(Join.all, ({ input, results, to }) => to.Left(input.filter((row) => !results.includes(row))))
        .on({ Ping: ({ stay }) => stay() })
      return Effect.map(runWithPing(Batch.implement({ Pay })), (left) => expect(left).toEqual([]))
    }
  )
})

it.effect.each(["memory", "journal"] as const)(
  "a run cannot change a class instance in the initial store (backend: %s)",
  (where) => {
    class Cart extends Schema.Class<Cart>("Cart")({ lines: Schema.mutable(Schema.Array(Schema.String)) }) {}
    class Shop extends declare("Shop", where === "journal")
      .store({ cart: Cart }, { cart: new Cart({ lines: [] }) })
      .state("Add", Schema.String, ["Done"])
      .exit("Done", Cart)
      .start("Add") {}
    const shop = Shop.implement({
      *Add({ payload, store, to }) {
        yield* store.remove("cart")
        const cart = yield* store.get("cart")
        expect(() => untyped<Array<string>>(cart.lines).push(payload)).toThrow(TypeError)
        return to.Done(new Cart({ lines: [...(yield* store.get("cart")).lines, payload] }))
      }
    })
    return Effect.andThen(Shop.run("Ann"), Shop.run("Bob")).pipe(
      Effect.provide(where === "memory" ? inMemoryLayer(shop) : durably(Durable.layer(shop))),
      Effect.map(({ payload }) => expect(payload.lines).toEqual(["Bob"]))
    )
  }
)

describe("`deepCopy`", () => {
  it("the copy shares no objects with the original, even if the original is circular", () => {
    const data = {
      at: new Date(1),
      ids: new Set([{ n: 1 }]),
      by: new Map([["a", [1]]]),
      bytes: Uint8Array.of(1),
      self: {}
    }
    data.self = data
    const copy = deepCopy(data)
    expect(copy).toEqual(data)
    expect(copy.self).toBe(copy)
    for (const key of ["at", "ids", "by", "bytes"] as const) expect(copy[key]).not.toBe(data[key])
    expect(copy.by.get("a")).not.toBe(data.by.get("a"))
  })

  it("an object that appears twice in the original is copied only once", () => {
    const row = { id: 1 }
    const [one, other] = deepCopy([row, row])
    expect(one).toBe(other)
  })

  it.each([{ sku: "lamp" }, new Date(1), [1]])(
    "a copied Map finds an entry by either the original key object or its copy (key: %o)",
    (line) => {
      const other = { sku: "desk" }
      const discounts = new Map<object, number>().set(line, 5).set(other, 7)
      const copy = deepCopy({ discounts, lines: [line] })
      expect(copy.lines[0]).not.toBe(line)
      expect([copy.lines[0]!, line, other].map((key) => copy.discounts.get(key))).toEqual([5, 5, 7])
      expect([...copy.discounts.keys()].indexOf(copy.lines[0]!)).toBe(0)
      expect(copy.discounts).toStrictEqual(discounts)
    }
  )

  it("values that are not plain data, such as a URL or an object with methods, are not copied", () => {
    const parts = [Option.some(1), new URL("https://example.com"), { query: () => 1 }]
    for (const [n, part] of deepCopy(parts).entries()) expect(part).toBe(parts[n])
  })
})
