/**
 * A `catch` placed before `.compensate` prevents `unfinished` from undoing the failed attempt, so the engine warns
 * about it.
 */
import { assert, it } from "@effect/vitest"
import { Effect, Logger } from "effect"
import { Down, Order } from "./shop.ts"

const failing = Order.task("Pay", ({ to }) => Effect.as(Effect.fail(new Down()), to.Approve({ cents: 1 })))

const recover = <A>({ to }: { readonly to: { readonly Approve: (payload: { cents: number }) => A } }) =>
  to.Approve({ cents: 0 })

// The `unfinished` option supplies the compensation for a failed step. The warning is logged once, not once per run.
it.effect("a failed step is not compensated, and a warning is logged, if `.catch` comes before `.compensate`", () =>
  Effect.gen(function* () {
    const log: Array<string> = []
    const options = { unfinished: () => void log.push("undone") }
    const logger = Logger.layer([Logger.make(({ message }) => void log.push(String(message)))])
    const handlers = [
      failing.catch(recover).compensate({}, options),
      failing.catch(recover).compensate({ Approve: () => {} }, options),
      failing.compensate({}, options).catch(recover)
    ]
    for (const Pay of handlers) {
      const order = Order.implement({ Pay, Approve: ({ to }) => to.Done() })
      yield* Effect.provide(Effect.andThen(order.run(1, { id: "a" }), order.run(1, { id: "b" })), logger)
    }
    assert.deepStrictEqual(log, [
      "A catch of state 'Pay' in workflow 'Order' has chosen 'Approve' for run 'a', so `unfinished` does not undo the work that has failed. To undo it, put the catch after `.compensate`",
      "undone",
      "undone"
    ])
  })
)
