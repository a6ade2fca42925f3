/** A deleted run's data leaves the SQLite files, even while the service keeps them open. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { Workflow } from "sluice"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import * as z from "zod"
import { execute } from "../support/children.ts"
import { deleteListed } from "../support/dashboardDeletion.ts"
import { long } from "../support/long.ts"
import { runHere } from "./cli/project.ts"

class Order extends Workflow.durable("Order", { timeout: "1 day" })
  .tag("customer", z.string())
  .signal("Close")
  .state("Pack", z.string(), ["Shipped", "Wait"])
  .state("Wait", z.string(), ["Shipped"])
  .exit("Shipped", z.string())
  .start("Pack") {}

const order = Order.implement({
  Pack: ({ payload, to }) => (payload.includes("ada") ? to.Shipped(payload) : to.Wait(payload)),
  Wait: Order.wait("Wait", { Close: ({ payload, to }) => to.Shipped(payload) })
})

const setUp = async () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-erased-"))
  const filename = join(folder, "orders.db")
  const orders = await open(order, {
    journal: SqliteJournal.layer({ filename }),
    tags: ({ input }) => ({ customer: input.slice(0, 15) })
  })
  onTestFinished(() => orders.close().then(() => rmSync(folder, { recursive: true })))
  // The input needs pages of its own, besides the one with its row.
  await orders.wait(await orders.start("ada@example.com ".repeat(1000), { id: "o-1" }))
  await orders.wait(await orders.start("bob@example.com", { id: "o-2" }), { until: "Wait" })
  // Another process reads the files, because closing one here would release SQLite's locks.
  const customersInFiles = async () => {
    const script = `["", "-wal"].map((end) => fs.readFileSync(process.argv[1] + end, "latin1")).join().match(/\\w{3}(?=@example)/g).join()`
    return [...new Set((await execute(process.execPath, ["-p", script, filename])).trim().split(","))].sort()
  }
  const purge = (...args: ReadonlyArray<string>) => runHere(folder, ["runs", "purge", ...args, "--db", filename])
  return { customersInFiles, filename, orders, purge }
}

it.each([
  [["o-1"]],
  [["--tag", "customer=ada@example.com", "--keep", "0 seconds"]],
  [["--workflow", "Order", "--status", "done", "--keep", "0 seconds"]]
])("a purge erases the run from the database file and its log (%j)", async (args) => {
  const { customersInFiles, purge } = await setUp()
  expect(await customersInFiles()).toEqual(["ada", "bob"])
  expect(await purge(...args)).toMatchObject({ code: 0, stdout: "1 run deleted\n" })
  expect(await customersInFiles()).toEqual(["bob"])
})

it("a deletion in the dashboard erases the run from the database file and its log", async () => {
  const { customersInFiles, orders } = await setUp()
  await deleteListed(orders.handler({ page: "/runs", authorize: () => true }), "http://localhost/runs?status=done")
  expect(await customersInFiles()).toEqual(["bob"])
})

/** A connection without `secure_delete` leaves a stray copy, as SQLite sometimes does when it moves a row. */
const leaveStrayCopy = (filename: string, sql = "") => {
  using db = new DatabaseSync(filename)
  db.exec(`pragma secure_delete = off; ${sql}
    insert into sluice_note values ('stray', '${"eve@example.com ".repeat(5000)}');
    delete from sluice_note where name = 'stray'`)
}

it("a purge removes stray copies, and the service continues its runs", async () => {
  const { customersInFiles, filename, orders, purge } = await setUp()
  leaveStrayCopy(filename)
  expect(await purge("o-1")).toMatchObject({ code: 0, stderr: "" })
  expect(await customersInFiles()).toEqual(["bob"])
  await orders.signal("o-2", { signal: "Close" })
  expect(await orders.wait("o-2")).toMatchObject({ payload: "bob@example.com" })
})

it.each([
  ["has the application's tables", "create table own (item text);"],
  ["is large", "insert into sluice_note values ('large', hex(zeroblob(17000000)));"]
])("a purge does not rewrite a file that %s, and says what may remain", async (_, sql) => {
  const { customersInFiles, filename, purge } = await setUp()
  leaveStrayCopy(filename, sql)
  expect(await purge("o-1")).toMatchObject({ code: 0, stderr: expect.stringMatching(/stray copies.*`vacuum;/) })
  expect(await customersInFiles()).toEqual(["bob", "eve"])
})

long.it("a purge fails if another program's transaction keeps the data in the log", async () => {
  const { filename, purge } = await setUp()
  using reader = new DatabaseSync(filename)
  reader.exec("begin; select count(*) from sluice_run")
  const { code, stderr } = await purge("o-1")
  expect(code).not.toBe(0)
  expect(stderr).toMatch(/still in '.*orders.db-wal'/)
})
