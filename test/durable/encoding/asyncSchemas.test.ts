/** A Standard Schema whose `validate` is an async function can never accept a value. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, type StandardSchema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as z from "zod"

const alwaysAsync: StandardSchema.StandardSchemaV1<string, string> = {
  "~standard": { version: 1, vendor: "slow", validate: async (value) => ({ value: String(value) }) }
}

it.effect.each([
  [alwaysAsync, [expect.stringContaining("the signal 'Note' has a payload whose schema is always asynchronous")]],
  [z.string(), []]
] as const)("`Durable.layer` warns about a signal's schema only if the schema is asynchronous", ([schema, expected]) =>
  Effect.gen(function* () {
    class Order extends Workflow.durable("Order", { timeout: Infinity })
      .signal("Note", schema as typeof alwaysAsync)
      .state("Pack", z.string(), ["Done"])
      .exit("Done")
      .start("Pack") {}
    const order = Order.implement({
      Pack: Order.wait("Pack", { Note: ({ to }) => to.Done() }).after(0, ({ to }) => to.Done())
    })
    const warnings: Array<string> = []
    const logger = Logger.make(({ logLevel, message }) => void (logLevel === "Warn" && warnings.push(String(message))))
    const live = Durable.layer(order).pipe(Layer.provide([MemoryJournal.layer, Logger.layer([logger])]))
    const outcome = yield* Effect.provide(Order.run("lamp"), live)
    expect([outcome._tag, warnings]).toEqual(["Done", expected])
  })
)
