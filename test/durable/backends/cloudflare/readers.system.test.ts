import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { expect, it, onTestFinished } from "vitest"
import { startWorkerd } from "../../../support/workerd.ts"

/** Shorter than the minute after which a reader looks by itself. */
const patience = { timeout: 40_000 }

const withReaders = async (headers: Record<string, string> = {}) => {
  const workerd = await startWorkerd({
    entry: join(import.meta.dirname, "readers.ts"),
    objects: { CHATS: "Chats", OWN: "Own" }
  })
  onTestFinished(() => workerd.stop())
  const ask = async (path: string) => JSON.parse(await (await workerd.fetch(path, { headers })).text())
  await ask("/say/hello")
  const seen = { stream: "", events: "", ends: 0 }
  for (const name of ["stream", "events"] as const) {
    const { body } = await workerd.fetch(`/chats/c/${name}`, { headers })
    const write = (text: string) => {
      seen[name] += text
    }
    const end = () => seen.ends++
    body!.pipeThrough(new TextDecoderStream()).pipeTo(new WritableStream({ write })).then(end, end)
  }
  await expect.poll(() => seen.stream, patience).toContain("Kept")
  const finish = async () => {
    await ask("/say/bye")
    await expect
      .poll(() => seen, patience)
      .toEqual({ stream: expect.stringContaining("bye"), events: expect.stringContaining("ended"), ends: 2 })
  }
  return { ask, finish, seen, workerd }
}

it("idle readers in a Worker let their object hibernate, and get its next token", async () => {
  const { ask, finish, workerd } = await withReaders()
  // workerd evicts an object after ten seconds without work.
  const wakesAnew = async () => {
    const before = await ask("/counts")
    await setTimeout(13_000)
    expect((await ask("/counts")).calls - before.calls).toBeLessThan(20)
    return (await ask("/say/again")).instances > before.instances
  }
  await expect.poll(wakesAnew, { timeout: 100_000 }).toBe(true)
  await finish()
  expect(workerd.logs()).not.toContain("Uncaught")
})

it("readers in a Worker continue after a restart of their object", async () => {
  const { ask, finish } = await withReaders()
  await ask("/reset")
  await finish()
})

it("readers in a Worker end when `deleteAll` removes their run", async () => {
  const { ask, seen } = await withReaders()
  await setTimeout(1000)
  await ask("/erase")
  await expect.poll(() => seen.ends, patience).toBe(2)
})

it("readers in a Worker get the tokens of a class with its own `fetch`, and never call that", async () => {
  const { ask, finish } = await withReaders({ own: "yes" })
  await finish()
  expect((await ask("/counts")).fetches).toBe(0)
})
