/** `sluice/durable/cloudflare`: the services of an object's Layers, its `env`, and its class among the types of the platform. */
import { Context, Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import * as Observer from "sluice/observer"
import { open, type Runs } from "sluice/promise"
import { expectAssignable, expectError, expectType } from "tsd"

/** What `wrangler types` demands of the class in a binding, and a part of what it gives. */
declare class DurableObjectNamespace<T extends { __DURABLE_OBJECT_BRAND: never } | undefined = undefined> {
  getByName(name: string, options?: { locationHint?: string }): { readonly name?: string } & Pick<T, keyof T>
}

interface Env {
  readonly BANK: string
  readonly ORDERS: DurableObjectNamespace<Orders>
  readonly CALLERS: DurableObjectNamespace<Callers>
}

class Bank extends Context.Service<Bank, string>()("Bank") {}

class Order extends Workflow.define("Order")
  .state("Charge", Schema.Int, ["Paid"])
  .exit("Paid", Schema.String)
  .start("Charge") {}

const plain = Durable.layer(Order.implement({ Charge: ({ to }) => to.Paid("a") }))
const banking = Durable.layer(Order.implement({ Charge: ({ to }) => Effect.map(Bank, (bank) => to.Paid(bank)) }))
const bank = (env: Env) => Layer.succeed(Bank, env.BANK)

// The object provides the journal. Each other service comes from the Layer itself, or from an earlier one of a list.
class Orders extends ObjectJournal.make((env: Env) => [bank(env), banking]) {}
ObjectJournal.make(() => plain)
ObjectJournal.make(() => [Observer.layer(async () => {}), plain])
ObjectJournal.make((env: Env) => Layer.provide(banking, bank(env)))
expectError(ObjectJournal.make(() => banking))
expectError(ObjectJournal.make((env: Env) => [banking, bank(env)]))
expectError(ObjectJournal.make(plain))

// The type of `env` is that of the parameter, also for the codec.
expectType<Env>({} as ConstructorParameters<typeof Orders>[1])
ObjectJournal.make((env: Env) => [bank(env), banking], {
  codec: (env) => {
    expectType<Env>(env)
    return { encode: (text) => text, decode: (text) => text }
  }
})

// A class may use the bindings of `Env`, which names that class.
class Callers extends ObjectJournal.make((env: Env) =>
  Layer.provide(Durable.client(Order), ObjectJournal.layer(env.ORDERS, "acme"))
) {}

// The Layers, the codec and a subclass know their object, also without the types of the platform.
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

// A binding gives a journal.
declare const env: Env
expectAssignable<Layer.Layer<Durable.Journal>>(ObjectJournal.layer(env.CALLERS, "acme"))
expectAssignable<Runs<typeof Order>>(await open.client(Order, { journal: ObjectJournal.layer(env.ORDERS, "acme") }))
expectError(ObjectJournal.layer(env.BANK, "acme"))
expectError(ObjectJournal.layer(env.ORDERS))
