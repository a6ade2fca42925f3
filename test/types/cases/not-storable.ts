/** Rejects a durable definition that a journal could not store. */
import { Context, type Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"

const table = Workflow.durable("Upload", { timeout: "1 day" }).exit("Done", Schema.Void)
const sending = table.state("Send", Schema.Void, ["Done"])

export const payload = table.state("Send", Workflow.type<Blob>(), ["Done"]).start("Send") // expect: "'Send' has a payload without a schema: replace Workflow.type by one"
export const signal = sending.signal("More", Workflow.type<Blob>()).start("Send") // expect: "the signal 'More' has a payload without a schema"
export const reply = sending.signal("Ask", Schema.Void, { reply: Workflow.type<Date>() }).start("Send") // expect: "'Ask' has a reply without a schema"
const withStore = sending.store({ size: Schema.Number, seen: Workflow.type<Date>() }, { seen: new Date(0) })
export const cells = withStore.start("Send") // expect: "store key 'seen' has a value without a schema"
const withEvents = sending.event("Sent", Workflow.type<Blob>()).event("Kept", Workflow.type<Blob>(), { keep: true })
export const events = withEvents.start("Send") // expect: "the event 'Kept' has a payload without a schema"
export const streamed = sending.event("Piece", Workflow.type<Blob>(), { keep: "all" }).start("Send") // expect: "the event 'Piece' has a payload without a schema"

class Key extends Context.Service<Key, { readonly decrypt: (text: string) => Effect.Effect<string> }>()("Key") {}
declare const Secret: Schema.Codec<string, string, Key, Key>
export const needing = table.state("Send", Secret, ["Done"]).start("Send") // expect: "'Send' has a payload whose schema needs a service"

class Upload extends sending.start("Send") {}
export const definition = Durable.layer(Upload) // expect: 'Workflow<'
