/** A workflow for simulating deploys that have different schemas for the same signals. */
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Journal, NewMessage } from "../../src/durable/journal/Journal.ts"

/** Builds a workflow that collects payments until it is closed. Its signal schemas reject amounts above `maxAmount`. */
export const invoices = (maxAmount: number) => {
  const Amount = Schema.Int.check(Schema.isLessThanOrEqualTo(maxAmount))
  class Invoice extends Workflow.durable("Invoice", { timeout: Infinity })
    .signal("Pay", Amount)
    .signal("Tip", Amount, { early: "drop" })
    .signal("Quote", Amount, { reply: Schema.Int, early: "keep" })
    .signal("Card", Schema.Struct({ number: Schema.RedactedFromValue(Schema.String), until: Schema.Date }))
    .signal("Close")
    .state("Open", Schema.Array(Schema.Int), ["Open", "Closed"])
    .exit("Closed", Schema.Array(Schema.Int))
    .start("Open") {}
  const workflow = Invoice.implement({
    Open: Invoice.wait("Open", {
      Pay: ({ payload, signal, to }) => to.Open([...payload, signal]),
      Tip: ({ payload, signal, to }) => to.Open([...payload, signal]),
      Quote: ({ signal, stay }) => stay(signal),
      Card: ({ stay }) => stay(),
      Close: ({ payload, to }) => to.Closed(payload)
    })
  })
  const over = (journal: Journal) => Layer.succeed(Durable.Journal, journal)
  return {
    Invoice,
    workflow,
    worker: (journal: Journal) => Layer.provide(Durable.layer(workflow), over(journal)),
    client: (journal: Journal) => Layer.provide(Durable.client(Invoice), over(journal))
  }
}

/** Sends raw JSON to the invoice with the id `i`, as a client without the definition would. */
export const sendJson = (journal: Journal, name: string, json: unknown, kind: NewMessage["kind"] = "signal") =>
  Effect.suspend(() =>
    journal.send({ workflow: "Invoice", id: "i" }, { kind, name, payload: JSON.stringify(json), at: Date.now() })
  )
