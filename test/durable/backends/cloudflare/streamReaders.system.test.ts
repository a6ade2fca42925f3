import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { expect, it, onTestFinished } from "vitest"
import { startWorkerd } from "../../../support/workerd.ts"

/**
 * Readers fall back to polling after a minute. This timeout is shorter, so the tests pass only if readers are notified.
 */
const pollOptions = { timeout: 40_000 }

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
  await expect.poll(() => seen.stream, pollOptions).toContain("Kept")
  const finish = async () => {
    await ask("/say/bye")
    await expect
      .poll(() => seen, pollOptions)
      .toEqual({ stream: expect.stringContaining("bye"), events: expect.stringContaining("ended"), ends: 2 })
  }
  return { ask, finish, seen, workerd }
}

// The readers must still receive the events that follow.
it("a Cloudflare Durable Object can hibernate while idle clients are reading a run's stream", async () => {
  const { ask, finish, workerd } = await withReaders()
  // workerd evicts an object after ten seconds without work.
  const wakesAsNewInstance = async () => {
    const before = await ask("/counts")
    await setTimeout(13_000)
    expect((await ask("/counts")).calls - before.calls).toBeLessThan(20)
    return (await ask("/say/again")).instances > before.instances
  }
  await expect.poll(wakesAsNewInstance, { timeout: 100_000 }).toBe(true)
  await finish()
  expect(workerd.logs()).not.toContain("Uncaught")
})

it("stream readers in a Worker keep receiving events after the Durable Object restarts", async () => {
  const { ask, finish } = await withReaders()
  await ask("/reset")
  await finish()
})

it("a run's streams end for their readers when the Durable Object's storage is deleted", async () => {
  const { ask, seen } = await withReaders()
  await setTimeout(1000)
  await ask("/erase")
  await expect.poll(() => seen.ends, pollOptions).toBe(2)
})

it("streams work if the Durable Object class defines its own `fetch` method, which Sluice never calls", async () => {
  const { ask, finish } = await withReaders({ own: "yes" })
  await finish()
  expect((await ask("/counts")).fetches).toBe(0)
})
