/**
 * A delayed transition to a final state. The earlier steps can be undone until the delay ends, and the run handles
 * signals in the meantime.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed } from "sluice"
import * as Durable from "sluice/durable"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { passing } from "../../../support/processes.ts"
import { Bank } from "../../Bank.ts"
import { durableHosts, serve } from "../../hosts.ts"

const defineOrder = (isDurable: boolean) =>
  declare("Order", isDurable)
    .failure(CompensationFailed)
    .signal("Cancel", Schema.Int)
    .signal("Note")
    .fallback(["Cancelled"])
    .state("Charge", Schema.Void, ["Settle"])
    .state("Settle", Schema.Void, ["Settled"], { final: true })
    .exit("Settled")
    .exit("Cancelled", Schema.Void, { rollback: true })
    .start("Charge")

class Order extends defineOrder(true) {}

/**
 * The payload of `Cancel` is the number of hours that its handler takes. The final state's own payment can still be
 * undone.
 */
const orderOf = (bank: Bank, Definition: ReturnType<typeof defineOrder> = Order) =>
  Definition.implement(
    {
      Charge: Definition.task("Charge", (context) =>
        Effect.as(bank.pay("charge", context), context.to.Settle.after("14 days"))
      ).undo(bank.refund, { grace: 0 }),
      Settle: Definition.task("Settle", (context) =>
        Effect.as(Effect.andThen(bank.pay("fee", context), Effect.sleep("5 days")), context.to.Settled())
      ).undo(bank.refund, { grace: 0 })
    },
    {
      policy: (step) =>
        step.on({
          Cancel: ({ signal, to }) => Effect.as(Effect.sleep(`${signal} hours`), to.Cancelled()),
          Note: ({ stay }) => stay()
        })
    }
  )

const id = "o"
const after = <A, E, R>(days: number, effect: Effect.Effect<A, E, R>) => Effect.delay(effect, `${days} days`)
const cancel = (hours = 0, Definition: ReturnType<typeof defineOrder> = Order) => Definition.signal(id, "Cancel", hours)

const casesOf = (Definition: ReturnType<typeof defineOrder>) =>
  [
    ["during the delay", after(1, cancel(0, Definition)), []],
    [
      "during the delay, after another signal's handler called `stay`",
      Effect.andThen(after(1, Definition.signal(id, "Note")), after(1, cancel(0, Definition))),
      []
    ],
    ["during the delay, with a handler that finishes afterwards", after(13, cancel(48, Definition)), []],
    ["after the delay", after(15, cancel(0, Definition)), ["charge"]]
  ] as const

describe.each(["memory", ...durableHosts] as const)(
  "delayed transitions to `final` (irreversible) states (execution mode: %s)",
  (host) => {
    const Definition = host === "memory" ? defineOrder(false) : Order

    // After the delay, the rollback compensates just the work of the `final` state itself.
    it.effect.each(casesOf(Definition))(
      "a signal can roll back earlier steps until the delay ends (time of the signal: %s)",
      ([, act, kept]) =>
        Effect.gen(function* () {
          const bank = new Bank()
          const scenario = Effect.gen(function* () {
            const order = orderOf(bank, Definition)
            const live =
              host === "memory"
                ? inMemoryLayer(order)
                : Layer.provide(Durable.client(Order), yield* serve(host, Durable.layer(order)))
            return yield* Effect.provide(Effect.all([Definition.run(undefined, { id }), act], { concurrency: 2 }), live)
          })
          assert.strictEqual((yield* passing(scenario))?.[0]._tag, "Cancelled")
          bank.check(...kept)
        })
    )
  }
)

// No worker is running when the request is sent.
// A state marked `final` is a point of no return.
it.effect.each([
  ["a signal during the delay", after(1, cancel()), []],
  ["a cancellation during the delay", after(1, Durable.cancel(Order, id)), []],
  ["a signal after the delay", after(15, cancel()), ["charge"]],
  ["a cancellation after the delay, which waits for the work", after(15, Durable.cancel(Order, id)), ["charge", "fee"]]
] as const)(
  "a run can be rolled back until its delayed transition to a `final` (irreversible) state is due (rollback request: %s)",
  ([, act, kept]) =>
    Effect.gen(function* () {
      const bank = new Bank()
      const journal = Layer.succeed(Durable.Journal, make())
      const process = Layer.provide(Durable.layer(orderOf(bank)), journal)
      const scenario = Effect.gen(function* () {
        yield* Effect.provide(
          Effect.andThen(Durable.start(Order, undefined, { id }), Effect.sleep("1 minute")),
          process
        )
        yield* Effect.provide(
          Effect.asVoid<unknown, unknown, Order>(act),
          Layer.provide(Durable.client(Order), journal)
        )
        return yield* after(20, Effect.provide(Effect.exit(Durable.wait(Order, id)), process))
      })
      assert.isDefined(yield* passing(scenario))
      bank.check(...kept)
    })
)

// The run waits in the journal for 14 days before it enters the state.
describe.each([
  ["with `.on` handlers", orderOf],
  [
    "without `.on` handlers",
    (bank: Bank) =>
      Order.implement(
        {
          Charge: Order.task("Charge", (context) =>
            Effect.as(bank.pay("charge", context), context.to.Settle.after("14 days"))
          ).undo(bank.refund, { grace: 0 }),
          Settle: Order.wait("Settle", { Cancel: ({ to }) => to.Settled(), Note: ({ to }) => to.Settled() })
        },
        { policy: (step) => step.catch(({ to }) => to.Cancelled()) }
      )
  ]
] as const)("14-day delays before `final` (irreversible) states (kind of state: %s)", (_, implement) => {
  it.effect.each([
    ["cancellation", 13, []],
    // The run has been paused since the first day, so it never enters the state.
    ["cancellation", 15, []],
    ["deadline", 13, []],
    ["deadline", 15, ["charge"]]
  ] as const)(
    "a rollback compensates earlier steps only if the run has not entered the state (cause of the rollback: %s on day %d)",
    ([end, day, kept]) =>
      Effect.gen(function* () {
        const bank = new Bank()
        const journal = Layer.succeed(Durable.Journal, make())
        const process = Layer.provide(Durable.layer(implement(bank)), journal)
        const left = Effect.gen(function* () {
          yield* Durable.start(Order, undefined, end === "deadline" ? { id, timeout: `${day} days` } : { id })
          yield* Effect.sleep("1 day")
          if (end === "cancellation") yield* Durable.pause(Order, id)
          yield* Effect.sleep("1 minute")
        })
        const ended = Effect.gen(function* () {
          if (end === "cancellation") assert.lengthOf(yield* Durable.toUndo(Order, id), 1 - kept.length)
          if (end === "cancellation") yield* Durable.cancel(Order, id)
          // A timeout in final work only blocks the run.
          if (end === "deadline") yield* Effect.exit(Durable.wait(Order, id, { unlessBlocked: true }))
          if (end === "deadline" && (yield* Durable.get(Order, id)).status === "blocked") {
            yield* Durable.retry(Order, id)
            yield* after(1, cancel())
          }
          return yield* Effect.exit(Durable.wait(Order, id))
        })
        const scenario = Effect.andThen(
          Effect.provide(left, process),
          Effect.delay(Effect.provide(ended, process), `${day - 1} days`)
        )
        assert.isDefined(yield* passing(scenario))
        bank.check(...kept)
      })
  )
})
