/**
 * Uses Wrangler to build and run the Cloudflare example and the Workers from the "Serverless" page, with the packed
 * package.
 */
import { spawn } from "node:child_process"
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { afterAll, beforeAll, expect, inject, it, onTestFinished } from "vitest"
import { openBank } from "../../examples/plain-orders/mockBank.ts"
import { blocksOf } from "../support/blocks.ts"
import { execute, hasEnded } from "../support/children.ts"
import { freePort } from "../support/ports.ts"
import { offline, wrangler } from "../support/wrangler.ts"

const root = join(import.meta.dirname, "../..")
const read = (path: string) => readFileSync(join(root, path), "utf8")
const pages = read("docs/production/serverless.md") + read("docs/reference/testing.md")
const blocks = blocksOf("page", pages).map(({ code }) => code.join("\n"))
const blockWith = (text: string) => blocks.find((code) => code.includes(text))!
const eventually = { timeout: 240_000, interval: 200 }

const subclasses = `import * as Durable from "sluice/durable"
import * as ObjectJournal from "sluice/durable/cloudflare"
import { order } from "./order.ts"

export class Plain extends ObjectJournal.make(() => Durable.layer(order)) {
  bank = (): string => this.env.BANK_URL
  size = (): number => this.ctx.storage.sql.databaseSize
  // @ts-expect-error
  missing = () => this.ctx.missing
}

export class Typed extends ObjectJournal.make((env: Env, ctx) => {
  ctx satisfies DurableObjectState
  return Durable.layer(order)
}) {
  erase = (): Promise<void> => this.env.ORDERS.getByName("other").erase()
  // @ts-expect-error
  missing = () => this.env.MISSING
}

export class Declared extends ObjectJournal.make(() => Durable.layer(order)) {
  declare ctx: DurableObjectState
  protected declare env: Env
}`

const compilerOptions = {
  ...{ strict: true, noEmit: true, declaration: true, skipLibCheck: true, allowImportingTsExtensions: true },
  ...{ target: "esnext", lib: ["esnext"], module: "preserve", types: [] }
}

let cwd: string
const node = (folder: string, ...args: ReadonlyArray<string>) =>
  execute(process.execPath, args, { cwd: join(cwd, folder), env: offline(cwd) }).catch(({ message, stdout }) => {
    throw new Error(`${message}\n${stdout}`)
  })

beforeAll(async () => {
  cwd = realpathSync(mkdtempSync(join(tmpdir(), "sluice-wrangler-")))
  const write = (name: string, text: string) => {
    mkdirSync(dirname(join(cwd, name)), { recursive: true })
    writeFileSync(join(cwd, name), text)
  }
  write("package.json", JSON.stringify({ private: true, type: "module" }))
  for (const name of ["plain-orders", "cloudflare-orders"])
    cpSync(join(root, "examples", name), join(cwd, name), { recursive: true })
  for (const name of ["smallest", "tenants"]) {
    write(`${name}/order.ts`, blockWith("// order.ts"))
    write(`${name}/wrangler.jsonc`, blockWith("new_sqlite_classes"))
  }
  write("smallest/worker.ts", blockWith("ObjectJournal.make"))
  write("tenants/worker.ts", blockWith("deleteAll").replace(/^interface Env \{.*?^\}$/ms, ""))
  write("tenants/worker.test.js", blockWith("createTestHarness"))
  write("tenants/subclasses.ts", subclasses)
  write("tenants/tsconfig.json", JSON.stringify({ compilerOptions }))
  await execute("npm", ["install", "--no-audit", "--no-fund", inject("packed"), "effect", "zod", "wrangler@4"], { cwd })
})
afterAll(() => rmSync(cwd, { recursive: true, maxRetries: 5 }))

it("under `wrangler dev`, the Cloudflare example charges an order and refunds it when the order is refused", async () => {
  const bank = await openBank(async () => {})
  const port = await freePort()
  const args = `dev --local -c cloudflare-orders/wrangler.jsonc --ip 127.0.0.1 --port ${port} --inspector-port 0 --var BANK_URL:${bank.url}`
  const child = spawn(process.execPath, [wrangler, ...args.split(" ")], { cwd, env: offline(cwd), detached: true })
  onTestFinished(() => {
    bank.close()
    // Kills the whole process group, which includes workerd and esbuild.
    if (!hasEnded(child)) process.kill(-child.pid!, "SIGKILL")
  })
  let logs = ""
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (logs += text))
  await expect.poll(() => hasEnded(child) || logs.includes("Ready on"), eventually).toBe(true)
  expect(logs).toContain("Ready on")

  const ask = async (path: string, body?: object) => {
    const post = body && { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) }
    const signal = AbortSignal.timeout(eventually.timeout)
    const response = await fetch(`http://127.0.0.1:${port}/acme/orders${path}`, { ...post, signal })
    expect(response.ok, logs).toBe(true)
    return response.text()
  }
  await ask("", { id: "o-1", input: { cents: 4000 } })
  await ask("/o-1/signals/Decision", { approved: false })
  await expect.poll(() => ask("/o-1"), eventually).toContain('"state":"Refused"')
  await expect.poll(() => bank.ledger, eventually).toEqual([4000, -4000])
})

it("the Worker test shown in the manual passes under Wrangler's test harness", async () => {
  expect(await node("tenants", "--test", "--test-reporter=tap", "worker.test.js")).toContain("# pass 1")
})

it("subclasses of `ObjectJournal.make` compile against the types that `wrangler types` generates", async () => {
  await node("tenants", join(cwd, wrangler), "types")
  for (const compiler of ["typescript", "typescript59"])
    expect(await node("tenants", join(root, "node_modules", compiler, "bin/tsc"))).toBe("")
})

it.each(["deploy --dry-run", "deploy --dry-run --minify"])(
  "a Worker's bundle is within 15 percent of the documented size (build command: `wrangler %s`)",
  async (command) => {
    const output = await node("smallest", join(cwd, wrangler), ...command.split(" "))
    const size = Number(/gzip: ([\d.]+) KiB/.exec(output)?.[1])
    const documented = Number(new RegExp(`${command}\` \\| (\\d+) KiB`).exec(read("docs/benchmarks.md"))?.[1])
    expect(Math.abs(size / documented - 1), output).toBeLessThan(0.15)
  }
)
