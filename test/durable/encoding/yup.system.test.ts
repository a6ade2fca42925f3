/** Yup's Standard Schema always returns a Promise. Sluice calls an internal method instead, so this test installs the newest Yup. */
import { mkdtempSync, rmSync } from "node:fs"
import { createRequire } from "node:module"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { afterAll, expect, it } from "vitest"
import type * as z from "zod"
import { execute } from "../../support/children.ts"

const folder = mkdtempSync(join(tmpdir(), "sluice-yup-"))
afterAll(() => rmSync(folder, { recursive: true }))
await execute("npm", ["install", "--prefix", folder, "--no-audit", "--no-fund", "--loglevel=error", "yup@latest"])
const yup = createRequire(join(folder, "index.js"))("yup")

/** Yup's types are not installed, so Zod's stand in for them. */
const roundTrip = async (schema: z.ZodType<{ item: string }, { item: string }>, item: string) => {
  class Order extends Workflow.define("Order").state("Pack", schema, ["Done"]).exit("Done", schema).start("Pack") {}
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
