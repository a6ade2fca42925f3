/** When an operator cancels a child workflow, its parent sees a single failed call, with the error `RunCancelled`. */
import { assert, describe, it } from "@effect/vitest"
import { Cause, Effect, Exit, Layer, Schedule, Schema } from "effect"
import { CompensationFailed, Join, RunCancelled, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler, ServiceOf } from "sluice/types"
import { passing } from "../../../support/processes.ts"
import { local, shareOf } from "../../../support/shares.ts"
import { Bank } from "../../Bank.ts"
import { type DurableHost, durableHosts, serve } from "../../hosts.ts"

class Payout extends Workflow.define("Payout")
  .failure(CompensationFailed)
  .failure(RunCancelled)
  .state("Send", Schema.String, ["Clear"])
  .state("Clear", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Send") {}

class Batch extends Workflow.define("Batch")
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
      }).compensate({ Clear: (context) => (isRefused ? Effect.fail("refused") : bank.refund(context)) }),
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
      const exit = yield* Effect.exit(Durable.wait(Batch, id))
      return Exit.isSuccess(exit) ? exit.value.payload : Object(Cause.squash(exit.cause))._tag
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

/** Fails after the first hour, and succeeds when the payouts have cleared again. */
const reported = each.join(Join.allSettled, ({ results, to }) =>
  Effect.clockWith((clock) =>
    clock.currentTimeMillisUnsafe() < 6_600_000
      ? Effect.fail("down")
      : Effect.succeed(to.Done(results.failures.map(({ error }) => error._tag)))
  )
)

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
    each.join(Join.all, ({ to }) => to.Done([])),
    "RunCancelled",
    []
  ],
  ["`catchTag`", one.catchTag("RunCancelled", ({ error, to }) => to.Done([error.workflow])), ["Payout"], []],
  ["a `retry` policy on the calling step", one.retry({ times: 2 }), "RunCancelled", []],
  ["a retry after an unrelated failure", reported.retry({ times: 2 }), ["RunCancelled"], ["a", "b"]],
  [
    "a delayed retry after an unrelated failure",
    reported.retry({ times: 2, schedule: Schedule.spaced("1 hour") }),
    ["RunCancelled"],
    ["a", "b"]
  ],
  ["a guard that retries the call", one.guard(Effect.retry({ times: 2 })), "RunCancelled", []],
  [
    "a `retry` policy on the child's branch",
    each.policy((branch) => branch.retry({ times: 2 })).join(Join.allSettled, ({ to }) => to.Done([])),
    [],
    ["a", "b"]
  ]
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
