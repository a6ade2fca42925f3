/** Builds a program with the sources of the real 0.12.0, or with today's. */
import { mkdtempSync, rmSync, symlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll } from "@effect/vitest"
import { Record } from "effect"
import { rolldown } from "rolldown"
import { extract } from "../../support/commits.ts"

export type Release = "old" | "new"

const entryPoints = {
  "sluice/durable/cloudflare": "operate/cloudflare/ObjectJournal.ts",
  "sluice/durable/memory": "durable/backends/memory/index.ts",
  "sluice/durable/postgres": "durable/backends/postgres/PostgresJournal.ts",
  "sluice/durable/sqlite": "durable/backends/sqlite/SqliteJournal.ts",
  "sluice/durable": "durable/index.ts",
  "sluice/promise": "promise/index.ts",
  sluice: "index.ts"
}

/** Call this at the top of a test file. `folder` holds the old sources, and is deleted after the tests. */
export const releasesOfTests = () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-releases-"))
  const roots = { old: folder, new: join(import.meta.dirname, "../../..") }
  beforeAll(() => {
    extract("419cc0e0", ["src", "tsconfig.json"], folder)
    symlinkSync(join(roots.new, "node_modules"), join(folder, "node_modules"))
  })
  afterAll(() => rmSync(folder, { recursive: true }))

  const modulesOf = (release: Release) => Record.map(entryPoints, (path) => join(roots[release], "src", path))
  const bundle = async (file: string, release: Release, platform: "node" | "browser"): Promise<string> => {
    const input = join(import.meta.dirname, file)
    await using build = await rolldown({ input, platform, tsconfig: false, resolve: { alias: modulesOf(release) } })
    return (await build.generate({ format: "esm", codeSplitting: false })).output[0].code
  }
  return { bundle, folder, modulesOf }
}
