/** After a deploy has added an undo, a page of the history must not work out the undos of all other pages. */
import { expect, it } from "@effect/vitest"
import { Array, Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { connectTo, playWith } from "../../support/business.ts"

const defineBilling = (final: boolean) =>
  Workflow.durable("Billing", { timeout: Infinity })
    .state("Charge", Schema.Int, ["Charge", "Settle"])
    .state("Settle", Schema.Int, ["Charge", "Closed"], { final: final as false }) // Both values have the same types.
    .exit("Closed")
    .start("Charge")

/** Counts down, and passes through `Settle` at 10 and at the end. */
const makeBilling = ({ hasUndo = false, isFinal = false }) => {
  const Billing = defineBilling(isFinal)
  const charge = Billing.task("Charge", ({ payload, to }) =>
    payload === 10 || payload === 1 ? to.Settle(payload) : to.Charge(payload - 1)
  )
  const Settle = Billing.task("Settle", ({ payload, to }) => (payload === 1 ? to.Closed() : to.Charge(payload - 1)))
  return {
    Billing,
    layer: Durable.layer(Billing.implement({ Charge: hasUndo ? charge.undo(() => {}) : charge, Settle }))
  }
}

const old = makeBilling({})
const pageSize = 7

const readAfterDeploy = (charges: number, isFinal: boolean) =>
  playWith(Layer.empty)(function* ({ memory }) {
    const plain = connectTo(memory)
    let rowCount = 0
    const journal = Layer.succeed(Durable.Journal, {
      ...plain,
      visits: (...args) => Effect.tap(plain.visits(...args), ({ length }) => Effect.sync(() => (rowCount += length))),
      cellsAt: (...args) => Effect.tap(plain.cellsAt(...args), () => Effect.sync(() => rowCount++))
    })
    yield* Effect.provide(old.Billing.run(charges, { id: "b" }), Layer.provide(old.layer, journal))
    const { Billing, layer } = makeBilling({ hasUndo: true, isFinal })
    yield* Effect.gen(function* () {
      const whole = yield* Durable.history(Billing, "b")
      expect(whole.filter(({ inEffect }) => inEffect !== undefined)).toHaveLength(isFinal ? 0 : charges)
      rowCount = 0
      const starts = Array.makeBy(Math.ceil(whole.length / pageSize), (page) => page * pageSize)
      const pages = yield* Effect.forEach(starts, (from) => Durable.history(Billing, "b", { from, limit: pageSize }))
      expect(pages.flat()).toEqual(whole)
      if (!isFinal) expect(rowCount / whole.length).toBeLessThan(4)
    }).pipe(Effect.provide(Layer.provide(layer, journal)))
  })

it.live.each([20, 200])(
  "paging through %i steps reads a few rows for each, and agrees with one large page",
  (charges) => readAfterDeploy(charges, false)
)

it.live("a page lists no work that a state on a later page has made permanent", () => readAfterDeploy(30, true))
