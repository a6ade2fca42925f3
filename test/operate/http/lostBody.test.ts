/** A request does what its body says, or fails. It never succeeds as if it had no body because a parser came first. */
import { once } from "node:events"
import { createServer, type IncomingMessage, type RequestListener, request } from "node:http"
import { buffer, text } from "node:stream/consumers"
import { getRequestListener } from "@hono/node-server"
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { everything } from "../../support/endpoints.ts"
import { freePort } from "../../support/ports.ts"

class Charge extends Workflow.durable("Charge", { timeout: "1 day" })
  .signal("Limit", Schema.NullOr(Schema.Int))
  .signal("Ping")
  .signal("Clear", Schema.Null)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const charge = Charge.implement({ Pay: ({ to }) => Promise.reject(new Error("no answer")).then(() => to.Paid()) })

type Mount = (handler: (request: Request) => Promise<Response>) => RequestListener

const direct: Mount = (handler) => getRequestListener(handler, { overrideGlobalObjects: false })

const afterStreamParser: Mount = (handler) => async (incoming, outgoing) => {
  await buffer(incoming)
  direct(handler)(incoming, outgoing)
}

const parsers: Record<string, Mount> = {
  "Node's stream": afterStreamParser,
  "the web request": (handler) => direct((request) => request.text().then(() => handler(request))),
  "the stream of an unknown adapter": (handler) =>
    afterStreamParser(({ headers, method, url }) => handler(new Request(url, { headers: [...headers], method })))
}

/** Serves a journal with the blocked run `c-1`. */
const serve = async (mount: Mount, isChunked = false) => {
  const logger = { info: vi.fn(), warn: vi.fn(), error: vi.fn() }
  const runs = await open(charge, { journal: MemoryJournal.layer, logger })
  onTestFinished(() => runs.close())
  await runs.start(undefined, { id: "c-1" })
  await vi.waitUntil(async () => (await runs.get("c-1")).status === "blocked", 60_000)
  const port = await freePort()
  const server = createServer(
    mount(runs.handler({ ...everything, authorize: () => true, api: "/api", page: "/runs" }))
  ).listen(port, "127.0.0.1")
  onTestFinished(() => server.close().closeAllConnections())
  await once(server, "listening")
  const post = async (path: string, body: string): Promise<string> => {
    const headers = {
      "content-type": path.startsWith("/api") ? "application/json" : "application/x-www-form-urlencoded",
      ...(isChunked && { "transfer-encoding": "chunked" })
    }
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request({ host: "127.0.0.1", port, path, method: "POST", headers }, resolve).on("error", reject).end(body)
    )
    return `${response.statusCode} ${await text(response)}`
  }
  return { logger, post, runs }
}

const meaningfulRequests = [
  ["/api", '{"id":"a"}'],
  ["/api/c-1/signals/Limit", "5"],
  ["/api/c-1/retry", '{"state":"Paid","payload":null}'],
  ["/runs/Charge/c-1", "do=cancel"],
  ["/runs?status=blocked", "do=cancel&runs=[]"]
] as const

describe.each([false, true])("chunked: %s", (isChunked) => {
  describe.each(Object.entries(parsers))("after a parser has read %s", (_, mount) => {
    it("a request whose body matters changes nothing, and the response and the log name the parser", async () => {
      const { logger, post, runs } = await serve(mount, isChunked)
      const before = await runs.list()
      for (const [path, body] of meaningfulRequests) {
        logger.error.mockClear()
        expect(await post(path, body), path).toMatch(/^500 .*body parser/s)
        expect(JSON.stringify(logger.error.mock.calls)).toContain("body parser")
      }
      expect(await runs.list()).toEqual(before)
    })

    it.each(["signals/Ping", "cancel"])("an endpoint without a payload works (%s)", async (path) => {
      const { post } = await serve(mount, isChunked)
      expect(await post(`/api/c-1/${path}`, '{"reason":"ignored"}')).toMatch(/^202/)
    })
  })

  it.each(meaningfulRequests)("a request succeeds without a parser (%s)", async (path, body) => {
    expect(await (await serve(direct, isChunked)).post(path, body)).toMatch(/^[23]0/)
  })

  it.each([direct, afterStreamParser])("a body that was really empty does not count as lost (%#)", async (mount) => {
    const { post } = await serve(mount, isChunked)
    expect(await post("/api", "")).toMatch(/^202/)
    expect(await post("/api/c-1/retry", "")).toMatch(/^202/)
  })

  it("a signal whose payload can only be null works behind a parser", async () => {
    expect(await (await serve(afterStreamParser, isChunked)).post("/api/c-1/signals/Clear", "null")).toMatch(/^202/)
  })
})

it.each(["{}", "null", "{ }\r\n"])("an optional body that sets nothing may be lost (%j)", async (body) => {
  const { post } = await serve(afterStreamParser)
  expect(await post("/api", body)).toMatch(/^202/)
  expect(await post("/api/c-1/retry", body)).toMatch(/^202/)
})

it.each([
  ["/runs/Charge/c-1", '{"do":"cancel"}', /^400 .*body parser/s],
  ["/runs/Charge/c-1", "do=archive", /^400 .*no such action/s],
  ["/runs/Charge/c-1", "do=signal&signal=Gone", /^400 .*no such signal/s],
  ["/runs/Charge/c-1", "do=retry&state=Gone", /^409 .*no longer in the state/s],
  ["/runs?status=blocked", "do=archive", /^400 .*nothing was done/s]
])("the dashboard reports an error for a form that does nothing (%s, %s)", async (path, body, error) => {
  expect(await (await serve(direct)).post(path, body)).toMatch(error)
})
