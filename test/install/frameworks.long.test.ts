/**
 * Runs the code from the manual's HTTP page in Next.js and Express, with the packed package installed outside the
 * repository.
 */
import { spawn } from "node:child_process"
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { afterAll, beforeAll, expect, inject, it, vi } from "vitest"
import { blocksOf } from "../support/blocks.ts"
import { execute, kill, whileAlive } from "../support/children.ts"
import { freePort } from "../support/ports.ts"

const page = readFileSync(join(import.meta.dirname, "../../docs/production/http.md"), "utf8")
const env = { ...process.env, NEXT_TELEMETRY_DISABLED: "1", NODE_ENV: "production" }
const next = "node_modules/next/dist/bin/next"

let cwd: string
beforeAll(async () => {
  cwd = realpathSync(mkdtempSync(join(tmpdir(), "sluice-frameworks-")))
  writeFileSync(join(cwd, "package.json"), JSON.stringify({ private: true, type: "module" }))
  for (const { code } of blocksOf("page", page)) {
    const name = /^\/\/ (\S+\.[jt]s)$/.exec(code[0]!)?.[1]
    if (name === undefined) continue
    mkdirSync(dirname(join(cwd, name)), { recursive: true })
    writeFileSync(join(cwd, name), code.join("\n"))
  }
  const compilerOptions = { strict: true, noEmit: true, skipLibCheck: true, allowImportingTsExtensions: true }
  writeFileSync(
    join(cwd, "tsconfig.json"),
    JSON.stringify({ compilerOptions: { ...compilerOptions, target: "esnext", types: ["node"] } })
  )
  const packages = "effect zod typescript @types/node next react react-dom @types/react express @hono/node-server"
  await execute("npm", ["install", "--no-audit", "--no-fund", inject("packed"), ...packages.split(" ")], { cwd })
})
afterAll(() => rmSync(cwd, { recursive: true }))

/** Starts a server, passes its loopback URL to `use`, and then kills the server. */
const serving = async (args: ReadonlyArray<string>, use: (url: string) => Promise<void>) => {
  const port = await freePort()
  const url = `http://127.0.0.1:${port}`
  const child = spawn(process.execPath, args, {
    cwd,
    env: { ...env, PORT: String(port) },
    stdio: ["ignore", "ignore", "inherit"]
  })
  try {
    const listening = vi.waitFor(() => fetch(url, { method: "HEAD" }), { timeout: 120_000, interval: 100 })
    await whileAlive(
      child,
      listening.then(() => use(url))
    )
  } finally {
    await kill(child)
  }
}

const post = async (url: string, body: object) => {
  const headers = { "content-type": "application/json" }
  const response = await fetch(url, { method: "POST", headers, body: JSON.stringify(body) })
  expect(response.ok, await response.text()).toBe(true)
}

/** Starts an order, kills the server, and then approves the order on a new server. */
const expectAccepted = async (args: ReadonlyArray<string>, id: string) => {
  await serving(args, async (url) => {
    await post(`${url}/orders`, { id, input: { item: "lamp" } })
    expect((await fetch(`${url}/orders/${id}?until=Approve&wait=45s`)).status).toBe(200)
  })
  await serving(args, async (url) => {
    await post(`${url}/approvals`, { id, by: "Ada" })
    const { outcome } = await (await fetch(`${url}/orders/${id}?wait=45s`)).json()
    expect(outcome).toEqual({ _tag: "Accepted", payload: { item: "lamp", by: "Ada" } })
  })
}

it("the manual's Express server starts a run, and delivers a signal to it after a restart", () =>
  expectAccepted(["express.js"], "e-1"))

it("the manual's Next.js routes start a run, and deliver a signal to it after a restart", async () => {
  await execute(process.execPath, [next, "build"], { cwd, env })
  await expectAccepted([next, "start", "--hostname", "127.0.0.1"], "n-1")
})
