/** A shutdown interrupts the compensations that a state has to run before it makes its transition. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { beside, upUntilStop } from "../beside.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(CompensationFailed)
  .signal("Leave", Schema.Void)
  .state("Pay", Schema.Void, ["Unpaid"])
  .exit("Unpaid")
  .start("Pay") {}

type Keyed = { readonly run: { readonly idempotencyKey: string } }

const handlers = (charges: Set<string>) => {
  const charge = ({ run }: Keyed) => Effect.sync(() => void charges.add(run.idempotencyKey))
  const refund = ({ run }: { readonly run: { readonly workKey: string } }) =>
    Effect.delay(
      Effect.sync(() => void charges.delete(run.workKey)),
      "10 seconds"
    )
  const declined = (context: Keyed) => Effect.andThen(charge(context), Effect.fail("declined"))
  const items = <E>(last: Effect.Effect<void, E>) =>
    Order.forEach(
      "Pay",
      () => [1, 2, 3],
      (context) => (context.item === 3 ? Effect.delay(last, 1000) : charge(context))
    )
      .journal(Schema.Void)
      .undo(refund, { grace: 0 })
      .join(Join.all, ({ to }) => to.Unpaid())
  return {
    "a catch of a join": Order.implement({ Pay: items(Effect.fail("declined")).catch(({ to }) => to.Unpaid()) }),
    "a transition by .on": Order.implement({ Pay: items(Effect.never).on({ Leave: ({ to }) => to.Unpaid() }) }),
    "a transition by .after": Order.implement({ Pay: items(Effect.never).after(1000, ({ to }) => to.Unpaid()) }),
    "a catch of unfinished work": Order.implement({
      Pay: Order.task("Pay", declined)
        .undo(refund, { grace: 0 })
        .catch(({ to }) => to.Unpaid())
    }),
    "the join of a race": Order.implement({
      Pay: Order.split("Pay", {
        slow: (context) => Effect.andThen(charge(context), Effect.never),
        quick: () => Effect.sleep(1000)
      })
        .journal({ slow: Schema.Void })
        .undo({ slow: refund }, { grace: 0 })
        .join(Join.any, ({ to }) => to.Unpaid())
        .catch(Effect.die)
    })
  }
}

describe("shutdown during compensations", () => {
  const names = Object.keys(handlers(new Set())) as Array<keyof ReturnType<typeof handlers>>

  it.effect.each(names)(
    "the next process finishes the interrupted compensations (compensations triggered by: %s)",
    (name) =>
      Effect.gen(function* () {
        const charges = new Set<string>()
        const layer = Durable.layer(handlers(charges)[name], { shutdownTimeout: 0 })
        const ended = yield* beside(Durable.client(Order), layer, (up, memory) =>
          Effect.gen(function* () {
            const id = yield* Durable.start(Order, undefined)
            yield* Effect.scoped(
              Effect.all([
                upUntilStop(layer, memory),
                Effect.delay(Order.signal(id, "Leave"), 1000),
                Effect.sleep(4000)
              ])
            )
            expect(charges.size).toBeGreaterThan(0)
            yield* up
            return yield* Durable.wait(Order, id)
          })
        )
        expect({ exit: ended?._tag, charges: [...charges] }).toEqual({ exit: "Unpaid", charges: [] })
      })
  )
})
