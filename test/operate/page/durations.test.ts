import { Schema } from "effect"
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { expect, it } from "vitest"

it("a run's page says below its steps that their durations include waiting", async () => {
  class Backup extends Workflow.durable("Backup", { timeout: "1 hour" })
    .state("Dump", Schema.Void, ["Stored"])
    .exit("Stored")
    .start("Dump") {}
  await using backups = await open(Backup.implement({ Dump: ({ to }) => to.Stored() }), {
    journal: MemoryJournal.layer,
    logger: false
  })
  await backups.wait(await backups.start(undefined, { id: "b" }))
  const page = await backups.handler({ page: "/runs", authorize: () => true })(
    new Request("http://localhost/runs/Backup/b")
  )
  expect(await page.text()).toMatch(/Duration.*<\/table>.*any time in a queue, a pause or a retry delay/s)
})
