/** Rejects an invalid `start` option on a signal. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Runs } from "sluice/promise"

class Chat extends Workflow.define("Chat")
  .signal("Say", Schema.String)
  .signal("Ask", Schema.String, { reply: Schema.String })
  .state("Idle", Schema.String, ["Closed"])
  .exit("Closed")
  .start("Idle") {}

declare const chats: Runs<typeof Chat>

Durable.signal(Chat, "c", { signal: "Say", payload: "", start: { input: "", priority: 1 } })
Durable.signal(Chat, "c", { signal: "Say", payload: "", start: { input: 1 } }) // expect: 'number', 'string'
Durable.signal(Chat, "c", { signal: "Say", payload: "", start: {} }) // expect: "'input'"
Durable.signal(Chat, "c", { signal: "Ask", payload: "", start: { input: "" } }) // expect: 'a reply cannot start a run'
export const wrongInput = chats.signal("c", { signal: "Say", payload: "", start: { input: 1 } }) // expect: 'number', 'string'
export const withReply = chats.signal("c", { signal: "Ask", payload: "", start: { input: "" } }) // expect: 'a reply cannot start a run'
