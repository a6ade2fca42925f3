/** A restarted `forEach` lists only the unpaid invoices, so the journal has to supply those that it has started. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, Order, orderOf, playWith } from "../../../support/business.ts"

class Billing extends Workflow.durable("Billing", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Int)
  .start("Pay") {}

const playBilling = playWith(Durable.client(Billing))

interface Invoice {
  readonly id: string
}

const forms = {
  small: (id: string): Invoice => ({ id }),
  large: (id: string): Invoice => Object.assign({ id }, { text: "x".repeat(100_000), due: new Date(0) })
}

const worksOf = (bank: Bank, items: () => Iterable<Invoice>) => {
  const options = { name: ({ item }: { readonly item: Invoice }) => item.id, concurrency: 1 }
  return {
    "a stored result": Billing.forEach("Pay", items, ({ item, run }) => bank.pay(item.id, run), options)
      .journal(Schema.String)
      .join(Join.allSettled, ({ results, to }) => to.Paid(results.successes.length)),
    "a child": Billing.forEach(
      "Pay",
      items,
      Workflow.call(Order, ({ item }) => item.id),
      options
    ).join(Join.all, ({ results, to }) => to.Paid(results.length))
  }
}

/** Restarts the worker when "a" has been paid, and the bank is working on "b". */
const restart = (bank: Bank, work: keyof ReturnType<typeof worksOf>, form: keyof typeof forms, isStream: boolean) =>
  Effect.gen(function* () {
    const unpaid = () => ["a", "b", "c"].filter((id) => !bank.statement.includes(`+${id}`)).map(forms[form])
    const Pay = worksOf(bank, () => (isStream ? unpaid().values() : unpaid()))[work]
    const workers = Layer.provide(Durable.layer(Billing.implement({ Pay }), abruptly), Durable.client(Order))
    bank.slow.set("b", 6000)
    yield* boot(Durable.layer(orderOf(bank)))
    const stop = yield* boot(workers)
    yield* Effect.all([Durable.start(Billing, undefined, { id: "b" }), Effect.sleep(3000), stop, boot(workers)])
    return yield* Effect.delay(Durable.get(Billing, "b"), "20 seconds")
  })

const paidOf = ({ statement }: Bank) => statement.filter((entry) => entry !== "+parcel").sort()

for (const isStream of [false, true])
  for (const work of ["a stored result", "a child"] as const) {
    const list = `${isStream ? "an iterator" : "an array"} whose items have ${work}`

    it.live.each(["small", "large"] as const)(`the join still counts a %s paid item that has left ${list}`, (form) =>
      playBilling(function* ({ bank }) {
        expect(yield* restart(bank, work, form, isStream)).toMatchObject({ status: "done", payload: 3 })
        expect(paidOf(bank)).toEqual(["+a", "+b", "+c"])
      })
    )
  }
