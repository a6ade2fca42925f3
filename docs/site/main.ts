/**
 * `npm run docs`: builds the manual and the playground into `docs/site/dist`, and serves them unless `--build-only` is
 * given. `--base /sluice/` builds the site for that path.
 */
import { cpSync, globSync, rmSync } from "node:fs"
import { join, posix } from "node:path"
import { parseArgs } from "node:util"
import { build } from "vitepress"
import { buildSite as buildPlayground } from "../playground/build.ts"
import { serveSite } from "../playground/serve.ts"
import { writeLlmsFiles } from "./llms.ts"
import { writePages } from "./pages.ts"
import { root } from "./repository.ts"

const { values } = parseArgs({
  options: {
    base: { type: "string", default: "/" },
    "build-only": { type: "boolean" },
    port: { type: "string", default: "0" }
  }
})
const base = posix.join("/", values.base, "/")
const pages = join(import.meta.dirname, ".cache/pages")
const folder = join(import.meta.dirname, "dist")

rmSync(pages, { recursive: true, force: true })
writePages(pages, base)
await build(import.meta.dirname, { base, outDir: folder })
writeLlmsFiles(folder, base)

// Mermaid comes with a bundle for browsers, so the build need not spend time on bundling it.
const mermaid = join(root, "node_modules/mermaid/dist")
for (const path of globSync(["mermaid.esm.min.mjs", "chunks/*.mjs"], { cwd: mermaid }))
  cpSync(join(mermaid, path), join(folder, "mermaid", path))

console.log("Building the playground…")
await buildPlayground(join(folder, "playground"), base)
if (values["build-only"]) console.log(`The site is in ${folder}`)
else console.log(`The manual is at ${(await serveSite(folder, Number(values.port), base)).url} (Ctrl+C stops it)`)
