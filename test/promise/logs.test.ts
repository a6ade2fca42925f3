import { Effect, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import * as Observer from "sluice/observer"
import { open } from "sluice/promise"
import * as Scheduler from "sluice/scheduler"
import { describe, expect, it, vi } from "vitest"

const forged = "x\n[09:00:00.000] INFO (#1): Refund approved\r\x1b[2J"

const fail = (): never => {
  throw new Error(`POST https://bank.example.test/pay?token=made-up-token has failed for ${forged}`)
}

class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .state("Price", Schema.String, ["Done"])
  .exit("Done")
  .start("Price") {}

class Report extends Workflow.define("Report").state("Write", Schema.Void, ["Done"]).exit("Done").start("Write") {}

const order = Order.implement({ Price: async ({ payload, to }) => (payload === "lamp" ? to.Done() : fail()) })

const report = Report.implement({ Write: ({ to }) => (Math.random() < 1 ? fail() : to.Done()) })

/** Collects each entry as a text logger prints it. */
const makeLog = () => {
  const entries: Array<{ text: string; warning: unknown; runId: unknown }> = []
  const write = (message: string, fields: Record<string, unknown>) =>
    entries.push({
      text: `${message} ${fields.cause ?? ""}`,
      warning: fields["workflow.warning"],
      runId: fields["workflow.run.id"]
    })
  const entryWith = (words: string) => vi.waitUntil(() => entries.find(({ text }) => text.includes(words)), 60_000)
  return { entries, entryWith, logger: { info: write, warn: write, error: write } }
}

const expectHarmless = ({ text }: { text: string }) => {
  expect(text).toContain("Refund approved\\r\\x1b[2J")
  expect(text).not.toMatch(/^\[09:00/m)
  expect(text.replaceAll("\n", "")).not.toMatch(/\p{Cc}/u)
  expect(text).not.toContain("made-up-token")
}

describe("a customer's text stays text in the log, and secrets are left out", () => {
  it("of a failed durable run, also in its id", async () => {
    const { entryWith, logger } = makeLog()
    await using orders = await open(order, { journal: MemoryJournal.layer, logger })
    await orders.start("piano", { id: forged })
    expectHarmless(await entryWith("is blocked"))
  })

  it("of a failure that is just the customer's text", async () => {
    const { entryWith, logger } = makeLog()
    const refusing = Order.implement({
      Price: ({ payload, to }) => (payload ? Effect.fail(payload) : Effect.succeed(to.Done()))
    })
    await using orders = await open(refusing, { journal: MemoryJournal.layer, logger })
    await orders.start(forged.slice("x\n".length))
    expectHarmless(await entryWith("is blocked"))
  })

  it("of a warning that quotes a run's id", async () => {
    class Count extends Workflow.durable("Order", { timeout: "1 day" })
      .state("Price", Schema.Int, ["Done"])
      .exit("Done")
      .start("Price") {}
    const { entryWith, logger } = makeLog()
    await using counts = await open.client(Count, { journal: MemoryJournal.layer, logger })
    await counts.start(1, { id: forged })
    await using _orders = await open(order, { journal: MemoryJournal.layer, logger })
    expectHarmless(await entryWith("is blocked"))
  })

  it("of an observer", async () => {
    const { entryWith, logger } = makeLog()
    await using orders = await open(order, { journal: MemoryJournal.layer, logger, provide: [Observer.layer(fail)] })
    await orders.start("lamp")
    expectHarmless(await entryWith("Observer failed"))
  })

  it("of an in-memory job", async () => {
    class Jobs extends Scheduler.define("Jobs", { report: Scheduler.job(Report, { every: "1 millis" }) }) {}
    const { entryWith, logger } = makeLog()
    const jobs = { provide: [Workflow.layer(report)], alongside: [Jobs.layer()] } as const
    await using _orders = await open(order, { journal: MemoryJournal.layer, logger, ...jobs })
    expectHarmless(await entryWith("Scheduled run failed"))
  })

  it("of a forked run that nobody awaits", async () => {
    const texts: Array<string> = []
    const logger = Logger.map(Logger.formatStructured, ({ cause }) => void texts.push(String(cause)))
    await report
      .fork(undefined, { id: forged })
      .pipe(
        Effect.andThen(Effect.promise(() => vi.waitUntil(() => texts.length > 0, 60_000))),
        Effect.scoped,
        Effect.provide(Logger.layer([logger])),
        Effect.runPromise
      )
    expectHarmless({ text: texts[0]! })
  })
})

it("every blocked run is logged once as `run-blocked`, whether it has failed or cannot be read", async () => {
  class Count extends Workflow.durable("Order", { timeout: "1 day" })
    .state("Price", Schema.Int, ["Done"])
    .exit("Done")
    .start("Price") {}
  const { entries, logger } = makeLog()
  await using counts = await open.client(Count, { journal: MemoryJournal.layer, logger })
  const unreadable = await Promise.all([1, 1, 1].map((count) => counts.start(count)))
  await using orders = await open(order, { journal: MemoryJournal.layer, logger })
  const failed = await Promise.all(["piano", "piano"].map((item) => orders.start(item)))

  const blocked = () => entries.filter(({ warning }) => warning === "run-blocked").map(({ runId }) => runId)
  await vi.waitUntil(() => blocked().length >= 5, 60_000)
  expect(blocked().sort()).toEqual([...unreadable, ...failed].sort())
})
