/** A wait's deadline keeps its idempotency key through retries, and never shares it with a signal's handler. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, play } from "../../../support/business.ts"

class Table extends Workflow.define("Table")
  .failure(Schema.Unknown)
  .signals({ Note: {}, Arrive: {} })
  .state("Reserve", Schema.Void, ["Expect"])
  .state("Expect", Schema.Void, ["Close"])
  .state("Close", Schema.Void, ["Done"])
  .exit("Done")
  .start("Reserve") {}

/** The signals that are sent before the deadline, for the first pass and for each retry. Only the last pass succeeds. */
const cases: ReadonlyArray<{ readonly passes: ReadonlyArray<ReadonlyArray<"Note" | "Arrive">> }> = [
  { passes: [[], []] },
  { passes: [[], ["Note"]] },
  { passes: [[], ["Note", "Note"]] },
  { passes: [[], ["Note"], []] },
  { passes: [[], ["Note"], ["Note"]] },
  { passes: [[], ["Note", "Arrive"], []] },
  { passes: [["Note"], []] },
  { passes: [["Note"], ["Note"]] },
  { passes: [["Arrive"], ["Note"]] }
]

it.live.each(cases)("the deadline's fee is charged once, and so is each signal's: $passes", ({ passes }) =>
  play(function* ({ bank }) {
    const table = Table.implement({
      Reserve: Table.task("Reserve", ({ to }) => to.Expect()).compensate({ Expect: () => Effect.void }),
      Expect: Table.wait("Expect", {
        Note: ({ run, stay }) => Effect.as(bank.pay("Note", run), stay()),
        Arrive: ({ run, to }) => Effect.as(bank.pay("Arrive", run), to.Close())
      }).after("1 minute", ({ run, to }) => Effect.as(bank.pay("fee", run), to.Close())),
      Close: ({ run, to }) => Effect.as(bank.pay("bill", run), to.Done())
    })
    yield* boot(Durable.layer(table))
    yield* Effect.gen(function* () {
      bank.down.add("bill")
      for (const [pass, signals] of passes.entries()) {
        if (pass === passes.length - 1) bank.down.clear()
        yield* pass === 0 ? Durable.start(Table, undefined, { id: "t" }) : Durable.retry(Table, "t")
        for (const signal of signals) yield* Effect.delay(Table.signal("t", signal), "10 seconds")
        yield* Effect.sleep("2 minutes")
      }
      expect(yield* Durable.get(Table, "t")).toMatchObject({ status: "done" })
    }).pipe(Effect.provide(Durable.client(Table)))
    const expected = [...passes.flat(), "fee", "bill"].map((account) => `+${account}`)
    expect(bank.statement.toSorted()).toEqual(expected.sort())
  })
)
