/** Only what shows or uses a store reads its long lists. */
import { Effect, Layer } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { open } from "sluice/promise"
import { afterAll, expect, it } from "vitest"
import { z } from "zod"
import { make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal, LoadedRun } from "../../../src/durable/journal/Journal.ts"

class Chat extends Workflow.define("Chat")
  .store({ lines: z.array(z.string()) }, { lines: ["x".repeat(2000)] })
  .signal("Bye")
  .state("Greet", z.void(), ["Listen"])
  .state("Listen", z.void(), ["Done"])
  .exit("Done")
  .start("Greet") {}

const chat = Chat.implement({
  Greet: ({ store, to }) => Effect.as(store.append("lines", "Hello"), to.Listen()),
  Listen: Chat.wait("Listen", { Bye: ({ to }) => to.Done() })
})

let reads = 0
const note = <Run extends LoadedRun | undefined>(run: Run): Run => {
  if (run?.cells.lines !== undefined) reads++
  return run
}
const real = make()
const journal: Journal = {
  ...real,
  find: (...given) => Effect.map(real.find(...given), note),
  list: (...given) => Effect.map(real.list(...given), (runs) => runs.map(note))
}

const chats = await open(chat, { journal: Layer.succeed(Durable.Journal, journal) })
afterAll(() => chats.close())
await chats.start(undefined, { id: "c" })

const page = (path: string) => async () =>
  expect(await (await chats.handler({ page: "/runs" })(new Request(`http://localhost/runs${path}`))).text()).toContain(
    "Listen"
  )

it.each<[string, number, () => Promise<unknown>]>([
  ["summary", 0, () => chats.summary()],
  ["actions", 0, () => chats.actions("c")],
  ["toUndo", 0, () => chats.toUndo("c")],
  ["the page of all runs", 0, page("")],
  ["the page of a workflow", 0, page("/Chat")],
  ["the page of a run", 1, page("/Chat/c")],
  ["list", 1, () => chats.list()]
])("%s reads a list %i times", async (_, expected, use) => {
  await expect.poll(() => chats.get("c"), { timeout: 60_000 }).toMatchObject({ status: "waiting" })
  reads = 0
  await use()
  expect(reads).toBe(expected)
})
