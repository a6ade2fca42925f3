/**
 * A Worker that runs the journal contract tests. `/` lists the tests, and `/7` runs the test with index 7 in an empty
 * Durable Object.
 */
import { Effect } from "effect"
import type { Stub } from "../../../../src/durable/backends/cloudflare/protocol.ts"
import { remoteJournal } from "../../../../src/durable/backends/cloudflare/remoteJournal.ts"
import { handleCall } from "../../../../src/durable/backends/cloudflare/rpcServer.ts"
import { type ObjectStorage, openStorage } from "../../../../src/durable/backends/cloudflare/storage.ts"
import { testConversations } from "../../journal/conversations.ts"
import { testJournal } from "../../journal/journal.ts"
import { cases } from "./contractKit.ts"

/** A test that takes longer than this is reported as hanging. */
const timeoutMillis = 120_000

/** The storage of the current test. One variable is enough, because tests run sequentially. */
let storage: ObjectStorage

const turn = (text: string) => [...text].reverse().join("")

for (const [kind, codec] of [["plain"], ["with a codec", { encode: turn, decode: turn }]] as const)
  testJournal(kind, Effect.succeed(Effect.sync(() => openStorage(storage, codec).journal)))

testConversations("plain", Effect.succeed(Effect.sync(() => openStorage(storage).journal)))

/**
 * The Durable Object plays the first process, and a Worker plays each further one. Calls and responses are cloned, as
 * they are on Cloudflare.
 */
testJournal(
  "with a Worker",
  Effect.sync(() => {
    const opened = openStorage(storage)
    const open = () => opened
    const stub: Stub = {
      journal: async (call) => structuredClone(await handleCall(storage, open, () => {}, structuredClone(call)))
    }
    const first = [opened.journal]
    return Effect.sync(() => first.pop() ?? remoteJournal(() => stub))
  })
)

export class Case {
  constructor(state: { readonly storage: ObjectStorage }) {
    storage = state.storage
  }

  async fetch({ url }: Request): Promise<Response> {
    const { run } = cases[Number(new URL(url).pathname.slice(1))]!
    const outcome = Effect.promise(() =>
      run().then(
        () => "passed",
        (error) => `${error}\n${error.stack}`
      )
    )
    const limited = Effect.timeoutOrElse(outcome, { duration: timeoutMillis, orElse: () => Effect.succeed("hangs") })
    return new Response(await Effect.runPromise(limited))
  }
}

export default {
  fetch: (request: Request, env: { readonly CASES: { getByName(name: string): Case } }) =>
    request.url.endsWith("/")
      ? Response.json(cases.map(({ name }) => name))
      : env.CASES.getByName(request.url).fetch(request)
}
