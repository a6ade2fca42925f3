/** Tests a stream reader that reconnects after signals have started new runs with the same id. */
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { afterAll, expect, it } from "vitest"
import { z } from "zod"
import { textsOf } from "../../support/streams.ts"

class Chat extends Workflow.durable("Chat", { timeout: Infinity })
  .event("Token", z.string(), { keep: "all" })
  .signal("Say", z.string())
  .state("Greet", z.string(), ["Listen"])
  .state("Listen", z.void(), ["Done"])
  .exit("Done")
  .start("Greet") {}

const chat = Chat.implement({
  *Greet({ emit, payload, to }) {
    for (const letter of payload) yield* emit.Token(letter)
    return to.Listen()
  },
  Listen: Chat.wait("Listen", { Say: ({ to }) => to.Done() })
})

const chats = await open(chat, { journal: MemoryJournal.layer })
afterAll(() => chats.close())

const complete = async (id: string, ...inputs: ReadonlyArray<string>) => {
  for (const input of inputs) {
    await chats.signal(id, { signal: "Say", payload: "", start: { input } })
    await chats.wait(id)
  }
}

const read = async (id: string, after?: number) => {
  const entries = []
  for await (const entry of chats.stream(id, { after })) entries.push(entry)
  return entries
}

it("a client can resume a run's stream and keep reading into newer runs that reuse the run id", async () => {
  await complete("c", "ab", "cd", "")
  await complete("c~other", "uvwxy", "z")
  await complete("c", "ef", "gh")
  expect(textsOf(await read("c", 2))).toEqual(["Kept cd", "Kept ef", "Kept gh"])
  expect(textsOf(await read("c"))).toEqual(["Kept gh"])
  const all = Array.from({ length: 12 }, (_, n) => n)
  for (const after of all) expect((await read("c", after)).map(({ n }) => n)).toEqual(all.slice(after + 1))
})

it("the SSE endpoint gives a client an id to resume from when there are no new events to send", async () => {
  const handler = chats.handler({ api: "/chats", endpoints: ["stream"] })
  const get = (headers = {}) =>
    handler(
      new Request("http://localhost/chats/b/stream?from=1", { headers: { accept: "text/event-stream", ...headers } })
    )
  const idsOf = async (response: Response) =>
    Array.from((await response.text()).matchAll(/^id: (.*)/gm), ([, id]) => id)
  await chats.start("ab", { id: "b" })
  await expect.poll(() => chats.get("b"), { timeout: 60_000 }).toMatchObject({ seq: 1 })
  const idle = await get()
  await complete("b", "not used", "c", "")
  expect(await idsOf(idle)).toEqual(["2"])
  expect(await idsOf(await get({ "last-event-id": "2" }))).toEqual(["3", "4"])
})

it("a reader gets `RunNotFound` when resuming a run's stream from an entry that does not exist", async () => {
  await complete("d", "ab")
  await expect(read("d", 3)).rejects.toMatchObject({
    _tag: "RunNotFound",
    message: expect.stringContaining("no entry 3")
  })
  const handler = chats.handler({ api: "/chats", endpoints: ["stream"] })
  expect((await handler(new Request("http://localhost/chats/d/stream?after=3"))).status).toBe(404)
})
