/** A child is rolled back together with its parent, even after a crash or a race with its own completion. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { called } from "../../../support/keys.ts"
import { Deeds, keepUp, passing } from "../../../support/processes.ts"

class Hotel extends Workflow.durable("Hotel", { timeout: Infinity })
  .failure(CompensationFailed)
  .signal("Paid", Schema.Void)
  .state("Book", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Booked"])
  .exit("Booked", Schema.Void)
  .start("Book") {}

class Trip extends Workflow.durable("Trip", { timeout: Infinity })
  .failure(CompensationFailed)
  .state("Stay", Schema.Void, ["Off"])
  .exit("Off", Schema.Void, { rollback: true })
  .start("Stay") {}

/** Runs a trip and its child, a hotel booking that takes an hour to undo. */
const live = (deeds: Deeds, payMillis = 0) =>
  Layer.provideMerge(
    Durable.layer(
      Trip.implement({
        Stay: Workflow.call(Hotel, () => undefined, { Booked: ({ to }) => to.Off() })
      })
    ),
    Durable.layer(
      Hotel.implement({
        Book: Hotel.task("Book", ({ to }) => to.Pay()).undo(() =>
          Effect.delay(
            Effect.sync(() => deeds.add("unbook")),
            "1 hour"
          )
        ),
        Pay: Hotel.wait("Pay", { Paid: ({ to }) => Effect.as(Effect.sleep(payMillis), to.Booked()) })
      })
    )
  )

const clients = Layer.merge(Durable.client(Hotel), Durable.client(Trip))

/** The child of the run `t`. */
const hotel = called(Hotel, "t/0/1")

// The child has already completed when its parent is rolled back.
it.effect("a child's compensation takes effect exactly once if the process crashes during the rollback", () => {
  const memory = new MemoryDatabase()
  const deeds = new Deeds()
  return Effect.gen(function* () {
    const die = yield* keepUp(memory, live(deeds), deeds)
    yield* Durable.start(Trip, undefined, { id: "t" })
    yield* Effect.sleep("1 minute")
    yield* Durable.signal(Hotel, (yield* hotel).id, { signal: "Paid", payload: undefined })
    yield* Effect.sleep("1 minute")
    assert.strictEqual((yield* hotel).status, "undoing")
    die()
    yield* Effect.sleep("2 hours")
    assert.strictEqual((yield* hotel).status, "undone")
    assert.strictEqual((yield* Durable.get(Trip, "t")).status, "undone")
    assert.deepStrictEqual(deeds.takeAll(), ["unbook"])
  }).pipe(Effect.provide(Layer.provide(clients, Layer.succeed(Durable.Journal, make(memory)))), passing)
})

it.effect(
  "cancelling a parent runs its child's compensation even if the child completes before the cancellation reaches it",
  () => {
    const deeds = new Deeds()
    const journal = make()
    const { send } = journal
    return Effect.gen(function* () {
      yield* Durable.start(Trip, undefined, { id: "t" })
      yield* Effect.sleep("1 minute")
      yield* Durable.signal(Hotel, (yield* hotel).id, { signal: "Paid", payload: undefined })
      yield* Effect.sleep("1 second")
      yield* Durable.cancel(Trip, "t")
      yield* Effect.sleep("2 hours")
      assert.strictEqual((yield* Durable.get(Trip, "t")).status, "cancelled")
      assert.strictEqual((yield* hotel).status, "undone")
      assert.deepStrictEqual(deeds.takeAll(), ["unbook"])
    }).pipe(
      Effect.provide(Layer.provideMerge(live(deeds, 30_000), clients)),
      Effect.provideService(Durable.Journal, {
        ...journal,
        // The cancellation takes a minute to reach the child.
        send: (run, message) =>
          Effect.delay(send(run, message), run.workflow === "Hotel" && message.kind === "cancel" ? "1 minute" : 0)
      }),
      passing
    )
  }
)
