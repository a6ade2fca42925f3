import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { startWorkerd } from "../../../support/workerd.ts"

it("an object undoes steps whose results fit into no row", async () => {
  const workerd = await startWorkerd({ entry: join(import.meta.dirname, "large.ts"), objects: { SCANS: "Scans" } })
  onTestFinished(() => workerd.stop())
  for (const [name, end] of Object.entries({ usual: "payloadLimit", raised: "SQLITE_TOOBIG", branch: "Refused" }))
    expect
      .soft(await (await workerd.fetch(`/${name}`)).json())
      .toEqual({ end: expect.stringContaining(end), refunds: [true], pieces: 0 })
})
