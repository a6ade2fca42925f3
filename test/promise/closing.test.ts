import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { Effect, Latch } from "effect"
import { Rejected, Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import { z } from "zod"

class Sale extends Workflow.durable("Sale", { timeout: Infinity })
  .state("Tell", z.void(), ["Told"])
  .exit("Told", z.string())
  .failure(Rejected)
  .start("Tell") {}
class Mail extends Workflow.durable("Mail", { timeout: Infinity })
  .state("Send", z.void(), ["Sent"])
  .exit("Sent")
  .start("Send") {}

const journal = MemoryJournal.layer

/** Opens a workflow and starts a run, whose step calls `last` shortly after `close` is called. */
const inLastStep = async (last: () => Promise<string>) => {
  const [begun, closed] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
  const sale = Sale.implement({
    async Tell({ to }) {
      begun.openUnsafe()
      await Effect.runPromise(closed.await)
      await setTimeout(50)
      return to.Told(await last())
    }
  })
  const sales = await open(sale, { journal, shutdownTimeout: "1 minute" })
  const outcome = sales.wait(await sales.start(undefined))
  await Effect.runPromise(begun.await)
  const close = () => {
    closed.openUnsafe()
    return sales.close()
  }
  return { close, outcome }
}

it.each([true, false])(
  "a step can start a run of a second workflow while `close()` is in progress on both workflows (second workflow closed first: %s)",
  async (isFirst) => {
    const mails = await open(Mail.implement({ Send: ({ to }) => to.Sent() }), { journal })
    const sales = await inLastStep(() => mails.start(undefined, { id: "m" }))
    await Promise.all((isFirst ? [mails, sales] : [sales, mails]).map((runs) => runs.close()))
    expect(await sales.outcome).toEqual({ _tag: "Told", payload: "m" })
    await expect(mails.get("m")).rejects.toThrow("are closed")
  }
)

// `close()` is already in progress on the step's own workflow.
it("calling `close()` on another workflow's client from a step does not deadlock during shutdown", async () => {
  const mails = await open.client(Mail, { journal })
  const sales = await inLastStep(() => mails.close().then(() => "closed"))
  await sales.close()
  expect(await sales.outcome).toEqual({ _tag: "Told", payload: "closed" })
})

it("`close` ends SSE responses cleanly, after delivering the events of the step that is still running", async () => {
  class Chat extends Workflow.durable("Chat", { timeout: Infinity })
    .event("Token", z.string(), { keep: "all" })
    .failure(Rejected)
    .state("Say", z.void(), ["Rest"])
    .state("Rest", z.void(), ["Done"])
    .exit("Done")
    .start("Say") {}
  const [begun, closed, seen] = [Latch.makeUnsafe(), Latch.makeUnsafe(), Latch.makeUnsafe()]
  const chat = Chat.implement({
    async Say({ emit, to }) {
      begun.openUnsafe()
      await Effect.runPromise(closed.await)
      await emit.Token("bye")
      await Effect.runPromise(seen.await)
      return to.Rest()
    },
    Rest: ({ to }) => to.Done()
  })
  const chats = await open(chat, { journal, shutdownTimeout: "1 minute" })
  const handler = chats.handler({
    api: "/chats",
    endpoints: ["stream", "events"],
    page: "/runs",
    showData: true,
    authorize: () => true
  })
  await chats.start(undefined, { id: "c" })
  await Effect.runPromise(begun.await)
  const headers = { accept: "text/event-stream", host: "localhost" }
  const paths = ["chats/c/stream", "chats/c/events", "runs/Chat"]
  const responses = await Promise.all(
    paths.map((path) => handler(new Request(`http://localhost/${path}`, { headers })))
  )
  expect(responses.map(({ headers }) => headers.get("content-type"))).toEqual(paths.map(() => headers.accept))
  const reading = responses.map(async ({ body }) => {
    for await (const text of body!.pipeThrough(new TextDecoderStream())) if (text.includes("bye")) seen.openUnsafe()
  })
  const closing = chats.close()
  closed.openUnsafe()
  await Promise.all([closing, ...reading])
  expect(seen.isOpen()).toBe(true)
})

// The stream has not yet read from the journal when `close` is called.
it("closing a workflow's client ends a just-opened HTTP stream of a run's events without an error", async () => {
  class Chat extends Workflow.durable("Chat", { timeout: Infinity })
    .event("Token", z.string(), { keep: "all" })
    .signal("Stop", z.null())
    .state("Idle", z.void(), ["Done"])
    .exit("Done")
    .start("Idle") {}
  const chat = Chat.implement({ Idle: Chat.wait("Idle", { Stop: ({ to }) => to.Done() }) })
  const folder = mkdtempSync(join(tmpdir(), "sluice-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const chats = await open(chat, { journal: SqliteJournal.layer({ filename: join(folder, "runs.db") }) })
  await chats.start(undefined, { id: "c" })
  const handler = chats.handler({ api: "/chats", endpoints: ["stream"] })
  const response = await handler(new Request("http://localhost/chats/c/stream"))
  expect(response.status).toBe(200)
  const [text] = await Promise.all([response.text(), chats.close()])
  expect(text).not.toContain("data:")
})

// The request goes to that object's HTTP handler, which rejects ordinary requests once it is closed.
it("an EventSource request gets an empty stream after the object that `open.client` returned is closed", async () => {
  const mails = await open.client(Mail, { journal })
  const handler = mails.handler({ api: "/mails", endpoints: ["get"], showData: true })
  await mails.close()
  const url = "http://localhost/mails/m/stream"
  const response = await handler(new Request(url, { headers: { accept: "text/event-stream" } }))
  expect([response.status, response.headers.get("content-type")]).toEqual([200, "text/event-stream"])
  expect(await response.text()).not.toContain("data:")
  await expect(handler(new Request(url))).rejects.toThrow("are closed")
})
