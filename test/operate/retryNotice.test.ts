/** What the dashboard and the CLI say about the retry of an order that was paid, and then rolled back. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { CompensationFailed, Rejected, Workflow } from "sluice"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import { z } from "zod"
import { runHere } from "./cli/project.ts"

class Order extends Workflow.define("Order")
  .signal("Paid", z.int())
  .state("Check", z.boolean(), ["Reserve"])
  .state("Reserve", z.void(), ["Settle", "Ship"])
  .state("Settle", z.void(), ["Ship"])
  .state("Ship", z.void(), ["Shipped"])
  .exit("Shipped")
  .failure(Rejected)
  .failure(CompensationFailed)
  .start("Check") {}

const order = Order.implement({
  Check: ({ to }) => to.Reserve(),
  Reserve: Order.task("Reserve", ({ input, to }) => (input ? to.Settle() : to.Ship())).compensate({
    Settle: () => {},
    Ship: () => {}
  }),
  Settle: Order.wait("Settle", { Paid: ({ to }) => to.Ship() }),
  Ship: ({ to }) => Promise.reject(new Error("503")).then(() => to.Shipped())
})

it("the dashboard and CLI say which states a retry will repeat and which signals must be sent again", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-retry-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const filename = join(folder, "orders.db")
  const back = "The retry goes back to the first step that was undone, and repeats"
  const paid = `${back} 'Reserve', 'Settle', 'Ship'. The signal for 'Settle' has to come again: otherwise the run waits as if it had never come.`
  const free = `${back} 'Reserve', 'Ship'.`
  {
    await using orders = await open(order, { journal: SqliteJournal.layer({ filename }), logger: false })
    await orders.signal(await orders.start(true, { id: "paid" }), { signal: "Paid", payload: 40 })
    await orders.start(false, { id: "free" })
    for (const [id, text] of Object.entries({ paid, free })) {
      await expect(orders.wait(id)).rejects.toThrow("503")
      const page = await orders.handler({ page: "/runs", authorize: () => true })(
        new Request(`http://localhost/runs/Order/${id}`)
      )
      expect((await page.text()).replaceAll("&#39;", "'")).toContain(`>${text}<`)
    }
  }
  const retry = (...args: ReadonlyArray<string>) => runHere(folder, ["runs", "retry", ...args, "--db", filename])
  expect((await retry("--status", "failed", "--dry-run")).stderr).toBe(`free: ${free}\npaid: ${paid}\n`)
  expect(await retry("paid")).toEqual({ code: 0, stdout: "", stderr: `paid: ${paid}\n` })
  expect(await retry("--status", "failed")).toEqual({ code: 0, stdout: "1 run changed\n", stderr: `free: ${free}\n` })
})
