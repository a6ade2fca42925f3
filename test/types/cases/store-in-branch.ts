/** Rejects a branch that builds on a store value, which may include changes that are taken back. */
import { Schema } from "effect"
import { Workflow } from "sluice"

class Billing extends Workflow.define("Billing")
  .store({ last: Schema.Int }, { last: 0 })
  .state("Number", Schema.Array(Schema.String), ["Done"])
  .exit("Done")
  .start("Number") {}

Billing.forEach(
  "Number",
  ({ payload }) => payload,
  async ({ store }) => {
    await store.modify("last", (last) => [last, last + 1]) // expect: "a branch cannot use modify"
    const number: number = await store.update("last", (last) => last + 1) // expect: "'void'"
    return number
  }
)
