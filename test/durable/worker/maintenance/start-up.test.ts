/** What a process reads at start-up. No query whose cost grows with the journal may delay its first run. */
import { expect, it } from "@effect/vitest"
import { Duration, Effect, Latch, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { newRun } from "../../journal/journal.ts"
import { sqliteJournal } from "../../kinds.ts"

class Before extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Approval", Schema.Void)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Void)
  .start("Pay") {}

class Order extends Workflow.durable("Order", { version: 2, timeout: Infinity })
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Void)
  .start("Pay") {}

const order = Order.implement({ Pay: ({ to }) => to.Paid() })
const migrations = [Durable.migrate(Before, Order, {})]

const on = (journal: Durable.Journal) => Layer.succeed(Durable.Journal, journal)

// The signals were sent before the worker started.
it.live("a new worker does not read old signals that belong to other workflows", () =>
  Effect.gen(function* () {
    const journal = yield* yield* sqliteJournal
    yield* journal.create(newRun("other", { workflow: "Other" }))
    const signal = { kind: "signal", name: "Go", payload: "1", at: 3000 } as const
    yield* Effect.replicateEffect(journal.send({ workflow: "Other", id: "other" }, signal), 3)
    const [isWorking, hasRead] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
    const readSince: Array<number> = []
    let notify = () => {}
    const watched: Durable.Journal = {
      ...journal,
      own: (changed, lost) => {
        notify = changed
        return journal.own(changed, lost)
      },
      messagesSince: (n) => {
        readSince.push(n)
        return Effect.andThen(hasRead.open, journal.messagesSince(n))
      }
    }
    const waiting = Order.implement({
      Pay: ({ to }) => Effect.as(Effect.andThen(isWorking.open, hasRead.await), to.Paid())
    })
    yield* Effect.gen(function* () {
      const id = yield* Durable.start(Order, undefined)
      yield* isWorking.await
      notify()
      yield* Durable.wait(Order, id)
    }).pipe(Effect.provide(Layer.provide(Durable.layer(waiting), on(watched))))
    expect(new Set(readSince)).toEqual(new Set([3]))
  })
)

it.effect("a worker executes due runs while still searching for runs to migrate", () =>
  Effect.gen(function* () {
    const journal = make()
    const id = yield* Effect.provide(
      Durable.start(Before, undefined),
      Layer.provide(Durable.client(Before), on(journal))
    )
    const isSearching = Latch.makeUnsafe()
    const slow: Durable.Journal = { ...journal, wakeWaiting: () => Effect.andThen(isSearching.open, Effect.never) }
    const ended = Effect.andThen(isSearching.await, Durable.wait(Order, id))
    const live = Layer.provide(Durable.layer(order, { migrations }), on(slow))
    expect(yield* Effect.provide(ended, live)).toMatchObject({ _tag: "Paid" })
  })
)

it.effect("once a migration has been deployed for a day, new workers no longer search for runs to migrate", () =>
  Effect.gen(function* () {
    const memory = new MemoryDatabase()
    /** Runs a process for some hours, and returns how often it scanned the waiting runs. */
    const searchesOf = <A, E>(layer: Layer.Layer<A, E, Durable.Journal>, hours: number) => {
      const journal = make(memory)
      let searches = 0
      const counting: Durable.Journal = {
        ...journal,
        wakeWaiting: (...given) => {
          searches++
          return journal.wakeWaiting(...given)
        }
      }
      const running = Effect.map(TestClock.adjust(Duration.hours(hours)), () => searches)
      return Effect.provide(running, Layer.provide(layer, on(counting)))
    }
    const starts = Effect.forEach([1, 24, 1, 1, 1], (hours) => searchesOf(Durable.layer(order, { migrations }), hours))
    expect(yield* starts).toEqual([1, 1, 1, 0, 0])
    // The older version is deployed again, and may park more runs.
    expect(yield* searchesOf(Durable.layer(Before.implement({ Pay: ({ to }) => to.Paid() })), 1)).toBe(0)
    expect(yield* starts).toEqual([1, 1, 1, 0, 0])
  })
)
