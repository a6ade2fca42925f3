/** The warning `signals-left-over` names the run that has the signals, even if a new run has taken its id. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, play } from "../../../support/business.ts"

class Cart extends Workflow.durable("Cart", { timeout: Infinity })
  .signals({ Add: {}, Paid: {} })
  .state("Open", Schema.Int, ["Shipping"])
  .state("Shipping", Schema.Void, ["Delivered"])
  .exit("Delivered")
  .start("Open") {}

const cart = Cart.implement({
  Open: Cart.wait("Open", { Add: ({ stay }) => stay(), Paid: ({ to }) => to.Shipping() }),
  Shipping: ({ to }) => Effect.as(Effect.sleep("1 minute"), to.Delivered())
})

const add = (input: number) => Durable.signal(Cart, "ann", { signal: "Add", start: { input } })
const pay = Durable.signal(Cart, "ann", { signal: "Paid" })

it.live.each([false, true])(
  "the warning about a second payment names the old run, and mentions a new run only if there is one (renamed: %s)",
  (isRenamed) =>
    play(function* ({ warnings }) {
      yield* Effect.gen(function* () {
        yield* boot(Durable.layer(cart))
        yield* Effect.all([add(1), pay, Effect.sleep("1 second"), isRenamed ? add(2) : Effect.void, pay])
        yield* Effect.sleep("2 minutes")
        expect(warnings).toEqual([expect.stringContaining("has ended with 1 signal left over: 'Paid'.")])
        const [, id] = /^Run '(.+?)'/.exec(warnings[0]!)!
        expect(id).toMatch(isRenamed ? /^ann~\d+$/ : /^ann$/)
        expect(warnings[0]!.includes("A new run now has the id 'ann'. Send a signal with `start`")).toBe(isRenamed)
        expect(yield* Durable.get(Cart, id!)).toMatchObject({ input: 1, leftOver: [{ signal: "Paid" }] })
        expect(yield* Durable.get(Cart, "ann")).toMatchObject(isRenamed ? { input: 2, state: "Open" } : { input: 1 })
      }).pipe(Effect.provide(Durable.client(Cart)))
    })
)
