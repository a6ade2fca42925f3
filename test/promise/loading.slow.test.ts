import { join } from "node:path"
import { rolldown } from "rolldown"
import { expect, it } from "vitest"

it("sluice/promise imports no journal, no driver and no module of Node", async () => {
  const input = join(import.meta.dirname, "../../src/promise/index.ts")
  await using bundle = await rolldown({ input, external: (id) => !/^[./]/.test(id), treeshake: false })
  const { output } = await bundle.generate({ codeSplitting: false })
  const [{ imports, moduleIds }] = output
  expect(moduleIds.length).toBeGreaterThan(100)
  expect(moduleIds.filter((id) => /\/(backends|cli|testing)\//.test(id))).toEqual([])
  // The last of these packages has the helpers of the bundler.
  expect(imports.filter((id) => !/^(effect|ts-pattern|@oxc-project\/runtime)(\/|$)/.test(id))).toEqual([])
})
