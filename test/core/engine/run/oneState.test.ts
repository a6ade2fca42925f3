/** A workflow may have a single state without targets, which only handles signals. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { passing } from "../../../support/processes.ts"

const declareCounter = (isDurable: boolean) =>
  declare("Counter", isDurable)
    .store({ count: Schema.Int }, { count: 0 })
    .signal("Add", Schema.Int, { reply: Schema.Int, early: "keep" })
    .state("Counting", Schema.Void, [])
    .start("Counting")

const [InMemory, InJournal] = [declareCounter(false), declareCounter(true)]

const counter = (Counter: typeof InMemory) =>
  Counter.implement({
    Counting: Counter.wait("Counting", {
      *Add({ signal, stay, store }) {
        return stay(yield* store.update("count", (count) => count + signal))
      }
    })
  })

it.effect("in memory, a run with one state answers each signal and stays", () =>
  Effect.gen(function* () {
    const run = yield* Effect.provide(InMemory.fork(), inMemoryLayer(counter(InMemory)))
    expect([yield* run.signal("Add", 2), yield* run.signal("Add", 3)]).toEqual([2, 5])
    expect(yield* run.snapshot).toMatchObject({ state: "Counting", status: "waiting" })
  })
)

it.live("a durable run with one state answers each signal and stays", () =>
  passing(
    Effect.gen(function* () {
      yield* Durable.start(InJournal, undefined, { id: "c" })
      expect([yield* InJournal.signal("c", "Add", 2), yield* InJournal.signal("c", "Add", 3)]).toEqual([2, 5])
      expect(yield* Durable.get(InJournal, "c")).toMatchObject({ state: "Counting", store: { count: 5 } })
    }).pipe(Effect.provide(Layer.provide(Durable.layer(counter(InJournal)), MemoryJournal.layer)))
  )
)

it.effect("if the only state's handler returns, the error says that the state has no targets", () =>
  Effect.gen(function* () {
    // The cast bypasses the compiler, which rejects a handler without a transition.
    const job = InMemory.implement({ Counting: (() => {}) as never })
    const message = yield* Effect.catchDefect(Effect.provide(InMemory.run(), inMemoryLayer(job)), (defect) =>
      Effect.succeed(String(defect))
    )
    expect(message).toContain("State 'Counting' of workflow 'Counter' has no targets")
  })
)
