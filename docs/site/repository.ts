/** Reads files of the repository. */
import { globSync, readFileSync, statSync } from "node:fs"
import { join, sep } from "node:path"
import { fileURLToPath } from "node:url"

export const root: string = fileURLToPath(new URL("../..", import.meta.url))

export const read = (path: string): string => readFileSync(join(root, path), "utf8")

export const findFiles = (...patterns: ReadonlyArray<string>): Array<string> =>
  globSync(patterns, { cwd: root, exclude: ["**/node_modules", "docs/site"] })
    .map((path) => path.replaceAll(sep, "/"))
    .filter((path) => statSync(join(root, path)).isFile())
    .sort()
