/** Accepts a `world` that is composed in place, and rejects options that need a service that it lacks. */
import { Context, Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Testing from "sluice/testing"

class Bank extends Context.Service<Bank, Array<number>>()("Bank") {}
class Mail extends Context.Service<Mail, Array<number>>()("Mail") {}
const bank = Layer.sync(Bank, () => [])
const mail = Layer.sync(Mail, () => [])
const effects = Bank.useSync((charges) => charges.length)
const process = Layer.effectDiscard(effects)
const onBlocked = () => Effect.as(effects, "retry" as const)

class Pay extends Workflow.durable("Pay", { timeout: "1 day" })
  .state("Charge", Schema.Int, ["Paid"])
  .exit("Paid")
  .start("Charge") {}
const pay = Pay.implement({ Charge: ({ to }) => Effect.as(effects, to.Paid()) })

const merged = Testing.crashes(pay, 1, { world: Layer.merge(bank, mail), effects })
const provided = Testing.crashes(pay, 1, { effects, onBlocked, process, world: Layer.provideMerge(bank, mail) })
const fresh = Testing.crashes(pay, 1, { world: Layer.fresh(Layer.merge(bank, mail)), effects, process: [process] })
const inline = Testing.crashes(pay, 1, {
  stubs: { Charge: ({ to }) => to.Paid() },
  world: Layer.provide(bank, mail),
  effects: Bank.useSync((charges) => charges.length),
  process: Layer.merge(process, mail),
  onBlocked: ({ state }) => Effect.as(effects, state === "Charge" ? "retry" : "cancel")
})
export const tests: Array<Effect.Effect<{ readonly effects: number }>> = [merged, provided, fresh, inline]

Testing.crashes(pay, 1, { effects }) // expect: "Bank"
Testing.crashes(pay, 1, { world: mail, effects }) // expect: "Bank", "Mail"
Testing.crashes(pay, 1, { world: Layer.provide(mail, bank), effects }) // expect: "Bank", "Mail"
Testing.crashes(pay, 1, { world: bank, effect: effects }) // expect: "'effect'", "'effects'"
Testing.crashes(pay, 1, { effect: () => 1 }) // expect: "'effect'", "'effects'"
Testing.crashes(pay, 1, { effects: () => 1, limit: "1 hr" }) // expect: '"1 hr"'
Testing.crashes(pay, 1, { process }) // expect: "Bank"
