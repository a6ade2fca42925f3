/** The dashboard finds an old run under the state that a migration will give it. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import * as z from "zod"
import { untyped } from "../../support/loose.ts"
import { patiently } from "../outage.ts"

class Old extends Workflow.durable("Job", { timeout: Infinity })
  .signal("Go")
  .state("Wait", z.void(), ["Done"])
  .exit("Done")
  .start("Wait") {}

class Job extends Workflow.durable("Job", { version: 2, timeout: Infinity })
  .signal("Go")
  .state("Hold", z.void(), ["Done"])
  .exit("Done")
  .start("Hold") {}

const old = Old.implement({ Wait: Old.wait("Wait", { Go: ({ to }) => to.Done() }) })
const job = Job.implement({ Hold: Job.wait("Hold", { Go: ({ to }) => to.Done() }) })
const migrations = [Durable.migrate(Old, Job, { input: () => undefined, states: { Wait: ({ to }) => to.Hold() } })]

it("the pages and bulk actions of a renamed state have each old and new run once", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-renamed-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const journal = SqliteJournal.layer({ filename: join(folder, "jobs.db") })
  const ids = Array.from({ length: 70 }, (_, n) => `j-${n}`)
  {
    await using jobs = await open(old, { journal, logger: false })
    for (const id of ids.slice(0, 60)) await jobs.start(undefined, { id })
    await expect.poll(() => jobs.counts(), patiently).toEqual({ waiting: 60 })
  }
  await using jobs = await open(job, { journal, logger: false, migrations })
  for (const id of ids.slice(60)) await jobs.start(undefined, { id })
  const handler = jobs.handler({ page: "/runs", authorize: () => true })
  const read = async (query: string) => (await handler(new Request(`http://localhost/runs?state=Hold${query}`))).text()
  const pages = (await read("")) + (await read("&after.Job=key-21"))
  expect(pages.match(/after\.Job=[\w-]+(?=">Older)/g)).toEqual(["after.Job=key-21"])
  expect(pages.match(/(?<=\/runs\/Job\/)j-\d+/g)).toEqual(ids.toReversed())
  expect(await read("&do=cancel")).toContain("Cancel 70 runs")
  const workflowPage = await (await handler(new Request("http://localhost/runs/Job"))).text()
  expect(workflowPage).toContain("count under their stored state, so those at &#39;Wait&#39; are in no row")
})

class Errand extends Workflow.durable("Errand", { timeout: Infinity })
  .state("Wait", z.void(), ["Hold"])
  .state("Hold", z.void(), ["Done"])
  .exit("Done")
  .start("Wait") {}

it.each([
  { reader: Old, state: "Wait", notice: "has runs of version 2" },
  { reader: Job, state: "Hold", notice: "has runs of version 1" }
])("a list of several workflows in $state says that one $notice", async ({ notice, reader, state }) => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-renamed-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const journal = SqliteJournal.layer({ filename: join(folder, "jobs.db") })
  await using oldJobs = await open.client(Old, { journal })
  await oldJobs.start()
  await using newJobs = await open(job, { journal, logger: false })
  await newJobs.start()
  await using jobs = await open.client(untyped<typeof Job>(reader), { journal, logger: false })
  await using errands = await open.client(Errand, { journal, logger: false })
  const handler = jobs.handler({ page: "/runs", workflows: [errands], authorize: () => true })
  const read = async () => (await handler(new Request(`http://localhost/runs?state=${state}`))).text()
  // A worker records its version in the background.
  await expect.poll(read, patiently).toContain(notice)
})
