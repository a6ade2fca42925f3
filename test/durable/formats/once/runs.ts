/**
 * Runs whose `Durable.once` has committed a sale of 40. The release that left them added it to the total inside `once`.
 * The current code does so afterwards, as the changelog says.
 */
import { Effect, Layer, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { hang, later, refuse, service } from "../names/service.ts"

export class Sale extends Workflow.durable("Sale", { timeout: "100 days" })
  .failure(Schema.Unknown)
  .store({ total: Schema.Int }, { total: 0 })
  .event("Receipt", Schema.String, { keep: "all" })
  .signal("Tip", Schema.Int)
  .signal("Buy", Schema.Void, { reply: Schema.String, early: "keep" })
  .state("Open", Schema.Void, ["Book", "Refuse", "Wait"])
  .state("Book", Schema.Void, ["Booked"])
  .state("Refuse", Schema.Void, ["Booked"])
  .state("Wait", Schema.Void, ["Booked"])
  .exit("Booked", Schema.String)
  .start("Open") {}

type Context = Pick<Workflow.Context<typeof Sale, "Book">, "emit" | "run" | "store">

const add = ({ store }: Context, cents: number) => Effect.asVoid(store.update("total", (total) => total + cents))

const sell = <C extends Context, A>(context: C, choose: (receipt: string) => A, then: Effect.Effect<void, string>) =>
  Effect.gen(function* () {
    const chosen = yield* Durable.once(function* ({ emit, run }: Context) {
      const sql = yield* SqlClient.SqlClient
      const receipt = service.isLeaving ? "old receipt" : "new receipt"
      yield* sql`insert into sales values (${run.id})`
      yield* emit.Receipt(receipt)
      if (service.isLeaving) yield* add(context, 40)
      return choose(receipt)
    })(context)
    if (!service.isLeaving) yield* add(context, 40)
    yield* then
    return chosen
  })

export const workers = Durable.layer(
  Sale.implement({
    Open: ({ run: { id }, to }) => (id === "asked" ? to.Wait() : id === "blocked" ? to.Refuse() : to.Book()),
    Book: Sale.task("Book", (c) => sell(c, c.to.Booked, c.run.id === "killed" ? hang : refuse))
      .retry(later)
      .on({ Tip: (c) => Effect.as(add(c, c.signal), c.stay()) }),
    Refuse: Sale.task("Refuse", (c) => sell(c, c.to.Booked, refuse)),
    Wait: Sale.wait("Wait", { Buy: (c) => sell(c, (receipt) => c.to.Booked(receipt).reply(receipt), hang) })
  })
)

export const ids = ["asked", "blocked", "killed", "retrying", "tipped"]

export const buy = Durable.signal(Sale, "asked", { signal: "Buy", id: "purchase" })

export const leave = Effect.gen(function* () {
  // Stored stack traces would name the folder of the clone.
  Error.stackTraceLimit = 0
  service.isLeaving = true
  const sql = yield* SqlClient.SqlClient
  yield* sql`create table sales (run text)`
  const playing = Effect.gen(function* () {
    for (const id of ids) yield* Effect.delay(Durable.start(Sale, undefined, { id }), "300 millis")
    yield* Effect.forkDetach(buy)
    yield* Effect.delay(Durable.signal(Sale, "tipped", { signal: "Tip", payload: 2 }), "2 seconds")
    yield* Effect.sleep("7 seconds")
  })
  yield* Effect.provide(playing, yield* Layer.build(workers))
})
