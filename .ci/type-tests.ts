/**
 * Runs the `tsd` tests in `test-d` with `skipLibCheck`. The `tsd` command would spend most of its time checking every
 * dependency's declaration files.
 */
import { globSync } from "node:fs"
import { join } from "node:path"
import { formatter } from "tsd"
import { getDiagnostics } from "../node_modules/tsd/dist/lib/compiler.js"
import configuration from "../node_modules/tsd/dist/lib/config.js"
import manifest from "../package.json" with { type: "json" }

const cwd = join(import.meta.dirname, "..")
const config = configuration.default(manifest, cwd)
const diagnostics = getDiagnostics({
  cwd,
  pkg: manifest,
  typingsFile: manifest.types,
  testFiles: globSync(join(cwd, "test-d/*.ts")),
  config: { ...config, compilerOptions: { ...config.compilerOptions, skipLibCheck: true } }
})
if (diagnostics.length > 0) {
  console.error(formatter(diagnostics))
  process.exitCode = 1
}
