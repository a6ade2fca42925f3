/**
 * Tests the dashboard and the CLI with a document service that limits concurrency per tenant and calls a child workflow
 * for each page.
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Join, Rejected, Workflow } from "sluice"
import type { RunStatus } from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Guard from "sluice/guard"
import { open } from "sluice/promise"
import { expect, it, onTestFinished } from "vitest"
import { z } from "zod"
import { runHere } from "../cli/project.ts"

class Page extends Workflow.durable("Page", { timeout: Infinity })
  .state("Ask", z.string(), ["Read"])
  .exit("Read")
  .failure(Rejected)
  .start("Ask") {}

class Document extends Workflow.durable("Document", { timeout: Infinity })
  .tag("tenant", z.string(), { concurrency: 1 })
  .signal("Approval")
  .state("Read", z.object({ tenant: z.string(), pages: z.array(z.string()) }), ["Approve"])
  .state("Approve", z.void(), ["Done"])
  .exit("Done")
  .failure(Rejected)
  .start("Read") {}

const page = Page.implement({
  Ask: async ({ payload, to }) => {
    if (payload === "torn") throw new Error("503")
    return to.Read()
  }
})

const document = Document.implement({
  Read: Document.forEach(
    "Read",
    ({ payload }) => payload.pages,
    Workflow.call(Page, ({ item }) => item),
    { concurrency: 4 }
  ).join(Join.all, ({ to }) => to.Approve()),
  Approve: Document.wait("Approve", { Approval: ({ to }) => to.Done() })
})

const unescaped = (text: string) => text.replace(/&#(\d+);/g, (_, code) => String.fromCodePoint(Number(code)))
const wordsOf = (markup: string) => unescaped(markup.replace(/<\/?a\b[^>]*>/g, "").replace(/(<[^>]*>|\s)+/g, " "))
const numbered = (length: number) => Array.from({ length }, (_, n) => `p${n}`)
const patience = { timeout: 30_000, interval: 5 }

const service = async () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-tenants-"))
  const filename = join(folder, "documents.db")
  const journal = SqliteJournal.layer({ filename })
  const pages = await open(page, { journal, logger: false })
  const documents = await open(document, {
    journal,
    logger: false,
    provide: [pages.layer],
    // Otherwise, `close` would wait 30 seconds for a document whose page is blocked.
    shutdownTimeout: 0,
    tags: ({ input }) => ({ tenant: input.tenant })
  })
  onTestFinished(async () => {
    await documents.close()
    await pages.close()
    rmSync(folder, { recursive: true })
  })
  const handler = documents.handler({ page: "/runs", workflows: [pages], authorize: () => true })
  const request = async (path: string, init?: RequestInit) =>
    (await handler(new Request(`http://localhost/runs${path}`, init))).text()
  const until = (id: string, status: RunStatus) =>
    expect.poll(() => documents.get(id), patience).toMatchObject({ status })
  return {
    documents,
    pages,
    until,
    start: (id: string, tenant: string, pages: Array<string> = []) => documents.start({ tenant, pages }, { id }),
    show: async (path: string) => wordsOf(await request(path)),
    command: (...args: ReadonlyArray<string>) => runHere(folder, ["runs", ...args, "--db", filename]),
    /** Opens the confirmation of an action. Returns a function that sends its form. */
    ask: async (query: string, action: string) => {
      const fields = (await request(`?${query}&do=${action}`)).matchAll(/ name="([^"]+)" value="([^"]*)"/g)
      const form = Object.fromEntries([...fields].map(([, name, value]) => [name!, unescaped(value!)]))
      return async (other: Record<string, string> = {}) =>
        wordsOf(await request(`?${query}`, { method: "POST", body: new URLSearchParams({ ...form, ...other }) }))
    }
  }
}

// The selection is fixed when the confirmation is shown, even if a run's status changes afterwards.
it("'Cancel all' acts on exactly the runs that the operator selected", async () => {
  const { ask, documents, start, until } = await service()
  const odd = 'c "<&>\n ü'
  for (const id of ["a", "b", odd, "d"]) await start(id, "big")
  await until("d", "queued")
  const confirm = await ask("status=queued", "cancel")
  for (const id of ["a", "b"]) await documents.signal(id, { signal: "Approval" })
  await until(odd, "waiting")
  await start("new", "big")
  expect(await confirm({ runs: "[1" })).toContain("lacks the list of runs")
  expect(await confirm()).toContain("2 runs changed, 1 skipped. Document b: it is already done")
  for (const id of [odd, "d"]) await until(id, "cancelled")
  await until("new", "waiting")
})

// A run is replaced when it is deleted and a new run starts with the same id.
it("the 'Cancel all' button skips runs that were deleted or replaced after the confirmation form was shown", async () => {
  const { ask, documents, start, until } = await service()
  for (const id of ["d-1", "d-2"]) await start(id, id)
  const confirm = await ask("search=d-", "cancel")
  await confirm()
  for (const id of ["d-1", "d-2"]) await until(id, "cancelled")
  expect(await (await ask("search=d-", "delete"))()).toContain("2 runs deleted.")
  await start("d-1", "other")
  expect(await confirm()).toContain(
    "2 skipped. Document d-2: it was deleted Document d-1: it has changed or was replaced"
  )
  await documents.signal("d-1", { signal: "Approval" })
  await until("d-1", "done")
})

it("the 'Cancel all' button cancels fewer runs at once if their IDs are too long for one HTTP request", async () => {
  const { ask, show, start } = await service()
  for (const id of numbered(450)) await start(id.padEnd(2500, "x"), "big")
  const [, count] = /Cancel (\d+) runs\?.*There may be more/.exec(await show("?search=p&do=cancel"))!
  expect(Number(count)).toBeLessThan(450)
  expect(await (await ask("search=p", "cancel"))()).toContain(`${count} runs changed.`)
})

it("submitting the 'Retry all' confirmation form twice does not retry a run twice", async () => {
  const { ask, pages } = await service()
  const blocked = () => expect(pages.wait("a", { unlessBlocked: true })).rejects.toThrow("blocked")
  await pages.start("torn", { id: "a" })
  await blocked()
  const confirm = await ask("status=blocked", "retry")
  expect(await confirm()).toContain("1 run changed.")
  await blocked()
  const { since } = await pages.get("a")
  expect(await confirm()).toContain("1 run changed.")
  expect(await confirm({ once: "another form" })).toContain("0 runs changed, 1 skipped. Page a: it has changed")
  expect(await pages.get("a")).toMatchObject({ status: "blocked", since })
})

// Covers the dashboard's 'Delete all' button and the `sluice runs retry` command.
it("a bulk action lists the runs that it could not change, each with a reason", async () => {
  const { command, documents, show, start } = await service()
  await documents.wait(await start("a", "big", ["cover"]), { until: "Approve" })
  expect(await show("?status=done&do=delete")).toMatch(/Delete 0 runs.* Page a\S+cover: its parent still exists/)
  expect(await command("retry", "--status", "done")).toEqual({
    code: 0,
    stdout: "0 runs changed, 1 skipped\n",
    stderr: expect.stringMatching(
      /^Skipped run 'a\S+cover' of workflow 'Page': `retry` needs a run that has not ended\..*\n$/
    )
  })
})

it("a workflow's page shows its concurrency limits and each tenant's backlog, longest first", async () => {
  const { show, start, until } = await service()
  await Promise.all(numbered(260).map((id) => start(id, "big")))
  await start("small", "small")
  await until("small", "waiting")
  const words = await show("/Document")
  expect(words).toContain("Each tenant 1 run at once State Read concurrency 4 in each run")
  expect(words).toMatch(/Oldest queued big 259 1 .* ago small 0 1/)
  expect(await show("/Page")).not.toContain("Limits")
})

it("a workflow's dashboard page lists the `Guard.sharedRate` limit and the custom guard that a `forEach` state applies to each item", async () => {
  const Ask = Page.forEach(
    "Ask",
    ({ payload }) => [payload],
    async () => {}
  )
    .policy((item) =>
      item
        .guard(Guard.sharedRate("model", () => ({ limits: { calls: { limit: 40, window: "1 second" } } })))
        .guard((work) => work)
    )
    .join(Join.all, ({ to }) => to.Read())
  await using pages = await open(Page.implement({ Ask }), { journal: MemoryJournal.layer, logger: false })
  const response = await pages.handler({ page: "/runs", authorize: () => true })(
    new Request("http://localhost/runs/Page")
  )
  expect(wordsOf(await response.text())).toMatch(
    /Limits State Ask .*the shared rate of \S+model\S+ for each item; a guard for each item/
  )
})

it("the run list keeps child runs with their parent when sorting would put the parent on a later page", async () => {
  const { documents, show, start } = await service()
  await start("first", "big")
  await start("old", "big", ["cover.png", "back"])
  for (const id of numbered(55)) await start(id, "big")
  await documents.signal("first", { signal: "Approval" })
  await documents.wait("old", { until: "Approve" })
  expect(await show("")).toMatch(
    / old Document (Running|Waiting for Approval) in Approve .* 2 called runs on this page Done 2 Page back .* Page cover\.png /
  )
  expect(await show("?workflow=Page")).toContain("old › Page cover.png")
  expect(await show("/Document/old")).toContain("Has called Page back Done Page cover.png Done")
})

it("a blocked child run is listed before its newer siblings, both in the run list and on its parent's page", async () => {
  const { pages, show, start } = await service()
  await start("a", "big", ["torn", ...numbered(21)])
  await expect.poll(() => pages.list({ status: ["done", "blocked"] }), patience).toHaveLength(22)
  expect(await show("")).toContain("Blocked 1 Done 21 Page torn Blocked in Ask")
  expect(await show("/Document/a")).toContain("Has called Page torn Blocked")
  expect(await show("/Document/a")).toContain("its child workflow Page torn is blocked")
})
