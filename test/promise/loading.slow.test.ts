import { join } from "node:path"
import { rolldown } from "rolldown"
import { expect, it } from "vitest"

it("`sluice/promise` imports no journal backend, database driver or Node module", async () => {
  const input = join(import.meta.dirname, "../../src/promise/index.ts")
  await using bundle = await rolldown({ input, external: (id) => !/^[./]/.test(id), treeshake: false })
  const { output } = await bundle.generate({ codeSplitting: false })
  const [{ imports, moduleIds }] = output
  expect(moduleIds.length).toBeGreaterThan(100)
  expect(moduleIds.filter((id) => /\/(backends|cli|testing)\//.test(id))).toEqual([])
  // `@oxc-project/runtime` holds the bundler's own helpers.
  expect(imports.filter((id) => !/^(effect|ts-pattern|@oxc-project\/runtime)(\/|$)/.test(id))).toEqual([])
})
