/** Tests on PostgreSQL that work passes safely to a process's next lease. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import { quoteIdentifier } from "../../../src/durable/backends/postgres/quoting.ts"
import type { Journal } from "../../../src/durable/journal/Journal.ts"
import { Bank } from "../../support/business.ts"
import { connect, newSchema, serverOfTests, until } from "../postgres.ts"

const server = serverOfTests()

class Parent extends Workflow.durable("Parent", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Call", Schema.Void, ["Done"])
  .exit("Done", Schema.String)
  .start("Call") {}

class Child extends Workflow.durable("Child", { timeout: Infinity })
  .failure(Schema.Unknown)
  .store({ log: Schema.Array(Schema.String) }, { log: [] })
  .state("Charge", Schema.Void, ["Ship"])
  .state("Ship", Schema.Date, ["Sold"], { final: true })
  .exit("Sold", Schema.String)
  .start("Charge") {}

const groupOf = (bank: Bank, delayMillis: number) => {
  const child = Child.implement({
    Charge: Child.task("Charge", function* ({ run, store, to }) {
      yield* bank.pay("card", run)
      for (let line = 0; line < 200; line++) yield* store.append("log", `line ${line}`.padEnd(100))
      return to.Ship.after(delayMillis, new Date(7))
    }).undo(bank.refund),
    Ship: function* ({ payload, run, store, to }) {
      yield* bank.pay("parcel", run)
      yield* store.append("log", "shipped")
      return to.Sold(`${(yield* store.get("log")).length} lines at ${payload.getTime()}`)
    }
  })
  const parent = Parent.implement({
    Call: Workflow.call(Child, () => undefined, { Sold: ({ result, to }) => to.Done(result) })
  })
  return Durable.group().add(parent).add(child).layer()
}

const sold = { _tag: "Done", payload: "201 lines at 7" }

it.live("a child whose claim is dropped with the lease is claimed again, and starts its step once", () =>
  Effect.gen(function* () {
    const [bank, schema, admin] = [new Bank(), newSchema(), yield* connect(server().url)]
    let stage: "waiting" | "claimed" | "cut off" | "lost" = "waiting"
    const tables = quoteIdentifier(schema)
    const loseLeaseIfClaimed = Effect.gen(function* () {
      if (stage !== "claimed") return
      stage = "cut off"
      yield* admin.unsafe(`select ${tables}.sluice_leave(n) from ${tables}.sluice_process`)
      yield* until(
        Effect.sync((): string => stage),
        (current) => current === "lost"
      )
    }).pipe(Effect.orDie)
    const withSlowReads = (journal: Journal): Journal => ({
      ...journal,
      own: (changed, lost) =>
        journal.own(changed, () => {
          stage = "lost"
          lost?.()
        }),
      take: (...args) =>
        Effect.map(journal.take(...args), (runs) => {
          if (stage === "waiting" && runs.some(({ visit }) => visit.place === "Ship")) stage = "claimed"
          return runs
        }),
      shortcuts: undefined,
      inbox: (...args) => Effect.andThen(loseLeaseIfClaimed, journal.inbox(...args)),
      list: (...args) => Effect.andThen(loseLeaseIfClaimed, journal.list(...args))
    })
    const journal = Layer.provide(
      Layer.effect(Durable.Journal, Effect.map(Effect.service(Durable.Journal), withSlowReads)),
      PostgresJournal.layer({ url: server().url, schema, lease: "3 seconds" })
    )
    const running = Effect.flatMap(Durable.start(Parent, undefined), (id) => Durable.wait(Parent, id))
    const live = Layer.provide(groupOf(bank, 2000), [journal, Logger.layer([])])
    expect(yield* Effect.provide(running, live)).toMatchObject(sold)
    expect([stage, bank.timesOf("parcel").length]).toEqual(["lost", 1])
  })
)
