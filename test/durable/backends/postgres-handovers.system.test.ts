/** Tests on real databases that work passes safely to a process's next lease, and to a child's successor. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { onTestFinished } from "vitest"
import { quoteIdentifier } from "../../../src/durable/backends/postgres/quoting.ts"
import type { Journal } from "../../../src/durable/journal/Journal.ts"
import { Bank } from "../../support/business.ts"
import { connect, newSchema, serverOfTests, until } from "../postgres.ts"

const server = serverOfTests()

class Parent extends Workflow.define("Parent")
  .failure(Schema.Unknown)
  .state("Call", Schema.Void, ["Done"])
  .exit("Done", Schema.String)
  .start("Call") {}

class Child extends Workflow.define("Child")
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

const codec = {
  encode: (text: string) => Buffer.from(text).toString("base64"),
  decode: (text: string) => Buffer.from(text, "base64").toString()
}

const journals = {
  PostgreSQL: () => PostgresJournal.layer({ url: server().url, schema: newSchema(), codec }),
  SQLite: () => {
    const folder = mkdtempSync(join(tmpdir(), "sluice-handover-"))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    return SqliteJournal.layer({ filename: join(folder, "runs.db"), codec })
  }
}

it.live.each(["PostgreSQL", "SQLite"] as const)(
  "a new child takes over its retried predecessor's long list from an encoded journal in %s",
  (database) => {
    const bank = new Bank()
    return Effect.gen(function* () {
      bank.down.add("card")
      const id = yield* Durable.start(Parent, undefined)
      yield* Effect.flip(Durable.wait(Parent, id))
      bank.down.clear()
      const [child] = yield* Durable.list(Child)
      yield* Effect.andThen(Durable.retry(Child, child!.id), Durable.wait(Child, child!.id))
      bank.down.add("card")
      yield* Durable.retry(Parent, id)
      expect(yield* Durable.wait(Parent, id)).toMatchObject(sold)
      expect(bank.statement).toEqual(["+card", "+parcel"])
    }).pipe(Effect.provide(Layer.provide(groupOf(bank, 0), [journals[database](), Logger.layer([])])))
  }
)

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
