/** Tests the packed package in a CommonJS project: under Jest with fake timers, and in NestJS with real loggers. */
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll, expect, inject, it } from "vitest"
import { startServer } from "../durable/server.ts"
import { blocksOf } from "../support/blocks.ts"
import { execute } from "../support/children.ts"

const payout = `
const { Rejected, Workflow } = require("sluice")
const { layer: journal } = require("sluice/durable/memory")
const { open, toPromise } = require("sluice/promise")
const { z } = require("zod")
class Payout extends Workflow.durable("Payout", { timeout: Infinity }).state("Pay", z.int(), ["Paid"]).exit("Paid").failure(Rejected).start("Pay") {}
`

const test = `${payout}
const Testing = require("sluice/testing")
const ledger = new Map()
const payout = Payout.implement({
  Pay: async ({ payload, to }) => (ledger.set(ledger.size, payload), payload ? to.Paid.after(payload) : to.Paid())
})
it.each([{}, { legacyFakeTimers: true }])("%o", async (timers) => {
  jest.useFakeTimers(timers)
  Testing.assertReport(await toPromise(Testing.run(payout, 3600000)), { outcome: "Paid", duration: "1 hour" })
  const crashes = Testing.crashes(payout, 0, { reset: () => ledger.clear(), effects: () => ledger })
  await expect(toPromise(crashes, { logger: false }).then(Testing.assertSurvives)).rejects.toThrow("ran twice")
  const runs = await open(payout, { journal })
  await runs.wait(await runs.start(0))
  expect((await runs.handler({ metrics: "/metrics" })(new Request("http://localhost/metrics"))).status).toBe(200)
  await runs.close()
})`

const main = `${payout}
const { Module } = require("@nestjs/common")
const { NestFactory } = require("@nestjs/core")
const winston = require("winston")
const payout = Payout.implement({ Pay: () => Promise.reject(new Error("503")) })
const serve = async (logger) => {
  class App {
    onApplicationShutdown() { return runs.close() }
  }
  Module({ providers: [{ provide: "payouts", useFactory: () => open(payout, { journal, logger }) }] })(App)
  const app = await NestFactory.createApplicationContext(App, { logger: false })
  const runs = app.get("payouts")
  await runs.wait(await runs.start(1, { id: "p-1" }), { unlessBlocked: true }).catch(() => {})
  await app.close()
}
serve(process.argv[2] === "pino" ? require("pino")() : winston.createLogger({ transports: new winston.transports.Console() }))`

let cwd: string
beforeAll(async () => {
  cwd = realpathSync(mkdtempSync(join(tmpdir(), "sluice-commonjs-")))
  for (const [name, text] of Object.entries({ "package.json": "{}", "payout.test.js": test, "main.js": main }))
    writeFileSync(join(cwd, name), text)
  const packages = "effect zod jest @nestjs/common @nestjs/core pino winston pg @effect/sql-pg"
  await execute("npm", ["install", "--no-audit", "--no-fund", inject("packed"), ...packages.split(" ")], { cwd })
})
afterAll(() => rmSync(cwd, { recursive: true }))

it("a CommonJS project can `require` the package and run workflows under Jest's fake timers", async () => {
  const config = JSON.stringify({ fakeTimers: { enableGlobally: true }, testTimeout: 120_000 })
  const args = [
    "--experimental-vm-modules",
    "node_modules/jest/bin/jest.js",
    "payout.test.js",
    "--json",
    "--no-cache",
    "--config",
    config
  ]
  expect(await execute(process.execPath, args, { cwd })).toContain('"numPassedTests":2')
})

const order = `
const { Workflow } = require("sluice")
const { z } = require("zod")
class Order extends Workflow.durable("Order", { timeout: Infinity }).state("Accept", z.string(), ["Accepted"]).exit("Accepted", z.string()).start("Accept") {}
exports.order = Order.implement({ Accept: async ({ payload, to }) => to.Accepted(payload) })`

const otherJournals = `
const { mkdtempSync } = require("node:fs")
const { open, work } = require("sluice/promise")
const { order } = require("./order.js")
const journals = {
  memory: () => require("sluice/durable/memory").layer,
  sqlite: () => require("sluice/durable/sqlite").layer({ filename: mkdtempSync("runs-") + "/runs.db" })
}
test.each(["memory", "memory", "sqlite", "sqlite"])("%s", async (name) => {
  const orders = await open(order, { journal: journals[name]() })
  expect(await orders.list()).toHaveLength(0)
  await orders.wait(await orders.start("lamp"))
  await orders.close()
  await work(order, { journal: journals[name](), timeout: "1 minute" })
})`

it("tests that reset the journal as the manual says start without runs, and Jest finds no open handle", async ({
  onTestFinished
}) => {
  const server = await startServer()
  onTestFinished(server.end)
  const page = readFileSync(join(import.meta.dirname, "../../docs/reference/testing.md"), "utf8")
  const { code } = blocksOf("page", page).find(({ code }) => code[0] === "// orders.test.js")!
  const tests = { "orders.test.js": code.join("\n"), "journals.test.js": otherJournals }
  for (const [name, text] of Object.entries({ ...tests, "order.js": order })) writeFileSync(join(cwd, name), text)
  const flags = ["--json", "--detectOpenHandles", "--no-cache", "--testTimeout=120000"]
  const args = ["--experimental-vm-modules", "node_modules/jest/bin/jest.js", ...Object.keys(tests), ...flags]
  const output = await execute(process.execPath, args, { cwd, env: { ...process.env, TEST_DATABASE_URL: server.url } })
  expect(JSON.parse(output)).toMatchObject({ numPassedTests: 6, openHandles: [] })
})

it.each([
  ["pino", "msg", 50],
  ["winston", "message", "error"]
])(
  "a NestJS application logs a blocked run with the run's id and the cause of the failure (logger: %s)",
  async (logger, text, level) => {
    const lines = (await execute(process.execPath, ["main.js", logger], { cwd })).trim().split("\n")
    const failure = {
      level,
      [text]: expect.stringContaining("'p-1'"),
      "workflow.run.id": "p-1",
      cause: expect.stringContaining("503")
    }
    expect(lines.map((line) => JSON.parse(line))).toContainEqual(expect.objectContaining(failure))
  }
)
