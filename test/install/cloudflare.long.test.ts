/**
 * Type-checks the Workers from the Cloudflare example and the "Serverless" page against the packed package and
 * Cloudflare's types.
 */
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { afterAll, beforeAll, describe, expect, inject, it } from "vitest"
import { blocksOf } from "../support/blocks.ts"
import { execute } from "../support/children.ts"

const root = join(import.meta.dirname, "../..")
const read = (path: string) => readFileSync(join(root, path), "utf8")
const blocks = blocksOf("page", read("docs/production/serverless.md")).map(({ code }) => code.join("\n"))
const blockWith = (text: string) => blocks.find((code) => code.includes(text))!

/** Declares the bindings in the same way as `wrangler types`. */
const configuration = `declare namespace Cloudflare {
  interface GlobalProps {
    mainModule: typeof import("./worker.ts")
    durableNamespaces: "Orders"
  }
  interface Env {
    BANK_URL: "https://bank.example"
    ORDERS: DurableObjectNamespace<import("./worker.ts").Orders>
  }
}
interface Env extends Cloudflare.Env {}`

const use = `import worker, { Orders } from "./worker.ts"

// \`skipLibCheck\` hides the errors of declaration files, so the binding is named here, too.
export type Binding = DurableObjectNamespace<Orders>
export const handler: ExportedHandler<Env> = worker
export const make = (ctx: DurableObjectState, env: Env) => new Orders(ctx, env)
// @ts-expect-error The binding knows its class.
export const missing = (env: Env) => env.ORDERS.getByName("acme").missing()`

/** Removes a Worker's own `Env` interface, so that it uses the global one. */
const withoutEnv = (code: string): string => {
  expect(code).toContain("interface Env {")
  return code.replace(/^interface Env \{.*?^\}$/ms, "")
}

const page = withoutEnv(blockWith("ObjectJournal.make"))

const workers = {
  example: withoutEnv(read("examples/cloudflare-orders/worker.ts")),
  page,
  // In this variant, the class depends on a binding whose type refers back to the class.
  "between-objects": `import { Layer } from "effect"\n${page}`.replace(
    "Durable.layer(order)",
    `[Durable.layer(order), Layer.provide(Durable.client(Order), ObjectJournal.layer(env.ORDERS, "other"))]`
  )
}

const compilerOptions = {
  ...{ strict: true, noEmit: true, skipLibCheck: true, allowImportingTsExtensions: true },
  ...{ target: "esnext", lib: ["esnext"], module: "preserve", types: ["@cloudflare/workers-types"] }
}

let cwd: string
beforeAll(async () => {
  cwd = realpathSync(mkdtempSync(join(tmpdir(), "sluice-cloudflare-")))
  const write = (name: string, text: string) => {
    mkdirSync(dirname(join(cwd, name)), { recursive: true })
    writeFileSync(join(cwd, name), text)
  }
  write("package.json", JSON.stringify({ private: true, type: "module" }))
  for (const name of ["plain-orders/bank.ts", "plain-orders/order.ts"]) write(name, read(`examples/${name}`))
  for (const [name, code] of Object.entries(workers)) {
    write(`${name}/worker.ts`, code)
    write(`${name}/order.ts`, blockWith("// order.ts"))
    write(`${name}/use.ts`, use)
    write(`${name}/worker-configuration.d.ts`, configuration)
    write(`${name}/tsconfig.json`, JSON.stringify({ compilerOptions }))
  }
  const packages = [inject("packed"), "effect", "zod", "@cloudflare/workers-types"]
  await execute("npm", ["install", "--no-audit", "--no-fund", ...packages], { cwd })
})
afterAll(() => rmSync(cwd, { recursive: true }))

describe.each(["typescript", "typescript59"])("type-checking Cloudflare Workers (compiler: %s)", (compiler) => {
  it.each(Object.keys(workers))(
    "a Worker compiles against the packed Sluice package and Cloudflare's types (Worker: %s)",
    async (name) => {
      const tsc = join(root, "node_modules", compiler, "bin/tsc")
      const output = await execute(process.execPath, [tsc, "-p", name], { cwd }).catch(
        ({ message, stdout }) => `${message}\n${stdout}`
      )
      expect(output).toBe("")
    }
  )
})
