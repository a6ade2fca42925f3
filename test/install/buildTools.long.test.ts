/** Tests the packed package, without its optional packages, with the build tools that applications already have. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll, expect, inject, it, onTestFinished } from "vitest"
import { installApplication, writeFiles } from "../support/application.ts"
import { execute } from "../support/children.ts"

const job = `
import { Workflow } from "sluice"
import * as z from "zod"
class Job extends Workflow.durable("Job", { timeout: "1 day" }).state("Work", z.string(), ["Done"]).exit("Done").start("Work") {}
export const job = Job.implement({ Work: async ({ to }) => to.Done() })
`

const main = `${job}
import * as Diagram from "sluice/diagram"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open, toPromise } from "sluice/promise"
open(job, { journal: SqliteJournal.layer({ filename: "jobs.db" }), logger: false }).then(async (jobs) => {
  const outcome = await jobs.wait(await jobs.start("a", { id: "a" }))
  const page = await jobs.handler({ page: "/runs", authorize: () => true })(new Request("http://localhost/runs/Job/a"))
  const error = await toPromise(Diagram.svg(job)).catch((error) => error)
  console.log([outcome._tag, page.status, error._tag].join())
  await jobs.close()
})`

let cwd: string
beforeAll(async () => {
  cwd = await installApplication([inject("packed"), ..."effect zod webpack webpack-cli vite esbuild tsx".split(" ")])
  writeFiles(cwd, {
    "main.js": main,
    "vite.config.js": "export default { ssr: { noExternal: true } }",
    "webpack.config.js": `export default { mode: "production", target: "node", ignoreWarnings: [/wasm-graphviz/] }`
  })
})
afterAll(() => rmSync(cwd, { recursive: true }))

const run = (program: string, args: ReadonlyArray<string>, options: Parameters<typeof execute>[2] = { cwd }) =>
  execute(join(cwd, "node_modules/.bin", program), args, options)

it.each([
  ["webpack", "./main.js --fail-on-warnings --output-path="],
  ["vite", "build --ssr main.js --outDir="],
  ["esbuild", "main.js --bundle --platform=node --outdir="]
])("a bundled server runs without node_modules, and only lacks diagrams (bundler: %s)", async (bundler, args) => {
  const output = mkdtempSync(join(tmpdir(), "sluice-bundle-"))
  onTestFinished(() => rmSync(output, { recursive: true }))
  await run(
    bundler,
    args.split(" ").map((arg) => (arg.endsWith("=") ? arg + output : arg))
  )
  expect(await execute(process.execPath, ["main.js"], { cwd: output })).toBe("Done,200,GraphvizUnavailable\n")
})

it.each([
  ["an alias with a slash", "module", `import "@/item"`],
  ["a bare alias", "module", `import "@item"`],
  ["an alias with a hash", "module", `import "#item"`],
  ["an import without an extension", "module", `import "./lib/item"`],
  ["an import of a folder", "module", `import "./lib"`],
  ["an import of JSON", "module", `import "./package.json"`],
  ["an import of JSX", "module", `import "./lib/mail.tsx"`],
  ["an unmarked import of a type", "module", `import { Item } from "./lib/item.ts"`],
  ["a decorator", "module", "@((service) => service) class Service {}"],
  ["CommonJS", "commonjs", ""],
  ["a variable of CommonJS", undefined, "__dirname.length"]
])("the CLI names a loader that makes it work in a project with %s", async (_, type, line) => {
  const project = mkdtempSync(join(cwd, "project-"))
  const paths = { "@/*": ["./lib/*"], "@item": ["./lib/item.ts"], "#item": ["./lib/item.ts"] }
  writeFiles(project, {
    "package.json": JSON.stringify({ type }),
    "tsconfig.json": JSON.stringify({ compilerOptions: { paths, experimentalDecorators: true } }),
    "lib/item.ts": "export type Item = string",
    "lib/index.ts": "",
    "lib/mail.tsx": "",
    "job.ts": line + job
  })
  const check = (NODE_OPTIONS: string) =>
    run("sluice", ["check", "job.ts"], { cwd: project, env: { ...process.env, NODE_OPTIONS } })
  await expect(check("")).rejects.toThrow('install tsx and set NODE_OPTIONS="--import tsx"')
  expect(await check("--import tsx")).toContain("no problems")
})
