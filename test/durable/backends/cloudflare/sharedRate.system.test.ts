import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { startWorkerd } from "../../../support/workerd.ts"

it("`Guard.sharedRate` applies one rate limit to the calls of all runs in a Durable Object", async () => {
  const workerd = await startWorkerd({ entry: join(import.meta.dirname, "rate.ts"), objects: { SCANS: "Scans" } })
  onTestFinished(() => workerd.stop())
  const delays: ReadonlyArray<number> = JSON.parse(await (await workerd.fetch("/")).text())
  expect(delays).toHaveLength(6)
  expect(Math.max(...delays)).toBeGreaterThanOrEqual(5 * 300)
})

// The Worker uses no journal.
it("`Guard.sharedRate` applies one rate limit across concurrent requests to a Cloudflare Worker", async () => {
  const workerd = await startWorkerd({ entry: join(import.meta.dirname, "rate.ts"), objects: { SCANS: "Scans" } })
  onTestFinished(() => workerd.stop())
  const request = async (): Promise<Array<number>> => JSON.parse(await (await workerd.fetch("/memory")).text())
  const times = [...(await Promise.all([request(), request(), request()])).flat(), ...(await request())]
  expect(times).toHaveLength(12)
  expect(Math.max(...times) - Math.min(...times)).toBeGreaterThanOrEqual(11 * 300)
})
