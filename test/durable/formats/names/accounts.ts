/** What deploys and upkeep leave: a signal that is set aside, a migrated store, limits, old visits, and the job of a scheduler. */
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Scheduler from "sluice/scheduler"
import { request } from "./service.ts"

class Account1 extends Workflow.durable("Account", { timeout: Infinity })
  .store({ balance: Schema.String }, { balance: "1" })
  .signal("Add", Schema.Int)
  .signal("Close", Schema.Int)
  .signal("Gone")
  .state("Open", Schema.Void, ["Closed"])
  .exit("Closed", Schema.Int)
  .start("Open") {}

const account1 = Account1.implement({
  Open: Account1.wait("Open", {
    Add: ({ stay }) => stay(),
    Gone: ({ stay }) => stay(),
    Close: ({ to }) => to.Closed(0)
  })
})

/** Version 2, with the schema of its signal `Close`. */
const accountWith = <Close extends Schema.Codec<string | number>>(close: Close) =>
  Workflow.durable("Account", { version: 2, timeout: Infinity })
    .failure(Schema.String)
    .store({ balance: Schema.Int }, { balance: 0 })
    .signal("Add", Schema.Int)
    .signal("Close", close)
    .event("Added", Schema.Int, { keep: true })
    .state("Open", Schema.Void, ["Closed"])
    .exit("Closed", Schema.Int)
    .start("Open")

class Strict extends accountWith(Schema.Int) {}
export class Account extends accountWith(Schema.Union([Schema.Int, Schema.String])) {}

const add = (c: Workflow.SignalContext<typeof Strict, "Open", "Add">) =>
  Effect.as(
    Effect.andThen(
      c.store.update("balance", (n) => n + c.signal),
      c.emit.Added(c.signal)
    ),
    c.stay()
  )

const strict = Strict.implement({ Open: Strict.wait("Open", { Add: add, Close: ({ to }) => to.Closed(0) }) })

const account = Account.implement({
  Open: Account.wait("Open", {
    Add: ({ stay }) => stay(),
    Close: (c) => Effect.andThen(request(c, `close ${c.signal}`), Effect.map(c.store.get("balance"), c.to.Closed))
  })
})

const conversion = {
  store: ({ store }: { readonly store: { readonly balance: string } }) => ({ balance: Number(store.balance) })
}

export class Round extends Workflow.durable("Round", { timeout: Infinity })
  .tag("team", Schema.String, { concurrency: 1 })
  .state("Turn", Schema.Int, ["Turn", "Done"])
  .exit("Done")
  .start("Turn") {}

const round = Round.implement({
  Turn: ({ payload, to }) => {
    if (payload === 6) return to.Done()
    return payload === 5 ? to.Turn.after("20 days", 6) : to.Turn(payload + 1)
  }
})

export class Jobs extends Scheduler.define("Jobs", { rounds: Scheduler.job(Round, { input: 6 }) }) {}

const tags = () => ({ team: "blue" })
const rounds = Layer.provideMerge(Jobs.layer(), Durable.layer(round, { tags, keep: { visits: 2 }, payloadLimit: 4096 }))

export const live = Layer.merge(
  Durable.layer(account, { migrations: [Durable.migrate(Account1, Account, conversion)] }),
  rounds
)
export const client = Layer.merge(Durable.client(Account), Durable.client(Round, { tags }))

export const leave = Effect.gen(function* () {
  yield* Effect.provide(Durable.start(Account1, undefined, { id: "a-migrated" }), Durable.client(Account1))
  yield* Durable.work(Durable.layer(account1))
  yield* Durable.signal(Account, "a-migrated", { signal: "Add", payload: 2 })
  yield* Durable.start(Account, undefined, { id: "a-aside" })
  yield* Durable.signal(Account, "a-aside", { signal: "Close", payload: "now" })
  yield* Durable.work(Durable.layer(strict, { migrations: [Durable.migrate(Account1, Strict, conversion)] }))
  yield* Effect.provide(Jobs.pause("rounds"), rounds)
  yield* Durable.start(Round, 0, { id: "a-rounds" })
  yield* Durable.work(rounds)
})

export const resume = Durable.signal(Account, "a-migrated", { signal: "Close", payload: 1 })
