/** Rejects streaming a workflow that keeps no events, and a wrong event name. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Runs } from "sluice/promise"

const table = Workflow.durable("Chat", { timeout: "1 day" })
  .state("Think", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
class Quiet extends table.event("Progress", Schema.Int, { keep: true }).start("Think") {}
class Chat extends table
  .event("Token", Schema.String, { keep: "all" })
  .events({ Cost: { payload: Schema.Int, keep: "all" }, Plain: { payload: Schema.Int } })
  .start("Think") {}

declare const quiet: Runs<typeof Quiet>
declare const chats: Runs<typeof Chat>
declare const entry: Durable.StreamEntry<typeof Chat>

export const right = [chats.stream("c", { after: 1 }), chats.handler({ api: "/chats", endpoints: ["stream"] })]
export const cost: number = entry._tag === "Emitted" && entry.event === "Cost" ? entry.payload : 0

export const withEffect = Durable.stream(Quiet, "c") // expect: "this definition has no stream: declare an event with { keep: 'all' }"
export const withPromises = quiet.stream("c") // expect: "'stream' does not exist"
export const endpoint = quiet.handler({ api: "/chats", endpoints: ["stream"] }) // expect: '"stream"'
export const name = entry._tag === "Emitted" && entry.event === "Plain" // expect: '"Plain"', '"Token"'
export const unread = entry._tag === "Emitted" && entry.payload // expect: "'payload' does not exist"

// Runs that a test builds by hand need `stream` only if their definition has one.
export const byHand = (fake: Omit<Runs<typeof Quiet>, "stream">): Runs<typeof Quiet> => fake
