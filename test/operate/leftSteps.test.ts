/** No operator's command deletes the only record of a charge that is still in effect. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import { deleteListed } from "../support/dashboardDeletion.ts"
import { runHere } from "./cli/project.ts"
import { patiently } from "./outage.ts"

class Payment extends Workflow.durable("Payment", { timeout: "1 day" })
  .signal("Approval")
  .state("Charge", Schema.Void, ["Approve"])
  .state("Approve", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

const payment = Payment.implement({
  Charge: Payment.task("Charge", ({ to }) => to.Approve()).undo(() => {}),
  Approve: Payment.wait("Approve", { Approval: ({ to }) => to.Paid() })
})

const order = Order.implement({ Pay: Workflow.call(Payment, () => undefined, { Paid: ({ to }) => to.Done() }) })

const setUp = async () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-left-steps-"))
  const journal = SqliteJournal.layer({ filename: join(folder, "runs.db") })
  const payments = await open(payment, { journal, logger: false })
  const orders = await open(order, { journal, provide: [payments.layer], logger: false })
  onTestFinished(async () => {
    await orders.close()
    await payments.close()
    rmSync(folder, { recursive: true })
  })
  const dashboard = orders.handler({ page: "/runs", workflows: [payments], authorize: () => true })
  const cli = (...line: ReadonlyArray<string>) => runHere(folder, ["runs", ...line, "--db", "runs.db"])
  const purge = (...filter: ReadonlyArray<string>) => cli("purge", ...filter, "--keep", "0 seconds", "--descendants")
  return {
    orders,
    payments,
    cli,
    purge,
    untilPayments: (...statuses: ReadonlyArray<string>) =>
      expect.poll(async () => (await payments.list()).map(({ status }) => status), patiently).toEqual(statuses),
    deleteInEveryWay: async (workflow: string, id: string) => {
      await deleteListed(dashboard, "http://localhost/runs?status=cancelled")
      await cli("purge", "--workflow", workflow, "--status", "cancelled", "--keep", "0 seconds")
      await purge("--status", "cancelled")
      expect(await cli("purge", id)).toMatchObject({ code: 1, stderr: expect.stringContaining("Use `resolve` first") })
    }
  }
}

it("a run that was ended without undoing its charge is kept until it is resolved, unlike a refunded one", async () => {
  const { deleteInEveryWay, payments, purge, untilPayments } = await setUp()
  for (const id of ["kept", "refunded"]) await payments.start(undefined, { id })
  await untilPayments("waiting", "waiting")
  await payments.cancel("kept", { compensate: false })
  await payments.cancel("refunded")
  await untilPayments("cancelled", "cancelled")
  await expect(payments.resolve("refunded", "by hand")).rejects.toThrow("steps to undo")

  await deleteInEveryWay("Payment", "kept")
  expect(await payments.list()).toMatchObject([{ id: "kept" }])
  await payments.resolve("kept", "by hand")
  expect(await payments.toUndo("kept")).toEqual([])
  expect((await purge("kept")).stdout).toBe("1 run deleted\n")
})

it("a terminated parent is kept for its child's charge, and resolving it resolves the child too", async () => {
  const { deleteInEveryWay, orders, purge, untilPayments } = await setUp()
  await orders.start(undefined, { id: "o" })
  await untilPayments("waiting")
  await orders.cancel("o", { compensate: false })
  await untilPayments("cancelled")
  await expect.poll(() => orders.get("o"), patiently).toMatchObject({ status: "cancelled" })

  await deleteInEveryWay("Order", "o")
  await orders.resolve("o", "by hand")
  await untilPayments("undone")
  expect((await purge("o")).stdout).toBe("2 runs deleted\n")
})

it("two commands get rid of all runs that were terminated on purpose", async () => {
  const { cli, payments, untilPayments } = await setUp()
  for (const id of ["a", "b"]) await payments.start(undefined, { id })
  await untilPayments("waiting", "waiting")
  await cli("terminate", "--status", "waiting")
  await untilPayments("cancelled", "cancelled")
  expect((await cli("resolve", "--status", "cancelled", "--why", "Test orders")).stdout).toBe("2 runs changed\n")
  expect((await cli("purge", "--status", "undone", "--keep", "0 seconds")).stdout).toBe("2 runs deleted\n")
})
