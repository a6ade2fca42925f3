/** Which branches run again when a join with `within` continues in another process. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, play, playWith } from "../../../support/business.ts"

class Trip extends Workflow.durable("Trip", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Book", Schema.Void, ["Done"])
  .exit("Done", Schema.Int)
  .start("Book") {}

class Hotel extends Workflow.durable("Hotel", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Pay", Schema.String, ["Booked"])
  .exit("Booked", Schema.Void, { final: true })
  .start("Pay") {}

const hotelOf = (bank: Bank) =>
  Hotel.implement({ Pay: ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Booked()) })

/** Stops the first process after five seconds, and returns how many branches have succeeded in the end. */
const successesAfterRestart = <E>(workers: Layer.Layer<Trip, E, Durable.Journal>, downtime: Effect.Effect<void>) =>
  Effect.gen(function* () {
    const stop = yield* boot(workers)
    yield* Durable.start(Trip, undefined, { id: "t" })
    yield* Effect.andThen(Effect.delay(stop, "5 seconds"), downtime)
    yield* boot(workers)
    return (yield* Durable.wait(Trip, "t")).payload
  }).pipe(Effect.provide(Durable.client(Trip)))

it.live("a join with `within` counts its stored results before it repeats an interrupted branch", () =>
  play(function* ({ bank }) {
    bank.slow.set("far", 60_000)
    const trip = Trip.implement({
      Book: Trip.forEach(
        "Book",
        () => ["far", "near"],
        ({ item, run }) => bank.pay(item, run),
        { concurrency: 2 }
      )
        .journal(Schema.String)
        .undo(bank.refund)
        .join(
          Join.allSettled({ within: "1 hour", until: ({ successes }) => successes.length > 0 }),
          ({ results, to }) => Effect.delay(Effect.succeed(to.Done(results.successes.length)), "10 seconds")
        )
    })
    expect(yield* successesAfterRestart(Durable.layer(trip, abruptly), Effect.void)).toBe(1)
    expect(bank.calls.map(({ to }) => to)).toEqual(["far", "near", "refund"])
  })
)

it.live("a join that has missed its deadline calls no child for the slot that a punctual child has freed", () =>
  play(function* ({ bank }) {
    bank.slow.set("first", 10_000)
    const trip = Trip.implement({
      Book: Trip.forEach(
        "Book",
        () => ["first", "second"],
        Workflow.call(Hotel, ({ item }) => item),
        { concurrency: 1 }
      ).join(Join.allSettled({ within: "30 seconds" }), ({ results, to }) => to.Done(results.successes.length))
    })
    yield* boot(Durable.layer(hotelOf(bank)))
    const workers = Layer.provide(Durable.layer(trip, abruptly), Durable.client(Hotel))
    expect(yield* successesAfterRestart(workers, Effect.sleep("1 minute"))).toBe(1)
    yield* Effect.sleep("1 minute")
    expect(bank.calls.map(({ to }) => to)).toEqual(["first"])
  })
)

class Vote extends Workflow.durable("Vote", { timeout: Infinity })
  .signal("Yes", Schema.String)
  .state("Ask", Schema.Void, ["Counted"])
  .exit("Counted", Schema.Array(Schema.String))
  .start("Ask") {}

it.live("a join whose Stream is still being read counts no signal that came after its `within`", () =>
  playWith(Durable.client(Vote))(function* () {
    const voters = Stream.mapEffect(Stream.make("a", "b", "c"), (voter) => Effect.delay(Effect.succeed(voter), 2000))
    const Ask = Vote.forEach(
      "Ask",
      () => voters,
      Workflow.signal("Yes", ({ item, signal }) => item === signal),
      { name: ({ item }) => item }
    ).join(Join.allSettled({ within: "1 minute" }), ({ results, to }) =>
      to.Counted(results.successes.map(({ value }) => value))
    )
    const workers = Durable.layer(Vote.implement({ Ask }), abruptly)
    const stop = yield* boot(workers)
    yield* Durable.start(Vote, undefined, { id: "v" })
    yield* Effect.delay(stop, "3 seconds")
    yield* Effect.delay(Durable.signal(Vote, "v", { signal: "Yes", payload: "a" }), "100 seconds")
    yield* boot(workers)
    expect((yield* Durable.wait(Vote, "v")).payload).toEqual([])
  })
)
