/**
 * Installs the packages of the lock file; with `--if-missing`, only if there is no compiler. `prepare` executes this on the machines of
 * users, so it needs no POSIX shell and no Node that runs TypeScript.
 *
 * The lock file names no registry, so npm would ask the configured one for the URL of each package. That takes longer than the installation.
 * Nearly all registries use the same paths, so a temporary lock file, which npm prefers, has the URLs.
 */
import { execSync, spawnSync } from "node:child_process"
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"

process.chdir(fileURLToPath(new URL("..", import.meta.url)))

// Not `npm ci`: it needs the binaries of every platform in the lock file, and a registry may have only those of this platform.
const command = "npm install --include=dev --no-save --no-audit --no-fund --ignore-scripts --loglevel=error"

// On Windows, only a shell starts npm. The output goes to stderr, as that of `npm pack` is the name of the archive.
const install = () => {
  const { signal, status } = spawnSync(command, { shell: true, stdio: ["ignore", 2, 2] })
  if (signal !== null) process.exit(1)
  return status === 0
}

const removeUrls = () => rmSync("npm-shrinkwrap.json", { force: true })
process.on("exit", removeUrls)
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1))

const installWithUrls = () => {
  const registry = execSync("npm config get registry", { encoding: "utf8" }).trim().replace(/\/?$/, "/")
  const lock = JSON.parse(readFileSync("package-lock.json", "utf8"))
  for (const [path, one] of Object.entries(lock.packages).slice(1)) {
    const name = one.name ?? path.split("node_modules/").at(-1)
    one.resolved ??= `${registry}${name}/-/${name.split("/").at(-1)}-${one.version}.tgz`
  }
  writeFileSync("npm-shrinkwrap.json", JSON.stringify(lock))
  return install()
}

/** Returns whether the installation with URLs has worked. The lock file may be missing. */
const tryWithUrls = () => {
  try {
    return installWithUrls()
  } catch {
    return false
  } finally {
    removeUrls()
  }
}

const isNeeded = !(process.argv.includes("--if-missing") && existsSync("node_modules/.bin/tsc"))
if (isNeeded && !tryWithUrls() && !install()) process.exitCode = 1
