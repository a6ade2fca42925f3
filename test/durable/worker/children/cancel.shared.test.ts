/** When an operator cancels a child workflow, its parent sees a single failed call, with the error `RunCancelled`. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed, Join, RunCancelled, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler, ServiceOf } from "sluice/types"
import { passing } from "../../../support/processes.ts"
import { local, shareOf } from "../../../support/shares.ts"
import { Bank } from "../../Bank.ts"
import { type DurableHost, durableHosts, serve } from "../../hosts.ts"

class Payout extends Workflow.durable("Payout", { timeout: Infinity })
  .failure(CompensationFailed)
  .failure(RunCancelled)
  .state("Send", Schema.String, ["Clear"])
  .state("Clear", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Send") {}

class Batch extends Workflow.durable("Batch", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done", Schema.Array(Schema.String))
  .start("Pay") {}

type Pay = Handler<typeof Batch, "Pay", "Done", unknown, ServiceOf<typeof Payout>>

/** Runs a batch, and cancels the payout `stuck` after a minute. All others clear after an hour. */
const cancelling = (host: DurableHost, bank: Bank, Pay: Pay, { compensate = true, isRefused = false } = {}) =>
  Effect.gen(function* () {
    const payout = Payout.implement({
      Send: Payout.task("Send", (context) => {
        const { payload, to } = context
        return Effect.as(
          bank.pay(payload, context),
          to.Clear.after(payload === "stuck" ? "50 days" : "1 hour", payload)
        )
      }).undo((context) => (isRefused ? Effect.fail("refused") : bank.refund(context)), { retry: { times: 0 } }),
      Clear: ({ to }) => to.Paid()
    })
    const journal = yield* serve(host, Layer.provide(Durable.layer(Batch.implement({ Pay })), Durable.layer(payout)))
    const scenario = Effect.gen(function* () {
      const id = yield* Durable.start(Batch, undefined)
      yield* Effect.sleep("1 minute")
      const payouts = yield* Durable.list(Payout)
      const inputs = yield* Effect.forEach(payouts, ({ id }) => Durable.get(Payout, id))
      const stuck = inputs.find((run) => run.state === "Clear" && run.payload === "stuck")!
      yield* Durable.cancel(Payout, stuck.id, { compensate })
      return (yield* Durable.wait(Batch, id, { unlessBlocked: true })).payload
    })
    return yield* Effect.provide(
      scenario,
      Layer.provide(Layer.merge(Durable.client(Batch), Durable.client(Payout)), journal)
    )
  }).pipe(passing)

const each = Batch.forEach(
  "Pay",
  () => ["a", "stuck", "b"],
  Workflow.call(Payout, ({ item }) => item)
)
const settled = each.join(Join.allSettled, ({ results, to }) =>
  to.Done(results.failures.map(({ error }) => error._tag))
)
const one = Batch.task(
  "Pay",
  Workflow.call(Payout, () => "stuck", { Paid: ({ to }) => to.Done([]) })
)

const report = ({ error, to }: Pick<Workflow.Context<typeof Batch, "Pay">, "to"> & { error: { _tag: string } }) =>
  to.Done([error._tag])

const cases: ReadonlyArray<readonly [what: string, pay: Pay, result: unknown, kept: ReadonlyArray<string>]> = [
  ["`Join.allSettled`, which reports `RunCancelled`", settled, ["RunCancelled"], ["a", "b"]],
  [
    "`Join.atLeast`, which succeeds with the other children",
    each.join(Join.atLeast(2), ({ to }) => to.Done([])),
    [],
    ["a", "b"]
  ],
  [
    "`Join.all`, which fails and compensates the other children",
    each.join(Join.all, ({ to }) => to.Done([])).catch(report),
    ["RunCancelled"],
    []
  ],
  ["`catchTag`", one.catchTag("RunCancelled", ({ error, to }) => to.Done([error.workflow])), ["Payout"], []],
  ["a guard that retries the call", one.guard(Effect.retry({ times: 2 })).catch(report), ["RunCancelled"], []]
]

describe.each(durableHosts)("cancelling a child workflow (worker setup: %s)", (host) => {
  it.effect.each(shareOf(cases))(
    "a parent treats a cancelled child as failed, and does not execute the child again (parent's error handling: %s)",
    ([, pay, result, kept]) =>
      Effect.gen(function* () {
        const bank = new Bank()
        assert.deepStrictEqual(yield* cancelling(host, bank, pay), result)
        bank.check(...kept)
      })
  )

  // Either the operator skips the compensation, or the compensation fails. The work of all children stays in effect.
  local.it.effect.each([{ compensate: false }, { isRefused: true }])(
    "a parent can complete after an operator cancels its child and the child's compensation is skipped or fails (compensation settings: %o)",
    (how) =>
      Effect.gen(function* () {
        const bank = new Bank()
        assert.deepStrictEqual(yield* cancelling(host, bank, settled, how), ["RunCancelled"])
        bank.check("a", "b", "stuck")
      })
  )
})
