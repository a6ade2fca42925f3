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
it.each([
  // The time is read after the limiter has admitted the call, so the first reading can be late.
  ["rateLimiter", "/limiter", 10 * 300],
  ["sharedRate", "/memory", 11 * 300]
])(
  "`Guard.%s` applies one rate limit across concurrent requests to a Cloudflare Worker",
  async (_, path, minMillis) => {
    const workerd = await startWorkerd({ entry: join(import.meta.dirname, "rate.ts"), objects: { SCANS: "Scans" } })
    onTestFinished(() => workerd.stop())
    const request = async (): Promise<Array<number>> => JSON.parse(await (await workerd.fetch(path)).text())
    const times = [...(await Promise.all([request(), request(), request()])).flat(), ...(await request())]
    expect(times).toHaveLength(12)
    expect(Math.max(...times) - Math.min(...times)).toBeGreaterThanOrEqual(minMillis)
  }
)
