/**
 * `node .ci/pack.ts FOLDER` installs the package from a Git URL, and packs the installed files into an archive in that
 * folder. That way, one build tests both ways of installing. The Git URL points to a temporary repository of the
 * working tree, which links to the build tools already installed here to avoid downloading them again.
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
const excluded = [".git", ".programs", "coverage", "dist", "node_modules", "package-lock.json", "test"]

const folder = realpathSync(mkdtempSync(join(tmpdir(), "sluice-pack-")))
try {
  const repository = join(folder, "sluice")
  cpSync(root, repository, { recursive: true, filter: (path) => path === root || !excluded.includes(basename(path)) })
  const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"))
  const links = Object.keys(manifest.devDependencies).map((name) => [
    name,
    `file:${realpathSync(join(root, "node_modules", name))}`
  ])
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
  // Skip the peer dependencies, which `test/install` installs itself. `--allow-git` is needed because npm 12 rejects
  // Git URLs by default.
  const options = [
    "--allow-git=root",
    "--legacy-peer-deps",
    "--prefer-offline",
    "--no-audit",
    "--no-fund",
    "--loglevel=error"
  ]
  executeSync("npm", ["install", `git+file://${repository}`, ...options], { cwd: project, stdio: "inherit" })
  // Use `tar`, because `npm pack` would build again: older npm versions run `prepare` even with `--ignore-scripts`.
  renameSync(join(project, "node_modules/sluice"), join(folder, "package"))
  const files = readdirSync(join(folder, "package"), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ name, parentPath }) => relative(folder, join(parentPath, name)))
  const archive = resolve(process.argv[2] ?? ".", `${manifest.name}-${manifest.version}.tgz`)
  // `COPYFILE_DISABLE` stops macOS's tar from adding its own metadata files.
  executeSync("tar", ["czf", archive, ...files], { cwd: folder, env: { ...process.env, COPYFILE_DISABLE: "1" } })
} finally {
  rmSync(folder, { recursive: true })
}
