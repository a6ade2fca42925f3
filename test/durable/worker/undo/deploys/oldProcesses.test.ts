/**
 * During a rolling deploy, old code may execute a `forEach` without `.journal` after a new process has recorded that
 * the state has a compensation.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Failure, minute, Office, options } from "../../office.ts"

class Payout extends Workflow.durable("Payout", { timeout: Infinity })
  .failure(Failure)
  .signal("Go")
  .state("Pay", Schema.Array(Schema.String), ["Wait"])
  .state("Wait", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

/** A process that started before the deploy does not record its compensations in the journal again. */
const startedEarlier = Layer.effect(
  Durable.Journal,
  Durable.Journal.useSync((journal): Durable.Journal => ({ ...journal, note: (name) => journal.note(name) }))
)

// During a rolling deploy, a worker with the old code may still execute the items.
it.effect.each([
  ["old", ["a", "b"], "failed"],
  ["old", ["a", "refused"], "failed"],
  ["new", [], "cancelled"],
  ["new", ["a", "b"], "cancelled"],
  ["new", ["a", "refused"], "cancelled"]
] as const)(
  "a rollback fails if `forEach` items were processed by old code that had no compensation (setup and result: %s code with items %j ends as %s)",
  ([code, items, status]) =>
    Effect.gen(function* () {
      const office = new Office()
      const layerOf = (hasRefund: boolean) => {
        const each = Payout.forEach(
          "Pay",
          ({ payload }) => payload,
          (c) => (c.item === "refused" ? Effect.fail("down") : office.pay(c.item, c)),
          { concurrency: 1 }
        )
        const Pay = hasRefund
          ? each
              .journal(Schema.String)
              .undo(office.bank.refund)
              .join(Join.all, ({ to }) => to.Wait())
              .catch(({ to }) => to.Wait())
          : each.join(Join.all, ({ to }) => to.Wait()).catch(({ to }) => to.Wait())
        return Durable.layer(
          Payout.implement({ Pay, Wait: Payout.wait("Wait", { Go: ({ to }) => to.Done() }) }),
          options
        )
      }
      yield* office.process(layerOf(false), Effect.void)
      yield* office.process(layerOf(true), Effect.void)
      const paying = Layer.provide(layerOf(code === "new"), startedEarlier)
      yield* office.process(paying, Durable.start(Payout, items, { id: "o" }))
      const cancelling = Effect.all([Durable.cancel(Payout, "o"), minute, Durable.get(Payout, "o")])
      expect((yield* office.process(layerOf(true), cancelling))[2].status).toBe(status)
    })
)
