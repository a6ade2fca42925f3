/** An operator cancels a child, and terminates its parent before the child is undone. */
import { assert, describe, it } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Schema } from "effect"
import { CompensationFailed, RunCancelled, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { passing } from "../../../support/processes.ts"
import { Bank } from "../../Bank.ts"
import { serve } from "../../hosts.ts"

class Payout extends Workflow.define("Payout")
  .failure(CompensationFailed)
  .failure(RunCancelled)
  .state("Send", Schema.Void, ["Clear"])
  .state("Clear", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Send") {}

class Batch extends Workflow.define("Batch")
  .failure(CompensationFailed)
  .failure(RunCancelled)
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

const clients = Layer.merge(Durable.client(Batch), Durable.client(Payout))
type Clients = Layer.Success<typeof clients>

const minute = Effect.sleep("1 minute")

/** The child takes 10 seconds to stop, and as long for its refund. Its parent is terminated `seconds` after the cancellation. */
const terminatedAfter = (
  seconds: number,
  repair: (id: string, child: string, partner: { isRefusing: boolean }) => Effect.Effect<unknown, unknown, Clients>
) =>
  Effect.gen(function* () {
    const [bank, partner] = [new Bank(), { isRefusing: false }]
    const payout = Payout.implement({
      Send: Payout.task("Send", (context) => Effect.as(bank.pay("sum", context), context.to.Clear())).compensate({
        Clear: (context) =>
          partner.isRefusing ? Effect.fail("refused") : Effect.delay(bank.refund(context), "10 seconds")
      }),
      Clear: ({ to }) => Effect.ensuring(Effect.as(Effect.never, to.Paid()), Effect.sleep("10 seconds"))
    })
    const batch = Batch.implement({ Pay: Workflow.call(Payout, () => undefined, { Paid: ({ to }) => to.Done() }) })
    const journal = yield* serve("one process", Layer.provide(Durable.layer(batch), Durable.layer(payout)))
    const scenario = Effect.gen(function* () {
      const id = yield* Durable.start(Batch, undefined)
      const [child] = yield* Effect.delay(Durable.list(Payout), "1 minute")
      yield* Effect.forkChild(Durable.cancel(Payout, child!.id))
      yield* Effect.delay(Durable.cancel(Batch, id, { compensate: false }), seconds * 1000)
      yield* minute
      bank.check("sum")
      yield* repair(id, child!.id, partner)
      yield* minute
      return yield* Effect.exit(Durable.wait(Batch, id))
    })
    const exit = yield* Effect.provide(scenario, Layer.provide(clients, journal))
    assert.instanceOf(Exit.isFailure(exit) && Cause.squash(exit.cause), RunCancelled)
    bank.check()
  }).pipe(passing)

// An operator cancels the child, and then terminates the parent before the child has been rolled back.
describe("parents terminated during a child's rollback", () => {
  it.effect("retrying the parent finishes rolling back the child", () =>
    terminatedAfter(2, (id) => Durable.retry(Batch, id))
  )

  // The compensation first fails when an operator retries the parent.
  it.effect("calling `undoAgain` on the parent retries the child's failed compensation", () =>
    terminatedAfter(2, (id, _, partner) =>
      Effect.gen(function* () {
        partner.isRefusing = true
        yield* Durable.retry(Batch, id)
        yield* minute
        partner.isRefusing = false
        yield* Durable.undoAgain(Batch, id)
      })
    )
  )

  it.effect(
    "retrying the parent reports the child's cancellation if an operator has already finished the child's rollback",
    () =>
      terminatedAfter(12, (id, child) =>
        Effect.all([Durable.undoAgain(Payout, child), minute, Durable.retry(Batch, id)])
      )
  )
})
