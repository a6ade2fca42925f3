/** A login in front of Sluice compares paths exactly, so no other spelling of a path may be served. */
import { once } from "node:events"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { getRequestListener } from "@hono/node-server"
import { Effect, Layer, ManagedRuntime, Schema } from "effect"
import { FindMyWay, HttpRouter } from "effect/http"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import * as Page from "sluice/page"
import { open } from "sluice/promise"
import { afterAll, describe, expect, it, onTestFinished } from "vitest"
import { otherSpellings, sendRaw } from "./spellings.ts"

class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .signal("Prüfung")
  .signal("Close")
  .state("Check", Schema.Void, ["Done"])
  .exit("Done")
  .start("Check") {}

const order = Order.implement({
  Check: Order.wait("Check", { Prüfung: ({ stay }) => stay(), Close: ({ to }) => to.Done() })
})
const orders = await open(order, { journal: MemoryJournal.layer })
afterAll(() => orders.close())
for (const id of ["o-1", "o-1;x/ü"]) await orders.start(undefined, { id })

const endpoints = ["list", "get", "history", "signals"] as const

const serveHandler = async (base: "" | `/${string}`) => {
  const paths = { api: `${base}/orders`, page: `${base}/runs`, metrics: `${base}/metrics` } as const
  const handler = orders.handler({ ...paths, endpoints, authorize: () => true })
  const server = createServer(getRequestListener(handler, { overrideGlobalObjects: false })).listen(0, "127.0.0.1")
  onTestFinished(() => void server.close())
  await once(server, "listening")
  return (server.address() as AddressInfo).port
}

const serveLayers = async (base: "" | `/${string}`, routerConfig: Partial<FindMyWay.RouterConfig>, prefix = "") => {
  const api = HttpApi.make("Shop").add(Http.group(Order, { path: `${base}/orders`, endpoints }))
  const router = Effect.map(HttpRouter.HttpRouter, (router) => (prefix === "" ? router : router.prefixed(prefix)))
  const routes = Layer.merge(
    Layer.provide(HttpApiBuilder.layer(api), Http.layer(api, Order)),
    Page.layer({ path: `${base}/runs`, workflows: [Order], authorize: () => true })
  ).pipe(Layer.provide([orders.layer, Layer.effect(HttpRouter.HttpRouter, router)]))
  const server = createServer()
  const runtime = ManagedRuntime.make(
    HttpRouter.serve(routes, { routerConfig, disableLogger: true, disableListenLog: true }).pipe(
      Layer.provide(NodeHttpServer.layer(() => server, { host: "127.0.0.1", port: 0 }))
    )
  )
  onTestFinished(() => runtime.dispose())
  await runtime.runPromise(Effect.void)
  return (server.address() as AddressInfo).port
}

const common = [
  "GET /orders",
  "GET /orders/o-1",
  "GET /orders/o-1/history",
  "POST /orders/o-1/signals/Pr%C3%BCfung",
  "GET /runs",
  "GET /runs/page.js",
  "GET /runs/Order",
  "GET /runs/Order/o-1",
  "GET /runs/Order/o-1/0"
]
const ofHandler = [...common, "GET /orders/openapi.json", "GET /metrics"]
const encoded = "/mein%20b%C3%BCro"

describe.each([
  ["`handler`", () => serveHandler(""), "", ofHandler],
  ["`handler` at a path with special characters", () => serveHandler("/mein büro"), encoded, ofHandler],
  ["`handler` at a path that is already encoded", () => serveHandler(encoded), encoded, ofHandler],
  ["Layers in a lenient router", () => serveLayers("", {}), "", common],
  ["Layers in a strict router", () => serveLayers("", FindMyWay.strictConfig), "", common],
  ["Layers at a special path in a lenient router", () => serveLayers("/mein büro", {}), encoded, common],
  [
    "Layers at a special path in a strict router",
    () => serveLayers("/mein büro", FindMyWay.strictConfig),
    encoded,
    common
  ],
  ["Layers in a prefixed router", () => serveLayers("", {}, "/shop/admin"), "/shop/admin", common]
])("%s", (_, serve, base, requests) => {
  it("each path is served, and no other spelling of it is", async () => {
    const port = await serve()
    for (const request of requests) {
      const [method, path] = request.replace(" ", ` ${base}`).split(" ") as [string, string]
      expect([200, 202], request).toContain((await sendRaw(port, method, path)).status)
      for (const other of otherSpellings(path, ["o-1"]))
        expect([400, 404], other).toContain((await sendRaw(port, method, other)).status)
    }
  })

  it("a run's id may have any character that the client has encoded", async () => {
    const port = await serve()
    const id = encodeURIComponent("o-1;x/ü")
    expect(JSON.parse((await sendRaw(port, "GET", `${base}/orders/${id}`)).body)).toMatchObject({ id: "o-1;x/ü" })
    expect((await sendRaw(port, "GET", `${base}/runs/Order/${id}`)).body).toContain(`href="${base}/runs/Order"`)
  })
})

it("a parameter in the path of a dashboard matches any value", async () => {
  const page = Page.layer({ path: "/:shop/runs", workflows: [Order], authorize: () => true })
  const { dispose, handler } = HttpRouter.toWebHandler(Layer.provide(page, orders.layer), { disableLogger: true })
  onTestFinished(dispose)
  const get = (path: string) => handler(new Request(`http://shop.test${path}`))
  expect(await (await get("/North/runs")).text()).toContain('href="/North/runs/Order/o-1"')
  expect((await get("/North/RUNS")).status).toBe(404)
})
