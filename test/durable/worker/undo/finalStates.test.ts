/** Runs the tests of `finalStates.ts` that need no server. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { fingerprint } from "../../../../src/durable/versions/fingerprint.ts"
import {
  Basket,
  Billing,
  basket,
  basketCases,
  billing,
  defineBasket,
  payment,
  refundsOf
} from "../../../support/billing.ts"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { Deeds, everywhere, keepUp, passing } from "../../../support/processes.ts"
import { memoryJournal } from "../../kinds.ts"
import { until } from "../../until.ts"
import { Before, describeFinalStates, fresh, quiet, settle } from "./finalStates.ts"

// The process crashes at every journal write. A state or exit marked `final` is a point of no return.
describe("points of no return under crashes", () => {
  const inMemory = (memory: MemoryDatabase) =>
    Effect.provide(
      Layer.provideMerge(
        Layer.merge(Durable.client(Billing), Durable.client(Basket)),
        Layer.merge(Layer.succeed(Durable.Journal, make(memory)), quiet)
      )
    )

  it.effect.each([
    [["Settle", "Renew", "Settle", "Renew"], 1, refundsOf(3)],
    [["Settle"], 1, []],
    [["SettleLater"], 20, ["unsettle 1", ...refundsOf(1)]],
    [["SettleLater"], 30, []],
    [["SettleLater", "Renew"], 30, refundsOf(2)]
  ] as const)(
    "cancelling a run compensates just the steps since its last point of no return (signals sent before the cancellation: %j)",
    ([signals, hours, expected]) =>
      Effect.gen(function* () {
        const [memory, deeds] = [new MemoryDatabase(), new Deeds()]
        const status = yield* Effect.gen(function* () {
          yield* keepUp(memory, Durable.layer(billing((what) => deeds.add(what))), deeds, everywhere())
          yield* Durable.start(Billing, 1, { id: "b" })
          for (const signal of signals) yield* Billing.signal("b", signal)
          yield* Effect.sleep(hours * 3_600_000)
          yield* Durable.cancel(Billing, "b")
          yield* Effect.sleep("1 hour")
          return (yield* Durable.get(Billing, "b")).status
        }).pipe(inMemory(memory), passing)
        assert.strictEqual(status, "cancelled")
        assert.deepStrictEqual(deeds.takeAll(), [...expected])
      })
  )

  it.effect.each(basketCases)(
    "a parent's rollback does not compensate the steps before a child workflow's point of no return (child's outcome: %s)",
    ([way, expected]) =>
      Effect.gen(function* () {
        const [memory, deeds] = [new MemoryDatabase(), new Deeds()]
        const note = (what: string) => deeds.add(what)
        yield* Effect.gen(function* () {
          yield* keepUp(
            memory,
            Layer.provide(Durable.layer(basket(note)), Durable.layer(payment(note))),
            deeds,
            everywhere()
          )
          yield* Durable.start(Basket, way)
          yield* Effect.sleep("1 day")
        }).pipe(inMemory(memory), passing)
        assert.deepStrictEqual(deeds.takeAll(), [...expected])
      })
  )
})

it.live.each(basketCases)(
  "a non-durable parent does not compensate a durable child's steps before a state marked `final` (child's outcome: %s)",
  ([way, expected]) =>
    Effect.gen(function* () {
      const undone: Array<string> = []
      const note = (what: string) => void undone.push(what)
      const Basket = defineBasket(false)
      const layer = Layer.provide(
        inMemoryLayer(basket(note, Basket)),
        Layer.provide(Durable.layer(payment(note)), fresh())
      )
      yield* Effect.exit(Effect.provide(Basket.run(way), layer))
      assert.deepStrictEqual(undone, [...expected])
    })
)

it.live("a migration makes a run's completed steps irreversible by moving the run to a state marked `final`", () =>
  Effect.gen(function* () {
    const Next = Workflow.durable("Billing", { timeout: Infinity, version: 2 })
      .signal("Renew")
      .state("Active", Schema.Int, ["Active"], { final: true })
      .start("Active")
    const next = Next.implement({ Active: Next.wait("Active", { Renew: ({ payload, to }) => to.Active(payload) }) })
    const undone: Array<string> = []
    const undo = () => Effect.sync(() => undone.push("undone"))
    const migration = Durable.migrate(Billing, Next, {
      states: { Charge: ({ payload, to }) => to.Active(payload), Pending: ({ payload, to }) => to.Active(payload) },
      undo: { Charge: undo }
    })
    // The run waits in a state without an undo, because a migration cannot undo unfinished work.
    const old = Billing.implement({
      Charge: Billing.task("Charge", ({ payload, to }) => to.Pending(payload)).undo(undo),
      Pending: Billing.wait("Pending", {
        Settle: ({ payload, to }) => to.Active(payload),
        Refuse: ({ to }) => to.Refused()
      }),
      Active: Billing.wait("Active", { Renew: ({ payload, to }) => to.Charge(payload + 1) })
    })
    const journal = fresh()
    yield* Effect.provide(settle(0), Layer.provide(Durable.layer(old), journal))
    yield* Effect.andThen(
      Durable.cancel(Next, "b"),
      until(Durable.get(Next, "b"), ({ status }) => status === "cancelled")
    ).pipe(Effect.provide(Layer.provide(Durable.layer(next, { migrations: [migration] }), journal)))
    assert.deepStrictEqual(undone, [])
  })
)

it("a workflow's stored description includes a state's `final` option if it is set, and omits it otherwise", () => {
  assert.notInclude(JSON.stringify(fingerprint(Before.graph)), "final")
  assert.deepInclude(fingerprint(Billing.graph).places.Active, { final: true })
})

describeFinalStates("memory", memoryJournal)
