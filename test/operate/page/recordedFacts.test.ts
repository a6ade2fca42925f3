/** The dashboard and `runs show` report what the journal has recorded, whatever the code says by now. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { afterEach, beforeEach, expect, it } from "vitest"
import { runHere } from "../cli/project.ts"
import { patiently } from "../outage.ts"

class Trip extends Workflow.durable("Trip", { timeout: "1 day" })
  .signal("Card", Schema.Redacted(Schema.String))
  .signal("Bad")
  .signal("Again")
  .signal("Close")
  .state("Book", Schema.Int, ["Pay"])
  .state("Pay", Schema.Int, ["Wait"])
  .state("Wait", Schema.Void, ["Book", "Done"])
  .exit("Done")
  .start("Book") {}

const nothing = async () => {}
let failingRefundCount = 0
const refund = async () => {
  if (failingRefundCount-- > 0) throw new Error("The bank is down")
}
const Book = Trip.task("Book", ({ payload, to }) => to.Pay(payload))
const others = {
  Pay: Trip.forEach("Pay", ({ payload }) => Array.from({ length: payload }, (_, n) => ({ n })), nothing)
    .journal(Schema.Void)
    .undo(refund, { retry: { times: 0 } })
    .join(Join.all, ({ to }) => to.Wait()),
  Wait: Trip.wait("Wait", {
    Bad: () => Promise.reject(new Error("A bug")),
    Again: ({ to }) => to.Book(0),
    Close: ({ to }) => to.Done()
  }).on({ Card: ({ stay }) => stay() })
}

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "sluice-facts-"))
})
afterEach(() => rmSync(folder, { recursive: true }))

const deploy = async (undoesBooking: boolean) => {
  const trip = undoesBooking
    ? Trip.implement({ ...others, Book: Book.undo(nothing) })
    : Trip.implement({ ...others, Book })
  const runs = await open(trip, { journal: SqliteJournal.layer({ filename: join(folder, "runs.db") }), logger: false })
  const handler = runs.handler({ page: "/runs", authorize: () => true })
  const until = (status: string) => expect.poll(() => runs.get("t"), patiently).toMatchObject({ status })
  const page = async () => (await handler(new Request("http://localhost/runs/Trip/t"))).text()
  return {
    runs,
    until,
    page,
    undosCard: async () => /<div id="undos".*?<\/div>/s.exec(await page())![0].replace(/<[^>]*>/g, ""),
    start: async (items: number) => {
      await runs.start(items, { id: "t" })
      await until("waiting")
    },
    cancel: async () => {
      await runs.cancel("t")
      await until("cancelled")
    },
    [Symbol.asyncDispose]: () => runs.close()
  }
}

const cli = async (...line: ReadonlyArray<string>) =>
  (await runHere(folder, ["runs", ...line, "--db", "runs.db"])).stdout

it("an undo that a deploy adds does not appear on the page of a run that was cancelled before", async () => {
  {
    await using before = await deploy(false)
    await before.start(0)
    await before.cancel()
  }
  await using after = await deploy(true)
  expect(await after.undosCard()).toContain("Nothing was undone.")
  expect(await after.undosCard()).not.toContain("Book")
  expect(/id="timeline".*?<\/section>/s.exec(await after.page())![0]).not.toContain("↺")
})

it("the page and the CLI say that the undos of an earlier release are unknown", async () => {
  await using app = await deploy(true)
  await app.start(0)
  await app.cancel()
  using db = new DatabaseSync(join(folder, "runs.db"))
  db.exec("update sluice_step set is_old = 1; delete from sluice_part where kind = 'undo'")
  expect(await app.undosCard()).toContain("stored no undos, so it is unknown what it has undone")
  expect(await app.undosCard()).not.toMatch(/Nothing was undone|complete/)
  expect(await cli("show", "t")).toContain("it is unknown what it has undone up to step 2")
})

it("each visit of a loop has its own undo in the list and in the timeline", async () => {
  await using app = await deploy(true)
  await app.start(0)
  await app.runs.signal("t", { signal: "Again" })
  await expect.poll(() => app.runs.get("t"), patiently).toMatchObject({ seq: 5 })
  await app.cancel()
  expect(await app.undosCard()).toMatch(/Step 3 Book undone.*Step 0 Book undone/s)
  expect(await app.page()).toContain("↺ Book")
})

it("a long list of undos is counted and cut, and the timeline has one row for it", async () => {
  await using app = await deploy(false)
  await app.start(130)
  expect(await app.undosCard()).toMatch(/Pay, item 129 in effect.*and 30 more/s)
  await app.cancel()
  expect(await app.undosCard()).toMatch(/The rollback is complete.*130 undone.*Pay, item 129 undone.*and 30 more/s)
  expect(await app.page()).toContain("↺ Pay: 130 undos")
  expect((await cli("show", "t")).match(/undone: Pay, item/g)).toHaveLength(130)
})

it("the counts of a long list leave out the failures that a retry has made good", async () => {
  await using app = await deploy(false)
  await app.start(130)
  failingRefundCount = 3
  await app.runs.cancel("t")
  await app.until("failed")
  expect(await app.undosCard()).toContain("3 undo failed")
  await app.runs.undoAgain("t")
  await expect.poll(app.undosCard, patiently).toMatch(/The rollback is complete\.\s*130 undone\s/)
  expect(await app.undosCard()).not.toContain("undo failed")
})

it("a pending signal hides its secrets, and skipping a signal is recorded as such", async () => {
  await using app = await deploy(false)
  await app.start(0)
  await app.runs.signal("t", { signal: "Bad" })
  await app.until("blocked")
  await cli("signal", "t", "Card", '"secret-card"')
  expect(await cli("show", "t")).toMatch(/signal Bad pending.*signal Card pending {2}<redacted>/s)
  expect(await app.page()).toMatch(/id="pending".*<b>Card<\/b>/s)
  expect((await app.page()) + (await cli("show", "t", "--json"))).not.toContain("secret-card")
  await cli("skip-signal", "t", "--by", "Ada")
  expect(await app.runs.actions("t")).toContainEqual(expect.objectContaining({ action: "skipSignal", by: "Ada" }))
  expect(await app.page()).toContain("signal skipped by Ada")
})

it("`runs show` prints a cancellation that no worker has acted on, and the original of a fork", async () => {
  {
    await using app = await deploy(false)
    await app.start(0)
  }
  await cli("cancel", "t")
  expect(await cli("show", "t")).toContain("cancellation pending  The run undoes its steps")
  expect(JSON.parse(await cli("show", "t", "--json"))).toMatchObject({ pendingCancellation: { compensate: true } })
  await using app = await deploy(false)
  await app.until("cancelled")
  await cli("fork", "t", "--from", "0", "--id", "copy", "--repeat")
  expect(await cli("show", "copy")).toContain("forked from step 0 of t")
})
