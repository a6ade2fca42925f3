/** `Testing.runDurable` shows what a worker with a journal does. */
import { expect, it } from "@effect/vitest"
import { Effect, Exit } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { vi } from "vitest"
import * as z from "zod"

const makeLogger = () => ({ debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() })
const quiet = { logger: makeLogger() }

const makeShop = () => {
  class Mail extends Workflow.durable("Mail", { timeout: "1 day" })
    .state("Send", z.int(), ["Sent"])
    .exit("Sent")
    .start("Send") {}
  class Order extends Workflow.durable("Order", { timeout: "7 days" })
    .signal("Approval")
    .state("Charge", z.int(), ["Notify"])
    .state("Notify", z.int(), ["Approve", "Failed"])
    .state("Approve", z.void(), ["Shipped"])
    .exit("Shipped")
    .exit("Failed", z.void(), { rollback: true })
    .start("Charge") {}
  const send = vi.fn(async () => {})
  const ledger = new Set<string>()
  const mail = Mail.implement({
    Send: async ({ to }) => {
      await send()
      return to.Sent()
    }
  })
  const order = Order.implement({
    Charge: Order.task("Charge", async ({ payload, run, to }) => {
      ledger.add(run.idempotencyKey)
      return to.Notify(payload)
    }).undo(async ({ run }) => void ledger.delete(run.workKey)),
    Notify: Order.task(
      "Notify",
      Workflow.call(Mail, ({ payload }) => payload, { Sent: ({ to }) => to.Approve() })
    ).catch(({ to }) => to.Failed()),
    Approve: Order.wait("Approve", { Approval: ({ to }) => to.Shipped() })
  })
  return { ledger, Mail, mail, order, process: Durable.layer(mail), send }
}

const signals = [{ at: "2 hours", signal: "Approval" }] as const

it("reports the same path and duration as `Testing.run` if nothing fails", async () => {
  const { order, process } = makeShop()
  const report = await toPromise(Testing.runDurable(order, 40, { process, signals }), quiet)
  Testing.assertReport(report, { path: ["Charge", "Notify", "Approve", "Shipped"], duration: "2 hours", blocked: [] })
  expect(report.run.status).toBe("done")
})

it("ends at a blocked child, before the child's timeout can reach the parent's `.catch`", async () => {
  const { ledger, order, process, send } = makeShop()
  send.mockRejectedValue(new Error("503"))
  const report = await toPromise(Testing.runDurable(order, 40, { process }), quiet)
  Testing.assertReport(report, { blocked: [{ workflow: "Mail", state: "Send" }], stuck: "Notify" })
  expect(ledger.size).toBe(1)
  expect(() => Testing.assertReport(report, { outcome: "Failed" })).toThrow(/workflow 'Mail' is blocked.*503/)
})

it.each([
  ["retry", { outcome: "Shipped" }],
  [undefined, { outcome: "Failed", duration: "1 day" }]
] as const)("goes on if `onBlocked` returns %s", async (decision, expected) => {
  const { order, process, send } = makeShop()
  send.mockRejectedValueOnce(new Error("503"))
  const report = await toPromise(Testing.runDurable(order, 40, { process, signals, onBlocked: () => decision }), quiet)
  Testing.assertReport(report, { ...expected, blocked: ["Send"] })
})

it("cancels the run at `cancelAt`, also in a crash test", async () => {
  const { ledger, order, process } = makeShop()
  const scenario = { process, cancelAt: "1 hour" } as const
  const report = await toPromise(Testing.runDurable(order, 40, scenario), quiet)
  Testing.assertReport(report, { exit: Exit.interrupt(), duration: "1 hour" })
  expect([report.run.status, ledger.size]).toEqual(["cancelled", 0])

  const crashes = await toPromise(
    Testing.crashes(order, 40, { ...scenario, effects: () => [...ledger], reset: () => ledger.clear() }),
    quiet
  )
  Testing.assertSurvives(crashes)
  expect([crashes.run.status, crashes.effects]).toEqual(["cancelled", []])
})

it("applies the limit of a child's tag", async () => {
  class Job extends Workflow.durable("Job", { timeout: "1 day" })
    .tag("pool", z.string(), { concurrency: 2 })
    .state("Work", z.int(), ["Done"])
    .exit("Done")
    .start("Work") {}
  class Batch extends Workflow.durable("Batch", { timeout: "1 day" })
    .state("Each", z.array(z.int()), ["Done"])
    .exit("Done")
    .start("Each") {}
  const job = Job.implement({ Work: ({ to }) => Effect.delay(Effect.succeed(to.Done()), "1 minute") })
  const batch = Batch.implement({
    Each: Batch.forEach(
      "Each",
      ({ payload }) => payload,
      Workflow.call(Job, ({ item }) => item)
    ).join(Join.all, ({ to }) => to.Done())
  })
  const process = Durable.layer(job, { tags: () => ({ pool: "main" }) })
  const report = await toPromise(Testing.runDurable(batch, [1, 2, 3, 4, 5], { process }), quiet)
  Testing.assertReport(report, { outcome: "Done", duration: "3 minutes" })
})

it("stops a run that loops without waiting", async () => {
  class Loop extends Workflow.durable("Loop", { timeout: "1 day" }).state("Turn", z.void(), ["Turn"]).start("Turn") {}
  const report = await toPromise(Testing.runDurable(Loop.implement({ Turn: ({ to }) => to.Turn() }), undefined), quiet)
  expect(report.stuck?.reason).toBe("loops")
})

it("fails with the schema's error for an invalid input", () =>
  expect(toPromise(Testing.runDurable(makeShop().mail, 1.5), quiet)).rejects.toThrow(/int/))

it("shows the stack trace of the error that has blocked the run", async () => {
  const { mail, send } = makeShop()
  send.mockImplementation(async function faultySend() {
    throw new TypeError("a bug")
  })
  const report = await toPromise(Testing.runDurable(mail, 1), quiet)
  expect(report.stuck?.detail).toContain("faultySend")
})

class Quiz extends Workflow.durable("Quiz", { timeout: Infinity })
  .signal("Ask", z.void(), { reply: z.int(), early: "keep" })
  .state("Think", z.void(), ["Answer"])
  .state("Answer", z.void(), ["Done"])
  .exit("Done")
  .start("Think") {}
const thinkMillis = 20 * 86_400_000 + 1
const quiz = Quiz.implement({
  Think: ({ to }) => to.Answer.after(thinkMillis),
  Answer: Quiz.wait("Answer", { Ask: ({ to }) => to.Done().reply(42) })
})

it("waits weeks for a reply without polling, and does not count the last poll as part of the run", async () => {
  const report = await toPromise(Testing.runDurable(quiz, undefined, { signals: [{ at: 1, signal: "Ask" }] }), quiet)
  Testing.assertReport(report, { outcome: "Done", duration: thinkMillis })
  expect(report.replies).toEqual([Exit.succeed(42)])
})

it("waits weeks without polling while a handler awaits another workflow's reply", async () => {
  class Ask extends Workflow.durable("Ask", { timeout: Infinity })
    .state("Ask", z.void(), ["Done"])
    .exit("Done", z.int())
    .start("Ask") {}
  const ask = Ask.implement({
    *Ask({ to }) {
      yield* Durable.start(Quiz, undefined, { id: "q" })
      return to.Done(yield* Durable.signal(Quiz, "q", { signal: "Ask" }))
    }
  })
  const report = await toPromise(Testing.runDurable(ask, undefined, { process: Durable.layer(quiz) }), quiet)
  Testing.assertReport(report, { outcome: { _tag: "Done", payload: 42 }, duration: thinkMillis })
})

it("names the state of a block that is not a failure", async () => {
  class Save extends Workflow.durable("Save", { timeout: "1 day" })
    .state("Load", z.void(), ["Done"])
    .exit("Done", z.string())
    .start("Load") {}
  const report = await toPromise(
    Testing.runDurable(Save.implement({ Load: ({ to }) => to.Done("x".repeat(5e6)) }), undefined),
    quiet
  )
  expect(report.stuck?.detail).toMatch(/workflow 'Save' is blocked.*'Load'.*onBlocked/s)
})

it.each([Testing.runDurable, Testing.crashes])("rejects an invalid `cancelAt`", (test) =>
  expect(
    toPromise((test as typeof Testing.runDurable)(makeShop().mail, 1, { cancelAt: Number.NaN }), quiet)
  ).rejects.toThrow("cancelAt")
)

it("a crash test lets a blocked child time out, and `assertSurvives` reports it", async () => {
  const { order, process, send } = makeShop()
  send.mockRejectedValue(new Error("503"))
  const report = await toPromise(Testing.crashes(order, 40, { process }), quiet)
  expect(report.outcome?._tag).toBe("Failed")
  expect(() => Testing.assertSurvives(report)).toThrow("was blocked even without a crash")
})

it("lets the operator retry more than 100 children after one outage", async () => {
  const { Mail, process, send } = makeShop()
  class Batch extends Workflow.durable("Batch", { timeout: "1 day" })
    .state("Each", z.array(z.int()), ["Done"])
    .exit("Done")
    .start("Each") {}
  const mails = Workflow.call(Mail, () => 1)
  const batch = Batch.implement({
    Each: Batch.forEach("Each", ({ payload }) => payload, mails, { concurrency: 101 }).join(Join.all, ({ to }) =>
      to.Done()
    )
  })
  send.mockRejectedValue(new Error("503"))
  const onBlocked = () => {
    send.mockResolvedValue()
    return "retry" as const
  }
  const report = await toPromise(Testing.runDurable(batch, Array(101).fill(1), { process, onBlocked }), quiet)
  expect([report.outcome?._tag, report.blocked.length]).toEqual(["Done", 101])
})
