/**
 * Caches a commit's scenario results on disk. The cache is invalidated when the simulator, the Node version or
 * package.json changes.
 */
import { hash } from "node:crypto"
import { existsSync, globSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { Struct } from "effect"
import type { Player } from "./Comparison.ts"
import { cache, type OtherBuild, root } from "./OtherBuild.ts"

const sources = ["test/simulator/**/!(*.test).ts", "test/laws/Simulation.ts", "test/support/streams.ts", "package.json"]

export const withResultCache = (commit: string, build: OtherBuild): Player => {
  const texts = globSync(sources, { cwd: root })
    .sort()
    .map((file) => readFileSync(join(root, file), "utf8"))
  const folder = join(cache, `${commit}-${hash("sha1", [process.version, ...texts].join())}`)
  mkdirSync(folder, { recursive: true })
  return async (life) => {
    const file = join(folder, `${hash("sha1", JSON.stringify(life))}.json`)
    if (!existsSync(file)) {
      const draft = `${file}.${process.pid}`
      writeFileSync(draft, JSON.stringify(Struct.omit(await build.simulate(life), ["cases", "trace"])))
      renameSync(draft, file)
    }
    return JSON.parse(readFileSync(file, "utf8"))
  }
}
