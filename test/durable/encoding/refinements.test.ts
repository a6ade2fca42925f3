/**
 * A schema's refinements are checked when a value is first stored, and never again. A refinement may depend on
 * something that changes, such as which days are on offer, and that must not make stored runs unreadable.
 */
import { beforeEach, describe, expect, it } from "@effect/vitest"
import { toStandardJsonSchema } from "@valibot/to-json-schema"
import { scope, type } from "arktype"
import { Effect, Exit, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as v from "valibot"
import { z } from "zod"
import * as mini from "zod/mini"
import { z as z3 } from "zod/v3"
import { textCodec } from "../../../src/durable/encoding/codecs.ts"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { type BookingSchema, bookings, day, isOffered, offer, otherDay } from "../../support/catalogue.ts"
import { sqliteJournal } from "../kinds.ts"

beforeEach(() => offer(day))

const booking = { on: day, seats: 2, ref: "r" }
const withdraw = Effect.sync(() => offer())
const codecOf = (schema: unknown) =>
  textCodec(
    Workflow.durable("W", { timeout: Infinity })
      .state("A", schema as BookingSchema, ["B"])
      .exit("B")
      .start("A")
      .payload("A")
  )
const inJournal = <A, E>(effect: Effect.Effect<A, E, Journal>) => Effect.provide(effect, MemoryJournal.layer)
const inSqlite = <A, E>(effect: Effect.Effect<A, E, Journal>) =>
  Effect.provideServiceEffect(effect, Journal, Effect.flatten(sqliteJournal))

describe("reading a stored value with refinements", () => {
  const text = day.toISOString()
  const Day = Schema.String.check(Schema.makeFilter(isOffered))
  class Slot extends Schema.Class<Slot>("Slot")({ on: Day }) {}
  const Tree: Schema.Codec<unknown> = Schema.Struct({ on: Day, all: Schema.Array(Schema.suspend(() => Tree)) })
  const zodDay = z.string().refine(isOffered)
  const zodTree: z.ZodType = z.object({
    on: zodDay,
    get all() {
      return z.array(zodTree)
    }
  })
  const lazyTree: z.ZodType = z.lazy(() => z.object({ on: zodDay, all: z.array(lazyTree) }))
  const zod3Day = z3.string().refine(isOffered)
  const zod3Tree: z3.ZodTypeAny = z3.lazy(() => z3.object({ on: zod3Day, all: z3.array(zod3Tree) }))
  const valibotDay = v.pipe(
    v.string(),
    v.check((on) => isOffered(on))
  )
  const valibotTree: v.GenericSchema = v.object({ on: valibotDay, all: v.array(v.lazy(() => valibotTree)) })
  const arkDay = type("string").narrow((on) => isOffered(on))
  const tree = { on: text, all: [{ on: text, all: [] }] }
  const tagged = { kind: "a", on: text }

  // Storing the same value anew does throw.
  it.each<readonly [string, unknown, unknown]>([
    ...bookings.map(([library, schema]) => [library, schema, booking] as const),
    ["a class", Slot, Slot.make({ on: text }, { disableChecks: true })],
    ["a Map", Schema.ReadonlyMap(Schema.String, Schema.NullOr(Day)), new Map([["a", text]])],
    ["a record key", Schema.Record(Day, Schema.Int), { [text]: 1 }],
    [
      "a refinement of a struct",
      Schema.Struct({ on: Schema.Date }).check(Schema.makeFilter(({ on }) => isOffered(on))),
      { on: day }
    ],
    ["a recursive Effect schema", Tree, tree],
    ["a recursive Zod schema", zodTree, tree],
    ["a lazy Zod schema", lazyTree, tree],
    ["a recursive Zod 3 schema", zod3Tree, tree],
    ["a union of Zod 3", z3.discriminatedUnion("kind", [z3.object({ kind: z3.literal("a"), on: zod3Day })]), tagged],
    ["a transform of Zod 3", zod3Day.transform((on) => new Date(on)), day],
    ["a recursive Valibot schema", valibotTree, tree],
    ["a recursive ArkType schema", scope({ day: arkDay, tree: { on: "day", all: "tree[]" } }).export().tree, tree],
    ["a union of Zod", z.discriminatedUnion("kind", [z.object({ kind: z.literal("a"), on: zodDay })]), tagged],
    ["a variant of Valibot", v.variant("kind", [v.object({ kind: v.literal("a"), on: valibotDay })]), tagged],
    ["a wrapped Valibot pipe", toStandardJsonSchema(valibotDay), text],
    ["a transform of Zod", zodDay.transform((on) => new Date(on)), day],
    [
      "a transform of zod/mini",
      mini.pipe(
        mini.string().check(mini.refine(isOffered)),
        mini.transform((on) => new Date(on))
      ),
      day
    ],
    ["`superRefine`", z.coerce.date().superRefine((on, c) => void (isOffered(on) || c.addIssue("no"))), day],
    ["`stringFormat`", z.object({ on: z.stringFormat("day", isOffered) }), { on: text }],
    ["`stringFormat` as a check", z.string().check(z.stringFormat("day", isOffered)), text],
    ["`stringFormat` with a refinement", z.stringFormat("day", isOffered).refine(isOffered), text],
    ["`stringFormat` of `zod/mini`", mini.array(mini.stringFormat("day", isOffered)), [text]],
    ["`property`", z.object({ on: z.string() }).check(z.property("on", zodDay)), { on: text }],
    ["`properties`", z.object({ on: z.string() }).check(z.properties({ on: zodDay })), { on: text }],
    ["a refinement that throws", z.string().refine((on) => isOffered(on) || JSON.parse("")), text]
  ])("a stored value stays readable after a refinement starts to reject it (schema: %s)", (_, schema, value) => {
    const codec = codecOf(schema)
    const stored = codec.encode(value)
    offer()
    expect(codec.decode(stored)).toEqual(value)
    expect(codec.encodeLenient(value)).toBe(stored)
    expect(() => codec.encode(value)).toThrow()
  })

  // Reading skips custom refinements, but must not skip the built-in checks next to them.
  it.each([
    ["a `stringFormat` with a pattern", z.stringFormat("sku", /^a+$/).refine(isOffered), "b", "Invalid sku"],
    [
      "the length in a `property`",
      zodDay.check(z.property("length", z.number().min(3).refine(Boolean))),
      "b",
      "number to be >=3"
    ],
    ["the length of a `stringFormat`", z.stringFormat("day", isOffered).min(3), "b", ">=3 characters"]
  ])(
    "reading a stored value still applies the schema's built-in pattern and length checks (check: %s)",
    (_, schema, value, message) => {
      expect(() => codecOf(schema).decode(JSON.stringify(value))).toThrow(message)
    }
  )

  it.each(
    [
      Schema.Date.check(Schema.isGreaterThanDate(otherDay)),
      z.coerce.date().min(otherDay),
      z3.string().pipe(z3.coerce.date().min(otherDay)),
      v.pipe(v.string(), v.toDate(), v.minValue(otherDay)),
      type("string.date.iso.parse").to(type.Date.laterThan(otherDay))
    ].map((schema) => [schema])
  )("a stored date stays readable after the schema's minimum date has moved past it (example number: %#)", (schema) => {
    expect(codecOf(schema).decode(JSON.stringify(day))).toEqual(day)
  })

  // Custom refinements, in contrast, are skipped when a stored value is read.
  it.each(bookings)(
    "a stored value must still pass a schema's built-in checks, such as a minimum (schema: %s)",
    (_, schema) => {
      offer()
      expect(() => codecOf(schema).decode(JSON.stringify({ ...booking, seats: 0 }))).toThrow("seats")
    }
  )

  it("decoding uses refinements to choose which member of a union a stored value belongs to", () => {
    const schema = z.union([z.object({ on: zodDay }), z.object({ on: z.string(), why: z.string() })])
    expect(codecOf(schema).decode('{"on":"2000","why":"late"}')).toEqual({ on: "2000", why: "late" })
  })

  it("an asynchronous zod/mini transform makes decoding throw, without causing an unhandled rejection", () => {
    const schema = mini.pipe(
      mini.string(),
      mini.transform(() => Promise.reject(new Error("down")))
    )
    expect(() => codecOf(schema).decode('"a"')).toThrow("The schema is asynchronous")
  })

  // The pipe is wrapped in `toStandardJsonSchema`.
  it("reading fails with advice to use `v.object` when a top-level Valibot pipe rejects a stored value", () => {
    const codec = codecOf(toStandardJsonSchema(v.pipe(valibotDay, v.toDate())))
    expect(() => codec.decode('"2000"')).toThrow("put the pipe into a `v.object`")
  })
})

describe.each(bookings)("durable runs with refinements and defaults (schema: %s)", (_, Booking) => {
  const Trip = Workflow.durable("Trip", { timeout: Infinity })
    .failure(Schema.Union([Schema.String, CompensationFailed]))
    .store({ kept: Booking }, { kept: { ...booking, on: otherDay } })
    .signal("Change", Booking)
    .state("Pay", Booking, ["Wait"])
    .state("Wait", Booking, ["Hear"])
    .state("Hear", Booking, ["Done"])
    .exit("Done", Booking)
    .start("Pay")
  const trip = (refunds: Array<Date> = []) =>
    Trip.implement({
      Pay: Trip.task("Pay", ({ payload, store, to }) =>
        Effect.as(store.set("kept", payload), to.Wait.after("1 hour", payload))
      ).undo(({ result }) => result && Effect.sync(() => void refunds.push(result.payload.on))),
      *Wait({ payload, store, to }) {
        yield* store.update("kept", (kept) => ({ ...kept, seats: 3 }))
        if (payload.ref === "fail") return yield* Effect.fail("full")
        return to.Hear({ ...payload, ...(payload.ref === "move" && { on: otherDay }) })
      },
      Hear: Trip.wait("Hear", { Change: ({ signal, to }) => to.Done(signal) })
    })
  const later = Effect.andThen(withdraw, TestClock.adjust("2 hours"))

  it.effect("a run completes even if its stored values no longer pass a refinement", () =>
    Effect.gen(function* () {
      const id = yield* Durable.start(Trip, booking)
      yield* TestClock.adjust("1 minute")
      offer(otherDay)
      yield* Durable.signal(Trip, id, { signal: "Change", payload: { ...booking, on: otherDay } })
      yield* later
      expect(yield* Durable.get(Trip, id)).toMatchObject({
        status: "done",
        input: booking,
        payload: { on: otherDay },
        store: { kept: { on: day, seats: 3 } }
      })
    }).pipe(Effect.provide(Durable.layer(trip())), inJournal)
  )

  it.effect("a run can be compensated, retried and forked after a refinement becomes stricter", () => {
    const refunds: Array<Date> = []
    return Effect.gen(function* () {
      for (const ref of ["fail", "move"]) yield* Durable.start(Trip, { ...booking, ref }, { id: ref })
      yield* TestClock.adjust("1 minute")
      yield* later
      expect(yield* Durable.get(Trip, "fail")).toMatchObject({
        status: "blocked",
        reason: expect.stringContaining("full")
      })
      expect((yield* Durable.get(Trip, "move")).reason).toContain("is not offered")
      yield* Durable.retry(Trip, "fail")
      yield* later
      expect((yield* Durable.get(Trip, "fail")).reason).toContain("full")
      for (const id of ["fail", "move"]) yield* Durable.cancel(Trip, id)
      yield* later
      expect(refunds).toEqual([day, day])
      yield* Durable.fork(Trip, "fail", { from: 0, id: "fork" })
      yield* Effect.all([later, Durable.cancel(Trip, "fork"), later])
      expect(refunds).toEqual([day, day, day])
    }).pipe(Effect.provide(Durable.layer(trip(refunds))), inJournal)
  })

  // A refinement now rejects the payload, so the same calls fail with a new id.
  it.effect(
    "a stricter payload schema does not reject a duplicate of a `start` or `signal` call that already succeeded",
    () =>
      Effect.gen(function* () {
        const change = (id: string) => Durable.signal(Trip, "a", { signal: "Change", payload: booking, id })
        yield* Durable.start(Trip, booking, { id: "a" })
        yield* change("first")
        yield* withdraw
        expect(yield* Durable.start(Trip, booking, { id: "a" })).toBe("a")
        yield* change("first")
        expect((yield* Effect.flip(Durable.start(Trip, { ...booking, seats: 9 }, { id: "a" })))._tag).toBe("RunIdInUse")
        for (const refused of [Durable.start(Trip, booking, { id: "b" }), change("second")])
          expect(String(yield* Effect.exit<unknown, unknown, Effect.Services<typeof refused>>(refused))).toContain(
            "is not offered"
          )
      }).pipe(Effect.provide(Durable.client(Trip)), inJournal)
  )

  // Both calls use the same run id.
  it.effect(
    "repeating a `start` call returns the existing run when the input schema generates a different default each time",
    () =>
      Effect.gen(function* () {
        const start = (id: string, more: object) =>
          Effect.flatMap(Trip.decodeInput({ on: day.toISOString(), ...more }), (input) =>
            Durable.start(Trip, input, { id })
          ).pipe(Effect.catchTag("RunIdInUse", () => Effect.succeed("in use")))
        expect([yield* start("a", {}), yield* start("a", {})]).toEqual(["a", "a"])
        expect([yield* start("a", { seats: 2 }), yield* start("a", { ref: "mine" })]).toEqual(["in use", "in use"])
        expect([yield* start("b", { ref: "mine" }), yield* start("b", {})]).toEqual(["b", "in use"])
        const changed = Object.assign(yield* Trip.decodeInput({ on: day.toISOString() }), { seats: 5 })
        expect(Exit.isFailure(yield* Effect.exit(Durable.start(Trip, changed, { id: "a" })))).toBe(true)
      }).pipe(Effect.provide(Durable.client(Trip)), inJournal)
  )
})

// The refinement used to accept these values, but now rejects them.
describe("making a schema's refinement stricter", () => {
  const Booking = bookings[1]![1]
  const Day = z.string().refine(isOffered)

  // The run passes the value through a `forEach` and a child workflow.
  it.effect("a run can keep using a value that it stored before the schema became stricter", () => {
    const Child = Workflow.durable("Child", { timeout: Infinity })
      .state("Wait", Booking, ["Back"])
      .exit("Back", Booking)
      .start("Wait")
    const Parent = Workflow.durable("Parent", { timeout: Infinity })
      .state("Plan", Booking, ["Each"])
      .state("Each", Booking, ["Call"])
      .state("Call", Booking, ["Done"])
      .exit("Done", Booking)
      .start("Plan")
    const child = Child.implement({
      Wait: Child.wait("Wait", {}).after("1 hour", ({ payload, to }) => to.Back(payload))
    })
    const parent = Parent.implement({
      Plan: ({ payload, to }) => to.Each.after("1 hour", payload),
      Each: Parent.forEach(
        "Each",
        ({ payload }) => [payload],
        ({ item }) => item
      )
        .journal(Booking)
        .join(Join.all, ({ results, to }) => to.Call(results[0]!)),
      Call: Workflow.call(Child, ({ payload }) => payload, { Back: ({ result, to }) => to.Done(result) })
    })
    return Effect.gen(function* () {
      const id = yield* Durable.start(Parent, booking)
      yield* TestClock.adjust("1 minute")
      yield* withdraw
      yield* TestClock.adjust("3 hours")
      expect(yield* Durable.get(Parent, id)).toMatchObject({ status: "done", payload: booking })
    }).pipe(Effect.provide(Layer.provide(Durable.layer(parent), Durable.layer(child))), inJournal)
  })

  it.effect.each([
    ["the old version of the workflow", Day, "done"],
    ["the new version of the workflow", z.string(), "blocked"]
  ] as const)(
    "migrating a run checks its stored values against new refinements and skips those that already existed (origin of the refinement: %s)",
    ([, before, status]) => {
      const [old, now] = [z.object({ on: before }), z.object({ on: Day })]
      const Old = Workflow.durable("W", { timeout: Infinity }).state("A", old, ["B"]).exit("B", old).start("A")
      const New = Workflow.durable("W", { version: 2, timeout: Infinity })
        .state("A", now, ["B"])
        .exit("B", now)
        .start("A")
      const migrations = [Durable.migrate(Old, New, { input: ({ input }) => ({ ...input }) })]
      const layer = Durable.layer(New.implement({ A: ({ payload, to }) => to.B(payload) }), { migrations })
      return Effect.gen(function* () {
        const id = yield* Effect.provide(Durable.start(Old, { on: day.toISOString() }), Durable.client(Old))
        yield* withdraw
        const run = yield* Effect.provide(Effect.andThen(TestClock.adjust("1 minute"), Durable.get(New, id)), layer)
        expect(run.status).toBe(status)
      }).pipe(inJournal)
    }
  )

  it.live("a worker still handles a signal that was sent before the schema became too strict for its payload", () => {
    const W = Workflow.durable("W", { timeout: Infinity })
      .signal("Go", Day)
      .state("A", Day, ["B"])
      .exit("B", Day)
      .start("A")
    const layer = Durable.layer(W.implement({ A: W.wait("A", { Go: ({ signal, to }) => to.B(signal) }) }))
    const payload = otherDay.toISOString()
    return Effect.gen(function* () {
      offer(day, otherDay)
      const sending = Effect.tap(Durable.start(W, day.toISOString()), (id) =>
        Durable.signal(W, id, { signal: "Go", payload })
      )
      const id = yield* Effect.provide(sending, Durable.client(W))
      yield* withdraw
      expect(yield* Effect.provide(Durable.wait(W, id), layer)).toEqual({ _tag: "B", payload })
    }).pipe(inSqlite)
  })

  // The client's schema lacks the refinement, so the client can send the signal. The run keeps waiting.
  it.effect(
    "a worker keeps a signal in the run's `setAside` list if its payload fails the worker's stricter schema",
    () => {
      const hearing = (on: z.ZodType<string, string>) =>
        Workflow.durable("W", { timeout: Infinity })
          .signal("Go", on)
          .state("A", Schema.Void, ["B"])
          .exit("B")
          .start("A")
      const [Sender, W] = [hearing(z.string()), hearing(Day)]
      return Effect.gen(function* () {
        const id = yield* Durable.start(W, undefined)
        yield* Effect.provide(Durable.signal(Sender, id, { signal: "Go", payload: "2000" }), Durable.client(Sender))
        yield* TestClock.adjust("1 minute")
        expect(yield* Durable.get(W, id)).toMatchObject({ status: "waiting", setAside: [{ payload: "2000" }] })
      }).pipe(Effect.provide(Durable.layer(W.implement({ A: W.wait("A", { Go: ({ to }) => to.B() }) }))), inJournal)
    }
  )
})

it.effect("a `forEach` does not revalidate its whole input list each time an item fails a refinement", () => {
  let asked = 0
  const Line = Schema.Struct({
    id: Schema.Int,
    on: Schema.Date.check(Schema.makeFilter((on) => ++asked > 0 && isOffered(on)))
  })
  const Lines = Schema.Array(Line)
  const W = Workflow.durable("W", { timeout: Infinity })
    .state("Wait", Lines, ["Pay"])
    .state("Pay", Lines, ["Done"])
    .exit("Done")
    .start("Wait")
  const workflow = W.implement({
    Wait: ({ payload, to }) => Effect.as(withdraw, to.Pay(payload)),
    Pay: W.forEach(
      "Pay",
      ({ payload }) => payload,
      ({ item }) => Effect.succeed(item),
      { concurrency: 4 }
    )
      .journal(Line)
      .join(Join.all, ({ to }) => to.Done())
  })
  const lines = Array.from({ length: 100 }, (_, id) => ({ id, on: day }))
  return Effect.gen(function* () {
    expect(yield* W.run(lines, { id: "a" })).toMatchObject({ _tag: "Done" })
    expect(asked).toBeLessThan(50 * lines.length)
  }).pipe(Effect.provide(Durable.layer(workflow)), inJournal)
})
