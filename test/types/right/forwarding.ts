// Helpers that pass on Sluice's functions and their arguments.
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import type { Cells, CheckedCases, MigrationCases, Store, WorkflowOptions } from "sluice/types"

const cells = { total: Schema.Int, note: Schema.String }
const Old = Workflow.define("Bill", { version: 1 })
  .store(cells)
  .state("Pay", Schema.Int, ["Paid"])
  .exit("Paid")
  .start("Pay")
const New = Workflow.define("Bill", { version: 2 })
  .store(cells)
  .state("Pay", Schema.Int, ["Paid"])
  .exit("Paid")
  .start("Pay")

// A declaration file can describe the test kit's `run`.
export const kit = { run: Testing.run }

// A hand-made store can save what the function of `modify` returns.
void ((store: Store<Cells<typeof New>>): typeof store => ({
  ...store,
  modify: (key, f) =>
    Effect.flatMap(store.get(key), (value) => {
      const [result, next] = f(value)
      return Effect.as(
        store.update(key, () => next),
        result
      )
    })
}))

// Several workflows can share their options.
type AnyOptions = WorkflowOptions<Workflow.AnyDefinition, never, never, never, never, never>
void ((options: Omit<AnyOptions, "policy" | "except">) => New.implement({ Pay: ({ to }) => to.Paid() }, options))

// A generic helper can pass on a whole migration.
void (<Given extends MigrationCases<typeof Old, typeof New>>(cases: Given & CheckedCases<typeof Old, Given>) =>
  Durable.migrate<typeof Old, typeof New, Given>(Old, New, cases))
