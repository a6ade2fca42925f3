/**
 * Makes sure that npm's scripts get the Node that Sluice requires. If the machine's Node is older than 26,
 * this installs a newer one into `node_modules/.bin`, from conda-forge if possible and otherwise from npm. With the
 * argument `fetch`, it only downloads from conda-forge, which works before the npm packages are installed.
 *
 * The examples run this on users' machines, so it must work without a POSIX shell and on Node 20.
 */
import { spawnSync } from "node:child_process"
import { rmSync, symlinkSync } from "node:fs"
import { resolve } from "node:path"
import { fileURLToPath } from "node:url"

process.chdir(fileURLToPath(new URL("..", import.meta.url)))

const prefix = resolve(".programs/nodejs")
const condaNode = resolve(prefix, "bin/node")

const canStart = (program) => spawnSync(program, ["--version"]).status === 0

const fetchFromConda = () => {
  // On Windows, symlinking conda's Node needs a special privilege, so use the npm package, which installs a wrapper
  // script instead.
  if (process.platform === "win32") return false
  if (canStart(condaNode)) return true
  const conda = ["micromamba", "mamba", "conda"].find(canStart)
  if (conda === undefined) return false
  // These variables keep everything that conda writes inside the clone.
  const env = {
    ...process.env,
    CONDA_PKGS_DIRS: resolve(".programs/downloads"),
    XDG_CACHE_HOME: resolve(".programs/cache"),
    CONDA_REGISTER_ENVS: "false",
    MAMBA_REGISTER_ENVS: "false"
  }
  const args = ["create", "-y", "-q", "-p", prefix, "-c", "conda-forge", "--override-channels", "nodejs=26"]
  return spawnSync(conda, args, { env, stdio: "inherit" }).status === 0
}

// On Windows, only a shell can start npm.
const installFromNpm = () =>
  spawnSync("npm install --no-save --no-audit --no-fund --loglevel=error node@26", { shell: true, stdio: "inherit" })
    .status === 0

const install = () => {
  if (!fetchFromConda()) return installFromNpm()
  rmSync("node_modules/.bin/node", { force: true })
  symlinkSync(condaNode, "node_modules/.bin/node")
  return true
}

if (Number.parseInt(process.versions.node, 10) < 26) {
  const hasSucceeded = process.argv[2] === "fetch" ? fetchFromConda() : install()
  if (!hasSucceeded) process.exitCode = 1
}
