/** `npm run playground`: builds the site into `docs/playground/dist`, and serves it unless `--build-only` is given. */
import { join } from "node:path"
import { parseArgs } from "node:util"
import { buildSite } from "./build.ts"
import { serveSite } from "./serve.ts"

const { values } = parseArgs({
  options: { "build-only": { type: "boolean" }, port: { type: "string", default: "0" } }
})
const folder = join(import.meta.dirname, "dist")

console.log("Building the playground…")
await buildSite(folder)
if (values["build-only"]) console.log(`The site is in ${folder}`)
else console.log(`The playground is at ${(await serveSite(folder, Number(values.port))).url} (Ctrl+C stops it)`)
