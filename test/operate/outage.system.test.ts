/** Ends the delays of runs in PostgreSQL, from a client with its own connections and from a browser. */
import { once } from "node:events"
import type { AddressInfo } from "node:net"
import { serve } from "@hono/node-server"
import { Effect } from "effect"
import * as PostgresJournal from "sluice/durable/postgres"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import { startPooler } from "../durable/pooler.ts"
import { newSchema, serverOfTests } from "../durable/postgres.ts"
import { Chrome, open as openPage } from "../support/chrome.ts"
import { makeParcels, Parcel, patiently, tags } from "./outage.ts"

const server = serverOfTests()

const setUp = async (
  options: { url: string; sessions?: boolean },
  runs: ReadonlyArray<readonly [id: string, form: string]>
) => {
  const schema = newSchema()
  // A different URL keeps the client from sharing the worker's journal.
  const journal = PostgresJournal.layer({ ...options, schema, url: `${options.url}?application_name=client` })
  const worker = await open(makeParcels(), {
    journal: PostgresJournal.layer({ ...options, schema }),
    logger: false,
    tags,
    shutdownTimeout: 0
  })
  const client = await open.client(Parcel, { journal, tags })
  onTestFinished(() => client.close().then(() => worker.close()))
  for (const [id, form] of runs) await client.start(form, { id })
  await expect.poll(async () => (await client.list()).every(({ retrying }) => retrying), patiently).toBe(true)
  return { client, journal }
}

it("`now` reaches parked runs and runs in memory through a pooler, and leaves no signal in their past", async () => {
  const pooler = await startPooler(server().url)
  onTestFinished(pooler.end)
  const forms = ["task", "guarded", "items"]
  const { client } = await setUp(
    { url: pooler.url, sessions: false },
    forms.map((form) => [form, form])
  )
  await Promise.all(forms.map((id) => client.retry(id, { now: true }).then(() => client.wait(id))))
  expect(await client.list({ status: "done" })).toHaveLength(forms.length)
})

it("an operator goes from the workflow's page to the failing runs, tells them apart, and retries them now", async () => {
  const ids = ["17", "28", "39"].map((box) => `nightly-batch-of-the-northern-warehouse-${box}-by-road-with-a-signature`)
  const { client } = await setUp(
    { url: server().url },
    ids.map((id) => [id, "guarded"])
  )
  const web = serve({ fetch: client.handler({ page: "/runs", authorize: () => true }), hostname: "127.0.0.1", port: 0 })
  onTestFinished(() => void web.close())
  await once(web, "listening")
  // The cast is sound because a server that listens on a TCP port always has an `AddressInfo`.
  const browsing = Effect.flatMap(openPage(`http://127.0.0.1:${(web.address() as AddressInfo).port}`), (page) =>
    Effect.promise(async () => {
      await page.goto(`/runs/Parcel/${ids[0]}`)
      await page.getByRole("button", { name: "Retry now…" }).click()
      await page.getByRole("button", { name: "Retry now", exact: true }).click()
      await page.locator("#standing .done").waitFor()
      await page.goto("/runs/Parcel")
      await page.getByRole("link", { name: "2 × CarrierDown in Guarded" }).click()
      const cell = page.locator("#runs td").first()
      const after = cell.getByText("-by-road-with-a-signature", { exact: true })
      const [outer, inner] = [(await cell.boundingBox())!, (await after.boundingBox())!]
      expect(inner.x).toBeLessThan(outer.x + outer.width)
      await page.getByRole("link", { name: "Retry now…" }).click()
      await page.getByRole("button", { name: "Retry 2 runs now" }).click()
      await page.getByText("2 runs changed").waitFor()
    })
  )
  await Effect.runPromise(Effect.provide(Effect.scoped(browsing), Chrome.layer))
  await Promise.all(ids.map((id) => client.wait(id)))
})
