import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { startWorkerd } from "../../../support/workerd.ts"

it("Guard.sharedRate in an object delays the calls of all its runs", async () => {
  const workerd = await startWorkerd({ entry: join(import.meta.dirname, "rate.ts"), objects: { SCANS: "Scans" } })
  onTestFinished(() => workerd.stop())
  const delays: ReadonlyArray<number> = JSON.parse(await (await workerd.fetch("/")).text())
  expect(delays).toHaveLength(6)
  expect(Math.max(...delays)).toBeGreaterThanOrEqual(5 * 300)
})
