import { Effect, Layer } from "effect"
import * as MemoryJournal from "sluice/durable/memory"
import { open, toPromise, work } from "sluice/promise"
import { afterEach, beforeEach, expect, it, vi } from "vitest"
import { makeOrder, Order } from "./shop.ts"

const order = makeOrder()
const journal = MemoryJournal.layer
const makeLogger = () => ({ info: vi.fn(), warn: vi.fn(), error: vi.fn() })
const failure = [
  expect.stringContaining("'o-1'"),
  expect.objectContaining({ "workflow.run.id": "o-1", cause: expect.stringContaining("Declined") })
]

beforeEach(() => void vi.spyOn(console, "log"))
afterEach(() => {
  const printed = vi.mocked(console.log).mock.calls
  vi.restoreAllMocks()
  expect(printed).toEqual([])
})

it("the logger passed to `open` receives the id and cause of a blocked run", async () => {
  const logger = makeLogger()
  const orders = await open(order, { journal, logger })
  await expect(orders.wait(await orders.start("gold", { id: "o-1" }), { unlessBlocked: true })).rejects.toThrow(
    "Declined"
  )
  await orders.close()
  expect(logger.error.mock.calls).toEqual([failure])
})

it("the logger passed to `work()` receives the id and cause of a blocked run", async () => {
  const logger = makeLogger()
  await using orders = await open.client(Order, { journal })
  await orders.start("gold", { id: "o-1" })
  await work(order, { journal, logger })
  expect(logger.error.mock.calls).toEqual([failure])
})

// This includes what the journal and the other Layers log at startup and shutdown.
it("`open.client` sends the logs of its Layers and its HTTP handler to the given logger", async () => {
  const logger = makeLogger()
  const talking = (name: string) =>
    Layer.effectDiscard(Effect.acquireRelease(Effect.log(`+${name}`), () => Effect.log(`-${name}`)))
  const orders = await open.client(Order, {
    journal: Layer.merge(journal, talking("journal")),
    provide: [talking("provide")],
    alongside: [talking("alongside")],
    logger
  })
  const authorize = () => Promise.reject(new Error("The sessions are down"))
  await orders.handler({ metrics: "/metrics", authorize })(new Request("http://localhost/metrics"))
  await orders.close()
  expect(logger.info.mock.calls.map(([message]) => message).join(" ")).toBe(
    "+journal +provide +alongside -alongside -provide -journal"
  )
  expect(logger.warn).toHaveBeenCalledWith(expect.stringContaining("`authorize`"), expect.anything())
})

it("a pino-style logger receives log annotations through its `child` method", async () => {
  const inner = makeLogger()
  const child = vi.fn(() => inner)
  await toPromise(Effect.annotateLogs(Effect.logFatal("late by", { days: 2 }), "id", 7), { logger: { child } })
  expect([child.mock.calls, inner.error.mock.calls]).toEqual([[[{ id: 7 }]], [['late by {"days":2}']]])
})

it("`logger: false` turns logging off", () => toPromise(Effect.logError("unseen"), { logger: false }))

it("if the logger throws or rejects, the program continues and the log lines go to `console.error`", async () => {
  const printed = vi.spyOn(console, "error").mockImplementation(() => {})
  const logger = { ...makeLogger(), info: () => JSON.parse(""), warn: () => Promise.reject(new Error("full")) }
  await toPromise(Effect.all([Effect.log("one"), Effect.logWarning("two")]), { logger })
  await new Promise(setImmediate)
  expect(printed.mock.calls.map(([line]) => line)).toEqual([
    "`logger` has failed to write: one",
    "`logger` has failed to write: two"
  ])
})

it("`open` rejects a `logger` option that lacks the logging methods", async () => {
  // @ts-expect-error A function is not a logger.
  await expect(open(order, { journal, logger: console.log })).rejects.toThrow("`logger` must have the methods")
})
