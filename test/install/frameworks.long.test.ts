/** Compiles and runs the code of "Add Sluice to your application" with the real frameworks and PostgreSQL. */
import { spawn } from "node:child_process"
import { mkdtempSync, readFileSync, realpathSync, renameSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import pg from "pg"
import { afterAll, beforeAll, describe, expect, inject, it, onTestFinished, vi } from "vitest"
import { type Server, startServer } from "../durable/server.ts"
import { installApplication, writeFiles } from "../support/application.ts"
import { blocksOf } from "../support/blocks.ts"
import { execute, hasEnded, kill, whileAlive } from "../support/children.ts"
import { freePort } from "../support/ports.ts"

const page = readFileSync(join(import.meta.dirname, "../../docs/production/frameworks.md"), "utf8")
const files = Object.fromEntries(blocksOf("page", page).map(({ code }) => [code[0]!.slice(3), code.join("\n")]))

/** Returns a file of the page, with each key of `changes` replaced by its value, in which `$&` stands for the key. */
const edited = (name: string, changes: Readonly<Record<string, string>>): string =>
  Object.entries(changes).reduce((code, [before, after]) => {
    expect(code).toContain(before)
    return code.replace(before, after)
  }, files[name]!)

const insertAfter = (name: string, anchor: string, code: string): Record<string, string> => ({
  [name]: edited(name, { [anchor]: `$&\n${code}` })
})

/**
 * What an existing application adds to the recipes: a login, a slow connection, further body parsers, a signal whose
 * payload is a string, and other arrangements of NestJS's modules.
 */
const applicationFiles = (): Record<string, string> => ({
  "login.ts": `export const isOperator = async (cookie?: string | null) => cookie === "session=operator"`,
  ...insertAfter("database.ts", "async connect() {", "await new Promise((resolve) => setTimeout(resolve, 500))"),
  ...insertAfter("fastify.ts", "const app = fastify()", `app.register(import("@fastify/formbody"))`),
  ...insertAfter(
    "hono.ts",
    `.basePath("/shop")`,
    `app.post("*", async ({ req }, next) => {
      await (req.header("content-type") === "application/json" ? req.json() : req.parseBody())
      await next()
    })`
  ),
  "shop.ts": edited("shop.ts", {
    '.state("Record"': '.signal("Signature", z.string())$&',
    "{ Approval:": "{ Signature: ({ payload, signal, to }) => to.Accepted({ ...payload, by: signal }), Approval:",
    "endpoints: [": '$&"signals", '
  }),
  "nestGlobal.ts": edited("nest.ts", {
    "import { All,": "$& Global,",
    "@Module({ imports: [DatabaseModule], providers: [ShopService],": `
      @Global() $& exports: [ShopService] })
      class ShopModule {}
      @Module({ imports: [ShopModule],`
  }),
  "nestEarly.ts": edited("nest.ts", { onApplicationShutdown: "onModuleDestroy" }),
  "transaction.ts": `
    import { Database } from "./database.ts"
    const database = new Database()
    await database.connect()
    const client = await database.pool.connect()
    const ended = new Promise((resolve) => client.once("end", resolve))
    const { rows } = await client.query("select pg_backend_pid() as pid")
    await client.query("begin")
    await database.pool.query("select pg_terminate_backend($1)", [rows[0].pid])
    await ended
    console.log(await client.query("commit").catch(() => "The commit failed"))
    client.release()
    await database.disconnect()`,
  "enqueue.ts": `
    import * as PostgresJournal from "sluice/durable/postgres"
    import { open } from "sluice/promise"
    import { Order } from "./shop.ts"
    const orders = await open.client(Order, { journal: PostgresJournal.layer({ url: process.env.DATABASE_URL }) })
    await orders.start({ item: "lamp" }, { id: process.argv[2]! })
    await orders.close()`
})

const packages = `effect @effect/sql-pg zod pg @types/pg typescript @types/node hono @hono/node-server express @types/express
  fastify @fastify/formbody @nestjs/common @nestjs/core @nestjs/platform-express next react react-dom @types/react`

const next = "node_modules/next/dist/bin/next"
const commands = {
  Express: ["dist/express.js"],
  Fastify: ["dist/fastify.js"],
  NestJS: ["dist/nest.js"],
  Hono: ["dist/hono.js"],
  "Next.js": [next, "start", "--hostname", "127.0.0.1"],
  "Next.js with standalone output": ["../standalone/server.js"]
}
const nestVariants = {
  "NestJS with Sluice in a global module": ["dist/nestGlobal.js"],
  "NestJS with an imported service that disconnects in `onModuleDestroy`": ["dist/nestEarly.js"]
}

let root: string
let cwd: string
let postgres: Server
let pool: pg.Pool
/** `pool.end` resolves before its connections have closed, and stopping the server would then make them throw. */
const disconnections: Array<Promise<void>> = []
let env: NodeJS.ProcessEnv

beforeAll(async () => {
  root = realpathSync(mkdtempSync(join(tmpdir(), "sluice-frameworks-")))
  cwd = join(root, "application")
  renameSync(await installApplication([inject("packed"), ...packages.split(/\s+/)]), cwd)
  postgres = await startServer()
  pool = new pg.Pool({ connectionString: postgres.url })
  pool.on("error", () => {}) // Some tests restart the server.
  pool.on("connect", (client) => disconnections.push(new Promise((resolve) => client.once("end", resolve))))
  await pool.query("create table prices as select 'lamp' as item, 900 as cents")
  await pool.query("create table sales (id text primary key, cents int)")
  env = {
    ...process.env,
    DATABASE_URL: postgres.url,
    HOSTNAME: "127.0.0.1",
    NEXT_MANUAL_SIG_HANDLE: "true",
    NEXT_TELEMETRY_DISABLED: "1",
    NODE_ENV: "production"
  }
  const compilerOptions = {
    strict: true,
    skipLibCheck: true,
    rewriteRelativeImportExtensions: true,
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
    target: "es2023",
    types: ["node"]
  }
  writeFiles(cwd, { ...files, ...applicationFiles(), "tsconfig.json": JSON.stringify({ compilerOptions }) })
  await execute(join(cwd, "node_modules/.bin/tsc"), ["--module", "nodenext", "--outDir", "dist"], { cwd })
  const buildNext = (config: string) => {
    writeFiles(cwd, { "next.config.js": config })
    return execute(process.execPath, [next, "build"], { cwd, env })
  }
  await buildNext(edited("next.config.js", { "export default {": '$& output: "standalone",' }))
  // Outside the project, the server can load only the files that Next.js has copied for it.
  renameSync(join(cwd, ".next/standalone"), join(root, "standalone"))
  await buildNext(files["next.config.js"]!)
})
afterAll(async () => {
  await pool.end()
  await Promise.all(disconnections)
  await postgres.end()
  rmSync(root, { recursive: true })
})

const eventually = <A>(check: () => A | Promise<A>): Promise<A> => vi.waitFor(check, { timeout: 90_000, interval: 100 })

/** Starts a server that is killed at the end of the test, and returns an operator's client for it. */
const launch = async (args: ReadonlyArray<string>, databaseUrl: string = postgres.url) => {
  const port = await freePort()
  const origin = `http://127.0.0.1:${port}`
  const child = spawn(process.execPath, args, {
    cwd,
    env: { ...env, DATABASE_URL: databaseUrl, PORT: String(port) },
    stdio: ["ignore", "ignore", "pipe"]
  })
  onTestFinished(() => kill(child))
  const errors: Array<string> = []
  child.stderr.on("data", (chunk) => errors.push(String(chunk))).pipe(process.stderr)
  const get = (path: string, accept = "*/*") =>
    fetch(origin + path, { headers: { accept, cookie: "session=operator" } })
  const post = (path: string, data: object | string, isChunked = false) => {
    const isForm = data instanceof URLSearchParams
    const blob = new Blob([isForm ? String(data) : JSON.stringify(data)])
    const type = isForm ? "application/x-www-form-urlencoded" : "application/json"
    const headers = { "content-type": type, cookie: "session=operator", origin }
    const body = { body: isChunked ? blob.stream() : blob, duplex: "half" } as const
    return fetch(origin + path, { method: "POST", redirect: "manual", headers, ...body })
  }
  return {
    child,
    errors,
    origin,
    get,
    post,
    ready: () =>
      whileAlive(
        child,
        eventually(() => get("/"))
      ),
    order: async (item: string): Promise<string> => (await (await post("/shop/orders", { item })).json()).id,
    expectRun: (id: string, run: object) =>
      eventually(async () => expect(await (await get(`/shop/admin/orders/${id}`)).json()).toMatchObject(run))
  }
}

const waiting = { status: "waiting", state: "Approve" }
const accepted = (item: string) => ({ outcome: { _tag: "Accepted", payload: { item, by: "Ada" } } })
const approval = new URLSearchParams({ do: "signal", signal: "Approval", "payload.by": "Ada" })

describe.each(Object.entries(commands))("the recipe for %s", (name, args) => {
  it("an operator can cancel and retry runs behind the login, the path prefix and the body parsers", async () => {
    const app = await launch(args)
    await app.ready()
    expect((await app.get("/shop/admin/runs")).status).toBe(200)
    for (const isChunked of [false, true]) {
      const id = await app.order("lamp")
      await app.expectRun(id, waiting)
      const path = `/shop/admin/runs/Order/${id}`
      const cancel = new URLSearchParams({ do: "cancel" })
      expect((await fetch(app.origin + path)).status).toBe(403)
      expect((await fetch(app.origin + path, { method: "POST", body: cancel })).status).toBe(403)
      const html = await (await app.get(path)).text()
      expect(html).toContain('name="do" value="cancel"')
      expect((await app.get(/<script[^>]* src="(.*?)"/.exec(html)![1]!)).status).toBe(200)
      expect((await app.post(path, cancel, isChunked)).headers.get("location")).toBe(path)
      await app.expectRun(id, { status: "cancelled" })

      // A piano has no price, so the run can only finish if the retry skips the step.
      const blocked = await app.order("piano")
      await app.expectRun(blocked, { status: "blocked" })
      const entry = { state: "Accepted", payload: { item: "piano", by: "Ada" } }
      expect((await app.post(`/shop/admin/orders/${blocked}/retry`, entry, isChunked)).status).toBe(202)
      await app.expectRun(blocked, accepted("piano"))
    }
  })

  it("Sluice receives large forms and string signals, while the application's routes keep their limits", async () => {
    const app = await launch(args)
    await app.ready()
    const [signed, cancelled] = [await app.order("lamp"), await app.order("lamp")]
    for (const id of [signed, cancelled]) await app.expectRun(id, waiting)
    expect((await app.post(`/shop/admin/orders/${signed}/signals/Signature`, "Ada")).status).toBe(202)
    await app.expectRun(signed, accepted("lamp"))

    // The form that confirms a bulk action lists the runs, in up to 1 MiB.
    const form = new URLSearchParams({ do: "cancel", padding: "x".repeat(1_000_000) })
    expect((await app.post(`/shop/admin/runs/Order/${cancelled}`, form)).status).toBe(303)
    await app.expectRun(cancelled, { status: "cancelled" })
    if (name === "Express" || name === "NestJS")
      expect((await app.post("/shop/orders", { item: "x".repeat(200_000) })).status).toBe(413)
  })

  it("the process survives a restart of the database, and continues old and new runs", async () => {
    const app = await launch(args)
    await app.ready()
    const old = await app.order("lamp") // leaves an idle connection in the application's pool
    await app.expectRun(old, waiting)
    await postgres.stop()
    await postgres.start()

    const continueRuns = async () => {
      await app.expectRun(old, waiting)
      await app.post(`/shop/admin/runs/Order/${old}`, approval)
      await app.expectRun(old, accepted("lamp"))
      await app.expectRun(await app.order("lamp"), waiting)
    }
    await whileAlive(app.child, continueRuns())
  })
})

describe.each(Object.entries({ ...commands, ...nestVariants }))("a deploy of the recipe for %s", (name, args) => {
  it("a restart harms neither a step in progress nor a run that is due, even while a dashboard is open", async () => {
    const old = await launch(args)
    await old.ready()
    const lock = await pool.connect()
    onTestFinished(() => lock.release(true))
    await lock.query("begin; lock table prices")
    const id = await old.order("lamp")
    const waiters = "select from pg_locks where not granted and relation = 'prices'::regclass"
    await eventually(async () => expect((await pool.query(waiters)).rowCount).toBe(1))
    const events = await old.get("/shop/admin/runs", "text/event-stream")
    expect(events.headers.get("content-type")).toContain("text/event-stream")
    const drained = Promise.allSettled([events.text()])

    old.child.kill("SIGTERM")
    if (!name.startsWith("Next.js")) await drained
    // Give a faulty recipe time to disconnect or exit. A correct one does not need the pause.
    await setTimeout(500)
    await lock.query("commit")
    await eventually(() => expect(hasEnded(old.child)).toBe(true))
    expect((await pool.query("select cents from sales where id = $1", [id])).rows).toEqual([{ cents: 900 }])
    expect(old.errors.join("")).not.toMatch(/error/i)

    const due = crypto.randomUUID()
    await execute(process.execPath, ["dist/enqueue.js", due], { cwd, env })
    const app = await launch(args)
    await app.ready()
    await app.expectRun(due, waiting)
    await app.expectRun(id, waiting)
    await app.post(`/shop/admin/runs/Order/${id}`, approval)
    await app.expectRun(id, accepted("lamp"))
  })
})

it("a lost connection fails the application's transaction, but does not end its process", async () => {
  expect(await execute(process.execPath, ["dist/transaction.js"], { cwd, env })).toContain("The commit failed")
})

it("the recipe for Next.js recovers without a restart if `open` fails at first", async () => {
  await pool.query("create database late")
  await pool.query("create role shop login")
  const app = await launch(commands["Next.js"], `postgres://shop@${new URL(postgres.url).host}/late`)
  await eventually(() => expect(app.errors.join("")).toContain("The shop could not start"))
  const response = app.get("/shop/admin/runs")
  await pool.query("grant create on database late to shop")
  expect((await response).status).toBe(200)
})
