import { AsyncLocalStorage } from "node:async_hooks"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect, Layer, ManagedRuntime, Schema } from "effect"
import { Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Observer from "sluice/observer"
import { open, toPromise } from "sluice/promise"
import * as Scheduler from "sluice/scheduler"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { newSchema, serverOfTests } from "../durable/postgres.ts"
import { approval, makeInMemoryOrder, makeOrder, Order } from "./shop.ts"

const tenant = new AsyncLocalStorage<string>()
const server = serverOfTests()

const makeRecorder = () => {
  const seen = new Set<string>()
  return { seen, note: (what: string) => void seen.add(`${what} ${tenant.getStore()}`) }
}

const journals = {
  memory: () => MemoryJournal.layer,
  storage: () => {
    const texts = new Map<string, string>()
    const getItem = (name: string) => texts.get(name) ?? null
    return MemoryJournal.inStorage({ getItem, setItem: (name, text) => void texts.set(name, text) }, "runs")
  },
  SQLite: () => {
    const folder = mkdtempSync(join(tmpdir(), "sluice-"))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    return SqliteJournal.layer({ filename: join(folder, "runs.db") })
  },
  PostgreSQL: () => PostgresJournal.layer({ url: server().url, schema: newSchema() })
}

class Busy extends Workflow.durable("Busy", { timeout: Infinity })
  .signal("Stop", Schema.Void)
  .state("Work", Schema.Void, ["Stopped"])
  .exit("Stopped", Schema.Void)
  .failure(Rejected)
  .start("Work") {}

describe.each(Object.entries(journals))("AsyncLocalStorage in durable runs (journal: %s)", (_, journal) => {
  // It makes no difference which request starts or resumes the run.
  it("handlers see neither the context of `open` nor that of any later call", async () => {
    const { note, seen } = makeRecorder()
    await using orders = await tenant.run("open", () => open(makeOrder(note), { journal: journal() }))
    const waiting = async () => {
      const id = await orders.start("lamp")
      await orders.wait(id, { until: "Approve" })
      return id
    }
    await tenant.run("request", async () => {
      const paused = await waiting()
      await orders.pause(paused)
      await vi.waitUntil(async () => (await orders.get(paused)).status === "paused", { timeout: 60_000, interval: 1 })
      await orders.signal(paused, approval)
      await orders.resume(paused)
      await orders.wait(paused)
      await orders.wait(await orders.fork(paused, { from: 2, repeat: true }))

      const rewound = await waiting()
      await orders.pause(rewound)
      await vi.waitUntil(async () => (await orders.get(rewound)).status === "paused", { timeout: 60_000, interval: 1 })
      await orders.retry(rewound, { visit: 1 })
      await orders.signal(rewound, approval)
      await orders.wait(rewound)

      const cancelled = await waiting()
      await orders.cancel(cancelled)
      await expect(orders.wait(cancelled)).rejects.toThrow("cancelled")

      const handler = orders.handler({ api: "/orders", endpoints: ["start"], showData: true })
      const body = JSON.stringify({ id: "posted", input: "gold" })
      const headers = { "content-type": "application/json" }
      await handler(new Request("http://localhost/orders", { method: "POST", headers, body }))
      await expect(orders.wait("posted", { unlessBlocked: true })).rejects.toThrow("Declined")
      await orders.retry("posted", { from: { Ship: "gold" } })
      await orders.wait("posted")
      expect(tenant.getStore()).toBe("request")
    })
    expect([...seen].sort()).toEqual(["approve undefined", "charge undefined", "refund undefined", "ship undefined"])
  })

  // One step is interrupted by a signal, and another by a cancellation.
  it("interrupting a step does not change the async context of any handler", async () => {
    const { note, seen } = makeRecorder()
    let working = 0
    const busy = Busy.implement({
      Work: Busy.task("Work", async ({ abortSignal, to }) => {
        working++
        await new Promise((resolve) => abortSignal.addEventListener("abort", () => resolve(note("abort"))))
        note("late")
        return to.Stopped()
      }).on({
        Stop: ({ to }) => {
          note("signal")
          return to.Stopped()
        }
      })
    })
    await using runs = await tenant.run("open", () => open(busy, { journal: journal() }))
    await tenant.run("request", async () => {
      const [stopped, cancelled] = await Promise.all([runs.start(undefined), runs.start(undefined)])
      await vi.waitUntil(() => working === 2, { timeout: 60_000, interval: 1 })
      await runs.signal(stopped, { signal: "Stop", payload: undefined })
      await runs.cancel(cancelled)
      await Promise.allSettled([runs.wait(stopped), runs.wait(cancelled)])
    })
    expect([...seen].sort()).toEqual(["abort undefined", "late undefined", "signal undefined"])
  })

  it("with `Durable.layer`, handlers see neither the context in which the Layer was built nor the caller's", async () => {
    const { note, seen } = makeRecorder()
    await using runtime = ManagedRuntime.make(Layer.provide(Durable.layer(makeOrder(note)), journal()))
    await tenant.run("layer", () => runtime.context())
    await tenant.run("request", () =>
      runtime.runPromiseExit(
        Effect.flatMap(Durable.start(Order, "gold"), (id) => Durable.wait(Order, id, { unlessBlocked: true }))
      )
    )
    expect([...seen]).toEqual(["charge undefined"])
  })
})

describe("async context", () => {
  it("a job or an observer that `open` starts during a request does not keep that request's context", async () => {
    class Report extends Workflow.define("Report").state("Write", Schema.Void, ["Done"]).exit("Done").start("Write") {}
    class Jobs extends Scheduler.define("Jobs", { report: Scheduler.job(Report, { every: "1 millis" }) }) {}
    const { note, seen } = makeRecorder()
    const Write = Report.task("Write", ({ to }) => {
      note("job")
      return to.Done()
    })
    const provide = [Observer.layer(() => note("observer")), Workflow.layer(Report.implement({ Write }))] as const
    await using _orders = await tenant.run("request", () =>
      open(makeOrder(), { journal: MemoryJournal.layer, provide, alongside: [Jobs.layer()] })
    )
    await vi.waitUntil(() => seen.size >= 2, { timeout: 60_000, interval: 1 })
    expect([...seen].sort()).toEqual(["job undefined", "observer undefined"])
  })

  it("an in-memory run keeps its caller's async context after receiving a signal from another context", async () => {
    const { note, seen } = makeRecorder()
    const order = makeInMemoryOrder(note)
    const running = tenant.run("caller", () => toPromise(order.run("lamp", { id: "o-1" })))
    await tenant.run("sender", () => toPromise(order.signal("o-1", "Approval", { by: "Ada" })))
    await running
    expect([...seen]).toEqual(["charge caller", "approve caller", "ship caller"])
  })

  it("durable runs still execute when `node:async_hooks` is not available", async () => {
    const lacking = vi.spyOn(process, "getBuiltinModule").mockReturnValue(undefined)
    onTestFinished(() => lacking.mockRestore())
    await using orders = await open(makeOrder(), { journal: MemoryJournal.layer })
    expect(lacking).toHaveBeenCalledWith("node:async_hooks")
    await expect(orders.wait(await orders.start("gold"), { unlessBlocked: true })).rejects.toThrow("Declined")
  })
})
