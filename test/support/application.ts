/** Creates a user's project outside the repository, where it cannot find the repository's packages. */
import { mkdirSync, mkdtempSync, realpathSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { execute } from "./children.ts"

export const writeFiles = (folder: string, files: Readonly<Record<string, string>>): void => {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
}

/** Installs packages into a new project of ES modules, and returns its folder, which the caller deletes. */
export const installApplication = async (packages: ReadonlyArray<string>): Promise<string> => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "sluice-application-")))
  writeFiles(cwd, { "package.json": JSON.stringify({ private: true, type: "module" }) })
  await execute("npm", ["install", "--no-audit", "--no-fund", ...packages], { cwd })
  return cwd
}
