/**
 * Installs the package from a Git URL, and packs the installed files: `node .ci/pack.ts FOLDER` writes the archive to that folder. So one
 * build serves both ways to install. A temporary repository has the present files. It links to the installed tools, because another
 * download takes long.
 */
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync
} from "node:fs"
import { tmpdir } from "node:os"
import { basename, join, relative, resolve } from "node:path"
import { executeSync } from "../test/support/children.ts"

const root = join(import.meta.dirname, "..")
const others = [".git", ".programs", "coverage", "dist", "node_modules", "package-lock.json", "test"]

const folder = realpathSync(mkdtempSync(join(tmpdir(), "sluice-pack-")))
try {
  const repository = join(folder, "sluice")
  cpSync(root, repository, { recursive: true, filter: (path) => path === root || !others.includes(basename(path)) })
  const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"))
  const tools = ["@types/node", "rolldown", "typescript", ...Object.keys(manifest.peerDependencies)]
  const links = tools.map((name) => [name, `file:${realpathSync(join(root, "node_modules", name))}`])
  writeFileSync(
    join(repository, "package.json"),
    JSON.stringify({ ...manifest, devDependencies: Object.fromEntries(links) }, undefined, 2)
  )
  const git = (...args: ReadonlyArray<string>) => executeSync("git", args, { cwd: repository })
  git("init", "--quiet")
  git("add", "--all")
  git("-c", "user.name=Ada", "-c", "user.email=ada@example.com", "commit", "--quiet", "--message", "All")
  const project = join(folder, "project")
  mkdirSync(project)
  writeFileSync(join(project, "package.json"), "{}")
  // `test/install` installs the peers. npm 12 rejects Git URLs by default.
  const options = [
    "--allow-git=root",
    "--legacy-peer-deps",
    "--prefer-offline",
    "--no-audit",
    "--no-fund",
    "--loglevel=error"
  ]
  executeSync("npm", ["install", `git+file://${repository}`, ...options], { cwd: project, stdio: "inherit" })
  // `npm pack` would build again: older versions ignore `--ignore-scripts` for `prepare`.
  renameSync(join(project, "node_modules/sluice"), join(folder, "package"))
  const files = readdirSync(join(folder, "package"), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ name, parentPath }) => relative(folder, join(parentPath, name)))
  const archive = resolve(process.argv[2] ?? ".", `${manifest.name}-${manifest.version}.tgz`)
  // Without this variable, the tar of macOS adds files of its own.
  executeSync("tar", ["czf", archive, ...files], { cwd: folder, env: { ...process.env, COPYFILE_DISABLE: "1" } })
} finally {
  rmSync(folder, { recursive: true })
}
