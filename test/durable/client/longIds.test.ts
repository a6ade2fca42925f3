/** The limit on the length of ids must not stop a run that is already stored, or a child whose id Sluice has built. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { newRun } from "../journal/journal.ts"

class Child extends Workflow.durable("Child", { timeout: Infinity })
  .state("Work", Schema.Void, ["Done"])
  .exit("Done")
  .start("Work") {}

class Parent extends Workflow.durable("Parent", { timeout: Infinity })
  .signal("Go")
  .state("Wait", Schema.String, ["Call"])
  .state("Call", Schema.Void, ["Done"])
  .exit("Done")
  .start("Wait") {}

const child = Child.implement({ Work: ({ to }) => to.Done() })

const parent = Parent.implement({
  Wait: Parent.wait("Wait", { Go: ({ to }) => to.Call() }),
  Call: Workflow.call(Child, () => undefined, { Done: ({ to }) => to.Done() })
})

it.live("a run that an earlier release has stored with a longer id can be repeated, signalled and finished", () => {
  const journal = make(new MemoryDatabase())
  const id = "x".repeat(5000)
  const workers = Durable.layer(parent).pipe(
    Layer.provide(Durable.layer(child)),
    Layer.provide(Layer.succeed(Durable.Journal, journal))
  )
  const stored = newRun(id, {
    workflow: "Parent",
    place: "Wait",
    input: '"ada"',
    payload: '"ada"',
    tags: {},
    deadline: undefined
  })
  const finish = Effect.gen(function* () {
    expect(yield* Durable.start(Parent, "ada", { id })).toBe(id)
    yield* Parent.signal(id, "Go")
    expect(yield* Durable.wait(Parent, id)).toMatchObject({ _tag: "Done" })
  })
  return Effect.andThen(journal.create(stored), Effect.provide(finish, workers))
})
