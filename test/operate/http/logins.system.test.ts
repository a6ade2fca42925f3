/** Tries both kinds of login in real Hono and Express applications: `authorize`, and a middleware on the dashboard's path. */
import { once } from "node:events"
import { rmSync } from "node:fs"
import { createServer, type IncomingMessage, type RequestListener, type ServerResponse } from "node:http"
import { createRequire } from "node:module"
import type { AddressInfo } from "node:net"
import { getRequestListener } from "@hono/node-server"
import { Hono } from "hono"
import { basicAuth } from "hono/basic-auth"
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { afterAll, expect, it, onTestFinished } from "vitest"
import * as z from "zod"
import { installApplication } from "../../support/application.ts"
import { otherSpellings, sendRaw } from "./spellings.ts"

type Middleware = (request: IncomingMessage, response: ServerResponse, next: () => void) => unknown
type Express = RequestListener & { use(...args: [path: string, Middleware] | [Middleware]): Express }

const project = await installApplication(["express"])
afterAll(() => rmSync(project, { recursive: true }))
const express: () => Express = createRequire(`${project}/`)("express")

class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .signal("Approval")
  .state("Approve", z.string(), ["Accepted"])
  .exit("Accepted")
  .start("Approve") {}

const order = Order.implement({ Approve: Order.wait("Approve", { Approval: ({ to }) => to.Accepted() }) })

type Handler = (request: Request) => Promise<Response>

const toListener = (fetch: (request: Request) => unknown) => getRequestListener(fetch, { overrideGlobalObjects: false })

const staff = { authorization: `Basic ${btoa("ada:secret")}` }
const isStaff = async ({ headers }: Request) => headers.get("authorization") === staff.authorization

const honoLogin = basicAuth({ username: "ada", password: "secret" })
const expressLogin: Middleware = ({ headers }, response, next) =>
  headers.authorization === staff.authorization ? next() : response.writeHead(401).end()

it.each<[string, (request: Request) => Promise<boolean>, number, (handler: Handler) => RequestListener]>([
  [
    "Hono with `authorize`",
    isStaff,
    403,
    (handler) => toListener(new Hono().all("*", (c) => handler(c.req.raw)).fetch)
  ],
  ["Express with `authorize`", isStaff, 403, (handler) => express().use(toListener(handler))],
  [
    "Hono with a middleware",
    async () => true,
    401,
    (handler) => toListener(new Hono().use("/runs/*", honoLogin).all("*", (c) => handler(c.req.raw)).fetch)
  ],
  [
    "Express with a middleware",
    async () => true,
    401,
    (handler) => express().use("/runs", expressLogin).use(toListener(handler))
  ]
])("in %s, only staff can read or cancel a run, however its path is spelled", async (_, authorize, denied, mount) => {
  await using orders = await open(order, { journal: MemoryJournal.layer })
  await orders.start("a private item", { id: "o-1" })
  const server = createServer(mount(orders.handler({ page: "/runs", authorize }))).listen(0, "127.0.0.1")
  onTestFinished(() => void server.close())
  await once(server, "listening")
  const { port } = server.address() as AddressInfo

  for (const path of ["/runs", "/runs/Order/o-1", "/runs/Order/o-1/0"]) {
    expect((await sendRaw(port, "GET", path)).status).toBe(denied)
    expect((await sendRaw(port, "GET", path, staff)).status).toBe(200)
    for (const other of [...otherSpellings(path, ["o-1"]), `http://127.0.0.1:${port}${path}`])
      expect([denied, 400, 404], other).toContain((await sendRaw(port, "GET", other)).status)
  }

  const cancel = (headers: Record<string, string>) =>
    fetch(`http://127.0.0.1:${port}/runs/Order/o-1`, { method: "POST", body: "do=cancel", headers, redirect: "manual" })
  expect((await cancel({})).status).toBe(denied)
  expect(await orders.actions("o-1")).toEqual([])
  expect((await cancel(staff)).status).toBe(303)
  await expect(orders.wait("o-1")).rejects.toThrow("cancelled")
})
