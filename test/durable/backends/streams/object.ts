/** A Worker that serves the stream of a Durable Object. */
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { open, type Runs } from "sluice/promise"
import { Chat, chatOf } from "./chat.ts"

interface Env {
  readonly CHATS: { getByName(name: string): unknown }
  readonly ENDLESS?: string
}

export class Chats extends ObjectJournal.make((env: Env) => Durable.layer(chatOf(env.ENDLESS !== undefined))) {}

let chats: Runs<typeof Chat> | undefined

export default {
  fetch: async (request: Request, env: Env) => {
    chats ??= await open.client(Chat, { journal: ObjectJournal.layer(env.CHATS, "acme") })
    return chats.handler({ api: "/chats", endpoints: ["start", "stream"], showData: true })(request)
  }
}
