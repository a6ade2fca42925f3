/** Worker that has the contract of journals. `/` lists the cases, and `/7` runs one of them in an empty object. */
import { Effect } from "effect"
import type { Stub } from "../../../../src/durable/backends/cloudflare/protocol.ts"
import { remoteJournal } from "../../../../src/durable/backends/cloudflare/remoteJournal.ts"
import { handleCall } from "../../../../src/durable/backends/cloudflare/rpcServer.ts"
import { type ObjectStorage, openStorage } from "../../../../src/durable/backends/cloudflare/storage.ts"
import { testConversations } from "../../journal/conversations.ts"
import { testJournal } from "../../journal/journal.ts"
import { cases } from "./contractKit.ts"

/** Time after which a case counts as hanging, in milliseconds. */
const patience = 120_000

/** Storage of the present case. Cases run one after the other. */
let storage: ObjectStorage

const turn = (text: string) => [...text].reverse().join("")

for (const [kind, codec] of [["plain"], ["with a codec", { encode: turn, decode: turn }]] as const)
  testJournal(kind, Effect.succeed(Effect.sync(() => openStorage(storage, codec).journal)))

testConversations("plain", Effect.succeed(Effect.sync(() => openStorage(storage).journal)))

/** The first process is the object. Each further one is a Worker, whose calls and answers are copied as the platform copies them. */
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
    const limited = Effect.timeoutOrElse(outcome, { duration: patience, orElse: () => Effect.succeed("hangs") })
    return new Response(await Effect.runPromise(limited))
  }
}

export default {
  fetch: (request: Request, env: { readonly CASES: { getByName(name: string): Case } }) =>
    request.url.endsWith("/")
      ? Response.json(cases.map(({ name }) => name))
      : env.CASES.getByName(request.url).fetch(request)
}
