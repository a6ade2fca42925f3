/**
 * Tests how runs of older versions are migrated: what carries over automatically, what migration functions convert, and
 * what is rejected.
 */
import { assert, describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import { codecsOf } from "../../../src/durable/encoding/codecs.ts"
import type { LoadedRun } from "../../../src/durable/journal/Journal.ts"
import { type AnyMigration, migrate } from "../../../src/durable/versions/Migration.ts"
import { Migrations } from "../../../src/durable/versions/Migrations.ts"
import { migrationProblems } from "../../../src/durable/versions/migrationProblems.ts"
import { untyped } from "../../support/loose.ts"

class Item extends Schema.Class<Item>("Item")({ name: Schema.String }) {}

class OrderV1 extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Approval", Schema.String)
  .signal("Withdrawal", Schema.Void)
  .store({ total: Schema.Number, note: Schema.String, old: Schema.String })
  .state("Reserve", Schema.Struct({ name: Schema.String }), ["Charge"])
  .state("Charge", Schema.Struct({ sum: Schema.Number }), ["Pack"])
  .state("Pack", Schema.Date, ["Done"])
  .exit("Done", Schema.Void)
  .start("Reserve") {}

class OrderV2 extends Workflow.durable("Order", { version: 2, timeout: Infinity })
  .signal("Approval", Schema.Struct({ by: Schema.String }))
  .store({ total: Schema.Struct({ sum: Schema.Number }), note: Schema.String })
  .state("Reserve", Item, ["Pay"])
  .state("Pay", Schema.Struct({ sum: Schema.Number, currency: Schema.String }), ["Pack"])
  .state("Pack", Schema.Date, ["Done"])
  .exit("Done", Schema.Void)
  .start("Reserve") {}

class Order extends Workflow.durable("Order", { version: 3, timeout: Infinity })
  .signal("Approval", Schema.Struct({ by: Schema.String }))
  .store({ total: Schema.Struct({ sum: Schema.Number }), note: Schema.String })
  .state("Reserve", Item, ["Pay"])
  .state("Pay", Schema.Struct({ sum: Schema.Number, currency: Schema.String }), ["Wrap"])
  .state("Wrap", Schema.Struct({ at: Schema.Date }), ["Done"])
  .exit("Done", Schema.Void)
  .start("Reserve") {}

const fromV1 = migrate(OrderV1, OrderV2, {
  states: {
    Charge: ({ payload, to }) => to.Pay({ ...payload, currency: "EUR" })
  },
  input: ({ input }) => new Item(input),
  store: ({ store }) => ({ total: store.total === undefined ? undefined : { sum: store.total } }),
  signals: { Approval: ({ payload }) => ({ by: payload }) },
  undo: { Charge: ({ payload, target }) => Effect.succeed(`${target} of ${payload.getFullYear()}`) }
})
const fromV2 = migrate(OrderV2, Order, { states: { Pack: ({ payload, to }) => to.Wrap({ at: payload }) } })
const codecs = codecsOf(Order.graph)
const migrations = new Migrations(Order.graph, [fromV1, fromV2], codecs)

const at = new Date("2026-12-24T00:00:00Z")

/** Builds a run as a journal would load it. */
const runAt = (version: number, place: string, payload: unknown, rest: Partial<LoadedRun> = {}): LoadedRun => ({
  workflow: "Order",
  version,
  id: "o-1",
  input: JSON.stringify({ name: "lamp" }),
  startedAt: 0,
  deadline: undefined,
  compensationTimeout: undefined,
  caller: undefined,
  tags: {},
  queue: undefined,
  priority: 3,
  trace: undefined,
  key: 1,
  isFirst: false,
  status: "running",
  since: 0,
  wakeAt: undefined,
  waitsFor: [],
  notes: "notes",
  reason: undefined,
  visit: { seq: 4, place, payload: JSON.stringify(payload), at: 0, version },
  cells: {},
  parts: [],
  inbox: [],
  recoveries: 0,
  ...rest
})
const part = { seq: 4, n: 0, state: "Pack", kind: "branch", name: "label", value: "1" } as const
const message = { n: 1, run: 1, kind: "signal", name: "Approval", payload: '"Ada"', at: 0 } as const

describe("migrating a run of an older version", () => {
  it("migrations are applied in order, and decide the run's new state and payload", () => {
    const charging = migrations.migrateRun(runAt(1, "Charge", { sum: 3 }))
    expect(charging).toMatchObject({ version: 3, visit: { seq: 4, place: "Pay", version: 3 }, notes: "notes" })
    expect(codecs.payload("Pay").decode(charging.visit.payload)).toEqual({ sum: 3, currency: "EUR" })
    const packing = migrations.migrateRun(runAt(1, "Pack", at))
    expect(codecs.payload(packing.visit.place).decode(packing.visit.payload)).toEqual({ at })
  })

  it("a run whose state and payload are still valid needs no migration function", () => {
    const reserving = migrations.migrateRun(runAt(1, "Reserve", { name: "lamp" }))
    expect(codecs.payload("Reserve").decode(reserving.visit.payload)).toEqual(new Item({ name: "lamp" }))
    const paying = migrations.migrateRun(runAt(2, "Pay", { sum: 3, currency: "EUR" }))
    expect(paying.visit.place).toBe("Pay")
    expect(paying.notes).toBe("notes")
    const current = runAt(3, "Pay", { sum: 3, currency: "EUR" })
    expect(migrations.migrateRun(current)).toBe(current)
  })

  it("the run's input, store and state deadlines are converted to the current version", () => {
    // The entry with the empty name holds the deadlines that count from the first time a state was entered.
    const cells = { total: "3", note: '"fragile"', old: '"gone"', "": '{"Pack":5,"Pack/after/1":6,"Packed":7}' }
    const migrated = migrations.migrateRun(runAt(1, "Pack", at, { cells }))
    expect(codecs.payload("Reserve").decode(migrated.input)).toEqual(new Item({ name: "lamp" }))
    expect(migrated.cells).toEqual({
      total: '{"sum":3}',
      note: '"fragile"',
      "": '{"Packed":7,"Wrap":5,"Wrap/after/1":6}'
    })
  })

  it("a run keeps its journaled branch results when a migration renames its current state", () => {
    const parts = [
      { ...part, undo: false },
      { ...part, n: 1, undo: true }
    ]
    expect(migrations.migrateRun(runAt(1, "Pack", at, { parts })).parts.map(({ n }) => n)).toEqual([0, 1])
  })

  it("migration throws a descriptive error for an invalid payload or an undeclared state", () => {
    assert.throws(() => migrations.migrateRun(runAt(1, "Charge", { sum: "three" })), /sum/)
    assert.throws(() => migrations.migrateRun(runAt(1, "Ship", null)), /'Ship' is not declared/)
  })
})

describe("migrating a pending signal", () => {
  it("a signal's payload is converted only if it has the old format", () => {
    const payload = '{"by":"Ada"}'
    const current = { ...message, payload }
    expect(migrations.migrateMessage(message)).toEqual(current)
    expect(migrations.migrateMessage(current)).toBe(current)
    expect(migrations.migrateRun(runAt(3, "Pay", { sum: 3, currency: "EUR" }, { inbox: [message] })).inbox).toEqual([
      current
    ])
  })

  it("a signal that the new version no longer declares is dropped, but one with an undecodable payload is left unchanged", () => {
    expect(migrations.migrateMessage({ ...message, name: "Withdrawal" })).toBeUndefined()
    const unreadable = { ...message, payload: "1" }
    expect(migrations.migrateMessage(unreadable)).toBe(unreadable)
  })
})

describe("migrating a step that was completed in an older version", () => {
  const step = { seq: 1, n: 0, kind: "target", undo: true } as const
  const visitIn = (version: number) => ({ seq: 1, place: "Charge", payload: "{}", at: 0, version })

  it("a migration updates the target state and payload of the transition that the step took", () => {
    const paid = { ...step, state: "Pay", name: "Pack", value: JSON.stringify(at) }
    expect(migrations.migrateStep(paid, visitIn(2))).toEqual({ ...paid, name: "Wrap", value: JSON.stringify({ at }) })
  })

  it.effect("a step whose state was removed is compensated by the migration's `undo` function", () =>
    Effect.gen(function* () {
      const charged = migrations.migrateStep(
        { ...step, state: "Charge", name: "Pack", value: JSON.stringify(at) },
        visitIn(1)
      )
      assert("produced" in charged)
      expect(charged.produced.value).toEqual(at)
      expect(yield* untyped<Effect.Effect<unknown>>(charged.undo(untyped({ payload: at })))).toBe("Pack of 2026")
    })
  )
})

describe("compensating branches after migrations", () => {
  const cents = Schema.Struct({ cents: Schema.Number })
  const euros = Schema.Struct({ euros: Schema.Number })
  class TripV1 extends Workflow.durable("Trip", { timeout: Infinity })
    .state("Go", Schema.Void, ["Book"])
    .state("Book", cents, ["Rent"])
    .state("Rent", cents, ["Done"])
    .exit("Done", Schema.Void)
    .start("Go") {}
  class TripV2 extends Workflow.durable("Trip", { version: 2, timeout: Infinity })
    .state("Go", Schema.Void, ["Book"])
    .state("Book", euros, ["Hire"])
    .state("Hire", euros, ["Done"])
    .exit("Done", Schema.Void)
    .start("Go") {}
  class Trip extends Workflow.durable("Trip", { version: 3, timeout: Infinity })
    .state("Go", Schema.Void, ["Done"])
    .exit("Done", Schema.Void)
    .start("Go") {}
  const toV2 = migrate(TripV1, TripV2, {
    states: {
      Book: ({ payload, to }) => to.Book({ euros: payload.cents / 100 }),
      Rent: ({ payload, to }) => to.Hire({ euros: payload.cents / 100 })
    }
  })
  const toV3 = migrate(TripV2, Trip, {
    states: { Book: ({ to }) => to.Done(), Hire: ({ to }) => to.Done() },
    undoBranches: { Book: () => Effect.void, Hire: () => Effect.void }
  })
  const trips = new Migrations(Trip.graph, [toV2, toV3], codecsOf(Trip.graph))

  // The branch completed in version 1, and version 3 removed its state. The payload is converted for version 2.
  it.each(["Book", "Rent"])(
    "a branch's compensation receives a migrated payload after a later workflow version removes the branch's step (step's name: %s)",
    (state) => {
      const booked = { seq: 1, n: 0, kind: "branch", undo: true, state, name: "hotel", value: '"Ritz"' } as const
      const visit = { seq: 1, place: state, payload: '{"cents":1000}', at: 0, version: 1 }
      expect(trips.migrateStep(booked, visit)).toMatchObject({ produced: { payload: { euros: 10 }, value: "Ritz" } })
    }
  )
})

describe("validating a workflow's migrations", () => {
  it("`migrationProblems` reports gaps, duplicates, wrong target versions and migrations for another workflow", () => {
    class Cart extends Workflow.durable("Cart", { timeout: Infinity })
      .state("A", Schema.Void, ["B"])
      .exit("B", Schema.Void)
      .start("A") {}
    expect(migrationProblems(Order.graph, [fromV1, fromV2])).toEqual([])
    expect(migrationProblems(Order.graph, [fromV1])).toEqual([
      "the migration from version 1 to 2: no migration from version 2 to 3: add one"
    ])
    expect(migrationProblems({ ...Order.graph, version: 2 }, [fromV1, fromV2])).toEqual([
      "the migration from version 2 to 3: it goes beyond version 2 of the workflow: remove it"
    ])
    expect(migrationProblems(Order.graph, [fromV2, fromV2])).toEqual([
      "the migration from version 2 to 3: there are two migrations from this version: remove one"
    ])
    expect(
      migrationProblems(Order.graph, [{ from: Cart.graph, to: Order.graph, cases: { states: { A: () => null } } }])
    ).toEqual(["the migration from version 1 to 3: it is for another workflow"])
    expect(migrationProblems(Order.graph, [{ from: Order.graph, to: Order.graph, cases: {} }])).toEqual([
      "the migration from version 3 to 3: it does not lead to a later version"
    ])
  })

  it("`migrationProblems` reports a migration that omits a removed state or names an unknown state", () => {
    const migration: AnyMigration = { ...fromV2, cases: { states: { Typo: () => null } } }
    expect(migrationProblems(Order.graph, [migration])).toEqual([
      "the migration from version 2 to 3: state 'Pack' no longer exists: add `states: { Pack: ({ to }) => ... }`",
      "the migration from version 2 to 3: 'Typo' is not a state of version 2"
    ])
  })
})
