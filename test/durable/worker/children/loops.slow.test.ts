/**
 * A loop calls a child in each iteration. A retry repeats the loop with a different payload, so the engine cannot tell
 * which iterations are repeats.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { until } from "../../postgres.ts"

const Round = Schema.Struct({ month: Schema.Number, hold: Schema.Number })

class Bill extends Workflow.define("Bill")
  .state("Decide", Round, ["Charge", "Done"])
  .state("Charge", Round, ["Done"])
  .exit("Done")
  .start("Decide") {}

class Plan extends Workflow.define("Plan")
  .state("Reserve", Schema.Void, ["Month"])
  .state("Month", Round, ["Month", "Close"])
  .state("Close", Schema.Void, ["Done"])
  .exit("Done")
  .failure(CompensationFailed)
  .start("Reserve") {}

// An operator retries the parent, which then passes the child a different input. The child is blocked instead of
// repeating the side effect under a new idempotency key.
it.live.each([0, 1, 2])(
  "retrying a parent that calls a child in a loop does not duplicate the child's side effect (iteration: %i)",
  (paidMonth) => {
    const keys: Array<string> = []
    let holds = 0
    const bill = Bill.implement({
      Decide: ({ payload, to }) => (payload.month === paidMonth ? to.Charge(payload) : to.Done()),
      Charge: ({ run, to }) => {
        keys.push(run.idempotencyKey)
        return to.Done()
      }
    })
    const plan = Plan.implement({
      Reserve: Plan.task("Reserve", ({ to }) => to.Month({ month: 0, hold: ++holds })).compensate({
        Month: () => Effect.void
      }),
      Month: Workflow.call(Bill, ({ payload }) => payload, {
        Done: ({ payload, to }) => (payload.month < 2 ? to.Month({ ...payload, month: payload.month + 1 }) : to.Close())
      }),
      Close: ({ to }) => (holds === 1 ? Effect.die("down") : Effect.succeed(to.Done()))
    })
    return Effect.gen(function* () {
      const id = yield* Durable.start(Plan, undefined)
      yield* Effect.exit(Durable.wait(Plan, id))
      yield* Durable.retry(Plan, id)
      yield* until(Durable.list(Bill, { status: "blocked" }), (runs) => runs.length > 0 || keys.length > 1)
      expect(keys).toHaveLength(1)
    }).pipe(
      Effect.provide(
        Durable.layer(plan).pipe(Layer.provideMerge(Durable.layer(bill)), Layer.provide(MemoryJournal.layer))
      )
    )
  }
)
