/** An operator who filters the log by a run's id finds its warnings, in whichever fiber they were logged. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it, onTestFinished } from "@effect/vitest"
import { Effect, Logger, References } from "effect"
import { Workflow } from "sluice"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open, work } from "sluice/promise"
import * as z from "zod"
import { logWarning, type WarnedRun } from "../../../../src/core/engine/logging/logWarning.ts"

const deploy = ({ fails = false, payload = z.string() as z.ZodType, signal = z.string() as z.ZodType } = {}) => {
  const Order = Workflow.durable("Order", { timeout: "7 days" })
    .signal("Go", signal)
    .signal("Other")
    .state("Wait", payload, ["Done"])
    .exit("Done")
    .start("Wait")
  const order = Order.implement({
    Wait: Order.wait("Wait", { Go: async ({ to }) => (fails ? Promise.reject(new Error("down")) : to.Done()) })
  })
  return { Order, order }
}

/** Parks the run `o-17`, and sends it `Other` and `Go`, which no worker has seen yet. */
const parkAndSignal = async () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-"))
  const warnings: Array<{ readonly message: string; readonly fields: Record<string, unknown> }> = []
  const warn = (message: string, fields: Record<string, unknown>) => warnings.push({ message, fields })
  const options = {
    journal: SqliteJournal.layer({ filename: join(folder, "orders.db") }),
    logger: { info: () => {}, warn, error: () => {} }
  }
  const client = await open.client(deploy().Order, options)
  onTestFinished(async () => {
    await client.close()
    rmSync(folder, { recursive: true })
  })
  await client.start("lamp", { id: "o-17" })
  await work(deploy().order, options)
  await client.signal("o-17", { signal: "Other" })
  await client.signal("o-17", { signal: "Go", payload: "now" })
  const warningOf = (name: string, words: string) => ({
    message: expect.stringContaining(words),
    fields: expect.objectContaining({ "workflow.warning": name, "workflow.name": "Order", "workflow.run.id": "o-17" })
  })
  return { client, options, warnings, warningOf }
}

describe("a warning has its name and the fields of its run", () => {
  it("if a deploy blocks the run", async () => {
    const { options, warningOf, warnings } = await parkAndSignal()
    await work(deploy({ payload: z.int() }).order, options)
    expect(warnings).toContainEqual(warningOf("run-blocked", "Run 'o-17' of workflow 'Order' is blocked"))
    expect(warnings.at(-1)?.fields["workflow.state"]).toBe("Wait")
  })

  it("if a signal is set aside", async () => {
    const { options, warningOf, warnings } = await parkAndSignal()
    await work(deploy({ signal: z.int() }).order, options)
    expect(warnings).toContainEqual(warningOf("signal-set-aside", "is set aside"))
  })

  it("if an operator skips a signal", async () => {
    const { client, options, warningOf, warnings } = await parkAndSignal()
    await work(deploy({ fails: true }).order, options)
    await client.retry("o-17", { skipSignal: true })
    expect(warnings).toContainEqual(warningOf("signals-left-over", "an operator has skipped it: 'Go'"))
  })

  it("if signals are left over", async () => {
    const { options, warningOf, warnings } = await parkAndSignal()
    await work(deploy().order, options)
    expect(warnings).toEqual([warningOf("signals-left-over", "1 signal left over")])
  })
})

describe("a warning that is logged in a run's fiber", () => {
  const parent = { "workflow.name": "Trip", "workflow.run.id": "t", "workflow.state": "Book", customer: "ada" }
  const named = { ...parent, "workflow.warning": "run-blocked" }
  const fieldsOf = (run: WarnedRun | undefined) => {
    const logged: Array<unknown> = []
    const logger = Logger.make(({ fiber }) => logged.push(fiber.getRef(References.CurrentLogAnnotations)))
    Effect.runSync(
      Effect.provide(Effect.annotateLogs(logWarning("run-blocked", run, ""), parent), Logger.layer([logger]))
    )
    return logged
  }

  it("keeps that fiber's fields if it is about the same run, or about none", () => {
    expect(fieldsOf({ id: "t", workflow: "Trip", state: "Later" })).toEqual([named])
    expect(fieldsOf(undefined)).toEqual([named])
  })

  it("does not name that run's state if it is about another run", () => {
    const child = { ...named, "workflow.name": "Flight", "workflow.run.id": "f" }
    expect(fieldsOf({ id: "f", workflow: "Flight" })).toEqual([{ ...child, "workflow.state": undefined }])
    expect(fieldsOf({ id: "f", workflow: "Flight", state: "Pay" })).toEqual([{ ...child, "workflow.state": "Pay" }])
  })
})
