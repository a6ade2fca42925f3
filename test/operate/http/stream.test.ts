/** The stream of a run over HTTP, and as an `AsyncIterable`. */
import { Effect, Redacted, Schema, Stream } from "effect"
import { FetchHttpClient } from "effect/http"
import { HttpApi, HttpApiClient } from "effect/http-api"
import { Rejected, Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { open } from "sluice/promise"
import { afterAll, expect, it } from "vitest"
import { z } from "zod"
import { makeShop, Order } from "../../durable/worker/blockedRuns/orders.ts"
import { everything } from "../../support/endpoints.ts"

class Chat extends Workflow.durable("Chat", { timeout: Infinity })
  .event("Token", z.string(), { keep: "all" })
  .event("Login", Schema.Struct({ at: Schema.Date, key: Schema.RedactedFromValue(Schema.String) }), { keep: "all" })
  .signal("Bye")
  .failure(Rejected)
  .state("Think", z.string(), ["Idle"])
  .state("Idle", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
  .start("Think") {}

const chat = Chat.implement({
  Think: async ({ emit, payload, to }) => {
    emit.Token(payload)
    emit.Login({ at: new Date(0), key: Redacted.make("hunter2") })
    return to.Idle()
  },
  Idle: Chat.wait("Idle", { Bye: ({ emit, to }) => Effect.as(emit.Token("bye"), to.Done()) })
})

const chats = await open(chat, { journal: MemoryJournal.layer })
afterAll(() => chats.close())
const handler = chats.handler({ api: "/chats", endpoints: ["stream"], page: "/ops", authorize: () => true })
const get = (path: string, headers: Record<string, string> = {}, serve = handler) =>
  serve(new Request(`http://localhost${path}`, { headers }))
const linesOf = async (response: Response) => (await response.text()).split("\n").filter((line) => /^\w/.test(line))
const bye = (id: string) => chats.signal(id, { signal: "Bye", payload: undefined })

await bye(await chats.start("<a>\n", { id: "ended" }))
await chats.wait("ended")

it("the stream endpoint sends the events that a run emits until the run ends, with secrets redacted", async () => {
  await chats.start("a\nb", { id: "live" })
  const response = await get("/chats/live/stream")
  expect(response.headers.get("content-type")).toBe("text/event-stream")
  await bye("live")
  expect(await linesOf(response)).toEqual(
    [
      { _tag: "Emitted", n: 0, group: 0, event: "Token", payload: "a\nb" },
      { _tag: "Emitted", n: 1, group: 0, event: "Login", payload: { at: new Date(0), key: "<redacted>" } },
      { _tag: "Kept", n: 2, group: 0 },
      { _tag: "Emitted", n: 3, group: 3, event: "Token", payload: "bye" },
      { _tag: "Kept", n: 4, group: 3 }
    ].flatMap((entry) => [`id: ${entry.n}`, `data: ${JSON.stringify(entry)}`])
  )
})

it.each([
  ["?from=1", {}, "id: 3"],
  ["?after=1", {}, "id: 2"],
  ["?from=1&after=0", { "last-event-id": "3" }, "id: 4"]
])(
  "an HTTP client can choose where to start reading a run's event stream (query string: %s)",
  async (query, headers, first) => {
    expect((await linesOf(await get(`/chats/ended/stream${query}`, headers)))[0]).toBe(first)
  }
)

it.each([
  ["ended/stream", { "last-event-id": "4" }, 204],
  ["ended/stream?from=2", { accept: "text/event-stream" }, 204],
  ["ended/stream", { "last-event-id": "x" }, 400],
  ["ended/stream?from=-1", {}, 400],
  ["unknown/stream", {}, 404]
])(
  "the stream endpoint answers with 204 or an error when it has nothing to send (request: %s with the headers %o)",
  async (path, headers, status) => {
    expect((await get(`/chats/${path}`, headers)).status).toBe(status)
  }
)

it("the stream endpoint is served only if `endpoints` lists it, whatever `showData` is", () => {
  expect(Object.keys(Http.group(Chat, everything).endpoints)).not.toContain("stream")
  expect(Object.keys(Http.group(Chat, { showData: false, endpoints: ["stream"] }).endpoints)).toEqual(["stream"])
})

it("the typed client receives decoded stream entries, and the OpenAPI document describes them", async () => {
  const api = HttpApi.make("Api").add(Http.group(Chat, { path: "/chats", endpoints: ["stream"] }))
  const read = (after: number) =>
    HttpApiClient.make(api, { baseUrl: "http://localhost" }).pipe(
      Effect.flatMap((client) => client.Chat.stream({ params: { id: "ended" }, query: { after } })),
      Effect.flatMap(Stream.runCollect),
      Effect.provide(FetchHttpClient.layer),
      Effect.provideService(FetchHttpClient.Fetch, (url, init) => handler(new Request(url, init))),
      Effect.runPromise
    )
  const [first] = await read(0)
  expect(first?._tag === "Emitted" && first.event === "Login" && first.payload.at).toEqual(new Date(0))
  expect(await read(4)).toEqual([])
  expect(await (await get("/chats/openapi.json")).text()).toContain("Discarded")
})

it("application code that reads a run's stream with `stream()`, rather than over HTTP, can read the `Redacted` values in event payloads", async () => {
  const keys: Array<string> = []
  for await (const entry of chats.stream("ended"))
    if (entry._tag === "Emitted" && entry.event === "Login") keys.push(Redacted.value(entry.payload.key))
  expect(keys).toEqual(["hunter2"])
})

it("the dashboard shows a run's stream with HTML escaped and secrets redacted", async () => {
  const [card] = /<section class="card" id="stream".*?<\/section>/s.exec(await (await get("/ops/Chat/ended")).text())!
  expect(card).toMatch(/group 3, kept.*>bye<.*Token, Login.*group 0, kept.*&#60;a&#62;\nLogin .*redacted/s)
  expect(card).not.toContain("hunter2")
})

// It asks with `?unlessBlocked=true`. The last event, `blocked`, does not reveal why the run is blocked.
it("an HTTP client can ask for a run's event stream to end when the run is blocked", async () => {
  await using orders = await open(makeShop().order, { journal: MemoryJournal.layer, logger: false })
  const serve = orders.handler({ api: "/orders", endpoints: ["stream"] })
  await orders.start(40, { id: "o" })
  const read = (headers: Record<string, string>) => get("/orders/o/stream?unlessBlocked=true", headers, serve)
  const blocked = ["event: blocked", 'data: {"workflow":"Order","runId":"o"}']
  expect(await linesOf(await read({ accept: "text/event-stream" }))).toEqual([
    ...["id: 0", expect.stringContaining("printed"), "id: 1", expect.stringContaining("Discarded")],
    ...blocked
  ])
  expect(await linesOf(await read({ "last-event-id": "1" }))).toEqual(blocked)

  const api = HttpApi.make("Api").add(Http.group(Order, { path: "/orders", endpoints: ["stream"] }))
  const entries = await HttpApiClient.make(api, { baseUrl: "http://localhost" }).pipe(
    Effect.flatMap((client) => client.Order.stream({ params: { id: "o" }, query: { unlessBlocked: true } })),
    Effect.flatMap(Stream.runCollect),
    Effect.provide(FetchHttpClient.layer),
    Effect.provideService(FetchHttpClient.Fetch, (url, init) => serve(new Request(url, init))),
    Effect.runPromise
  )
  expect(entries.map(({ _tag }) => _tag)).toEqual(["Emitted", "Discarded"])
})
