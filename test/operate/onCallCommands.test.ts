/** The CLI's `pause`, `resume`, `resolve` and `retry`, against a service that is executing the runs. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Workflow } from "sluice"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import * as z from "zod"
import { runHere } from "./cli/project.ts"

class Order extends Workflow.durable("Order", { timeout: "7 days" })
  .signal("Approval")
  .state("Charge", z.string(), ["Approve"])
  .state("Approve", z.void(), ["Done"])
  .exit("Done")
  .start("Charge") {}

const order = Order.implement({
  Charge: Order.task("Charge", async ({ payload, to }) => {
    if (payload === "bug") throw new TypeError("no receipt")
    return to.Approve()
  })
    .retry({ times: 9, delay: "1 hour" })
    .undo(() => Promise.reject(new Error("503")), { retry: { times: 0 } }),
  Approve: Order.wait("Approve", { Approval: ({ to }) => to.Done() })
})

const setUp = async (input = "lamp") => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-on-call-"))
  const filename = join(folder, "orders.db")
  const orders = await open(order, { journal: SqliteJournal.layer({ filename }), logger: false })
  onTestFinished(() => orders.close().then(() => rmSync(folder, { recursive: true })))
  const reaches = (status: string) =>
    expect.poll(async () => (await orders.get("o")).status, { timeout: 60_000, interval: 5 }).toBe(status)
  await orders.start(input, { id: "o" })
  await reaches("waiting")
  return { orders, reaches, runs: (line: string) => runHere(folder, ["runs", ...line.split(" "), "--db", filename]) }
}

const rejected = (why: string) => ({ code: 1, stdout: "", stderr: expect.stringContaining(why) })

it.each(["o", "--state Approve"])(
  "a run pauses and resumes, and a command that would do nothing fails (%s)",
  async (selection) => {
    const { orders, reaches, runs } = await setUp()
    expect(await runs("resume o")).toEqual(rejected("needs a run that is paused"))
    expect(await runs(`pause ${selection} --by Ada`)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("o: Requested a pause")
    })
    await reaches("paused")
    expect(await runs("pause o")).toEqual(rejected("`pause` needs"))
    await runs("signal o Approval")
    expect((await runs(`resume ${selection} --dry-run`)).stdout).toContain("paused at Approve")
    expect(await runs(`resume ${selection} --by Bob`)).toMatchObject({ code: 0, stderr: "" })
    await orders.wait("o")
    expect((await runs("show o")).stdout).toMatch(/paused by Ada.*resumed by Bob/s)
    expect(await runs("pause o")).toEqual(rejected("`pause` needs"))
  }
)

it.each(["o", "--reason 503"])(
  "`resolve` closes a failed rollback, and records who did so and why (%s)",
  async (selection) => {
    const { orders, reaches, runs } = await setUp()
    expect(await runs("resolve o --why early")).toEqual(rejected("needs a run that is failed"))
    await orders.cancel("o")
    await reaches("failed")
    expect((await runs("resolve o")).stderr).toContain("--why")
    expect(await runs(`resolve ${selection} --why ticket-4711 --by Ada`)).toMatchObject({ code: 0, stderr: "" })
    expect(await orders.get("o")).toMatchObject({ status: "undone", reason: expect.stringContaining("ticket-4711") })
    expect((await runs("show o")).stdout).toMatch(/ticket-4711.*by Ada/s)
  }
)

it("`--reason` does not match the last error of a pending retry, and `retry` says that nothing matched", async () => {
  const { runs } = await setUp("bug")
  expect((await runs("list")).stdout).toContain("last error: TypeError")
  expect((await runs("cancel --reason TypeError")).stdout).toBe("0 runs changed\n")
  const stderr = "No run that is blocked matches the filters\n"
  expect(await runs("retry --state Charge --dry-run")).toEqual({ code: 0, stdout: "", stderr })
})
