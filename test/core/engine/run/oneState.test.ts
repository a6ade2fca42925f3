/** A workflow may have a single state without targets, which only handles signals. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { passing } from "../../../support/processes.ts"

class Counter extends Workflow.define("Counter")
  .store({ count: Schema.Int }, { count: 0 })
  .signal("Add", Schema.Int, { reply: Schema.Int, early: "keep" })
  .state("Counting", Schema.Void, [])
  .start("Counting") {}

const counter = Counter.implement({
  Counting: Counter.wait("Counting", {
    *Add({ signal, stay, store }) {
      return stay(yield* store.update("count", (count) => count + signal))
    }
  })
})

it.effect("in memory, a run with one state answers each signal and stays", () =>
  Effect.gen(function* () {
    const run = yield* counter.fork()
    expect([yield* run.signal("Add", 2), yield* run.signal("Add", 3)]).toEqual([2, 5])
    expect(yield* run.snapshot).toMatchObject({ state: "Counting", status: "waiting" })
  })
)

it.live("a durable run with one state answers each signal and stays", () =>
  passing(
    Effect.gen(function* () {
      yield* Durable.start(Counter, undefined, { id: "c" })
      expect([yield* Counter.signal("c", "Add", 2), yield* Counter.signal("c", "Add", 3)]).toEqual([2, 5])
      expect(yield* Durable.get(Counter, "c")).toMatchObject({ state: "Counting", store: { count: 5 } })
    }).pipe(Effect.provide(Layer.provide(Durable.layer(counter), MemoryJournal.layer)))
  )
)

it.effect("if the only state's handler returns, the error says that the state has no targets", () =>
  Effect.gen(function* () {
    // The cast bypasses the compiler, which rejects a handler without a transition.
    const job = Counter.implement({ Counting: (() => {}) as never })
    const message = yield* Effect.catchDefect(job.run(), (defect) => Effect.succeed(String(defect)))
    expect(message).toContain("State 'Counting' of workflow 'Counter' has no targets")
  })
)
