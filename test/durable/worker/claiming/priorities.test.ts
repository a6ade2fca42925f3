/** Priorities of durable runs. */
import { assert, it } from "@effect/vitest"
import { Clock, type Duration, Effect, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"

class Print extends Workflow.durable("Print", { timeout: Infinity })
  .state("Print", Schema.String, ["Printed"])
  .exit("Printed", Schema.Void)
  .start("Print") {}

class Letter extends Workflow.durable("Letter", { timeout: Infinity })
  .state("Write", Schema.String, ["Sent"])
  .exit("Sent", Schema.Void)
  .start("Write") {}

const printed: Array<string> = []

/** A worker with a single slot, so that the order of the runs is visible. */
const printing = Durable.layer(
  Print.implement({
    Print: ({ payload, to }) => {
      printed.push(payload)
      return Effect.delay(Effect.succeed(to.Printed()), "1 second")
    }
  }),
  { concurrency: 1 }
)

const writing = Durable.layer(
  Letter.implement({
    Write: Workflow.call(Print, ({ payload }) => payload, { Printed: ({ to }) => to.Sent() })
  })
)

it.effect("due runs start in order of priority, and a child inherits its parent's priority", () =>
  Effect.gen(function* () {
    printed.length = 0
    yield* Durable.start(Print, "at once", { priority: 5 })
    yield* TestClock.adjust(1)
    yield* Durable.start(Print, "any time", { priority: 5 })
    yield* Durable.start(Print, "usual")
    yield* Durable.start(Letter, "urgent letter", { priority: 1 })
    yield* Durable.start(Letter, "letter", { priority: 4 })
    yield* Durable.start(Print, "urgent", { priority: 1 })
    yield* TestClock.adjust("1 minute")
    assert.deepStrictEqual(printed, ["at once", "urgent letter", "urgent", "usual", "letter", "any time"])
  }).pipe(
    Effect.provide(
      writing.pipe(
        Layer.provideMerge(printing),
        Layer.provide(Layer.sync(Durable.Journal, () => make(new MemoryDatabase())))
      )
    )
  )
)

it.effect("`Durable.start` rejects a priority outside 1 to 5, and an id that contains half of a surrogate pair", () =>
  Effect.gen(function* () {
    const priority = yield* Effect.exit(Durable.start(Print, "x", { priority: 6 as 5 }))
    assert.match(String(priority), /`priority` must be 1, 2, 3, 4 or 5, not 6/)
    const id = yield* Effect.exit(Durable.start(Print, "x", { id: "\ud83d" }))
    assert.match(String(id), /`id` has half of an emoji/)
    assert.deepStrictEqual(yield* Durable.list(Print), [])
  }).pipe(
    Effect.provide(
      Layer.provide(
        printing,
        Layer.sync(Durable.Journal, () => make(new MemoryDatabase()))
      )
    )
  )
)

it.effect("a worker with no free slot does not keep polling the journal for more runs", () =>
  Effect.gen(function* () {
    const clock = yield* Clock.Clock
    const journal = make(new MemoryDatabase())
    let looks = 0
    const look = <A, E>(effect: Effect.Effect<A, E>) =>
      Effect.suspend(() => {
        looks++
        return effect
      })
    const counting = { ...clock, sleep: (duration: Duration.Duration) => look(clock.sleep(duration)) }
    const counted: Durable.Journal = { ...journal, take: (...given) => look(journal.take(...given)) }
    const live = Layer.provideMerge(printing, Layer.succeed(Durable.Journal, counted))
    yield* Effect.gen(function* () {
      for (const text of ["one", "two", "three"]) yield* Durable.start(Print, text)
      yield* TestClock.adjust("10 seconds")
    }).pipe(Effect.provide(live), Effect.provideService(Clock.Clock, counting))
    // Each of the three runs takes one second.
    assert.isAtMost(looks, 20)
  })
)
