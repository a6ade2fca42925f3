import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { runEntries } from "../../../../src/durable/journal/runEntries.ts"
import { boot, play } from "../../../support/business.ts"

class Billing extends Workflow.durable("Billing", { timeout: "1 day" })
  .state("Bill", Schema.Int, ["Bill", "Billed"])
  .exit("Billed")
  .start("Bill") {}

it.live("a loop that parks after each `Durable.once` does not carry its earlier results along", () =>
  play(function* () {
    const Bill = Billing.task(
      "Bill",
      Durable.once(({ payload, to }) =>
        Effect.succeed(payload < 9 ? to.Bill.after("10 minutes", payload + 1) : to.Billed())
      )
    )
    yield* boot(
      Layer.provide(Durable.layer(Billing.implement({ Bill })), SqliteJournal.sqlClient({ filename: ":memory:" }))
    )
    yield* Effect.provide(Durable.start(Billing, 1, { id: "b" }), Durable.client(Billing))
    yield* Effect.sleep("35 minutes")

    const journal = yield* Durable.Journal
    const run = yield* journal.find("Billing", "b")
    const entry = runEntries.onceResults.read(run!.cells)
    expect(entry?.seq).toBe(3)
    expect(Object.keys(entry?.results ?? {})).toHaveLength(1)
  })
)
