import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { startWorkerd } from "../../../support/workerd.ts"

it("a Durable Object compensates a step even if the step's result is too large for a SQLite row", async () => {
  const workerd = await startWorkerd({ entry: join(import.meta.dirname, "large.ts"), objects: { SCANS: "Scans" } })
  onTestFinished(() => workerd.stop())
  for (const [name, end] of Object.entries({ usual: "PayloadTooLarge", raised: "SQLITE_TOOBIG", branch: "Refused" }))
    expect
      .soft(await (await workerd.fetch(`/${name}`)).json())
      .toEqual({ end: expect.stringContaining(end), refunds: [true], pieces: 0 })
})

it("a run remains readable after a restart when its input, store and stream are nearly too large to save", async () => {
  const workerd = await startWorkerd({
    entry: join(import.meta.dirname, "sizes.ts"),
    objects: { ARCHIVES: "Archives" }
  })
  onTestFinished(() => workerd.stop())
  expect(await (await workerd.fetch("/fill")).json()).toBe("filled")
  await workerd.restart()
  expect(await (await workerd.fetch("/close")).json()).toEqual({ copies: 17, events: 15, lines: 16, runs: 2 })
}, 180_000)
