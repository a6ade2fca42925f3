/**
 * Uses real processes to check that a stream's reader ends up with exactly the right text after the run's owner is
 * killed or frozen.
 */
import { spawn } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { open, work } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import { kill } from "../../../support/children.ts"
import { type Entry, keptOf, textsOf } from "../../../support/streams.ts"
import { startWorkerd } from "../../../support/workerd.ts"
import { startPooler } from "../../pooler.ts"
import { startServer } from "../../server.ts"
import { answer, Chat, chatOf } from "./chat.ts"
import { journalAt } from "./journals.ts"

const eventually = { timeout: 120_000, interval: 200 }

const addressOf = async (kind: string): Promise<string> => {
  if (kind === "SQLite") {
    const folder = mkdtempSync(join(tmpdir(), "sluice-streams-"))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    return join(folder, "runs.db")
  }
  const server = await startServer()
  onTestFinished(() => server.end())
  if (kind === "PostgreSQL") return server.url
  const pooler = await startPooler(server.url)
  onTestFinished(() => pooler.end())
  return pooler.url
}

const expectExact = (entries: ReadonlyArray<Entry>): void => {
  expect(textsOf(entries)[0]).toContain(`Discarded ${answer.slice(0, 5)}`)
  expect(keptOf(entries)).toEqual([`Kept ${answer}`])
}

it.each([
  ["SQLite", "work", "SIGKILL"],
  ["PostgreSQL", "open", "SIGKILL"],
  ["PostgreSQL", "work", "SIGKILL"],
  ["PgBouncer", "work", "SIGKILL"],
  ["PgBouncer", "open", "SIGSTOP"]
] as const)(
  "a reader gets all of a run's streamed text after the worker is killed or frozen (setup: %s, `%s`, %s)",
  async (kind, way, signal) => {
    const address = await addressOf(kind)
    await using chats = await open.client(Chat, { journal: journalAt(address) })
    const id = await chats.start(answer)
    const [register, program] = ["../../../support/register.mjs", "owner.ts"].map((path) =>
      join(import.meta.dirname, path)
    )
    const owner = spawn(process.execPath, ["--import", register!, program!, address, way])
    onTestFinished(() => kill(owner))
    let output = ""
    owner.stdout.on("data", (text) => (output += text))
    const entries: Array<Entry> = []
    const read = async () => {
      for await (const entry of chats.stream(id, { after: entries.at(-1)?.n })) entries.push(entry)
    }
    const reading = read()
    await expect.poll(() => entries.length, eventually).toBeGreaterThan(5)
    owner.kill(signal)
    const journal = journalAt(address)
    await using next = way === "open" ? await open(chatOf(false), { journal }) : undefined
    const working = () => next?.get(id) ?? work(chatOf(false), { journal }).then(() => chats.get(id))
    await expect.poll(working, eventually).toMatchObject({ status: "done" })
    await reading
    if (signal === "SIGSTOP") {
      owner.kill("SIGCONT")
      await expect.poll(() => output, eventually).toContain("aborted")
      await read()
    }
    expectExact(entries)
  }
)

it("if a Durable Object restarts while a run is streaming text, an HTTP client that reconnects gets the whole text without gaps or duplicates", async () => {
  const entry = join(import.meta.dirname, "object.ts")
  await using workerd = await startWorkerd({ entry, objects: { CHATS: "Chats" }, variables: { ENDLESS: "true" } })
  const body = JSON.stringify({ id: "c", input: answer })
  await workerd.fetch("/chats", { method: "POST", headers: { "content-type": "application/json" }, body })
  const read = async (count: number, headers: Record<string, string> = {}): Promise<ReadonlyArray<Entry>> => {
    const reader = (await workerd.fetch("/chats/c/stream", { headers }))
      .body!.pipeThrough(new TextDecoderStream())
      .getReader()
    for (let text = ""; ;) {
      const { done, value = "" } = await reader.read()
      text += value
      const entries = Array.from(text.matchAll(/^data: (.*)\n/gm), ([, data]) => JSON.parse(data!))
      if (done || entries.length >= count) return reader.cancel().then(() => entries)
    }
  }
  // The second request stays open after the first has ended.
  const [, first] = await Promise.all([read(5), read(100)])
  await workerd.restart({ variables: {} })
  expectExact([...first, ...(await read(Number.POSITIVE_INFINITY, { "last-event-id": `${first.at(-1)!.n}` }))])
})

// The data is the run's stream and a list in its store.
it("a Durable Object can save and return a run's data that exceeds Cloudflare's row and RPC size limits", async () => {
  const entry = join(import.meta.dirname, "largeObject.ts")
  await using workerd = await startWorkerd({ entry, objects: { ALBUMS: "Albums" } })
  const all = Array.from({ length: 40 }, (_, n) => n)
  expect(await (await workerd.fetch("/")).text()).toBe(JSON.stringify({ listed: [all, all], streamed: all }))
})
