/** A journal accepts only `Workflow.durable`, and memory only `Workflow.define`. Every cast stands for JavaScript. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { open, work } from "sluice/promise"
import * as Testing from "sluice/testing"

class Quote extends Workflow.define("Quote").state("Ask", Schema.Void, ["Done"]).exit("Done").start("Ask") {}
const quote = Quote.implement({ Ask: ({ to }) => to.Done() })

class Payment extends Workflow.durable("Payment", { timeout: "1 day" })
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .state("Work", Schema.Void, ["Done"])
  .exit("Done")
  .start("Work") {}

const run = (effect: unknown) => Effect.runPromise(Effect.scoped(effect as Effect.Effect<unknown>))
const journal = { journal: MemoryJournal.layer } as never
const noInput = () => undefined

it.for<readonly [string, () => unknown]>([
  ["Durable.layer", () => Durable.layer(quote as never)],
  ["Durable.client", () => Durable.client(Quote as never)],
  ["Durable.group", () => run(Layer.build(Durable.group().add(quote as never).layer as never))],
  ["open", () => open(quote as never, journal)],
  ["open.client", () => open.client(Quote as never, journal)],
  ["work", () => work(quote as never, journal)],
  ["runDurable", () => run(Testing.runDurable(quote as never, undefined as never))],
  ["crashes", () => run(Testing.crashes(quote as never, undefined as never))],
  ["explore", () => run(Testing.explore(quote as never, undefined as never, { world: () => ({}) } as never))]
])("%s rejects a workflow of `Workflow.define`", ([, use]) =>
  expect(Promise.resolve().then(use)).rejects.toThrow("`Workflow.durable(name, { timeout })`")
)

it.for<readonly [string, (payment: typeof quote) => unknown]>([
  ["run", (payment) => run(payment.run(undefined))],
  ["a detached run", (payment) => run(Effect.flatMap(Effect.undefined, payment.run))],
  ["fork", (payment) => run(payment.fork(undefined))],
  ["Workflow.layer", (payment) => Workflow.layer(payment)]
])("%s rejects a durable workflow before any handler is called", async ([, use]) => {
  let calls = 0
  const payment = Payment.implement({
    Pay: ({ to }) => {
      calls++
      return to.Done()
    }
  })
  await expect(Promise.resolve(payment as never).then(use)).rejects.toThrow("would run it in memory: use `open`")
  expect(calls).toBe(0)
})

describe("a durable parent", () => {
  const Child = Quote as unknown as typeof Payment
  const done = ({ to }: Workflow.Context<typeof Order, "Work">) => to.Done()

  it.for<readonly [string, () => unknown]>([
    ["a state", () => Workflow.call(Child, noInput, { Done: done as never })],
    ["a branch", () => Order.split("Work", { quote: Workflow.call(Child, noInput) }).join(Join.all, done)],
    ["an item", () => Order.forEach("Work", () => [1], Workflow.call(Child, noInput)).join(Join.all, done)]
  ])("cannot call a child of `Workflow.define` from %s", ([, handler]) =>
    expect(() => Order.implement({ Work: handler() as never })).toThrow(
      "state 'Work': the child 'Quote' of a durable workflow must be durable too"
    )
  )

  it.effect("can call a stub, which gets the key of a durable child's first step", () =>
    Effect.gen(function* () {
      const keys: Array<string> = []
      const stub = Testing.layer(Payment, ({ run, to }) => {
        keys.push(run.idempotencyKey)
        return to.Done()
      })
      const order = Order.implement({ Work: Workflow.call(Payment, noInput, { Done: ({ to }) => to.Done() }) })
      const live = Durable.layer(order).pipe(Layer.provide([stub, MemoryJournal.layer]))
      const outcome = yield* Effect.provide(Order.run(undefined, { id: "o" }), live)
      expect(outcome._tag).toBe("Done")
      expect(keys).toEqual([expect.stringMatching(/^o\/\w+\/0\/1\/0$/)])
    })
  )
})
