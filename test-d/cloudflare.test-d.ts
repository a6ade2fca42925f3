/** Checks the Durable Object classes of `sluice/durable/cloudflare`: their services, their `env` and their bindings. */
import { Context, Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import * as Observer from "sluice/observer"
import { open, type Runs } from "sluice/promise"
import { expectAssignable, expectError, expectType } from "tsd"

/** A stand-in for the type that `wrangler types` generates for a binding, with the same constraint on the class. */
declare class DurableObjectNamespace<T extends { __DURABLE_OBJECT_BRAND: never } | undefined = undefined> {
  getByName(name: string, options?: { locationHint?: string }): { readonly name?: string } & Pick<T, keyof T>
}

interface Env {
  readonly BANK: string
  readonly ORDERS: DurableObjectNamespace<Orders>
  readonly CALLERS: DurableObjectNamespace<Callers>
}

class Bank extends Context.Service<Bank, string>()("Bank") {}

class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .state("Charge", Schema.Int, ["Paid"])
  .exit("Paid", Schema.String)
  .start("Charge") {}

const plain = Durable.layer(Order.implement({ Charge: ({ to }) => to.Paid("a") }))
const banking = Durable.layer(Order.implement({ Charge: ({ to }) => Effect.map(Bank, (bank) => to.Paid(bank)) }))
const bank = (env: Env) => Layer.succeed(Bank, env.BANK)

// The object provides the journal. A Layer must get every other service from itself or from an earlier Layer in the
// list.
class Orders extends ObjectJournal.make((env: Env) => [bank(env), banking]) {}
ObjectJournal.make(() => plain)
ObjectJournal.make(() => [Observer.layer(async () => {}), plain])
ObjectJournal.make((env: Env) => Layer.provide(banking, bank(env)))
expectError(ObjectJournal.make(() => banking))
expectError(ObjectJournal.make((env: Env) => [banking, bank(env)]))
expectError(ObjectJournal.make(plain))

// The type of `env` is inferred from the annotated parameter, and the codec receives the same type.
expectType<Env>({} as ConstructorParameters<typeof Orders>[1])
ObjectJournal.make((env: Env) => [bank(env), banking], {
  codec: (env) => {
    expectType<Env>(env)
    return { encode: (text) => text, decode: (text) => text }
  }
})

// A class can use the bindings in `Env` even though `Env` refers back to that class.
class Callers extends ObjectJournal.make((env: Env) =>
  Layer.provide(Durable.client(Order), ObjectJournal.layer(env.ORDERS, "acme"))
) {}

// The Layers, the codec and a subclass get a typed `ctx`, even without Cloudflare's type declarations.
class Tenants extends ObjectJournal.make(
  (_: Env, ctx) => {
    expectType<string | undefined>(ctx.id.name)
    return plain
  },
  { codec: (_, ctx) => void expectType<string | undefined>(ctx.id.name) }
) {
  erase() {
    expectType<Env>(this.env)
    return this.ctx.storage.deleteAll()
  }
}
expectType<Promise<void>>(({} as Tenants).erase())

// `ObjectJournal.layer` makes a journal from a binding and an object name. It rejects anything that is not a binding.
declare const env: Env
expectAssignable<Layer.Layer<Durable.Journal>>(ObjectJournal.layer(env.CALLERS, "acme"))
expectAssignable<Runs<typeof Order>>(await open.client(Order, { journal: ObjectJournal.layer(env.ORDERS, "acme") }))
expectError(ObjectJournal.layer(env.BANK, "acme"))
expectError(ObjectJournal.layer(env.ORDERS))
