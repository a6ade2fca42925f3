/** `forEach` items and child workflows of a durable run, across restarts. */
import { assert, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { called, short } from "../../../support/keys.ts"
import { keepUp, passing } from "../../../support/processes.ts"

class Hotel extends Workflow.durable("Hotel", { timeout: Infinity })
  .failure(CompensationFailed)
  .state("Book", Schema.String, ["Confirm"])
  .state("Confirm", Schema.String, ["Booked"])
  .exit("Booked", Schema.String)
  .start("Book") {}

class Trip extends Workflow.durable("Trip", { timeout: Infinity })
  .failure(Schema.Union([Schema.String, CompensationFailed]))
  .state("Flights", Schema.Array(Schema.String), ["Hotel"])
  .state("Hotel", Schema.String, ["Pay"])
  .state("Pay", Schema.String, ["Done"])
  .exit("Done", Schema.String)
  .start("Flights") {}

it.effect("a rollback undoes the `forEach` items and child runs that were started by an earlier process", () =>
  Effect.gen(function* () {
    const log: Array<string> = []
    const say = (text: string) => Effect.sync(() => void log.push(text))
    const hotel = Hotel.implement({
      Book: Hotel.task("Book", ({ payload, to }) => Effect.as(say("book"), to.Confirm(payload))).undo(({ payload }) =>
        say(`unbook ${payload}`)
      ),
      Confirm: Hotel.wait("Confirm", {}).after("1 day", ({ payload, to }) => to.Booked(payload))
    })
    const trip = Trip.implement({
      Flights: Trip.forEach(
        "Flights",
        ({ payload }) => payload,
        ({ item }) => Effect.as(say(`fly ${item}`), item.length)
      )
        .journal(Schema.Number)
        .undo(({ item, result }) => say(`unfly ${item} ${result}`))
        .join(Join.all, ({ to }) => to.Hotel("Ritz")),
      Hotel: Workflow.call(Hotel, ({ payload }) => payload, { Booked: ({ result, to }) => to.Pay(result) }),
      Pay: Trip.wait("Pay", {}).after("1 day", ({ payload, to }) =>
        payload === "" ? Effect.succeed(to.Done(payload)) : Effect.fail("broke")
      )
    })
    const memory = new MemoryDatabase()
    const live = Layer.suspend(() =>
      Durable.layer(trip).pipe(
        Layer.provideMerge(Durable.layer(hotel)),
        Layer.provide(Layer.sync(Durable.Journal, () => make(memory)))
      )
    ).pipe(Layer.fresh)
    yield* Effect.gen(function* () {
      yield* Durable.start(Trip, ["a", "bb"], { id: "t" })
      yield* TestClock.adjust("1 hour")
      const { callee, status, waitsFor } = yield* Durable.get(Trip, "t")
      assert.deepStrictEqual([status, short(callee!), waitsFor], ["waiting", "t/1/1", []])
      assert.strictEqual((yield* Durable.get(Hotel, callee!)).state, "Confirm")
    }).pipe(Effect.provide(live))
    assert.deepStrictEqual(log, ["fly a", "fly bb", "book"])
    yield* Effect.gen(function* () {
      yield* TestClock.adjust("3 days")
      assert.include((yield* Durable.get(Trip, "t")).reason, "broke")
      yield* Effect.andThen(Durable.cancel(Trip, "t"), TestClock.adjust("1 minute"))
    }).pipe(Effect.provide(live))
    assert.deepStrictEqual(log.slice(3), ["unbook Ritz", "unfly bb 2", "unfly a 1"])
  })
)

class Rest extends Workflow.durable("Rest", { timeout: Infinity })
  .failure(CompensationFailed)
  .state("Sleep", Schema.String, ["Rested"])
  .exit("Rested", Schema.String)
  .start("Sleep") {}

it.effect("cancelling a parent cancels its child, even if the process crashed just after creating the child", () =>
  Effect.gen(function* () {
    const hotel = Hotel.implement({
      Book: ({ payload, to }) => to.Confirm(payload),
      Confirm: Hotel.wait("Confirm", {}).after("1 day", ({ payload, to }) => to.Booked(payload))
    })
    const rest = Rest.implement({
      Sleep: Workflow.call(Hotel, ({ payload }) => payload, { Booked: ({ result, to }) => to.Rested(result) })
    })
    const memory = new MemoryDatabase()
    const journal = make(memory)
    const outside = Layer.provide(
      Layer.merge(Durable.client(Rest), Durable.client(Hotel)),
      Layer.succeed(Durable.Journal, journal)
    )
    const cancel = Effect.provide(Durable.cancel(Rest, "r"), outside)
    yield* keepUp(
      memory,
      Layer.provideMerge(Durable.layer(rest), Durable.layer(hotel)),
      { written: () => {}, forget: () => Effect.runSync(cancel) },
      // Only the child's creation crashes the process, because the client creates the parent.
      ({ call, isWritten }) => call === "create" && isWritten
    )
    yield* Effect.gen(function* () {
      yield* Durable.start(Rest, "Ritz", { id: "r" })
      yield* Effect.sleep("1 minute")
      const [parent, child] = [yield* Durable.get(Rest, "r"), yield* called(Hotel, "r/0/1")]
      assert.deepStrictEqual([parent.status, child.status], ["cancelled", "cancelled"])
    }).pipe(Effect.provide(outside))
  }).pipe(passing)
)

it.effect(
  "when one `forEach` item fails, a completed item's compensation is called only once, even if that compensation also fails",
  () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const trip = Trip.implement({
        Flights: Trip.forEach(
          "Flights",
          ({ payload }) => payload,
          ({ item }) => (item === "" ? Effect.fail("sold out") : Effect.succeed(1)),
          { concurrency: 1 }
        )
          .journal(Schema.Number)
          .undo(
            ({ item, result }) => {
              if (result === undefined) return Effect.void
              log.push(`unfly ${item}`)
              return Effect.die("nobody answers")
            },
            { retry: { times: 0 } }
          )
          .join(Join.all, ({ to }) => to.Hotel("Ritz")),
        Hotel: ({ payload, to }) => to.Pay(payload),
        Pay: ({ payload, to }) => to.Done(payload)
      })
      const live = Layer.provide(
        Durable.layer(trip),
        Layer.sync(Durable.Journal, () => make())
      )
      const error = yield* Effect.gen(function* () {
        const id = yield* Durable.start(Trip, ["a", ""])
        yield* Effect.flip(Durable.wait(Trip, id, { unlessBlocked: true }))
        yield* Durable.cancel(Trip, id)
        return yield* Effect.flip(Durable.wait(Trip, id))
      }).pipe(Effect.provide(live))
      assert.instanceOf(error, CompensationFailed)
      assert.deepStrictEqual(log, ["unfly a"])
    })
)

class Search extends Workflow.durable("Search", { timeout: Infinity })
  .state("Ask", Schema.Array(Schema.String), ["Found"])
  .exit("Found", Schema.Array(Schema.Number))
  .start("Ask") {}

it.effect(
  "after a process restart, `forEach` items that were still running repeat only their interrupted attempt, and completed items do not run again",
  () =>
    Effect.gen(function* () {
      const log: Array<string> = []
      const memory = new MemoryDatabase()
      const live = (answers: ReadonlyArray<string>) => {
        const search = Search.implement({
          Ask: Search.forEach(
            "Ask",
            ({ payload }) => payload,
            ({ attempt, item }) => {
              log.push(`${item} ${attempt}`)
              if (attempt === 1) return Effect.fail("busy")
              return answers.includes(item) ? Effect.succeed(item.length) : Effect.never
            },
            { name: ({ item }) => item }
          )
            .journal(Schema.Number)
            .policy((item) =>
              item
                .retry({ times: 1 })
                .timeout("1 hour")
                .catch(() => 0)
            )
            .join(Join.all, ({ results, to }) => to.Found(results))
        })
        return Layer.fresh(
          Layer.provide(
            Durable.layer(search, { shutdownTimeout: 0 }),
            Layer.sync(Durable.Journal, () => make(memory))
          )
        )
      }
      yield* Effect.gen(function* () {
        yield* Durable.start(Search, ["a", "bb", "ccc"], { id: "s" })
        yield* TestClock.adjust("59 minutes")
      }).pipe(Effect.provide(live(["a"])))
      assert.deepStrictEqual(log.splice(0).toSorted(), ["a 1", "a 2", "bb 1", "bb 2", "ccc 1", "ccc 2"])
      const outcome = yield* Effect.gen(function* () {
        const run = yield* Effect.forkChild(Durable.wait(Search, "s"))
        yield* TestClock.adjust("2 hours")
        return yield* Fiber.join(run)
      }).pipe(Effect.provide(live(["bb"])))
      assert.deepStrictEqual(log.toSorted(), ["bb 2", "ccc 2"])
      assert.deepStrictEqual(outcome.payload, [1, 2, 0])
    })
)

it.effect("retrying a `forEach` state reuses the items that an earlier process has stored", () =>
  Effect.gen(function* () {
    const log: Array<string> = []
    const trip = (ends: ReadonlyArray<Effect.Effect<number, string>>) => {
      let begun = 0
      return Trip.implement({
        Flights: Trip.forEach(
          "Flights",
          ({ payload }) => payload,
          ({ item }) => {
            log.push(`fly ${item}`)
            return item === "a" ? Effect.succeed(1) : Effect.suspend(() => ends[begun++]!)
          },
          { concurrency: 1 }
        )
          .journal(Schema.Number)
          .join(Join.all, ({ to }) => to.Hotel("Ritz"))
          .retry({ times: 1 }),
        Hotel: ({ payload, to }) => to.Pay(payload),
        Pay: ({ payload, to }) => to.Done(payload)
      })
    }
    const memory = new MemoryDatabase()
    const process = (ends: ReadonlyArray<Effect.Effect<number, string>>) =>
      Layer.provide(
        Durable.layer(trip(ends), { shutdownTimeout: 0 }),
        Layer.sync(Durable.Journal, () => make(memory))
      )
    const begun = Effect.andThen(Durable.start(Trip, ["a", "b"], { id: "t" }), Effect.sleep("1 minute"))
    yield* Effect.provide(begun, process([Effect.never]))
    assert.deepStrictEqual(log.splice(0), ["fly a", "fly b"])
    yield* Effect.provide(Durable.wait(Trip, "t"), process([Effect.fail("sold out"), Effect.succeed(2)]))
    assert.deepStrictEqual(log, ["fly b", "fly b"])
  }).pipe(passing)
)
