/** A long list in a run's store is loaded only by operations that show or use the store. */
import { Effect, Layer } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { open } from "sluice/promise"
import { afterAll, expect, it } from "vitest"
import { z } from "zod"
import { make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal, LoadedRun } from "../../../src/durable/journal/Journal.ts"

class Chat extends Workflow.durable("Chat", { timeout: Infinity })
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
const countRead = <Run extends LoadedRun | undefined>(run: Run): Run => {
  if (run?.cells.lines !== undefined) reads++
  return run
}
const real = make()
const journal: Journal = {
  ...real,
  find: (...args) => Effect.map(real.find(...args), countRead),
  list: (...args) => Effect.map(real.list(...args), (runs) => runs.map(countRead))
}

const chats = await open(chat, { journal: Layer.succeed(Durable.Journal, journal) })
afterAll(() => chats.close())
await chats.start(undefined, { id: "c" })

const page = (path: string) => async () =>
  expect(
    await (
      await chats.handler({ page: "/runs", authorize: () => true })(new Request(`http://localhost/runs${path}`))
    ).text()
  ).toContain("Listen")

// The number in each row is how many times the operation should load the list.
it.each<[string, number, () => Promise<unknown>]>([
  ["`summary`", 0, () => chats.summary()],
  ["`actions`", 0, () => chats.actions("c")],
  ["`toUndo`", 0, () => chats.toUndo("c")],
  ["the dashboard's overview page", 0, page("")],
  ["the dashboard's workflow page", 0, page("/Chat")],
  ["the dashboard's run page", 1, page("/Chat/c")],
  ["`list`", 1, () => chats.list()]
])(
  "a client skips loading a long list from a run's store when the operation does not need it (operation: %s)",
  async (_, expected, use) => {
    await expect.poll(() => chats.get("c"), { timeout: 60_000 }).toMatchObject({ status: "waiting" })
    reads = 0
    await use()
    expect(reads).toBe(expected)
  }
)
