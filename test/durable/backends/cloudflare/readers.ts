/** A Worker that serves streams, and counts the calls of its objects. The header `own` selects a class with its own `fetch`. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { open } from "sluice/promise"

class Chat extends Workflow.durable("Chat", { timeout: Infinity })
  .event("Token", Schema.String, { keep: "all" })
  .signal("Say", Schema.String)
  .state("Idle", Schema.Void, ["Idle", "Done"])
  .exit("Done")
  .start("Idle") {}

const chat = Chat.implement({
  Idle: Chat.wait("Idle", {
    Say: ({ emit, signal, to }) => Effect.as(emit.Token(signal), signal === "bye" ? to.Done() : to.Idle())
  })
})

const counts = { calls: 0, instances: 0, fetches: 0 }

export class Chats extends ObjectJournal.make(() => Durable.layer(chat)) {
  readonly instance = counts.instances++

  override journal(call: never) {
    counts.calls++
    return super.journal(call)
  }

  erase() {
    return this.ctx.storage.deleteAll()
  }

  reset() {
    Reflect.get(this.ctx, "abort").call(this.ctx)
  }
}

export class Own extends Chats {
  fetch() {
    return Response.json(++counts.fetches)
  }
}

type Env = Record<"CHATS" | "OWN", { getByName(name: string): Record<"erase" | "reset", () => Promise<void>> }>

export default {
  fetch: async (request: Request, env: Env) => {
    const { pathname } = new URL(request.url)
    const [, path, payload = ""] = pathname.split("/")
    const objects = request.headers.has("own") ? env.OWN : env.CHATS
    const chats = await open.client(Chat, { journal: ObjectJournal.layer(objects, "acme") })
    try {
      if (path === "chats")
        return await chats.handler({ api: "/chats", endpoints: ["stream", "events"], showData: true })(request)
      if (path === "say") await chats.signal("c", { signal: "Say", payload, start: { input: undefined } })
      if (path === "erase" || path === "reset") await Promise.allSettled([objects.getByName("acme")[path]()])
      return Response.json(counts)
    } finally {
      await chats.close()
    }
  }
}
