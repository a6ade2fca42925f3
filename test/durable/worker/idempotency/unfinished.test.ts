/**
 * `unfinished` receives the work's current idempotency key, even after an inner timeout has compensated a late success
 * and so changed the key.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { CompensationFailed, Rejected, StateTimeout, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { passing } from "../../../support/processes.ts"

class Order extends Workflow.define("Order")
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Void)
  .failure(Rejected)
  .failure(StateTimeout)
  .failure(CompensationFailed)
  .start("Pay") {}

type Context = Workflow.Context<typeof Order, "Pay">
type Ending = "late" | "lost" | "paid" | "hangs"

/**
 * Simulates a payment service. Each charge ends as the next entry of `endings` says. A `late` charge succeeds only once
 * it has been aborted.
 */
const partner = (...endings: Array<Ending>) => {
  const log: Array<string> = []
  const record = (what: string, key: string) => void log.push(`${what} ${key.split("/").at(-1)}`)
  const charge = async ({ abortSignal, run, to }: Pick<Context, "abortSignal" | "run" | "to">) => {
    record("charge", run.idempotencyKey)
    const ending = endings.shift()
    if (ending === "late" || ending === "hangs")
      await new Promise((resolve) => abortSignal.addEventListener("abort", resolve))
    if (ending === "lost" || ending === "hangs") throw new Error("The response was lost")
    return to.Paid()
  }
  const refund = ({ run }: { readonly run: { readonly workKey: string } }) => record("refund", run.workKey)
  return { log, charge, refund }
}

const retry = { times: 1, delay: 1 }
const chains = {
  "timeout, retry, compensate": ({ charge, refund }) =>
    Order.task("Pay", charge).timeout("1 minute").retry(retry).compensate({ Paid: refund }, { unfinished: refund }),
  "compensate, timeout, retry, unfinished": ({ charge, refund }) =>
    Order.task("Pay", charge)
      .compensate({ Paid: refund })
      .timeout("1 minute")
      .retry(retry)
      .compensate({}, { unfinished: refund }),
  "timeout, catch, compensate": ({ charge, refund }) =>
    Order.task("Pay", charge).timeout("1 minute").catch(charge).compensate({ Paid: refund }, { unfinished: refund }),
  "timeout, retry, guard, compensate": ({ charge, refund }) =>
    Order.task("Pay", charge)
      .timeout("1 minute")
      .retry(retry)
      .guard((work) => work)
      .compensate({ Paid: refund }, { unfinished: refund })
} satisfies Record<string, (given: ReturnType<typeof partner>) => unknown>

const journalOf = (memory: MemoryDatabase) =>
  Layer.merge(
    Layer.sync(Durable.Journal, () => make(memory)),
    Logger.layer([])
  )

// The first attempt times out, then succeeds and is compensated.
describe.each(Object.entries(chains))("attempts succeeding after their timeout (task's policies: %s)", (_, chain) => {
  // If the next attempt fails, it is compensated under its new key.
  it.effect.each([
    ["lost", "memory"],
    ["lost", "a journal"],
    ["paid", "memory"],
    ["paid", "a journal"]
  ] as const)(
    "a task's second attempt gets a new idempotency key after the first attempt is compensated (second attempt's outcome: %s, run storage: %s)",
    ([ending, where]) =>
      Effect.gen(function* () {
        const given = partner("late", ending)
        const order = Order.implement({ Pay: chain(given) })
        const durable = Layer.provide(Durable.layer(order), journalOf(new MemoryDatabase()))
        yield* where === "memory" ? Effect.exit(order.run()) : Effect.exit(Effect.provide(Order.run(), durable))
        const last = ending === "lost" ? ["refund 0.2"] : []
        assert.deepStrictEqual(given.log, ["charge 0", "refund 0", "charge 0.2", ...last])
      }).pipe(passing)
  )
})

// The handler makes a charge and loses the response, so the `unfinished` compensation refunds the charge.
// The key differs from the key of the attempt whose error was caught.
it.effect(
  "a failed `catch` handler is compensated under its own idempotency key when the task has the `unfinished` option",
  () =>
    Effect.gen(function* () {
      const { charge, log, refund } = partner("paid", "lost")
      const Pay = Order.task("Pay", charge)
        .guard((work) => Effect.andThen(work, Effect.fail("refused")))
        .catch(charge)
        .compensate({ Paid: refund }, { unfinished: refund })
      yield* Effect.exit(Order.implement({ Pay }).run())
      assert.deepStrictEqual(log, ["charge 0", "refund 0", "charge 0.2", "refund 0.2"])
    })
)

// The first attempt succeeded after its timeout and was compensated, so the retry has a new key.
// A shutdown interrupts the retry.
it.effect(
  "cancelling a run compensates a task's interrupted second attempt, using the idempotency key of that attempt",
  () =>
    Effect.gen(function* () {
      const given = partner("late", "hangs")
      const order = Order.implement({ Pay: chains["timeout, retry, compensate"](given) })
      const memory = new MemoryDatabase()
      const process = () => Layer.provide(Durable.layer(order, { shutdownTimeout: 0 }), journalOf(memory))
      const start = Durable.start(Order, undefined, { id: "o-1" })
      yield* Effect.provide(Effect.andThen(start, Effect.sleep("90 seconds")), process())
      yield* Effect.provide(Durable.cancel(Order, "o-1"), Layer.provide(Durable.client(Order), journalOf(memory)))
      yield* Effect.provide(Effect.exit(Durable.wait(Order, "o-1")), process())
      assert.deepStrictEqual(given.log.slice(0, 3), ["charge 0", "refund 0", "charge 0.2"])
      assert.include(given.log, "refund 0.2")
    }).pipe(passing)
)
