/** A Standard Schema whose `validate` is an async function can never accept a value. */
import { expect, it } from "@effect/vitest"
import type { StandardSchema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as z from "zod"

const alwaysAsync: StandardSchema.StandardSchemaV1<string, string> = {
  "~standard": { version: 1, vendor: "slow", validate: async (value) => ({ value: String(value) }) }
}

const layerWith = (schema: typeof alwaysAsync) => {
  class Order extends Workflow.durable("Order", { timeout: Infinity })
    .signal("Note", schema)
    .state("Pack", z.string(), ["Done"])
    .exit("Done")
    .start("Pack") {}
  return Durable.layer(
    Order.implement({ Pack: Order.wait("Pack", { Note: ({ to }) => to.Done() }).after(0, ({ to }) => to.Done()) })
  )
}

it("`Durable.layer` rejects a signal's schema only if the schema is asynchronous", () => {
  expect(() => layerWith(alwaysAsync)).toThrow("the signal 'Note' has a payload whose schema is always asynchronous")
  expect(() => layerWith(z.string())).not.toThrow()
})
