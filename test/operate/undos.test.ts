/** Promises, HTTP and the CLI report the same undos. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import { runHere } from "./cli/project.ts"

class Payout extends Workflow.durable("Payout", { timeout: "1 day" })
  .signal("Close")
  .state("Pay", Schema.Array(Schema.String), ["Wait"])
  .state("Wait", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

const payout = Payout.implement({
  Pay: Payout.forEach(
    "Pay",
    ({ payload }) => payload,
    async ({ item }) => item,
    { concurrency: 1 }
  )
    .undo(
      async ({ item }) => {
        if (item === "ada") throw new Error("db-7.internal refused")
      },
      { retry: { times: 0 } }
    )
    .journal(Schema.String)
    .join(Join.all, ({ to }) => to.Wait()),
  Wait: Payout.wait("Wait", { Close: ({ to }) => to.Done() })
})

it("every interface lists a rollback's undos, and HTTP hides what it hides elsewhere", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-undos-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  await using runs = await open(payout, {
    journal: SqliteJournal.layer({ filename: join(folder, "runs.db") }),
    logger: false
  })
  await runs.start(["ada", "bob"], { id: "p" })
  await runs.wait("p", { until: "Wait" })
  await runs.cancel("p")
  await expect(runs.wait("p")).rejects.toThrow()
  const show = async (...flags: ReadonlyArray<string>) =>
    (await runHere(folder, ["runs", "show", "p", "--db", "runs.db", ...flags])).stdout
  const overHttp = async (showData: boolean) => {
    const handler = runs.handler({ api: "/api", endpoints: ["history"], showData })
    return (await handler(new Request("http://localhost/api/p/history/0"))).json()
  }
  const [ada, bob] = [
    { branch: "ada", index: 0 },
    { branch: "bob", index: 1 }
  ]
  const undos = [
    { ...bob, result: "done" },
    { ...ada, result: "failed", error: "Rejected: db-7.internal refused" }
  ]

  expect((await runs.history("p"))[0]).toMatchObject({ undos, inEffect: [ada] })
  expect(JSON.parse(await show("--json")).path[0]).toMatchObject({ undos, inEffect: [ada] })
  expect(await show()).toMatch(
    /\n {5}undone: Pay, item bob {2}\S+Z\n {5}undo failed: Pay, item ada {2}\S+Z {2}Rejected: db-7.internal refused\n {5}in effect: Pay, item ada\n/
  )
  expect(await overHttp(true)).toMatchObject({
    undos: [undos[0], { ...undos[1], error: "unexpected error" }],
    inEffect: [ada]
  })

  await runs.resolve("p", "Ticket 4711")
  expect(await show()).toMatch(/marked as undone: Pay, item ada {2}\S+Z {2}Ticket 4711/)
  expect(await overHttp(true)).toMatchObject({ undos: [{}, {}, { ...ada, result: "resolved", note: "Ticket 4711" }] })
  const hidden = await overHttp(false)
  expect(hidden).toMatchObject({ undos: [{ result: "done" }, { result: "failed" }, { index: 0, result: "resolved" }] })
  expect(JSON.stringify(hidden)).not.toMatch(/ada|Ticket|internal/)
})
