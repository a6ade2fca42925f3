/**
 * Tests compatibility with the data that earlier releases stored in a Durable Object, and with the calls that their
 * Workers send. The fixture files must never change.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { startShop } from "./withShop.ts"

const read = (name: string) => readFileSync(join(import.meta.dirname, name), "utf8")

// The fixtures use storage format 6 and Worker protocol 1.
// The object also continues the runs that an earlier release stored.
it("a Durable Object stays compatible with the first Sluice protocol for calls from Cloudflare Workers", async () => {
  await using shop = await startShop({ variables: { PATIENCE: String(100 * 365 * 86_400_000) } })
  const { call, keys } = shop
  await call("object/query", read("format-6.sql"))
  const answers = []
  for (const sent of JSON.parse(read("protocol-1.json"))) answers.push(await call("object/journal", sent))
  expect(answers.filter((answer) => "defect" in answer || "unavailable" in answer)).toEqual([])
  expect(answers[1]).toEqual({ value: { key: expect.any(Number), isNew: true, isHeld: false } })
  expect(answers[4]).toMatchObject({ value: { id: "done", status: "done", input: '{"item":"desk"}' } })
  expect(answers.at(-1)).toMatchObject({ value: { _tag: "Sent" } })

  expect(await call("Order/wait", "waiting")).toEqual({ _tag: "Accepted", payload: 7 })
  await call("Order/wait", "new", { until: "Decide" })
  await call("Trip/signal", "first", { signal: "Decision", payload: false })
  await call("Trip/wait", "second", { until: "Decide" })
  expect(keys("refund")).toEqual(["first/zs6zc1r2/0/1/0"])

  for (const newer of [
    { protocol: 4, method: "find", given: [] },
    { protocol: 1, method: "commit", given: [] }
  ])
    expect(await call("object/journal", newer)).toEqual({ unavailable: expect.stringContaining("deploy the class") })
})

// The fixtures use storage format 7 and Worker protocol 2.
it("a Durable Object understands the stored data and the requests of an earlier Sluice release", async () => {
  await using shop = await startShop({ entry: join(import.meta.dirname, "chats.ts"), objects: { CHATS: "Chats" } })
  const { call } = shop
  await call("query", read("format-7.sql"))
  const { batches, send } = JSON.parse(read("protocol-2.json"))
  expect(await call("journal", batches.call)).toEqual(batches.answer)
  expect(await call("journal", send.call)).toMatchObject({ value: { _tag: send.answer.value._tag } })
  expect(await call("close", "c")).toEqual(["one two three.", "one", "two", "three."])
  expect(await call("close", "new")).toEqual(["hello.", "hello."])
})
