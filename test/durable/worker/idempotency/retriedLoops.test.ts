/**
 * A looping workflow pays an invoice and then fails. After `Durable.retry`, it reaches a final state before it has
 * repeated the payment.
 */
import { assert, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Failure, Office, options } from "../office.ts"

class Account extends Workflow.define("Account")
  .failure(Failure)
  .signal("Go", Schema.Int)
  .state("Hold", Schema.Int, ["Pay", "Idle", "Review", "Sleep"])
  .state("Review", Schema.Int, ["Hold"], { final: true })
  .state("Pay", Schema.Int, ["Mail"])
  .state("Mail", Schema.Void, ["Idle", "Sleep"])
  .state("Idle", Schema.Int, ["Hold"], { final: true })
  .state("Sleep", Schema.Int, ["Hold"], { final: true })
  .start("Hold") {}

// A different payload blocks the run, because the step may be making the same payment again.
it.effect.each([
  ["a signal with the same payload", "Idle", 50, ["Idle", "waiting"]],
  ["a signal with a different payload", "Idle", 70, ["Pay", "blocked"]],
  ["through a final state", "Review", 50, ["Idle", "waiting"]],
  ["a delay, with no signal", "Sleep", 50, ["Idle", "waiting"]]
] as const)(
  "retrying a run that loops does not duplicate a side effect from before the failure (way back to the step: %s)",
  ([, detour, invoice, end]) =>
    Effect.gen(function* () {
      const office = new Office()
      let holds = 0
      const account = Account.implement({
        Hold: Account.task("Hold", ({ payload, to }) => to[++holds === 2 ? detour : "Pay"](payload)).compensate({
          Pay: () => Effect.void
        }),
        Review: Account.wait("Review", { Go: ({ signal, to }) => to.Hold(signal) }),
        Pay: (c) => Effect.as(office.pay("seller", c), c.to.Mail()),
        Mail: ({ to }) => (holds === 1 ? Effect.fail("down") : Effect.succeed(holds > 3 ? to.Sleep(0) : to.Idle(0))),
        Idle: Account.wait("Idle", { Go: ({ signal, to }) => to.Hold.after("90 seconds", signal) }),
        Sleep: ({ payload, to }) => to.Hold.after("10 seconds", payload)
      })
      const layer = Durable.layer(account, options)
      const id = yield* office.process(layer, Durable.start(Account, 50))
      yield* office.process(layer, Durable.retry(Account, id))
      if (detour !== "Sleep")
        yield* office.process(layer, Durable.signal(Account, id, { signal: "Go", payload: invoice }))
      yield* office.process(layer, Effect.void)
      const { state, status } = yield* office.process(layer, Durable.get(Account, id))
      assert.deepStrictEqual([state, status, holds], [...end, 3])
      office.bank.check("seller")
    })
)
