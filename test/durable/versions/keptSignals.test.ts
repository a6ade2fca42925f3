/** A deploy that still declares a signal neither drops it nor claims to have dropped it. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { playInMemory, workFor } from "../scenario.ts"

class Before extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Paid")
  .state("Pack", Schema.Void, ["Await"])
  .state("Await", Schema.Void, ["Sent"])
  .exit("Sent")
  .start("Pack") {}

const before = Durable.layer(
  Before.implement({
    Pack: Before.wait("Pack", {}).after("10 minutes", ({ to }) => to.Await()),
    Await: Before.wait("Await", { Paid: ({ to }) => to.Sent() })
  })
)

const start = Durable.start(Before, undefined, { id: "o" })

class Dropping extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Paid", Schema.Void, { early: "drop" })
  .state("Pack", Schema.Void, ["Await"])
  .state("Await", Schema.Void, ["Sent"])
  .exit("Sent")
  .start("Pack") {}

it.live('an early signal that was accepted is still handled after a deploy declares it with `early: "drop"`', () =>
  playInMemory(Durable.client(Dropping), function* () {
    const after = Dropping.implement({
      Pack: Dropping.wait("Pack", {}).after("10 minutes", ({ to }) => to.Await()),
      Await: Dropping.wait("Await", { Paid: ({ to }) => to.Sent() })
    })
    yield* workFor("1 minute", before, Effect.andThen(start, Before.signal("o", "Paid")))
    yield* workFor("1 hour", Durable.layer(after))
    expect(yield* Durable.get(Dropping, "o")).toMatchObject({ status: "done" })
  })
)

class Moved extends Workflow.durable("Order", { version: 2, timeout: Infinity })
  .signal("Paid")
  .state("Pack", Schema.Void, ["Await"])
  .state("Await", Schema.Void, ["Sent"])
  .exit("Sent")
  .start("Pack") {}

it.live("a migration that moves a waiting run to another state logs no warning if it drops no signal", () =>
  playInMemory(Durable.client(Moved), function* (warnings) {
    const after = Moved.implement({
      Pack: Moved.wait("Pack", {}).after("1 day", ({ to }) => to.Await()),
      Await: Moved.wait("Await", { Paid: ({ to }) => to.Sent() })
    })
    const migration = Durable.migrate(Before, Moved, { states: { Pack: ({ to }) => to.Await() } })
    yield* workFor("1 minute", before, start)
    yield* workFor("1 hour", Durable.layer(after, { migrations: [migration] }))
    expect(yield* Durable.get(Moved, "o")).toMatchObject({ status: "waiting", state: "Await" })
    expect(warnings).toEqual([])
  })
)
