/** An application behaves the same with every journal as it does in memory. Only its builder and its Layers change. */
import { assert, describe, layer } from "@effect/vitest"
import { Effect, Fiber, Layer, Schedule, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { declare, inMemoryLayer } from "../../support/bothWays.ts"
import { Deeds } from "../../support/processes.ts"
import { memoryJournal, type Open, sqliteJournal } from "../kinds.ts"
import { postgresJournal, serverOfTests } from "../postgres.ts"

const Failure = Schema.Union([Schema.String, CompensationFailed])

const ways = [
  "Act",
  "Later",
  "Wait",
  "GiveUp",
  "Pause",
  "Ask",
  "Retry",
  "Catch",
  "TimeOut",
  "Split",
  "Race",
  "Each",
  "Call",
  "CallFull"
] as const

const ends = ["ok", "off"] as const

/** Selects which state a run passes through, and how the run ends. */
const Input = Schema.Struct({ way: Schema.Literals(ways), end: Schema.Literals(ends) })

const deeds = new Deeds()
const record = (what: string) => Effect.sync(() => deeds.add(what))
const undo = ({ result }: { readonly result: { readonly payload: string } | undefined }) =>
  result && record(`undo ${result.payload}`)

const applicationOf = (isDurable: boolean) => {
  class Hotel extends declare("Hotel", isDurable)
    .failure(Failure)
    .state("Book", Schema.String, ["Confirm"])
    .state("Confirm", Schema.String, ["Booked", "Full"])
    .exit("Booked", Schema.String)
    .exit("Full", Schema.String, { rollback: true })
    .start("Book") {}

  class Trip extends declare("Trip", isDurable)
    .failure(Failure)
    .store({ steps: Schema.Number }, { steps: 0 })
    .signal("Go", Schema.String)
    .state("Plan", Input, ways)
    .state("Act", Schema.String, ["Pay"])
    .state("Later", Schema.String, ["Pay"])
    .state("Wait", Schema.String, ["Pay"])
    .state("GiveUp", Schema.String, ["Pay"])
    .state("Pause", Schema.String, ["Pay"])
    .state("Ask", Schema.String, ["Pay"])
    .state("Retry", Schema.String, ["Pay"])
    .state("Catch", Schema.String, ["Pay"])
    .state("TimeOut", Schema.String, ["Pay"])
    .state("Split", Schema.String, ["Pay"])
    .state("Race", Schema.String, ["Pay"])
    .state("Each", Schema.String, ["Pay"])
    .state("Call", Schema.String, ["Pay"])
    .state("CallFull", Schema.String, ["Pay"])

    .state("Pay", Schema.String, ["Done", "Off"])
    .exit("Done", Schema.Struct({ receipt: Schema.String, steps: Schema.Number }))
    .exit("Off", Schema.String, { rollback: true })
    .start("Plan") {}

  const hotel = {
    Book: Hotel.task("Book", ({ payload, to }) => Effect.as(record("book"), to.Confirm(payload))).undo(() =>
      record("unbook")
    ),
    Confirm: Hotel.task("Confirm", ({ payload, to }) =>
      payload === "full" ? to.Full(payload) : to.Booked.after("10 millis", payload)
    )
  }

  const busy = Effect.andThen(record("try"), Effect.fail("busy"))

  const trip = {
    Plan: Trip.task("Plan", ({ payload: { end, way }, store, to }) =>
      Effect.as(
        Effect.andThen(
          record("plan"),
          store.update("steps", (steps) => steps + 1)
        ),
        to[way](end)
      )
    ).undo(() => record("undo plan")),
    Act: Trip.task("Act", ({ payload, to }) => Effect.as(record("act"), to.Pay(payload))).undo(undo),
    Later: Trip.task("Later", ({ payload, to }) => to.Pay.after("20 millis", payload)).undo(undo),
    Wait: Trip.wait("Wait", { Go: ({ signal, to }) => Effect.as(record(signal), to.Pay(signal)) }).undo(undo),
    GiveUp: Trip.wait("GiveUp", { Go: ({ signal, to }) => to.Pay(signal) })
      .after("20 millis", ({ to }) => Effect.as(record("late"), to.Pay("late")))
      .undo(undo),
    Pause: Trip.wait("Pause", {}).after("20 millis", ({ payload, to }) => to.Pay(payload)),
    Ask: Trip.poll(
      "Ask",
      ({ payload, pending, to }) =>
        Effect.map(record("ask"), () => (deeds.count("ask") === 3 ? to.Pay(payload) : pending)),
      { schedule: Schedule.spaced("5 millis") }
    )
      .undo(undo)
      .catch(Effect.die),
    Retry: Trip.task("Retry", ({ attempt, payload, to }) => (attempt < 3 ? busy : to.Pay(payload)))
      .retry({ times: 3, schedule: Schedule.spaced("5 millis") })
      .undo(undo),
    Catch: Trip.task("Catch", () => busy)
      .retry({ times: 1, delay: 0 })
      .undo(undo)
      .catch(({ attempt, error, to }) => Effect.as(record("caught"), to.Pay(`${error} after ${attempt}`))),
    TimeOut: Trip.wait("TimeOut", { Go: ({ signal, to }) => to.Pay(signal) })
      .timeout("20 millis")
      .catch(({ error, to }) => Effect.as(record("caught"), to.Pay(error._tag))),
    Split: Trip.split("Split", {
      map: () => Effect.delay(Effect.succeed(2), "5 millis"),
      car: () => Effect.as(record("car"), 1)
    })
      .journal({ car: Schema.Number })
      .undo({ car: () => record("return the car") })
      .join(Join.all, ({ results: { car, map }, to }) => to.Pay(`${car + map}`)),
    Race: Trip.split("Race", { train: () => Effect.succeed("train"), bus: () => Effect.never })
      .join(Join.any, ({ results, to }) => to.Pay(results.value))
      .catch(Effect.die),
    Each: Trip.forEach(
      "Each",
      ({ payload }) => [...payload],
      ({ item }) => Effect.as(record(item), item)
    )
      .journal(Schema.String)
      .join(Join.all, ({ results, to }) => to.Pay(results.join("-"))),
    Call: Trip.task(
      "Call",
      Workflow.call(Hotel, ({ payload }) => payload, {
        Booked: ({ result, to }) => to.Pay(result),
        Full: ({ to }) => to.Pay("full")
      })
    ),
    CallFull: Trip.task(
      "CallFull",
      Workflow.call(Hotel, () => "full", {
        Booked: ({ result, to }) => to.Pay(result),
        Full: ({ to }) => to.Pay("full")
      })
    ),
    Pay: Trip.task("Pay", ({ input, payload, store, to }) =>
      Effect.gen(function* () {
        yield* record(`pay ${payload}`)

        return input.end === "off" ? to.Off(payload) : to.Done({ receipt: payload, steps: yield* store.get("steps") })
      })
    )
  }

  return { Trip, hotel: Hotel.implement(hotel), trip: Trip.implement(trip) }
}

const [local, stored] = [applicationOf(false), applicationOf(true)]

/** Executes a run, and returns its outcome and its side effects. */
const travel = ({ Trip }: typeof local, input: typeof Input.Type) =>
  Effect.gen(function* () {
    const id = `${input.way} ${input.end}`
    const run = yield* Effect.forkChild(Effect.result(Trip.run(input, { id })))
    if (input.way === "Wait") yield* Effect.retry(Trip.signal(id, "Go", "go"), Schedule.spaced("5 millis"))
    return { outcome: yield* Fiber.join(run), did: deeds.takeAll() }
  })

const inMemory = Layer.provideMerge(inMemoryLayer(local.trip), inMemoryLayer(local.hotel))
const durable = Layer.provideMerge(Durable.layer(stored.trip), Durable.layer(stored.hotel))

/** A worker process. */
const working = (open: Open) => Layer.fresh(Layer.provide(durable, Layer.effect(Durable.Journal, open)))

/** A client process, plus two worker processes that execute its runs. */
const looking = (open: Open) =>
  Layer.mergeAll(
    Layer.provide(Durable.client(stored.Trip), Layer.effect(Durable.Journal, open)),
    Layer.effectDiscard(Effect.all([Layer.build(working(open)), Layer.build(working(open))]))
  )

const server = serverOfTests()
const postgres = postgresJournal(() => server().url)

describe.each([
  ["memory", Effect.map(memoryJournal, working)],
  ["SQLite", Effect.map(sqliteJournal, working)],
  ["PostgreSQL", Effect.map(postgres, working)],
  ["PostgreSQL and other processes", Effect.map(postgres, looking)]
])("a durable workflow (journal: %s)", (_, live) => {
  layer(Layer.unwrap(live), { excludeTestServices: true })((it) => {
    const inputs = ways.flatMap((way) => ends.map((end) => ({ way, end })))
    it.effect.each(inputs)(
      "a durable run has the same result and side effects as an in-memory run (state and ending: $way, $end)",
      (input) =>
        Effect.gen(function* () {
          assert.deepStrictEqual(yield* travel(stored, input), yield* Effect.provide(travel(local, input), inMemory))
        })
    )
  })
})
