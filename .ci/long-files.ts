/**
 * Prints the test files for the `cases` part of `.ci/long`: the `.long` files, and those whose cases depend on
 * `SLUICE_LONG` or `SLUICE_COMPILERS`. Any other file would only repeat what `.ci/run` does.
 */
import { existsSync, globSync, readFileSync } from "node:fs"
import { dirname, join } from "node:path"

/** The first has a part of its own. The torture tests have no seed, so their long cases belong to `.ci/search`. */
const exclude = ["**/cloudflare/laws.long.test.ts", "test/durable/torture/**"]

/** The exports of `test/support/long.ts` and `test/types/project.ts` that depend on the two variables. */
const switches = /\b(isLong|long|longOf|newest)\b/

/** Whether a file imports one of the switches, directly or through a helper. */
const hasLongCases = (file: string): boolean => {
  const reached = new Set([file])
  for (const importer of reached)
    for (const [, names, specifier] of readFileSync(importer, "utf8").matchAll(/^import ([^"]*)"(\.[^"]+)"/gm)) {
      const path = join(dirname(importer), specifier!)
      if (/\/(long|project)\.ts$/.test(path) && switches.test(names!)) return true
      if (path.startsWith("test/") && existsSync(path)) reached.add(path)
    }
  return false
}

for (const file of globSync("test/**/*.test.ts", { exclude }).sort())
  if (file.endsWith(".long.test.ts") || hasLongCases(file)) console.log(file)
