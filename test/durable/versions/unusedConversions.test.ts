/** A migration converts a store key or signal only if both versions have it. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { passing } from "../../support/processes.ts"

class BillV1 extends Workflow.durable("Bill", { timeout: "1 day", version: 1 })
  .signals({ Pay: {}, Tip: {} })
  .state("Sum", Schema.Void, ["Done"])
  .exit("Done")
  .start("Sum") {}
class Bill extends Workflow.durable("Bill", { timeout: "1 day", version: 2 })
  .signals({ Pay: {}, Fee: {} })
  .state("Sum", Schema.Void, ["Done"])
  .exit("Done")
  .start("Sum") {}

it.live("a worker warns of each function of a migration that is never called, and still executes runs", () =>
  Effect.gen(function* () {
    const computed: string = "Py"
    const migration = Durable.migrate(BillV1, Bill, {
      signals: { Pay: () => {}, Tip: () => {}, Fee: () => {}, [computed]: () => {} }
    })
    const warnings: Array<string> = []
    const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
    const worker = Durable.layer(Bill.implement({ Sum: ({ to }) => to.Done() }), { migrations: [migration] })

    const outcome = yield* Effect.provide(
      Bill.run(),
      Layer.provide(worker, [MemoryJournal.layer, Logger.layer([logger])])
    )

    expect(outcome._tag).toBe("Done")
    expect(warnings).toEqual(
      [
        "`signals.Tip`, because version 2 has no signal 'Tip'",
        "`signals.Fee`, because version 1 has no signal 'Fee'",
        "`signals.Py`, because neither version has the signal 'Py'"
      ].map((text) => expect.stringContaining(`The migration of 'Bill' from version 1 to 2 never calls ${text}`))
    )
  }).pipe(passing)
)
