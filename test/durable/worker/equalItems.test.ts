/** Three unpaid rows have one name. The process stops after the first payment, whose row leaves the list. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { Bank } from "../Bank.ts"

class Payout extends Workflow.define("Payout").state("Pay", Schema.Void, ["Paid"]).exit("Paid").start("Pay") {}

it.effect.each([false, true])("no row gets the key or the result of another, with `.journal`: %s", (isStored) => {
  const bank = new Bank()
  const all = ["may", "june", "july"]
  let rows = all
  const each = Payout.forEach(
    "Pay",
    () => rows,
    ({ index, item, run }) => (bank.isDown && index === 1 ? Effect.never : bank.pay(item, { run })),
    { concurrency: 1, name: () => "rent" }
  )
  const Pay = (isStored ? each.journal(Schema.Void) : each).join(Join.all, ({ to }) => to.Paid())
  const worker = () => Effect.provide(Durable.layer(Payout.implement({ Pay }), { shutdownTimeout: 0 }))
  return Effect.gen(function* () {
    const id = yield* Durable.start(Payout, undefined).pipe(Effect.tap(TestClock.adjust("10 seconds")), worker())
    rows = all.slice(1)
    bank.isDown = false
    const run = yield* TestClock.adjust("1 minute").pipe(Effect.andThen(Durable.get(Payout, id)), worker())
    expect(run).toMatchObject({
      status: "blocked",
      reason: expect.stringContaining("had 3 items with the name 'rent'")
    })
    bank.check("may")
    rows = all
    yield* Durable.retry(Payout, id).pipe(Effect.andThen(Durable.wait(Payout, id)), worker())
    bank.check(...all)
  }).pipe(Effect.provide(MemoryJournal.layer))
})
