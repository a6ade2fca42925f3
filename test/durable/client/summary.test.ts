/**
 * `Durable.summary` reports, from a workflow's newest runs, the time spent in each state and why runs failed or are
 * blocked.
 */
import { assert, it } from "@effect/vitest"
import { Duration, Effect, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })

  .signal("Paid", Schema.Boolean)
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Boolean, ["Shipped"])
  .exit("Shipped", Schema.Void)
  .start("Pay") {}

const order = Order.implement({
  Pay: Order.wait("Pay", { Paid: ({ signal, to }) => to.Ship(signal) }),
  Ship: ({ payload, to }) => (payload ? Effect.succeed(to.Shipped()) : Effect.never)
})

/** The same workflow after someone has changed a payload without raising the version. */
class Changed extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Paid", Schema.Boolean)
  .state("Pay", Schema.String, ["Shipped"])
  .exit("Shipped", Schema.Void)
  .start("Pay") {}

it.effect(
  "`Durable.summary` reports duration percentiles and failures per state, and counts blocked runs by reason",
  () =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const journal = Layer.sync(Durable.Journal, () => make(memory))
      const ids = Array.from({ length: 20 }, (_, n) => `o-${n}`)
      yield* Effect.gen(function* () {
        for (const id of [...ids, "open"])
          yield* Durable.start(Order, undefined, { id, ...(id === "o-7" && { timeout: "15 seconds" }) })
        for (const id of ids) {
          yield* TestClock.adjust("1 second")
          yield* Durable.signal(Order, id, { signal: "Paid", payload: id !== "o-7" })
        }
        yield* TestClock.adjust("1 second")
        const { blocked, states, versions } = yield* Durable.summary(Order)
        const [pay, ship] = states
        assert.deepStrictEqual([pay!.state, pay!.p50, pay!.p95], ["Pay", Duration.seconds(10), Duration.seconds(19)])
        assert.deepStrictEqual([ship!.state, ship!.failures], ["Ship", { RunTimeout: 1 }])
        assert.deepStrictEqual([blocked, versions], [{}, { 1: 1 }])
        assert.deepStrictEqual(yield* Durable.counts(Order, { state: "Pay" }), { waiting: 1 })
      }).pipe(Effect.provide(Layer.provide(Durable.layer(order), journal)))

      const changed = Durable.layer(Changed.implement({ Pay: ({ to }) => to.Shipped() }))
      yield* Effect.gen(function* () {
        yield* Durable.signal(Changed, "open", { signal: "Paid", payload: true })
        yield* TestClock.adjust("1 second")
        const { blocked } = yield* Durable.summary(Changed)
        assert.deepStrictEqual(Object.values(blocked), [1])
      }).pipe(Effect.provide(Layer.provide(changed, journal)))
    })
)
