/** Reads files from earlier Git commits. */
import { mkdirSync, rmSync } from "node:fs"
import { join } from "node:path"
import { executeSync } from "./children.ts"

const git = (...args: ReadonlyArray<string>): string =>
  executeSync("git", args, { cwd: join(import.meta.dirname, "../.."), stdio: "pipe" }).trim()

/** Returns the full hash of a commit. */
export const hashOf = (commit: string): string => {
  const isShallow = git("rev-parse", "--is-shallow-repository") === "true"
  try {
    return git("rev-parse", "--verify", `${commit}^{commit}`)
  } catch {
    throw new Error(
      isShallow
        ? `This clone is shallow, and has no commit '${commit}': run \`git fetch --unshallow\``
        : `There is no commit '${commit}': CHANGELOG.md names the last release's commit`
    )
  }
}

/** Writes files and folders of a commit into a folder. */
export const extract = (commit: string, paths: ReadonlyArray<string>, folder: string): void => {
  const archive = join(folder, "sources.tar")
  mkdirSync(folder, { recursive: true })
  git("archive", "--output", archive, hashOf(commit), ...paths)
  executeSync("tar", ["xf", archive, "-C", folder])
  rmSync(archive)
}
