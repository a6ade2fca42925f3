/** A cart that calls sales as its children, and the ways in which both can be without a process for a while. */
import { Clock, Effect, Layer, Schema, type Scope } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, type Batch, boot, play } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"

/** After its charge, a sale waits for `waitSeconds`. It then ships in the state `via`. */
const Line = Schema.Struct({
  name: Schema.String,
  waitSeconds: Schema.Finite,
  via: Schema.Literals(["Commit", "Listen", "Ship", "ShipFinal", "ShipToFinalExit"])
})
type Line = typeof Line.Type

export const line = (name: string, waitSeconds = 0, via: Line["via"] = "Ship"): Line => ({ name, waitSeconds, via })

export class Sale extends Workflow.durable("Sale", { timeout: "30 minutes" })
  .signal("Ping", Schema.Void, { reply: Schema.String })
  .state("Charge", Line, ["Commit", "Listen", "Ship", "ShipFinal", "ShipToFinalExit"])
  .state("Commit", Schema.String, ["Ship"], { final: true })
  .state("Listen", Schema.String, ["Ship"])
  .state("Ship", Schema.String, ["Shipped"])
  .state("ShipFinal", Schema.String, ["Shipped"], { final: true })
  .state("ShipToFinalExit", Schema.String, ["Closed"])
  .exit("Shipped")
  .exit("Closed", Schema.Void, { final: true })
  .start("Charge") {}

export const saleWorkflowOf = (bank: Bank) =>
  Sale.implement({
    Charge: Sale.task("Charge", ({ payload: { name, via, waitSeconds }, run, to }) =>
      Effect.as(bank.pay(name, run), waitSeconds === 0 ? to[via](name) : to[via].after(waitSeconds * 1000, name))
    ).undo(bank.refund),
    Commit: ({ payload, to }) => to.Ship.after(20_000, payload),
    Listen: Sale.wait("Listen", { Ping: ({ payload, to }) => to.Ship(payload).reply("pong") }).remind(
      "nudge",
      20_000,
      ({ stay }) => stay()
    ),
    Ship: ({ payload, run, to }) => Effect.as(bank.pay(`parcel ${payload}`, run), to.Shipped()),
    ShipFinal: ({ payload, run, to }) => Effect.as(bank.pay(`parcel ${payload}`, run), to.Shipped()),
    ShipToFinalExit: ({ payload, run, to }) => Effect.as(bank.pay(`parcel ${payload}`, run), to.Closed())
  })

export const salesOf = (bank: Bank) => Durable.layer(saleWorkflowOf(bank))

export class Cart extends Workflow.durable("Cart", { timeout: "1 day" })
  .signal("Cancel")
  .state("Buy", Schema.Array(Line), ["Done", "GaveUp"])
  .exit("Done")
  .exit("GaveUp")
  .start("Buy") {}

type Buying = Pick<Workflow.Context<typeof Cart, "Buy">, "to">

const leaveTo =
  (exit: "Done" | "GaveUp") =>
  ({ to }: Buying) =>
    to[exit]()

export const [done, giveUp] = [leaveTo("Done"), leaveTo("GaveUp")]

export const oneSale = Cart.task(
  "Buy",
  Workflow.call(Sale, ({ payload }) => payload[0]!, { Shipped: done, Closed: done })
)

export const eachSale = (concurrency = 10) =>
  Cart.forEach(
    "Buy",
    ({ payload }) => payload,
    Workflow.call(Sale, ({ item }) => item),
    { name: ({ item }) => item.name, concurrency }
  )

export type CartWorkflow = Workflow.Workflow<typeof Cart, unknown, Sale>

export const cartsOf = (cart: CartWorkflow) => Durable.layer(cart, abruptly)

export const bothOf = (bank: Bank, cart: CartWorkflow) => Layer.provideMerge(cartsOf(cart), salesOf(bank))

type World = Parameters<Parameters<typeof play>[0]>[0]

export const playFamily = (
  scenario: (world: World) => Effect.fn.Return<void, unknown, Batch | Cart | Sale | Durable.Journal | Scope.Scope>
) =>
  play(function* (world) {
    const playing = Effect.gen(() => scenario(world))
    yield* Effect.provide(playing, [Durable.client(Cart), Durable.client(Sale)])
  })

export const untilSecond = (second: number) =>
  Effect.flatMap(Clock.currentTimeMillis, (now) => Effect.sleep(Math.max(0, second * 1000 - now)))

export const outages = ["a shutdown", "a crash", "a gap between calls of `work`"] as const

/** Executes both workflows in the background, except between two seconds. */
export const serveExcept = (
  { bank, memory }: World,
  cart: CartWorkflow,
  outage: (typeof outages)[number],
  [from, until]: readonly [number, number]
) =>
  Effect.gen(function* () {
    const both = bothOf(bank, cart)
    const afterOutage = Effect.flatMap(Clock.currentTimeMillis, (now) => untilSecond(now < from * 1000 ? 0 : until))
    if (outage === "a crash") {
      const kill = yield* keepUp(memory, Layer.unwrap(Effect.as(afterOutage, both)))
      yield* Effect.map(untilSecond(from), kill)
    } else if (outage === "a shutdown") {
      yield* Effect.andThen(untilSecond(from), yield* boot(both))
      // As in an application, the child's workflow is opened first.
      yield* Effect.all([afterOutage, boot(salesOf(bank)), Effect.sleep(500), boot(cartsOf(cart))])
    } else
      yield* Effect.forever(Effect.all([afterOutage, Durable.work(both, { timeout: "1 minute" }), Effect.sleep(2000)]))
  }).pipe(Effect.forkScoped)

/** Waits for the cart "c", and returns its exit or status, followed by the charges and parcels that stay in effect. */
export const resultOf = (bank: Bank) =>
  Effect.gen(function* () {
    yield* Effect.andThen(Effect.exit(Durable.wait(Cart, "c")), Effect.sleep(3000))
    const { state, status } = yield* Durable.get(Cart, "c")
    const kept = bank.statement.flatMap((entry) => (entry.startsWith("+") ? entry.slice(1) : []))
    for (const entry of bank.statement) if (entry.startsWith("-")) kept.splice(kept.indexOf(entry.slice(1)), 1)
    return [status === "done" ? state : status, ...kept.sort()]
  })

export const saleOf = (name: string) =>
  Effect.map(Durable.list(Sale), (sales) => sales.find(({ id }) => id.endsWith(`.${name}`))!.id)

export const allSales = eachSale().join(Join.all, done)

const doneIfAny = ({ results, to }: Buying & { readonly results: { readonly successes: ReadonlyArray<unknown> } }) =>
  results.successes.length > 0 ? to.Done() : to.GaveUp()

export const cartsWithDeadlines = {
  "a call's timeout": Cart.implement({ Buy: oneSale.timeout(20_000).catch(giveUp) }),
  "a call's date": Cart.implement({ Buy: oneSale.timeout(() => new Date(20_000)).catch(giveUp) }),
  "a call's timer": Cart.implement({ Buy: oneSale.after(20_000, giveUp) }),
  "a join's timeout": Cart.implement({ Buy: allSales.timeout(20_000).catch(giveUp) }),
  "a join's timer": Cart.implement({ Buy: allSales.after(20_000, giveUp) }),
  "a branch's timeout": Cart.implement({
    Buy: eachSale()
      .policy((sale) => sale.timeout(20_000))
      .join(Join.allSettled, doneIfAny)
  }),
  within: Cart.implement({ Buy: eachSale().join(Join.allSettled({ within: 20_000 }), doneIfAny) })
}

/** Carts that give up their children after 20 seconds, or on `Cancel`. */
export const impatientCarts = {
  "a call's signal": Cart.implement({ Buy: oneSale.on({ Cancel: giveUp }) }),
  "a slow signal handler": Cart.implement({
    Buy: allSales.on({ Cancel: ({ to }) => Effect.as(Effect.sleep(7000), giveUp({ to })) })
  }),
  ...cartsWithDeadlines
}
