/** A migration that moves a parent to an exit must not leave its child running. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { assertBlocked, Failure, minute, Office, options } from "../office.ts"

class Approval extends Workflow.define("Approval")
  .state("Wait", Schema.Void, ["Approved"])
  .exit("Approved")
  .start("Wait") {}

class V1 extends Workflow.define("Order")
  .failure(Failure)
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

class V2 extends Workflow.define("Order", { version: 2 })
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

it.effect("a parent that is migrated to an exit ends only after its running child has ended", () =>
  Effect.gen(function* () {
    const office = new Office()
    yield* office.process(first("1 hour"), start)
    assert.strictEqual((yield* office.process(second, after(2))).status, "waiting")
    assert.strictEqual((yield* office.process(second, after(12))).status, "done")
  })
)

it.effect(
  "a parent that a migration moves to an exit state is blocked if its child is still running when the calling state's timeout expires",
  () =>
    Effect.gen(function* () {
      const office = new Office()
      yield* office.process(first("5 minutes"), start)
      assertBlocked(yield* office.process(second, after(12)), /child workflow '.*' of state 'Ask' has not ended/)
      assert.strictEqual(
        (yield* office.process(second, Effect.andThen(Durable.retry(V2, "o"), after(1)))).status,
        "done"
      )
    })
)
