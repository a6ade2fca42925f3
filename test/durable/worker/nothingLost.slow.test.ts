/** Ordinary programs that go through trimming, expiry, paging and a faulty journal wrapper. */
import { expect, it } from "@effect/vitest"
import { Array, Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { allOrders, Batch, batchAfter, boot, orderOf, play } from "../../support/business.ts"
import { Fault } from "../../support/faults.ts"

it.live("a removed store key stays removed while steps are trimmed around some that can be undone", () =>
  play(function* ({ bank }) {
    class Log extends Workflow.durable("Log", { timeout: Infinity })
      .store({ list: Schema.Array(Schema.Int) })
      .state("Edit", Schema.Int, ["Edit", "Pay", "End"])
      .state("Pay", Schema.Int, ["Edit"])
      .exit("End")
      .start("Edit") {}
    let model: ReadonlyArray<number> | undefined
    const log = Log.implement({
      Edit: ({ payload: n, store, to }) =>
        Effect.gen(function* () {
          expect((yield* store.has("list")) ? yield* store.get("list") : undefined).toEqual(model)
          const next = n % 23 > 12 ? undefined : (model?.concat(n) ?? Array.range(1, 3000))
          if (next === undefined) yield* store.remove("list")
          else yield* model ? store.append("list", n) : store.set("list", next)
          model = next
          return n === 150 ? to.End() : to[n % 37 === 7 ? "Pay" : "Edit"].after(20_000, n + 1)
        }),
      Pay: Log.task("Pay", ({ payload, run, to }) => Effect.as(bank.pay("ada", run), to.Edit(payload))).undo(
        bank.refund
      )
    })
    const ended = Effect.flatMap(Durable.start(Log, 0), (id) => Durable.wait(Log, id, { unlessBlocked: true }))
    expect(yield* Effect.provide(ended, Durable.layer(log, { keep: { visits: 2 } }))).toMatchObject({ _tag: "End" })
  })
)

it.live("a higher limit reaches each of 700 queued runs", () =>
  play(function* ({ bank }) {
    const limitedTo = (concurrency: number) => {
      class Bill extends Workflow.durable("Bill", { timeout: "1 day" })
        .tag("bank", Schema.String, { concurrency })
        .state("Pay", Schema.Void, ["Paid"])
        .exit("Paid")
        .start("Pay") {}
      const bill = Bill.implement({ Pay: ({ run, to }) => Effect.as(bank.pay("ada", run), to.Paid()) })
      return { Bill, live: Durable.layer(bill, { tags: () => ({ bank: "north" }), concurrency: 2000 }) }
    }
    const [low, high] = [limitedTo(1), limitedTo(1000)]
    bank.slow.set("ada", 20_000)
    yield* Effect.provide(Effect.replicateEffect(Durable.start(low.Bill, undefined), 700), low.live)
    expect(yield* Effect.provide(Effect.delay(Durable.counts(high.Bill), "1 minute"), high.live)).toEqual({ done: 700 })
    expect(bank.calls).toHaveLength(700)
  })
)

it.live("a defect after every fifth claim repeats no request", () =>
  play(function* ({ bank }) {
    const fault = Object.assign(new Fault(), { left: Infinity })
    let claims = 0
    const isFifth = ({ length }: ReadonlyArray<unknown>) => length > 0 && ++claims % 5 === 0
    const journal = Layer.succeed(Durable.Journal, fault.wrap(yield* Durable.Journal, "take", "after", isFifth))
    const group = Durable.group()
      .add(orderOf(bank), { concurrency: 4 })
      .add(Batch.implement({ All: allOrders }))
    yield* Durable.start(
      Batch,
      Array.makeBy(60, (n) => `c${n}`),
      { id: "b" }
    )
    yield* boot(Layer.provide(group.layer(), journal))
    expect([(yield* batchAfter("10 minutes")).status, bank.calls.length, bank.statement.length]).toEqual([
      "done",
      120,
      120
    ])
    expect(fault.thrown).toBeGreaterThan(0)
  })
)
