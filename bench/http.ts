/**
 * Benchmarks starting runs over HTTP, against the same server inserting a row by hand. It also times the dashboard with
 * a million runs.
 *
 * `npm run bench -- http` prints one table per measurement. Each server has its own process, and they are loaded
 * alternately. CPU time is more reliable than elapsed time, which includes the disk and everything else on the machine.
 */
import { type ChildProcess, fork } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { Agent, createServer, request } from "node:http"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { Effect, Layer, References, Schema } from "effect"
import { HttpRouter, HttpServer } from "effect/http"
import { HttpApi, HttpApiBuilder, HttpApiEndpoint, HttpApiGroup } from "effect/http-api"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Http from "sluice/http"
import * as Page from "sluice/page"
import { copyRun } from "../test/support/copies.ts"
import { openByHand } from "./byHand.ts"
import { median } from "./harness.ts"

const rounds = Number(process.env.BENCH_ROUNDS ?? 5)
const connections = 100
const requests = 5000
const manyRuns = 1_000_000

const Input = Schema.Struct({ item: Schema.String, cents: Schema.Int })

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .tag("item", Schema.String)
  .signal("Approval", Schema.String)
  .state("Approve", Input, ["Shipped"])
  .exit("Shipped", Schema.String)
  .start("Approve") {}

const order = Order.implement({ Approve: Order.wait("Approve", { Approval: ({ signal, to }) => to.Shipped(signal) }) })

const ordersIn = (folder: string) =>
  Durable.layer(order, { tags: ({ input }) => ({ item: input.item }) }).pipe(
    Layer.provide(SqliteJournal.layer({ filename: join(folder, "orders.db") }))
  )

class Orders extends HttpApi.make("Shop").add(Http.group(Order, { path: "/orders", endpoints: ["start"] })) {}

class Rows extends HttpApi.make("Rows").add(
  HttpApiGroup.make("Order").add(
    HttpApiEndpoint.post("start", "/orders", {
      payload: Schema.Struct({ id: Schema.String, input: Input }),
      success: Schema.Struct({ id: Schema.String, input: Input })
    })
  )
) {}

const servers = {
  "by hand": (folder: string) => {
    const rows = openByHand(join(folder, "by-hand.db"))
    const handlers = HttpApiBuilder.group(Rows, "Order", (handlers) =>
      handlers.handle("start", ({ payload }) =>
        Effect.as(
          Effect.promise(() => rows.start(payload.id, JSON.stringify(payload.input))),
          payload
        )
      )
    )
    return Layer.provide(HttpApiBuilder.layer(Rows), handlers)
  },
  Sluice: (folder: string) =>
    HttpApiBuilder.layer(Orders).pipe(Layer.provide(Http.layer(Orders, Order)), Layer.provide(ordersIn(folder))),
  page: (folder: string) => Layer.provide(Page.layer({ workflows: [order], authorize: () => true }), ordersIn(folder))
}

type Kind = keyof typeof servers

const run = <A, E>(program: Effect.Effect<A, E>): Promise<A> =>
  Effect.runPromise(Effect.provideService(program, References.MinimumLogLevel, "Warn"))

/** Serves until the process is killed, and answers each IPC message with the process's CPU usage. */
const serve = (kind: Kind, folder: string): Promise<never> => {
  const app = HttpRouter.serve(servers[kind](folder), { disableLogger: true, disableListenLog: true }).pipe(
    Layer.provideMerge(NodeHttpServer.layer(createServer, { port: 0 }))
  )
  process.on("message", () => process.send!(process.cpuUsage()))
  const program = Effect.gen(function* () {
    const { address } = yield* HttpServer.HttpServer
    process.send!("port" in address ? address.port : 0)
    return yield* Effect.never
  })
  return run(Effect.provide(program, app))
}

interface Server {
  readonly child: ChildProcess
  readonly port: number
}

const start = async (kind: Kind, folder: string): Promise<Server> => {
  const child = fork(import.meta.filename, ["--serve", kind, folder])
  const [port] = await once(child, "message")
  return { child, port }
}

const cpuMillis = async ({ child }: Server): Promise<number> => {
  child.send("")
  const [{ system, user }] = await once(child, "message")
  return (system + user) / 1000
}

const agent = new Agent({ keepAlive: true, maxSockets: connections })

/** Sends a request, and returns the time until the end of the response, in milliseconds. */
const timeRequest = ({ port }: Server, path: string, body?: object): Promise<number> =>
  new Promise((resolve, reject) => {
    const sent = performance.now()
    const headers = { "content-type": "application/json" }
    const outgoing = request(
      { port, agent, path, method: body === undefined ? "GET" : "POST", headers },
      (response) => {
        if (response.statusCode! >= 300) reject(new Error(`${path}: ${response.statusCode}`))
        response.resume().on("end", () => resolve(performance.now() - sent))
      }
    )
    outgoing.on("error", reject).end(body && JSON.stringify(body))
  })

let started = 0

/** Measures one round of start requests, spread over all connections. */
const startMany = async (server: Server) => {
  const times: Array<number> = []
  const before = await cpuMillis(server)
  const began = performance.now()
  let left = requests
  const connection = async () => {
    while (left-- > 0) {
      times.push(await timeRequest(server, "/orders", { id: `o-${started++}`, input: { item: "lamp", cents: 1500 } }))
    }
  }
  await Promise.all(Array.from({ length: connections }, connection))
  const seconds = (performance.now() - began) / 1000
  times.sort((a, b) => a - b)
  return {
    "starts a second": requests / seconds,
    "ms at p99": times[Math.floor(times.length * 0.99)]!,
    "µs of the processor": (((await cpuMillis(server)) - before) * 1000) / requests
  }
}

type Figures = Awaited<ReturnType<typeof startMany>>

const starts = async (folder: string) => {
  const [theirs, ours] = [await start("by hand", folder), await start("Sluice", folder)]
  const all: Array<readonly [theirs: Figures, ours: Figures]> = []
  for (let round = 0; round <= rounds; round++) all.push([await startMany(theirs), await startMany(ours)])
  for (const { child } of [theirs, ours]) child.kill("SIGKILL")
  // The first round warms up.
  const measured = all.slice(1)
  const names = Object.keys(measured[0]![0]) as ReadonlyArray<keyof Figures>
  const row = (figure: (round: (typeof all)[number], name: keyof Figures) => number, digits: number) =>
    Object.fromEntries(
      names.map((name) => [name, median(measured.map((round) => figure(round, name))).toFixed(digits)])
    )
  console.table({
    "by hand": row(([theirs], name) => theirs[name], 0),
    Sluice: row(([, ours], name) => ours[name], 0),
    ratio: row(([theirs, ours], name) => ours[name] / theirs[name], 2)
  })
}

const views = {
  "the newest runs": "/runs",
  "the newest that wait": "/runs?status=waiting",
  "one by its tag": "/runs?search=item:lamp-777777",
  "one by its id": "/runs?search=o-777777",
  "a run": "/runs/Order/o-777777",
  "the workflow": "/runs/Order"
}

const pages = async (folder: string) => {
  const filename = join(folder, "orders.db")
  const first = Effect.gen(function* () {
    yield* Durable.start(Order, { item: "lamp", cents: 1500 }, { id: "o" })
    yield* Effect.repeat(Durable.get(Order, "o"), { until: ({ status }) => status === "waiting" })
  })
  await run(Effect.provide(first, ordersIn(folder)))
  copyRun(filename, "o", manyRuns)
  const server = await start("page", folder)
  const rows: Record<string, Record<string, string>> = {}
  for (const [name, path] of Object.entries(views)) {
    for (let warm = 0; warm < 20; warm++) await timeRequest(server, path)
    const before = await cpuMillis(server)
    const times: Array<number> = []
    for (let n = 0; n < 50; n++) times.push(await timeRequest(server, path))
    rows[name] = {
      "ms of the processor": (((await cpuMillis(server)) - before) / 50).toFixed(1),
      "ms until it is there": `${median(times).toFixed(1)} (${Math.max(...times).toFixed(1)})`
    }
  }
  server.child.kill("SIGKILL")
  console.table(rows)
}

const [flag, kind, servedFolder] = process.argv.slice(2)
if (flag === "--serve") await serve(kind as Kind, servedFolder!)
else {
  const folder = mkdtempSync(join(tmpdir(), "sluice-bench-"))
  try {
    console.log(`Starts over ${connections} connections`)
    await starts(folder)
    console.log(`The page with ${manyRuns.toLocaleString("en")} runs`)
    await pages(mkdtempSync(join(folder, "page-")))
  } finally {
    agent.destroy()
    rmSync(folder, { recursive: true })
  }
}
