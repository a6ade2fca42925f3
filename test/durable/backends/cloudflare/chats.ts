/**
 * A Worker whose Durable Object uses the features that storage format 7 added: list appends, streams, and signals that
 * start a run.
 */
import { Effect, Layer, Stream } from "effect"
import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import type { ObjectStorage } from "../../../../src/durable/backends/cloudflare/storage.ts"
import { Chat, live } from "../../formats/chats.ts"

interface Env {
  readonly CHATS: { getByName(name: string): Record<string, (...given: Array<unknown>) => Promise<unknown>> }
}

export class Chats extends ObjectJournal.make((_: Env) => [live]) {
  readonly #storage: ObjectStorage

  constructor(state: { readonly storage: ObjectStorage }, env: Env) {
    super(state, env)
    this.#storage = state.storage
  }

  query(text: string) {
    return this.#storage.sql.exec(text).toArray()
  }
}

/** Closes a chat, and returns its outcome and the tokens of its stream. */
const close = Effect.fnUntraced(function* (id: string) {
  yield* Durable.signal(Chat, id, { signal: "Close" })
  const { payload } = yield* Durable.wait(Chat, id)
  const entries = yield* Stream.runCollect(Durable.stream(Chat, id))
  return [payload, ...entries.flatMap((one) => ("payload" in one ? one.payload : []))]
})

export default {
  fetch: async (request: Request, env: Env) => {
    const method = new URL(request.url).pathname.slice(1)
    const [given] = JSON.parse(await request.text(), (_, value) => value ?? undefined)
    if (method !== "close") return Response.json(await env.CHATS.getByName("acme")[method]!(given))
    const client = Layer.provide(Durable.client(Chat), ObjectJournal.layer(env.CHATS, "acme"))
    return Response.json(await Effect.runPromise(Effect.provide(close(given), client)))
  }
}
