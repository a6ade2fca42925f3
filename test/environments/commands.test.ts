/** Checks the npm scripts and commands that run on users' machines. */
import { globSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import manifest from "../../package.json" with { type: "json" }

const root = join(import.meta.dirname, "../..")
const scripts: Readonly<Record<string, string>> = manifest.scripts

const commandsOf = (script: string): ReadonlyArray<string> =>
  scripts[script]!.split(" && ").flatMap((command) => {
    const called = /^npm run --silent (\S+)$/.exec(command)?.[1]
    return called === undefined ? [command] : commandsOf(called)
  })

const examples = readdirSync(join(root, "examples")).filter((name) => name in scripts)

it.each(["prepare", "build", "setup", "playground", "docs", ...examples])(
  "an npm script uses syntax that means the same in `cmd.exe` and a POSIX shell (script: %s)",
  (script) => {
    for (const command of commandsOf(script)) expect(command).toMatch(/^(node|tsc)( [\w./-]+| "[^"$`%\\]*")+$/)
  }
)

// A shell remembers where it first found `node`, so it would not notice the newer one.
it("a script that installs a newer Node leaves that as its last command", () => {
  const installing = Object.values(scripts).filter((script) => script.includes(".ci/node.mjs"))
  expect(installing).not.toEqual([])
  for (const script of installing) expect(script).toMatch(/node \.ci\/node\.mjs$/)
})

it("the docs, examples and source never suggest plain `npx sluice`, because without `--no` npx could download an unrelated package", () => {
  const files = globSync("{docs,examples,src}/**/*.{md,ts}", { cwd: root, exclude: ["**/node_modules", "**/dist"] })
  const downloads = (file: string) => /npx\s+((-y|--yes)\s+)?sluice/.test(readFileSync(join(root, file), "utf8"))
  expect(["README.md", ...files].filter(downloads)).toEqual([])
})
