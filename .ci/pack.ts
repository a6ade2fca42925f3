/**
 * Packs the package as npm builds it for a Git URL: `node .ci/pack.ts FOLDER` writes the archive to that folder. A temporary repository has
 * the present files. It links to the installed tools, because another download takes long.
 */
import { execFileSync } from "node:child_process"
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, join, resolve } from "node:path"

const root = join(import.meta.dirname, "..")
const others = [".git", ".programs", "coverage", "dist", "node_modules", "package-lock.json", "test"]

const folder = realpathSync(mkdtempSync(join(tmpdir(), "sluice-pack-")))
try {
  const repository = join(folder, "sluice")
  cpSync(root, repository, { recursive: true, filter: (path) => path === root || !others.includes(basename(path)) })
  const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"))
  const tools = ["@types/node", "typescript", ...Object.keys(manifest.peerDependencies)]
  const links = tools.map((name) => [name, `file:${realpathSync(join(root, "node_modules", name))}`])
  writeFileSync(
    join(repository, "package.json"),
    JSON.stringify({ ...manifest, devDependencies: Object.fromEntries(links) }, undefined, 2)
  )
  const git = (...args: ReadonlyArray<string>) => execFileSync("git", args, { cwd: repository })
  git("init", "--quiet")
  git("add", "--all")
  git("-c", "user.name=Ada", "-c", "user.email=ada@example.com", "commit", "--quiet", "--message", "All")
  const options = ["--loglevel=error", "--pack-destination", resolve(process.argv[2] ?? ".")]
  execFileSync("npm", ["pack", `git+file://${repository}`, ...options], { cwd: folder, stdio: "inherit" })
} finally {
  rmSync(folder, { recursive: true })
}
