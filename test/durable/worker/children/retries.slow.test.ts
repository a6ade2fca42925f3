/**
 * A child that is called again reuses the idempotency keys of all steps that were not undone, both in memory and with a
 * journal.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { everywhere, keepUp, passing } from "../../../support/processes.ts"
import { Bank, type Context } from "../../Bank.ts"

const define = <const Name extends string>(name: Name) => Workflow.define(name).failure(Schema.Unknown)

/**
 * `Hold` has a compensation, unless this workflow runs in memory under a durable parent. Each new call loops through
 * `Ask` once more than the last.
 */
class Transfer extends define("Transfer")
  .state("Mail", Schema.Int, ["Ask"])
  .state("Ask", Schema.Int, ["Ask", "Hold"])
  .state("Hold", Schema.Void, ["Split"])
  .state("Split", Schema.Void, ["Send"])
  .state("Send", Schema.Void, ["Sent"])
  .exit("Sent", Schema.Void)
  .start("Mail") {}

class Middle extends define("Middle")
  .state("Note", Schema.Int, ["Pay"])
  .state("Pay", Schema.Int, ["Sent"])
  .exit("Sent", Schema.Void)
  .start("Note") {}

class Order extends define("Order")
  .state("Reserve", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done")
  .start("Reserve") {}

/**
 * What goes wrong in the first two calls: either the child's last state or the parent's handler for its outcome fails
 * or hangs.
 */
const troubles = ["callee fails", "callee hangs", "outcome fails", "outcome hangs"] as const

const kinds = ["memory", "journal", "deaths", "durable callee", "callee in memory", "retry", "retry in memory"] as const

const places = ["state", "compensated state", "branch", "item", "nested"] as const

interface Case {
  readonly kind: (typeof kinds)[number]
  readonly place: (typeof places)[number] | "unfinished"
  readonly trouble: (typeof troubles)[number]
  readonly input?: () => number
}

const runTroubledOrder = ({ input = () => 1, kind, place, trouble }: Case) => {
  const bank = new Bank()
  const hasSteps = !/in memory/.test(kind)
  let [calls, troubled] = [0, 0]
  const pay = <A>(name: string, context: Context, result: A, where?: string) =>
    bank.pay(name, context).pipe(
      Effect.andThen(() => {
        if (where === undefined || !trouble.startsWith(where) || troubled++ >= 2) return Effect.void
        return trouble.endsWith("fails") ? Effect.fail("lost") : Effect.never
      }),
      Effect.as(result)
    )
  const hold = Transfer.task("Hold", (context) => pay(`hold ${context.input}`, context, context.to.Split()))
  const split = Transfer.split("Split", {
    fee: (context) => bank.pay(`fee ${context.input}`, context),
    tip: (context) => bank.pay(`tip ${context.input}`, context)
  }).journal({ tip: Schema.Void })
  const transfer = Transfer.implement({
    Mail: (context) => pay(`mail ${context.payload}`, context, context.to.Ask(calls++)),
    Ask: ({ payload, to }) => (payload === 0 ? to.Hold() : to.Ask(payload - 1)),
    Hold: hasSteps ? hold.compensate({ Split: bank.refund }) : hold,
    Split: (hasSteps ? split.compensate({ tip: bank.refund }) : split).join(Join.all, ({ to }) => to.Send()),
    Send: (context) => pay(`send ${context.input}`, context, context.to.Sent(), "callee")
  })
  const middle = Middle.implement({
    Note: (context) => pay("note", context, context.to.Pay(context.payload)),
    Pay: Workflow.call(Transfer, ({ payload }) => payload, { Sent: ({ to }) => to.Sent() })
  })
  const receipt = (context: Context & Pick<Workflow.Context<typeof Order, "Pay">, "to">) =>
    pay("receipt", context, context.to.Done(), "outcome")
  // Both children have the same input and the same exit.
  const call = Order.task(
    "Pay",
    Workflow.call((place === "nested" ? Middle : Transfer) as typeof Transfer, input, { Sent: receipt })
  )
  const branch = Workflow.call(Transfer, input)
  const work = {
    branch: () => Order.split("Pay", { branch }).join(Join.all, receipt),
    item: () => Order.forEach("Pay", () => [1], branch).join(Join.all, receipt),
    "compensated state": () => call.compensate({ Done: bank.refund }),
    unfinished: () => call.compensate({}, { unfinished: () => Effect.void }),
    ...{ state: () => call, nested: () => call }
  }[place]()
  // All handlers have the same policies.
  const limited = (work as typeof call).timeout("1 hour")
  const times = kind.startsWith("retry") ? 0 : 5
  const order = Order.implement({
    Reserve: Order.task("Reserve", ({ to }) => to.Pay()).compensate({ Pay: () => Effect.void }),
    Pay: limited.retry({ times })
  })

  const options = { maxRecoveries: 100 }
  const inMemory = Layer.provideMerge(Workflow.layer(middle), Workflow.layer(transfer))
  const durable = Layer.provideMerge(Durable.layer(middle, options), Durable.layer(transfer, options))
  const memory = new MemoryDatabase()
  const journal = Layer.succeed(Durable.Journal, make(memory))
  const ended = Effect.andThen(Effect.sleep("1 day"), Durable.wait(Order, "o"))
  const again = () => Effect.andThen(Durable.retry(Order, "o"), ended)
  const inJournal = Effect.gen(function* () {
    const layer = Layer.provide(Durable.layer(order, options), hasSteps ? durable : inMemory)
    yield* keepUp(memory, layer, undefined, everywhere([kind === "deaths"]))
    yield* Durable.start(Order, undefined, { id: "o" })
    return yield* ended.pipe(Effect.catch(again), Effect.catch(again))
  }).pipe(Effect.provide(Layer.provideMerge(Durable.client(Order), journal)))
  const children =
    kind === "memory"
      ? inMemory
      : Layer.provide(Layer.provideMerge(Workflow.layer(middle), Durable.layer(transfer)), journal)
  const run =
    kind === "memory" || kind === "durable callee"
      ? Effect.provide(Order.run(undefined), Layer.provide(Workflow.layer(order), children))
      : inJournal
  return Effect.map(passing(Effect.provide(run, Logger.layer([]))), (exit) => {
    assert.strictEqual(exit?._tag, "Done")
    return bank
  })
}

const once = (n: number) => ["mail", "hold", "fee", "tip", "send"].map((name) => `${name} ${n}`)

describe.each(kinds)("children's idempotency keys (execution mode: %s)", (kind) => {
  describe.each(kind === "deaths" ? (["state", "branch"] as const) : places)(
    "retries (child called from: %s)",
    (place) => {
      it.effect.each(troubles)("retrying a child duplicates no side effect (failure: %s)", (trouble) =>
        Effect.map(runTroubledOrder({ kind, place, trouble }), (bank) =>
          bank.check(...once(1), "receipt", ...(place === "nested" ? ["note"] : []))
        )
      )
    }
  )

  if (kind === "deaths") return

  // After an operator's retry, a different input would block the run.
  if (!kind.startsWith("retry"))
    it.effect("a retried child reuses idempotency keys for the same input, but not for a different input", () => {
      const inputs = [1, 2, 1]
      // A parked parent computes the child's input again when it resumes.
      const callSite = kind === "journal" ? "branch" : "state"
      const others = /in memory/.test(kind) ? once(2) : ["mail 2", "fee 2", "send 2"]
      return Effect.map(
        runTroubledOrder({ kind, place: callSite, trouble: "callee fails", input: () => inputs.shift()! }),
        (bank) => bank.check(...once(1), ...others, "receipt")
      )
    })

  // The parent undoes the call with its `unfinished` compensation before retrying.
  it.effect("a child gets new idempotency keys after its parent compensates a failed attempt", () =>
    Effect.map(runTroubledOrder({ kind, place: "unfinished", trouble: "callee fails" }), (bank) => {
      const earlier = /in memory/.test(kind) ? once(1) : ["mail 1", "fee 1", "send 1"]
      bank.check(...once(1), ...earlier, ...earlier, "receipt")
    })
  )
})

// The `unfinished` option of `.compensate` supplies the compensation for a step that failed.
it.effect("a parent compensates the side effects of a handler that fails while processing a child's result", () => {
  const bank = new Bank()
  let calls = 0
  const Flaky = define("Flaky").state("Try", Schema.Void, ["Tried"]).exit("Tried").start("Try")
  const flaky = Flaky.implement({
    Try: ({ to }) => (calls++ === 0 ? Effect.fail("down") : Effect.succeed(to.Tried()))
  })
  const order = Order.implement({
    Reserve: ({ to }) => to.Pay(),
    Pay: Order.task(
      "Pay",
      Workflow.call(Flaky, () => undefined, {
        Tried: (context) =>
          Effect.as(Effect.andThen(bank.pay("receipt", context), Effect.fail("lost")), context.to.Done())
      })
    )
      .retry({ times: 2 })
      .compensate({}, { unfinished: bank.refund })
  })
  return Effect.map(Effect.flip(Effect.provide(order.run(undefined), Workflow.layer(flaky))), () => bank.check())
})

// The child handles a different signal in each of the three attempts, so its handler needs a new key each time.
it.effect("retrying a non-durable child workflow gives its signal handler a new idempotency key", () =>
  Effect.gen(function* () {
    const bank = new Bank()
    const Card = define("Card")
      .signal("Card", Schema.String)
      .state("Wait", Schema.Void, ["Paid"])
      .exit("Paid")
      .start("Wait")
    const card = Card.implement({
      Wait: Card.wait("Wait", { Card: (context) => Effect.as(bank.pay(context.signal, context), context.to.Paid()) })
    })
    let calls = 0
    const order = Order.implement({
      Reserve: ({ to }) => to.Pay(),
      Pay: Order.task(
        "Pay",
        Workflow.call(Card, () => undefined, {
          Paid: ({ to }) => (++calls < 3 ? Effect.fail("down") : Effect.succeed(to.Done()))
        })
      ).retry({ times: 2 })
    })
    const sending = Effect.forEach(["a", "b", "c"], (name) =>
      Effect.delay(card.signal("o/Pay", "Card", name), "1 minute")
    )
    const running = Effect.provide(order.run(undefined, { id: "o" }), Workflow.layer(card))
    yield* passing(Effect.all([running, sending], { concurrency: 2 }))
    bank.check("a", "b", "c")
  })
)
