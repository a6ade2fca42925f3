/**
 * `node .ci/install.mjs FOLDER` installs the packages of a folder with its own lock file, if they are missing or older
 * than that file. It needs no POSIX shell.
 */
import { spawnSync } from "node:child_process"
import { statSync } from "node:fs"

process.chdir(process.argv[2])

const modifiedAt = (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0

if (modifiedAt("node_modules/.package-lock.json") < modifiedAt("package-lock.json")) {
  const command = "npm ci --include=dev --prefer-offline --no-audit --no-fund --ignore-scripts --loglevel=error"
  // On Windows, only a shell can start npm.
  process.exitCode = spawnSync(command, { shell: true, stdio: "inherit" }).status ?? 1
}
