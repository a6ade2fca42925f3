/** HTTP, the CLI and the dashboard all show that a parent waits for a blocked child. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import { runHere } from "./cli/project.ts"

const oneStep = <const Name extends string>(name: Name) =>
  Workflow.durable(name, { timeout: "1 day" }).state("Work", Schema.Void, ["Done"]).exit("Done").start("Work")

class Payment extends oneStep("Payment") {}
class Order extends oneStep("Order") {}

const payment = Payment.implement({ Work: ({ to }) => Effect.as(Effect.fail("card 4711"), to.Done()) })
const order = Order.implement({ Work: Workflow.call(Payment, () => undefined, { Done: ({ to }) => to.Done() }) })

it("every interface names the child in the parent's reason, without the child's error", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-blocked-child-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const journal = SqliteJournal.layer({ filename: join(folder, "runs.db") })
  await using payments = await open(payment, { journal, logger: false })
  await using orders = await open(order, { journal, provide: [payments.layer], logger: false })
  await orders.start(undefined, { id: "o" })
  await expect(orders.wait("o", { unlessBlocked: true })).rejects.toThrow("card 4711")
  const [child] = await payments.list()
  const reason = `its child workflow '${child!.id}' of 'Payment' is blocked: retry or cancel that run`

  const handler = orders.handler({
    api: "/api",
    page: "/runs",
    endpoints: ["list", "get"],
    workflows: [payments],
    authorize: () => true
  })
  const read = async (path: string) => (await handler(new Request(`http://localhost${path}`))).text()
  const waited = await handler(new Request("http://localhost/api/o?wait=45s&unlessBlocked=true"))
  expect([waited.status, await waited.json()]).toMatchObject([202, { reason }])
  expect(JSON.parse(await read("/api"))).toMatchObject({ runs: [{ reason }] })
  expect(await read("/runs")).toMatch(/class="why error" title="its child workflow/)
  expect(await read("/runs/Order/o")).toMatch(
    /id="standing"[^\n]*href="\/runs\/Payment\/.*class="error">its child workflow/s
  )

  const cli = async (...line: ReadonlyArray<string>) =>
    (await runHere(folder, ["runs", ...line, "--db", "runs.db"])).stdout
  for (const line of [
    ["show", "o"],
    ["list", "--workflow", "Order"]
  ]) {
    expect([JSON.parse(await cli(...line, "--json"))].flat()).toMatchObject([{ reason }])
    expect((await cli(...line)).split(reason)).toHaveLength(2)
  }
})
