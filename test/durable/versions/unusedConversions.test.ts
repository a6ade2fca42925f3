/** A migration converts a signal only if both versions have it. */
import { expect, it } from "@effect/vitest"
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { problemsOf } from "../../support/loose.ts"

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

it("a worker rejects each function of a migration that would never be called", () => {
  const computed: string = "Py"
  const migration = Durable.migrate(BillV1, Bill, {
    signals: { Pay: () => {}, Tip: () => {}, Fee: () => {}, [computed]: () => {} }
  })
  const bill = Bill.implement({ Sum: ({ to }) => to.Done() })
  expect(problemsOf(() => Durable.layer(bill, { migrations: [migration] }))).toEqual(
    [
      "`signals.Fee` would never be called, because version 1 has no signal 'Fee'",
      "`signals.Py` would never be called, because neither version has the signal 'Py'",
      "`signals.Tip` would never be called, because version 2 has no signal 'Tip'"
    ].map((text) => expect.stringContaining(`the migration from version 1 to 2: ${text}`))
  )
})
