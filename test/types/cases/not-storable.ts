/** Rejects `Durable.layer` for a workflow that a journal could not store. */
import { Context, type Effect, Schema } from "effect"
import { type CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { shop } from "../right/workflow.ts"

const table = Workflow.define("Upload").exit("Done", Schema.Void)
class Payload extends table.state("Send", Workflow.type<Blob>(), ["Done"]).start("Send") {}
class Signal extends table.signal("More", Workflow.type<Blob>()).state("Send", Schema.Void, ["Done"]).start("Send") {}
class Cells extends table
  .store({ size: Schema.Number, seen: Workflow.type<Date>() }, { seen: new Date(0) })
  .state("Send", Schema.Void, ["Done"])
  .start("Send") {}
class Events extends table
  .event("Sent", Workflow.type<Blob>())
  .event("Kept", Workflow.type<Blob>(), { keep: true })
  .state("Send", Schema.Void, ["Done"])
  .start("Send") {}

export const payload = Durable.layer(Payload.implement({ Send: ({ to }) => to.Done() })) // expect: "'Send' has a payload without a schema: replace Workflow.type by one"
export const signal = Durable.layer(Signal.implement({ Send: ({ to }) => to.Done() })) // expect: "the signal 'More' has a payload without a schema"
export const cells = Durable.layer(Cells.implement({ Send: ({ to }) => to.Done() })) // expect: "store key 'seen' has a value without a schema"
export const events = Durable.layer(Events.implement({ Send: ({ to }) => to.Done() })) // expect: "the event 'Kept' has a payload without a schema"

class Key extends Context.Service<Key, { readonly decrypt: (text: string) => Effect.Effect<string> }>()("Key") {}
declare const Secret: Schema.Codec<string, string, Key, Key>
class Keyed extends table.state("Send", Secret, ["Done"]).start("Send") {}
export const needing = Durable.layer(Keyed.implement({ Send: ({ to }) => to.Done() })) // expect: "'Send' has a payload whose schema needs a service"

declare const failing: Workflow.Workflow<typeof Signal, CompensationFailed, never>
export const undeclared = Durable.layer(failing) // expect: "'CompensationFailed', which is not declared: add it to .failure"
export const both = Durable.layer(shop) // expect: "'Pack' has a payload without a schema", "'JoinTimeout'"
export const definition = Durable.layer(Payload) // expect: 'Workflow<'
