/** Yup's Standard Schema always returns a Promise. Sluice calls an internal method instead, so this test installs the newest Yup. */
import { mkdtempSync, rmSync } from "node:fs"
import { createRequire } from "node:module"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { afterAll, expect, it } from "vitest"
import type * as z from "zod"
import { serveProbe } from "../../operate/interfaces.ts"
import { execute } from "../../support/children.ts"

const folder = mkdtempSync(join(tmpdir(), "sluice-yup-"))
afterAll(() => rmSync(folder, { recursive: true }))
await execute("npm", ["install", "--prefix", folder, "--no-audit", "--no-fund", "--loglevel=error", "yup@latest"])
const yup = createRequire(join(folder, "index.js"))("yup")

/** Yup's types are not installed, so Zod's stand in for them. */
const roundTrip = async (schema: z.ZodType<{ item: string }, { item: string }>, item: string) => {
  class Order extends Workflow.durable("Order", { timeout: Infinity })
    .state("Pack", schema, ["Done"])
    .exit("Done", schema)
    .start("Pack") {}
  const order = Order.implement({ Pack: ({ payload, to }) => to.Done(payload) })
  await using runs = await open(order, { journal: MemoryJournal.layer, logger: false })
  return (await runs.wait(await runs.start({ item }))).payload
}

const ordered = yup.object({ item: yup.string().required() })

it.each([
  ["an object", ordered],
  ["a lazy schema", yup.lazy(() => ordered)]
])("a durable run validates its input with a Yup schema (kind of schema: %s)", async (_, schema) => {
  expect(await roundTrip(schema, "lamp")).toEqual({ item: "lamp" })
  await expect(roundTrip(schema, "")).rejects.toThrow("item is a required field")
})

it("a Yup schema with an asynchronous `test` is rejected, without causing an unhandled rejection", async () => {
  const schema = ordered.test("listed", () => Promise.reject(new Error("The catalogue is down")))
  await expect(roundTrip(schema, "lamp")).rejects.toThrow("The schema is asynchronous")
  // Vitest fails on an unhandled rejection, which Node reports in a later turn.
  await setTimeout()
})

it("every command and form rejects a misspelt key or an ambiguous date, and HTTP only the date", async () => {
  const line = yup.object({ due: yup.date(), labels: yup.object(), extras: yup.object({ a: yup.number() }).unknown() })
  await using probe = await serveProbe(yup.object({ lines: yup.array(line) }), { lines: [] })
  const enter = async (line: object) => {
    const [json, text] = [{ lines: [line] }, JSON.stringify({ lines: [line] })]
    const typed = [...Object.values(await probe.type(json)), await probe.cli("signal", probe.waiting, "Send", text)]
    return { typed, sent: Object.values(await probe.send(text)) }
  }
  const each = (count: number, message?: string) => Array(count).fill(message && expect.stringContaining(message))
  const valid = { due: "2027-03-04T09:00:00Z", labels: { any: 1 }, extras: { a: 1, more: 2 } }
  expect(await enter(valid)).toEqual({ typed: each(5), sent: each(3) })
  expect(await enter({ ...valid, dryrun: true })).toEqual({ typed: each(5, "dryrun"), sent: each(3) })
  const advice = "a date and a time with a zone"
  expect(await enter({ ...valid, due: "04.03.2027" })).toEqual({ typed: each(5, advice), sent: each(3, advice) })
})

it("renaming a field makes a run unreadable, although Yup would pass the old name on", async () => {
  const journal = SqliteJournal.layer({ filename: join(folder, "renamed.db") })
  const deploy = async (name: string) => {
    const schema: z.ZodType<object, object> = yup.object({ [name]: yup.number() })
    class Bill extends Workflow.durable("Bill", { timeout: "1 day" })
      .state("Open", schema, ["Paid"])
      .exit("Paid", schema)
      .start("Open") {}
    return open(Bill.implement({ Open: ({ payload, to }) => to.Paid(payload) }), { journal, logger: false })
  }
  {
    await using before = await deploy("discount")
    await before.wait(await before.start({ discount: 40 }, { id: "b" }))
  }
  await using after = await deploy("discountCents")
  await expect(after.wait("b")).rejects.toThrow("would lose the field 'discount'")
})

it("validating a large value stops at its first problem", async () => {
  let checkCount = 0
  const item = yup.number().test("even", "It is odd", (n: number) => ++checkCount > 0 && n % 2 === 0)
  await using probe = await serveProbe(yup.object({ all: yup.array(item) }), { all: [] })
  expect(await probe.send(JSON.stringify({ all: Array(20_000).fill(1) }))).toMatchObject({
    start: expect.stringContaining("It is odd")
  })
  expect(checkCount).toBeLessThan(100)
  expect(await probe.send(JSON.stringify({ all: Array(10_000).fill(2) }))).toEqual({})
})
