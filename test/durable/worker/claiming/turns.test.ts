/** Splits that a full worker has parked take turns with the runs of its backlog. */
import { expect, it } from "@effect/vitest"
import { Array, Effect, Schema, type Scope } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot, play } from "../../../support/business.ts"

const base = Workflow.durable("Bill", { timeout: "7 days" })

class Bill extends base.state("Pay", Schema.String, ["Paid"]).exit("Paid").start("Pay") {}

class Queued extends base
  .tag("shop", Schema.String, { concurrency: 1 })
  .state("Pay", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const chargeOf = (bank: Bank) =>
  Workflow.activity((account: string, { run }) => bank.pay(account, run), Schema.String).policy((work) =>
    work.retry({ times: 999, delay: 10_000, maxDelay: 10_000 })
  )

const billsOf = (bank: Bank) => {
  const Pay = Workflow.perform(Bill, "Pay", { card: chargeOf(bank).with(({ payload }) => payload) }).join(
    Join.all,
    ({ to }) => to.Paid()
  )
  return Durable.layer(Bill.implement({ Pay }), { concurrency: 1 })
}

const startMany = (count: number, account: string, priority: 1 | 3 | 5 = 3) =>
  Effect.forEach(Array.range(1, count), (n) => Durable.start(Bill, account, { id: `${account}${n}`, priority }))

/** The account "x" is down, and "o" takes 20 seconds. */
const playBills = (scenario: (bank: Bank) => Effect.fn.Return<void, unknown, Bill | Durable.Journal | Scope.Scope>) =>
  play(function* ({ bank }) {
    bank.down.add("x")
    bank.slow.set("o", 20_000)
    yield* Effect.provide(
      Effect.gen(() => scenario(bank)),
      Durable.client(Bill)
    )
  })

const requestsAfterTenMinutes = (bank: Bank) =>
  Effect.map(Effect.sleep("10 minutes"), () => bank.calls.map(({ to }) => to).join(""))

it.live.each([10, 30_000])("parked and new runs alternate while each failure takes %i ms", (millis) =>
  playBills(function* (bank) {
    bank.slow.set("x", millis)
    yield* Effect.all([startMany(4, "x"), startMany(40, "o"), boot(billsOf(bank))])
    expect(yield* requestsAfterTenMinutes(bank)).toMatch(/^x{4,6}o?(ox){8,}o?$/)
  })
)

it.live("a parked run gets its turn after the process that parked it has been replaced", () =>
  playBills(function* (bank) {
    yield* Effect.all([startMany(1, "x"), startMany(40, "o")])
    yield* Effect.delay(yield* boot(billsOf(bank)), 1000)
    bank.down.clear()
    yield* boot(billsOf(bank))
    expect(yield* requestsAfterTenMinutes(bank)).toMatch(/^xo{1,7}xo+$/)
  })
)

it.live("a parked run overtakes no run of a higher priority", () =>
  playBills(function* (bank) {
    yield* Effect.all([startMany(1, "x"), boot(billsOf(bank)), Effect.sleep(1000), startMany(9, "o", 1)])
    bank.down.clear()
    expect(yield* requestsAfterTenMinutes(bank)).toBe("xooooooooox")
  })
)

it.live("parked runs of a lower priority do not use up the turns of the others", () =>
  playBills(function* (bank) {
    bank.down.add("l")
    yield* Effect.all([
      startMany(9, "l", 5),
      boot(billsOf(bank)),
      Effect.sleep(1000),
      startMany(1, "x"),
      startMany(40, "o")
    ])
    expect(yield* requestsAfterTenMinutes(bank)).toMatch(/^l{9}xoox/)
  })
)

it.live("a tag's queue keeps its order while its first run is parked and takes turns", () =>
  playBills(function* (bank) {
    const Pay = Workflow.perform(Queued, "Pay", { card: chargeOf(bank).with(({ payload }) => payload[0]!) }).join(
      Join.all,
      ({ to }) => to.Paid()
    )
    const workers = Durable.layer(Queued.implement({ Pay }), {
      concurrency: 1,
      tags: ({ input }) => ({ shop: input.slice(1) })
    })
    yield* Effect.gen(function* () {
      for (const id of ["x0", "a0", "b0", ...Array.makeBy(12, (n) => `o${n + 1}`)])
        yield* Durable.start(Queued, id, { id })
      yield* Effect.sleep(50_000)
      bank.down.clear()
      expect(yield* requestsAfterTenMinutes(bank)).toMatch(/^xooxooxo*ao*bo*$/)
    }).pipe(Effect.provide(workers))
  })
)
