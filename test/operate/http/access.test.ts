/** Nothing is served unless the application has asked for it, and `authorize` and `hosts` guard all that is served. */
import { Effect, Layer, Logger, Schema } from "effect"
import { HttpRouter, HttpServerRequest } from "effect/http"
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import * as Page from "sluice/page"
import { open } from "sluice/promise"
import { afterAll, beforeEach, describe, expect, it, onTestFinished } from "vitest"

class Payout extends Workflow.durable("Payout", { timeout: "1 day" })
  .event("Note", Schema.String, { keep: "all" })
  .signal("Approval", Schema.String)
  .state("Approve", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Approve") {}

const logged: Array<string> = []
const logging = Logger.layer([Logger.map(Logger.formatJson, (line) => void logged.push(line))])
beforeEach(() => void logged.splice(0))

const payouts = await open(Payout.implement({ Approve: Payout.wait("Approve", { Approval: ({ to }) => to.Paid() }) }), {
  journal: MemoryJournal.layer,
  provide: [logging]
})
afterAll(() => payouts.close())
await payouts.wait(await payouts.start("account", { id: "p-1" }), { until: "Approve" })

const json = (body: unknown) => ({
  method: "POST",
  headers: { "content-type": "application/json" },
  body: JSON.stringify(body)
})
const events = { headers: { accept: "text/event-stream" } }

type Requests = ReadonlyArray<readonly [path: string, init?: RequestInit]>

const toDashboard: Requests = [
  ["/runs"],
  ["/runs", { method: "HEAD" }],
  ["/runs", events],
  ["/runs/page.js"],
  ["/runs/Payout"],
  ["/runs/Payout/p-1"],
  ["/runs/Payout/p-1/0"],
  ["/runs/Payout/p-1", { method: "POST", body: "do=cancel" }],
  ["/runs/Nothing"]
]
const toOthers: Requests = [
  ["/metrics"],
  ["/nothing"],
  ["/api"],
  ["/api/openapi.json"],
  ["/api/p-1"],
  ["/api/p-1/history"],
  ["/api/p-1/events", events],
  ["/api/p-1/stream", events],
  ["/api", json({ input: "account" })],
  ["/api/p-1/signals/Approval", json("Eve")],
  ["/api/p-1/cancel", { method: "POST" }]
]

interface Access {
  readonly authorize: () => boolean
  readonly hosts?: ReadonlyArray<string>
}

const endpoints = ["start", "list", "get", "history", "events", "stream", "signals", "cancel"] as const

const serveLayer = (options: Omit<Page.PageOptions<typeof Payout>, "workflows">) => {
  const page = Page.layer({ workflows: [Payout], ...options }).pipe(Layer.provide(payouts.layer))
  const { dispose, handler } = HttpRouter.toWebHandler(Layer.merge(page, logging), { disableLogger: true })
  onTestFinished(dispose)
  return (request: Request) => handler(request)
}

describe.each([
  {
    name: "`handler`",
    serve: (access: Access) =>
      payouts.handler({ api: "/api", endpoints, page: "/runs", metrics: "/metrics", ...access }),
    requests: [...toDashboard, ...toOthers]
  },
  { name: "`Page.layer`", serve: (access: Access) => serveLayer(access), requests: toDashboard }
])("$name", ({ requests, serve }) => {
  const expectAllForbidden = async (access: Access) => {
    const handler = serve(access)
    for (const [path, init] of requests) {
      const response = await handler(new Request(`http://shop.test${path}`, init))
      expect([path, response.status]).toEqual([path, 403])
      expect(await response.text()).not.toMatch(/Payout|p-1|secret/)
    }
    expect(await payouts.list()).toMatchObject([{ id: "p-1", status: "waiting" }])
  }

  it.each<[string, () => unknown]>([
    ["returns false", () => false],
    ["resolves to false", async () => false],
    ["returns an Effect of false", () => Effect.succeed(false)]
  ])("every request gets 403, and nothing is logged, if `authorize` %s", async (_, authorize) => {
    await expectAllForbidden({ authorize: authorize as () => boolean, hosts: ["shop.test"] })
    expect(logged).toEqual([])
  })

  it.each<[string, () => unknown]>([
    ["throws", () => JSON.parse("{")],
    ["rejects", () => Promise.reject(new Error("The sessions are down"))],
    ["fails", () => Effect.fail("expired")],
    ["returns nothing", () => {}],
    ["returns a string", () => "secret"],
    ["returns 1", () => 1],
    ["returns a function", () => () => true],
    ["resolves to a session", async () => ({ token: "secret" })],
    ["resolves to a response", async () => new Response(null, { status: 401 })]
  ])("every request gets 403, and a warning is logged, if `authorize` %s", async (_, authorize) => {
    await expectAllForbidden({ authorize: authorize as () => boolean })
    expect(logged).toEqual(requests.map(() => expect.stringContaining("authorize-failed")))
    expect(logged.join()).not.toContain("secret")
  })

  it("every request for a host that `hosts` does not list gets 403, even if `authorize` agrees", () =>
    expectAllForbidden({ authorize: () => true, hosts: ["localhost:3000"] }))

  it("a request is served if its host is listed, and `authorize` agrees", async () => {
    const handler = serve({ authorize: () => true, hosts: ["shop.test"] })
    expect(await (await handler(new Request("http://shop.test/runs"))).text()).toContain("p-1")
    const proxied = new Request("http://127.0.0.1:3000/runs", { headers: { host: "shop.test" } })
    expect((await handler(proxied)).status).toBe(200)
  })

  it.each([
    [{}, "a dashboard needs `authorize`"],
    [{ hosts: ["localhost:3000"] }, "a dashboard needs `authorize`"],
    [{ readOnly: true }, "a dashboard needs `authorize`"],
    [{ authorize: true }, "`authorize` must be a function"],
    [{ authorize: null }, "`authorize` must be a function"],
    [{ authorize: () => true, hosts: "localhost:3000" }, "`hosts` must be an array"],
    [{ authorize: () => true, hosts: ["http://localhost:3000"] }, "without a scheme"]
  ])("the options %j are rejected at start-up", (access, message) => {
    expect(() => serve(access as never)).toThrow(message)
  })
})

it("`authorize` decides for each request, and guards a handler that has no dashboard", async () => {
  const authorize = async ({ headers }: Request) => headers.get("cookie") === "session=ada"
  const handler = payouts.handler({ api: "/api", endpoints: ["get"], metrics: "/metrics", authorize })
  for (const path of ["/api/p-1", "/metrics"]) {
    const statusFor = async (cookie: string) =>
      (await handler(new Request(`http://shop.test${path}`, { headers: { cookie } }))).status
    expect([await statusFor("session=ada"), await statusFor("session=eve")]).toEqual([200, 403])
  }
})

it("`authorize` can check a webhook's body by reading a clone of the request", async () => {
  const authorize = async (request: Request) => (await request.clone().text()).includes("signed")
  const handler = payouts.handler({ api: "/api", endpoints: ["start"], authorize })
  const start = (input: string) => handler(new Request("http://shop.test/api", json({ id: "p-1", input })))
  expect((await start("forged")).status).toBe(403)
  expect(await (await start("signed")).json()).toMatchObject({ error: { _tag: "RunIdInUse" } })
})

it("if `authorize` has consumed the body, the request does nothing, and the response names the remedy", async () => {
  const authorize = async (request: Request) => (await request.text()) !== ""
  const handler = payouts.handler({ api: "/api", endpoints: ["start"], authorize })
  const response = await handler(new Request("http://shop.test/api", json({ input: "signed" })))
  expect(await response.json()).toMatchObject({ status: 500, detail: expect.stringContaining("`request.clone()`") })
  expect(await payouts.list()).toHaveLength(1)
})

it("`authorize` of `Page.layer` can be an Effect that reads the request", async () => {
  const Session = Schema.Struct({ session: Schema.String })
  const handler = serveLayer({
    authorize: () => Effect.map(HttpServerRequest.schemaCookies(Session), ({ session }) => session === "ada")
  })
  const statusFor = async (cookie: string) =>
    (await handler(new Request("http://shop.test/runs", { headers: { cookie } }))).status
  expect([await statusFor("session=ada"), await statusFor("session=eve"), await statusFor("")]).toEqual([200, 403, 403])
})

it.each([
  [undefined, "`endpoints` must list what clients may do"],
  [{ endpoints: undefined }, "`endpoints` must list what clients may do"],
  [{ endpoints: "get" }, "`endpoints` must list what clients may do"],
  [{ endpoints: ["signalAproval"] }, "the unknown name 'signalAproval'"],
  [{ endpoints: ["get"], showData: "false" }, "`showData` must be true or false"]
])("`Http.group` and `handler` reject the options %j at start-up", (options, message) => {
  expect(() => Http.group(Payout, options as never)).toThrow(message)
  expect(() => payouts.handler({ api: "/api", authorize: () => true, ...options } as never)).toThrow(message)
})
