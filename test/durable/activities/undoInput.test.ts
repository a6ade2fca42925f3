/** An activity's undo receives the input that its work had, whatever has changed since. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import type { ActivityUndoContext } from "sluice/types"
import { declare, inMemoryLayer } from "../../support/bothWays.ts"
import { passing } from "../../support/processes.ts"
import { memoryJournal } from "../kinds.ts"

const Euros = Schema.Struct({ euros: Schema.Int })
const Cents = Schema.Struct({ cents: Schema.Int })
const places = {
  Charge: { payload: Euros, to: { Wait: true } },
  Wait: { to: { Refused: true } },
  Refused: { rollback: true }
} as const

class Sale extends Workflow.durable("Sale", { timeout: "30 days" }).places(places).start("Charge") {}
const second = Workflow.durable("Sale", { timeout: "30 days", version: 2 })
class InCents extends second.places({ ...places, Charge: { ...places.Charge, payload: Cents } }).start("Charge") {}
class SameSchema extends second.places(places).start("Charge") {}

type Undo = (context: ActivityUndoContext<number>) => void

const charge = (undo: Undo) => Workflow.activity((_cents: number) => {}, Schema.Void).undo(undo)

const makeSale = (undo: Undo, fee = () => 0) =>
  Sale.implement({
    Charge: Workflow.perform(Sale, "Charge", {
      card: charge(undo).with(({ payload }) => payload.euros * 100 + fee())
    }).join(Join.all, ({ to }) => to.Wait()),
    Wait: Sale.wait("Wait", {}).after("1 day", ({ to }) => to.Refused())
  })

const makeInCents = (undo: Undo, source: "payload" | "input") =>
  InCents.implement({
    Charge: Workflow.perform(InCents, "Charge", { card: charge(undo).with((context) => context[source].cents) }).join(
      Join.all,
      ({ to }) => to.Wait()
    ),
    Wait: InCents.wait("Wait", {}).after("1 day", ({ to }) => to.Refused())
  })

const unknownFee = (): never => {
  throw new Error("unknown fee")
}

const toCents = Durable.migrate(Sale, InCents, {
  input: ({ input }) => ({ cents: input.euros * 100 }),
  states: { Charge: ({ payload, to }) => to.Charge({ cents: payload.euros * 100 }) }
})

/** Charges five euros with the first version, and lets the deployed code roll the run back. */
const rollBackAfterDeploy = <A, E>(
  deploy: (undo: Undo) => Layer.Layer<A, E, Durable.Journal>,
  first?: ReturnType<typeof makeSale>
) =>
  Effect.gen(function* () {
    const journal = Layer.effect(Durable.Journal, yield* memoryJournal)
    const refunds: Array<number> = []
    const undo: Undo = ({ input }) => void refunds.push(input)
    yield* Durable.start(Sale, { euros: 5 }, { id: "r" }).pipe(
      Effect.andThen(Effect.sleep("1 minute")),
      Effect.provide(Layer.provide(Durable.layer(first ?? makeSale(undo)), journal))
    )
    yield* Effect.provide(Effect.sleep("2 days"), Layer.provide(deploy(undo), journal))
    const { status } = yield* Effect.provide(Durable.get(Sale, "r"), Layer.provide(Durable.client(Sale), journal))
    return { status, refunds }
  }).pipe(passing, Effect.runPromise)

describe("the input of an activity's undo, after a deploy", () => {
  it("is the input of the work if nothing has changed", async () => {
    expect(await rollBackAfterDeploy((undo) => Durable.layer(makeSale(undo)))).toEqual({
      status: "undone",
      refunds: [500]
    })
  })

  it("is still the input of the work if `.with` has changed", async () => {
    expect(await rollBackAfterDeploy((undo) => Durable.layer(makeSale(undo, () => 30)))).toEqual({
      status: "undone",
      refunds: [500]
    })
  })

  it.each(["payload", "input"] as const)("is the stored one after a migration of the %s", async (source) => {
    const result = await rollBackAfterDeploy((undo) =>
      Durable.layer(makeInCents(undo, source), { migrations: [toCents] })
    )
    expect(result).toEqual({ status: "undone", refunds: [500] })
  })

  it("is the stored one if the migration gives the activity's state no new payload", async () => {
    const skipCharge = Durable.migrate(Sale, InCents, {
      input: ({ input }) => ({ cents: input.euros * 100 }),
      states: { Charge: ({ to }) => to.Wait() }
    })
    const result = await rollBackAfterDeploy((undo) =>
      Durable.layer(makeInCents(undo, "payload"), { migrations: [skipCharge] })
    )
    expect(result).toEqual({ status: "undone", refunds: [500] })
  })

  it("is the stored one if the new `.with` throws", async () => {
    const result = await rollBackAfterDeploy((undo) => Durable.layer(makeSale(undo, unknownFee)))
    expect(result).toEqual({ status: "undone", refunds: [500] })
  })

  it("is selected again from the migrated payload if it is a part of that payload", async () => {
    const inputs: Array<unknown> = []
    const card = Workflow.activity((_price: object) => {}, Schema.Void).undo(({ input }) => void inputs.push(input))
    const sale = Sale.implement({
      Charge: Workflow.perform(Sale, "Charge", { card: card.with(({ payload }) => payload) }).join(Join.all, ({ to }) =>
        to.Wait()
      ),
      Wait: Sale.wait("Wait", {}).after("1 day", ({ to }) => to.Refused())
    })
    const inCents = InCents.implement({
      Charge: Workflow.perform(InCents, "Charge", { card: card.with(({ payload }) => payload) }).join(
        Join.all,
        ({ to }) => to.Wait()
      ),
      Wait: InCents.wait("Wait", {}).after("1 day", ({ to }) => to.Refused())
    })
    await rollBackAfterDeploy(() => Durable.layer(inCents, { migrations: [toCents] }), sale)
    expect(inputs).toEqual([{ cents: 500 }])
  })

  it("is the stored one if a migration changes only its meaning", async () => {
    const rescale = Durable.migrate(Sale, SameSchema, {
      states: { Charge: ({ payload, to }) => to.Charge({ euros: payload.euros * 100 }) }
    })
    const makeRescaled = (undo: Undo) =>
      SameSchema.implement({
        Charge: Workflow.perform(SameSchema, "Charge", {
          card: charge(undo).with(({ payload }) => payload.euros)
        }).join(Join.all, ({ to }) => to.Wait()),
        Wait: SameSchema.wait("Wait", {}).after("1 day", ({ to }) => to.Refused())
      })
    const result = await rollBackAfterDeploy((undo) => Durable.layer(makeRescaled(undo), { migrations: [rescale] }))
    expect(result).toEqual({ status: "undone", refunds: [500] })
  })
})

describe("the input of an activity's undo, after a mutation", () => {
  const mutators = ["the work", "work that fails", "another branch", "the join", "a later state"] as const

  const refundsAfter = async (mutator: (typeof mutators)[number], isDurable: boolean) => {
    const refunds: Array<number> = []
    class Order extends declare("Order", isDurable)
      .failure(CompensationFailed)
      .state("Charge", Euros, ["Ship", "Refused"])
      .state("Ship", Euros, ["Refused"])
      .exit("Refused", Schema.Void, { rollback: true })
      .start("Charge") {}
    const mutate = (by: typeof mutator, price: typeof Euros.Type) =>
      by === mutator ? Object.assign(price, { euros: 0 }) : price
    const card = Workflow.activity((price: typeof Euros.Type) => {
      mutate("the work", mutate("work that fails", price))
      return mutator === "work that fails" ? Effect.fail("504") : Effect.void
    }, Schema.Void).undo(({ input }) => refunds.push(input.euros))
    const order = Order.implement({
      Charge: Workflow.perform(Order, "Charge", {
        card: card.with(({ payload }) => payload),
        other: ({ payload }) => mutate("another branch", payload)
      })
        .join(Join.all, ({ payload, to }) => to.Ship(mutate("the join", payload)))
        .catch(({ to }) => to.Refused()),
      Ship: ({ payload, to }) => {
        mutate("a later state", payload)
        return to.Refused()
      }
    })
    const worker = isDurable ? Layer.provide(Durable.layer(order), MemoryJournal.layer) : inMemoryLayer(order)
    await Effect.runPromise(Effect.provide(Order.run({ euros: 5 }), worker))
    return refunds
  }

  it.each(mutators)("is unchanged in a durable run (mutated by: %s)", async (mutator) => {
    expect(await refundsAfter(mutator, true)).toEqual([5])
  })

  it.each(mutators)("is the very object that the work got in memory (mutated by: %s)", async (mutator) => {
    expect(await refundsAfter(mutator, false)).toEqual([0])
  })
})
