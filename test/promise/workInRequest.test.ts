import { AsyncLocalStorage } from "node:async_hooks"
import { Effect, Logger } from "effect"
import { expect, it, onTestFinished, vi } from "vitest"
import { z } from "zod"

it("handlers executed by `work` see neither the caller's AsyncLocalStorage context nor the context in which Sluice was imported", async () => {
  const tenant = new AsyncLocalStorage<string>()
  const { open, work } = await tenant.run("first", () => import("sluice/promise"))
  const { layer: journal } = await import("sluice/durable/memory")
  const { makeOrder, Order } = await import("./shop.ts")
  const seen: Array<string> = []
  const order = makeOrder((what) => seen.push(`${what} ${tenant.getStore()}`))
  await using orders = await open.client(Order, { journal })
  const id = await tenant.run("beta", () => orders.start("lamp"))
  await tenant.run("acme", async () => {
    await work(order, { journal })
    await orders.cancel(id)
    await work(order, { journal })
    expect(tenant.getStore()).toBe("acme")
  })
  expect(seen).toEqual(["charge undefined", "refund undefined"])
})

it("the `work()` function hides its caller's AsyncLocalStorage values from scheduled jobs and migrations", async () => {
  const { Workflow } = await import("sluice")
  const { migrate } = await import("sluice/durable")
  const { layer: journal } = await import("sluice/durable/memory")
  const { open, work } = await import("sluice/promise")
  const Scheduler = await import("sluice/scheduler")
  const tenant = new AsyncLocalStorage<string>()
  const seen = new Set<string>()
  const note = (what: string) => seen.add(`${what} ${tenant.getStore()}`).size
  class V1 extends Workflow.durable("Report", { timeout: Infinity })
    .state("Old", z.int(), ["Done"])
    .exit("Done")
    .start("Old") {}
  class V2 extends Workflow.durable("Report", { version: 2, timeout: Infinity })
    .state("New", z.int(), ["Done"])
    .exit("Done")
    .start("New") {}
  class Jobs extends Scheduler.define("Jobs", {
    report: Scheduler.job(V2, { every: "100 millis", input: () => note("job"), missed: "last", overlap: "skip" })
  }) {}
  const report = V2.implement({ New: ({ to }) => to.Done() })
  const fromV1 = migrate(V1, V2, { states: { Old: ({ to }) => to.New(note("migration")) } })
  await using old = await open.client(V1, { journal })
  await old.start(1)
  const request = async () => {
    await work(report, {
      journal,
      migrations: [fromV1],
      alongside: [Jobs.layer()],
      timeout: "5 seconds",
      logger: false
    })
    return seen.size
  }
  await expect.poll(() => tenant.run("acme", request), { timeout: 30_000 }).toBeGreaterThan(1)
  expect(seen).toEqual(new Set(["job undefined", "migration undefined"]))
})

const outside = AsyncLocalStorage.snapshot()
const renamed = Symbol("renamed")

class WithOtherSymbol {
  readonly [renamed]?: { readonly enter: typeof outside } = { enter: AsyncLocalStorage.snapshot() }
  runInAsyncScope<A>(f: () => A): A {
    return (this[renamed]?.enter ?? outside)(f)
  }
}

class WithoutSymbol {
  readonly runInAsyncScope = AsyncLocalStorage.snapshot()
}

// `work()` relies on these internals to hide its caller's values from handlers.
it.each([
  ["an internal symbol is renamed: values stay hidden", WithOtherSymbol, undefined, []],
  [
    "its stores become inaccessible: one warning",
    WithoutSymbol,
    "first",
    [expect.stringContaining("outside of any request")]
  ]
])(
  "a change to Node's `AsyncResource` internals never leaks AsyncLocalStorage values into handlers without a warning (change: %s)",
  async (_, AsyncResource, store, warnings) => {
    const hooks = vi.spyOn(process, "getBuiltinModule").mockReturnValue({ AsyncLocalStorage, AsyncResource })
    onTestFinished(() => hooks.mockRestore())
    const load = (): Promise<typeof import("../../src/durable/worker/asyncContext.ts")> =>
      import(`../../src/durable/worker/asyncContext.ts?${AsyncResource.name}`)
    const tenant = new AsyncLocalStorage<string>()
    const { inEmptyContext } = await tenant.run("first", load)
    const lines: Array<string> = []
    const logger = Logger.layer([Logger.make(({ message }) => lines.push(String(message)))])
    const read = Effect.provide(inEmptyContext(Effect.sync(() => tenant.getStore())), logger)
    expect(await tenant.run("acme", () => Effect.runPromise(Effect.all([read, read])))).toEqual([store, store])
    expect(lines).toEqual(warnings)
  }
)
