import { Context, Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"

export interface Env {
  readonly BANK: string
}

export class Bank extends Context.Service<Bank, string>()("Bank") {}

export class Pay extends Workflow.durable("Pay", { timeout: "1 day" })
  .state("Charge", Schema.Int, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

export const pay = Durable.layer(Pay.implement({ Charge: ({ to }) => Effect.as(Bank, to.Paid()) }))
export const bank = (env: Env) => Layer.succeed(Bank, env.BANK)

export class Payments extends ObjectJournal.make((env: Env) => [bank(env), pay]) {}
