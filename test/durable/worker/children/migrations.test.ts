/** A migration that moves a parent to an exit must not leave its child running. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { assertBlocked, Failure, minute, Office, options } from "../office.ts"

class Approval extends Workflow.durable("Approval", { timeout: Infinity })
  .state("Wait", Schema.Void, ["Approved"])
  .exit("Approved")
  .start("Wait") {}

class V1 extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Failure)
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

class V2 extends Workflow.durable("Order", { version: 2, timeout: Infinity })
  .failure(Failure)
  .state("Begin", Schema.Void, ["Done"])
  .exit("Done")
  .start("Begin") {}

const child = Durable.layer(
  Approval.implement({ Wait: Approval.wait("Wait", {}).after("10 minutes", ({ to }) => to.Approved()) }),
  options
)
const Ask = V1.task(
  "Ask",
  Workflow.call(Approval, () => undefined, { Approved: ({ to }) => to.Done() })
)
const first = (timeout: "5 minutes" | "1 hour") =>
  Layer.provideMerge(
    Durable.layer(V1.implement({ Ask: Ask.timeout(timeout).catch(() => Effect.die("late")) }), options),
    child
  )
const migrations = [Durable.migrate(V1, V2, { states: { Ask: ({ to }) => to.Done() } })]
const second = Layer.provideMerge(
  Durable.layer(V2.implement({ Begin: ({ to }) => to.Done() }), { ...options, migrations }),
  child
)

const start = Durable.start(V1, undefined, { id: "o" })
const after = (minutes: number) => Effect.andThen(Effect.replicateEffect(minute, minutes), Durable.get(V2, "o"))

// The migration moves the parent to an exit.
it.effect("a migration cannot end a parent run while its child is still running", () =>
  Effect.gen(function* () {
    const office = new Office()
    yield* office.process(first("1 hour"), start)
    assert.strictEqual((yield* office.process(second, after(2))).status, "waiting")
    assert.strictEqual((yield* office.process(second, after(12))).status, "done")
  })
)

// The migration moves the parent to an exit while the child is still running.
// The timeout belongs to the old version's state that called the child.
it.effect("a timeout blocks a parent run if a migration is waiting for the parent's child to finish", () =>
  Effect.gen(function* () {
    const office = new Office()
    yield* office.process(first("5 minutes"), start)
    assertBlocked(yield* office.process(second, after(12)), /child workflow '.*' of state 'Ask' has not ended/)
    assert.strictEqual((yield* office.process(second, Effect.andThen(Durable.retry(V2, "o"), after(1)))).status, "done")
  })
)
