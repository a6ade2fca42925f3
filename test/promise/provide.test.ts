/** Tests setting up observers, guards, a scheduler, HTTP endpoints and tracing through `sluice/promise`. */
import * as OtelTracer from "@effect/opentelemetry/OtelTracer"
import { context, trace } from "@opentelemetry/api"
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks"
import { BasicTracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from "@opentelemetry/sdk-trace-base"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Guard from "sluice/guard"
import * as Metrics from "sluice/metrics"
import * as Observer from "sluice/observer"
import { open, toPromise } from "sluice/promise"
import * as Scheduler from "sluice/scheduler"
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest"
import { everything } from "../support/endpoints.ts"
import { approval, Declined, declining, InMemoryOrder, makeInMemoryOrder, makeOrder, Order, Payment } from "./shop.ts"

const journal = MemoryJournal.layer
const order = makeOrder()

const logged = (): ReadonlyArray<string> => {
  const lines: Array<string> = []
  const log = vi.spyOn(console, "log").mockImplementation((...parts) => lines.push(parts.join(" ")))
  onTestFinished(() => log.mockRestore())
  return lines
}

describe("the `provide` and `alongside` options", () => {
  it("an observer passed in `provide` may be an async or plain function, and its errors are logged", async () => {
    const lines = logged()
    const seen: Array<string> = []
    const audit = async ({ _tag }: { readonly _tag: string }) => {
      await Promise.resolve()
      if (_tag === "RunStarted") throw new Error("no audit")
      if (_tag === "RunFinished") seen.push("async")
    }
    const provide = [
      Observer.of(InMemoryOrder, audit),
      Observer.of(Order, audit),
      Observer.layer(({ _tag }) => {
        if (_tag === "RunFinished") seen.push("plain")
      })
    ]
    await expect(toPromise(makeInMemoryOrder().run("gold"), { provide })).rejects.toBeInstanceOf(Declined)
    const orders = await open(order, { journal, provide })
    const id = await orders.start("lamp")
    await orders.signal(id, approval)
    await orders.wait(id)
    await orders.close()
    expect(seen.sort()).toEqual(["async", "async", "plain", "plain"])
    expect(lines.filter((line) => /Observer failed.*no audit/s.test(line))).toHaveLength(2)
  })

  it("circuit breakers and rate limiters keep their counts across `toPromise` calls that share a `Guard.layer`", async () => {
    const breaking = Payment.implement({ Charge: declining.guard(Guard.circuitBreaker({ key: "bank" })) })
    const limited = Payment.implement({
      Charge: declining.guard(Guard.rateLimiter({ key: "bank", limit: 2, window: "1 hour" }))
    })
    const provide = [Guard.layer({ failures: 2, openDuration: "1 hour" })]
    const tags: Array<unknown> = []
    const note = ({ _tag }: { readonly _tag: string }) => tags.push(_tag)
    for (let call = 0; call < 3; call++) await toPromise(breaking.run("gold"), { provide }).catch(note)
    for (let call = 0; call < 3; call++) await toPromise(limited.run("gold"), { provide }).catch(note)
    expect(tags).toEqual(["Declined", "Declined", "CircuitBreakerError", "Declined", "Declined", "RateLimiterError"])
    await expect(toPromise(breaking.run("gold"), { provide: [Guard.layer()] })).rejects.toBeInstanceOf(Declined)
    expect(() => Guard.layer({ failures: 0 })).toThrow("failures")
  })

  it("a job can be triggered manually when its scheduler is passed to `open` in the `alongside` option", async () => {
    class Jobs extends Scheduler.define("Jobs", { restock: Scheduler.job(Order, { every: "1 day", input: "lamp" }) }) {}
    await using orders = await open(order, { journal, alongside: [Jobs.layer({ shutdownTimeout: 0 })] })
    const { id } = await toPromise(Jobs.trigger("restock", { input: "desk" }), { provide: [orders.layer] })
    await vi.waitFor(() => orders.signal(id, approval), { timeout: 60_000, interval: 1 })
    expect(await orders.wait(id)).toEqual({ _tag: "Shipped", payload: "desk" })
  })
})

describe("serving a workflow over HTTP", () => {
  const get = (path: string) => new Request(`http://localhost${path}`)
  const post = (path: string, body: unknown, headers = {}) =>
    new Request(get(path), {
      method: "POST",
      headers: { "content-type": "application/json", ...headers },
      body: JSON.stringify(body)
    })

  it("`handler` serves the selected endpoints, their OpenAPI document, the dashboard and the metrics", async () => {
    const lines = logged()
    await using orders = await open(order, { journal, provide: [Metrics.layer], alongside: [Durable.metrics(Order)] })
    const handler = orders.handler({
      api: "/orders",
      endpoints: ["start", "get"],
      showData: false,
      page: "/runs",
      metrics: "/metrics",
      operator: (request) => request.headers.get("x-user") ?? undefined,
      authorize: () => true
    })
    const textOf = async (path: string) => (await handler(get(path))).text()
    expect((await handler(post("/orders", { id: "o-1", input: "lamp" }, { "x-user": "Bo" }))).ok).toBe(true)
    expect(await orders.actions("o-1")).toMatchObject([{ by: "Bo" }])
    expect((await handler(post("/orders", { input: "lamp" }, { origin: "https://other.example" }))).status).toBe(403)
    expect((await handler(post("/orders/o-1/cancel", {}))).status).toBe(404)
    await orders.signal("o-1", approval)
    await orders.wait("o-1")
    expect(await textOf("/orders/o-1")).toContain("Shipped")
    expect(await textOf("/orders/o-1")).not.toContain("lamp")
    expect(Object.keys(JSON.parse(await textOf("/orders/openapi.json")).paths)).toEqual(["/orders", "/orders/{id}"])
    expect(await textOf("/runs")).toContain("o-1")
    expect(await textOf("/metrics")).toMatch(/workflow_runs_total\{[^}]*workflow_name="Order"/)
    await vi.waitUntil(async () => (await textOf("/metrics")).includes("workflow_durable_runs"), {
      timeout: 60_000,
      interval: 1
    })
    expect(lines).toEqual([])
    await orders.close()
    await expect(handler(get("/runs"))).rejects.toThrow("are closed")
  })

  it("creating an HTTP handler throws if an option is invalid", async () => {
    await using orders = await open.client(Order, { journal })
    expect(() => orders.handler({})).toThrow("nothing is served")
    expect(() => orders.handler({ ...everything, api: "/orders/" })).toThrow("without a slash at its end")
    expect(() => orders.handler({ ...everything, authorize: () => true, api: "/a", page: "/a" })).toThrow(
      "have the same path"
    )
    expect(() => orders.handler({ ...everything, api: "/a", readOnly: true })).toThrow("limit `api` by `endpoints`")
    expect(() => orders.handler({ page: "/a", showData: false, authorize: () => true })).toThrow(
      "the page shows the data"
    )
    // @ts-expect-error
    expect(() => orders.handler({ api: "/a", endpoints: ["stop"] })).toThrow("unknown name 'stop'")
  })
})

describe("tracing with the global OpenTelemetry provider", () => {
  const exporter = new InMemorySpanExporter()
  const provide = [OtelTracer.layerGlobal]
  beforeAll(() => {
    context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable())
    trace.setGlobalTracerProvider(new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }))
  })
  beforeEach(() => exporter.reset())
  afterAll(() => {
    context.disable()
    trace.disable()
  })

  const inRequest = <A>(work: () => Promise<A>) =>
    trace.getTracer("shop").startActiveSpan("request", (span) => work().finally(() => span.end()))
  const addSpan = (name: string) => trace.getTracer("shop").startSpan(name).end()

  /** Returns the names of a span and its ancestors. */
  const ancestry = (name: string): ReadonlyArray<string> => {
    const spans = exporter.getFinishedSpans()
    const from = (span: (typeof spans)[number] | undefined): ReadonlyArray<string> =>
      span ? [span.name, ...from(spans.find((one) => one.spanContext().spanId === span.parentSpanContext?.spanId))] : []
    return from(spans.find((span) => span.name === name))
  }

  it("an in-memory run's spans are nested under the active span, and contain the spans that its handlers create", async () => {
    await expect(
      inRequest(() => toPromise(makeInMemoryOrder(addSpan).run("gold"), { provide }))
    ).rejects.toBeInstanceOf(Declined)
    expect(ancestry("charge")).toEqual(["charge", "attempt Charge", "state Charge", "run Order", "request"])
  })

  it("a durable run's spans are nested under the request that started the run, even after a wait", async () => {
    const orders = await open(makeOrder(addSpan), { journal, provide })
    const id = await inRequest(() => orders.start("lamp"))
    await orders.wait(id, { until: "Approve" })
    await orders.signal(id, approval)
    await orders.wait(id)
    await orders.close()
    expect(ancestry("ship")).toEqual(["ship", "attempt Ship", "state Ship", "run Order", "start Order", "request"])
  })
})
