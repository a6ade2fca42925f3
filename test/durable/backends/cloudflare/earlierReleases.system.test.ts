/**
 * A Durable Object continues the runs that earlier releases stored, but rejects the calls of their Workers. The fixture
 * files must never change.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { protocol } from "../../../../src/durable/backends/cloudflare/protocol.ts"
import { startShop } from "./withShop.ts"

const read = (name: string) => readFileSync(join(import.meta.dirname, name), "utf8")

const refusal = { unavailable: expect.stringContaining("upgrade Sluice in the Worker that calls it") }

it("an object of format 6 rejects the calls of protocol 1, and continues its runs", async () => {
  await using shop = await startShop({ variables: { PATIENCE: String(100 * 365 * 86_400_000) } })
  const { call, keys } = shop
  await call("object/query", read("format-6.sql"))
  const calls = JSON.parse(read("protocol-1.json"))
  for (const sent of calls) expect(await call("object/journal", sent)).toEqual(refusal)
  expect(await call("object/query", "select version from sluice_journal")).toEqual([{ version: 6 }])

  const answers = []
  for (const sent of calls) answers.push(await call("object/journal", { ...sent, protocol }))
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
    { protocol: protocol + 1, method: "find", given: [] },
    { protocol, method: "commit", given: [] }
  ])
    expect(await call("object/journal", newer)).toEqual({ unavailable: expect.stringContaining("deploy the class") })
})

it("an object of format 7 rejects the calls of protocol 2, and continues its runs", async () => {
  await using shop = await startShop({ entry: join(import.meta.dirname, "chats.ts"), objects: { CHATS: "Chats" } })
  const { call } = shop
  await call("query", read("format-7.sql"))
  const { batches, send } = JSON.parse(read("protocol-2.json"))
  for (const { call: sent } of [batches, send]) expect(await call("journal", sent)).toEqual(refusal)
  expect(await call("journal", { ...batches.call, protocol })).toEqual(batches.answer)
  await call("journal", { ...send.call, protocol })
  expect(await call("close", "c")).toEqual(["one two three.", "one", "two", "three."])
  expect(await call("close", "new")).toEqual(["hello.", "hello."])
})
