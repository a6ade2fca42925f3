/**
 * Installs the packages that the build and the ad exchange need. With `--tools`, it also installs those of `test/tools`,
 * which are five times as large. With `--if-missing`, it does nothing if the packages are already there. `prepare` runs
 * this on users' machines, so it must work without a POSIX shell or a Node that runs TypeScript.
 *
 * The lock file has no registry URLs, and having npm look up each one takes longer than the installation itself. Nearly
 * all registries use the same paths, so we compute the URLs and put them in a temporary `npm-shrinkwrap.json`, which
 * npm prefers.
 */
import { execSync, spawnSync } from "node:child_process"
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"

process.chdir(fileURLToPath(new URL("..", import.meta.url)))

const withTools = process.argv.includes("--tools")
const scope = withTools ? "--workspaces --include-workspace-root" : "--workspaces=false"

// `npm ci` would need the binaries for every platform in the lock file, and a registry mirror may only have this
// platform's.
const command = `npm install ${scope} --include=dev --no-save --no-audit --no-fund --ignore-scripts --loglevel=error`

// On Windows, only a shell can start npm. Output goes to stderr, because during `npm pack`, stdout must contain only
// the archive's name.
const run = (line) => {
  const { signal, status } = spawnSync(line, { shell: true, stdio: ["ignore", 2, 2] })
  if (signal !== null) process.exit(1)
  return status === 0
}

// The tools include older compilers. If they are installed after the newest one, npm gives the name `tsc` to one of them.
const linkCompiler = "npm rebuild ./node_modules/typescript --ignore-scripts --silent"

const install = () => run(command) && (!withTools || run(linkCompiler))

const removeUrls = () => rmSync("npm-shrinkwrap.json", { force: true })
process.on("exit", removeUrls)
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1))

const installWithUrls = () => {
  const registry = execSync("npm config get registry", { encoding: "utf8" }).trim().replace(/\/?$/, "/")
  const lock = JSON.parse(readFileSync("package-lock.json", "utf8"))
  for (const [path, entry] of Object.entries(lock.packages)) {
    if (!path.includes("node_modules/")) continue
    const name = entry.name ?? path.split("node_modules/").at(-1)
    entry.resolved ??= `${registry}${name}/-/${name.split("/").at(-1)}-${entry.version}.tgz`
  }
  writeFileSync("npm-shrinkwrap.json", JSON.stringify(lock))
  return install()
}

/**
 * Returns `false` on any failure, such as a missing lock file, so that the caller can fall back to a normal install.
 */
const tryWithUrls = () => {
  try {
    return installWithUrls()
  } catch {
    return false
  } finally {
    removeUrls()
  }
}

const isInstalled = existsSync(`node_modules/.bin/${withTools ? "vitest" : "tsc"}`)
const isNeeded = !(process.argv.includes("--if-missing") && isInstalled)
if (isNeeded && !tryWithUrls() && !install()) process.exitCode = 1
