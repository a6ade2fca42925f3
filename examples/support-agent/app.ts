/** Opens the chat and refund workflows, and serves the chat page and its API. */
import { readFile } from "node:fs/promises"
import { Hono } from "hono"
import { csrf } from "hono/csrf"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import * as z from "zod"
import { Chat, makeChat } from "./chat.ts"
import type { Model } from "./model.ts"
import { makeRefund, type Pay } from "./refund.ts"

const Message = z.object({ id: z.uuid(), text: z.string().min(1).max(10_000) })

/** Passed with a signal, this starts a new conversation if none exists or the last one was closed. */
const start = { input: undefined }

const file = (name: string): Promise<string> => readFile(new URL(name, import.meta.url), "utf8")

export const openApp = async (
  filename: string,
  model: Model,
  pay: Pay
): Promise<{ app: Hono; close: () => Promise<void> }> => {
  const journal = SqliteJournal.layer({ filename })

  // The two workflows depend on each other. A client needs no handlers, so opening one first breaks the cycle.
  const toChats = await open.client(Chat, { journal })
  const refund = makeRefund(pay, (chat, payload, id) => toChats.signal(chat, { signal: "Notice", payload, id, start }))
  const refunds = await open(refund, { journal })
  const chat = makeChat(model, (claim, id) => refunds.start(claim, { id }))
  const chats = await open(chat, { journal })

  // The demo listens only on this machine. In `authorize`, a real service would check that a chat belongs to its
  // customer, and that only staff open the dashboard. The page reads the lines from the store, so it needs `showData`.
  const api = chats.handler({ api: "/chats", endpoints: ["get", "stream", "signalStop"], showData: true })
  const dashboard = chats.handler({ page: "/runs", workflows: [refunds], authorize: () => true })

  const app = new Hono()
    .get("/", async (c) => c.html(await file("page.html")))
    .get("/page.js", async (c) => c.body(await file("page.js"), 200, { "content-type": "text/javascript" }))
    .post("/chats/:id/messages", csrf(), async (c) => {
      const { data, error } = Message.safeParse(await c.req.json().catch(() => undefined))
      if (error) return c.text(z.prettifyError(error), 400)
      await chats.signal(c.req.param("id"), { signal: "Message", payload: data.text, id: data.id, start })
      return c.body(null, 202)
    })
    .all("/chats/*", (c) => api(c.req.raw))
    .all("/runs/*", (c) => dashboard(c.req.raw))

  const close = async (): Promise<void> => {
    for (const runs of [chats, refunds, toChats]) await runs.close()
  }
  return { app, close }
}
