/** A client with a newer definition must not take a run away from the workers that can execute it. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import * as z from "zod"
import { patiently } from "../../operate/outage.ts"

class Payout1 extends Workflow.durable("Payout", { timeout: "7 days" })
  .state("Pay", z.int(), ["Paid"])
  .exit("Paid")
  .start("Pay") {}

class Payout extends Workflow.durable("Payout", { version: 2, timeout: "7 days" })
  .state("Pay", z.int(), ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const migrations = [Durable.migrate(Payout1, Payout)]

it("a retry stores a newer version only after a worker has executed that version", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-undeployed-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const journal = SqliteJournal.layer({ filename: join(folder, "payouts.db") })
  const old = Payout1.implement({
    Pay: async ({ payload, to }) => (payload < 0 ? Promise.reject(new Error("A negative amount")) : to.Paid())
  })
  await using client = await open.client(Payout, { journal, migrations, logger: false })
  {
    await using worker = await open(old, { journal, logger: false })
    await worker.start(-5, { id: "p" })
    await expect.poll(() => worker.counts(), patiently).toEqual({ blocked: 1 })
    await expect(client.retry("p", { from: { Pay: 5 } })).rejects.toThrow("version 2, which no worker has executed yet")
    const api = client.handler({ api: "/api", endpoints: ["retry"] })
    const request = {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: '{"state":"Pay","payload":5}'
    }
    const response = await api(new Request("http://localhost/api/p/retry", request))
    expect([response.status, await response.text()]).toEqual([409, expect.stringContaining("version 2")])
    expect(await worker.get("p")).toMatchObject({ status: "blocked", version: 1 })
  }
  await using worker = await open(Payout.implement({ Pay: ({ to }) => to.Paid() }), {
    journal,
    migrations,
    logger: false
  })
  await expect.poll(() => client.retry("p", { from: { Pay: 5 } }), patiently).toBeUndefined()
  expect(await worker.wait("p")).toMatchObject({ _tag: "Paid" })
})
