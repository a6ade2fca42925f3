/** The next page continues where the last one ended, in every interface, whatever has happened to that page's last run. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import type { Layer } from "effect"
import { Workflow } from "sluice"
import type * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open, type Runs } from "sluice/promise"
import type { Run } from "sluice/types"
import { afterAll, describe, expect, it } from "vitest"
import * as z from "zod"
import { deleteListed } from "../../support/dashboardDeletion.ts"

class Ticket extends Workflow.durable("Ticket", { timeout: "1 day" })
  .signal("Close")
  .state("Open", z.null(), ["Closed"])
  .exit("Closed")
  .start("Open") {}

const ticket = Ticket.implement({ Open: Ticket.wait("Open", { Close: ({ to }) => to.Closed() }) })

type Tickets = Runs<typeof Ticket>

/** The length of the dashboard's pages. */
const limit = 50
const newestFirst = Array.from({ length: limit + 3 }, (_, n) => `t-${100 + n}`).toReversed()
const lastId = newestFirst[limit - 1]!

const receive = async (tickets: Tickets, id: string) => {
  await tickets.signal(id, { signal: "Close", start: { input: null } })
  await tickets.wait(id)
}

const openTickets = async (journal: Layer.Layer<Durable.Journal, unknown>) => {
  const tickets = await open(ticket, { journal })
  for (const id of newestFirst.toReversed()) await receive(tickets, id)
  return tickets
}

/** Uses the dashboard's bulk action, whose form lists the runs that it will delete. */
const remove = async (tickets: Tickets, id: string) => {
  const dashboard = tickets.handler({ page: "/runs", authorize: () => true })
  await deleteListed(dashboard, `http://desk.test/runs?search=${id}`)
  await expect(tickets.get(id)).rejects.toMatchObject({ _tag: "RunNotFound" })
}

interface Page {
  readonly ids: ReadonlyArray<string>
  readonly next: () => Promise<Page>
}

const inCode = async (tickets: Tickets, after?: Run<typeof Ticket>): Promise<Page> => {
  const runs = await tickets.list({ limit, after })
  return { ids: runs.map(({ id }) => id), next: () => inCode(tickets, runs.at(-1)) }
}

const overHttp = async (tickets: Tickets, query = ""): Promise<Page> => {
  const handler = tickets.handler({ api: "/tickets", endpoints: ["list"] })
  const { next, runs } = await (await handler(new Request(`http://desk.test/tickets?limit=${limit}${query}`))).json()
  return { ids: runs.map(({ id }: { id: string }) => id), next: () => overHttp(tickets, `&after=${next}`) }
}

const onDashboard = async (tickets: Tickets, path = "/runs"): Promise<Page> => {
  const handler = tickets.handler({ page: "/runs", authorize: () => true })
  const html = await (await handler(new Request(`http://desk.test${path}`))).text()
  return {
    ids: html.match(/(?<=\/runs\/Ticket\/)t-\d+/g) ?? [],
    next: () => onDashboard(tickets, /href="([^"]+)">Older/.exec(html)![1])
  }
}

const folder = mkdtempSync(join(tmpdir(), "sluice-pages-"))
afterAll(() => rmSync(folder, { recursive: true }))

describe.each([
  ["memory", () => MemoryJournal.layer],
  ["SQLite", () => SqliteJournal.layer({ filename: join(folder, `${crypto.randomUUID()}.db`) })]
])("in %s", (_, makeJournal) => {
  it.each([
    ["a new run has taken its id", receive],
    ["it is deleted", remove]
  ])("code, HTTP and the dashboard continue after the last run of a page, although %s", async (_, change) => {
    await using tickets = await openTickets(makeJournal())
    const pages = await Promise.all([inCode, overHttp, onDashboard].map((read) => read(tickets)))
    await change(tickets, lastId)
    for (const { ids, next } of pages) expect([...ids, ...(await next()).ids]).toEqual(newestFirst)
  })
})

it("`after` also takes an id or a copy of a run, and fails instead of restarting once the copy's id is reused", async () => {
  await using tickets = await openTickets(MemoryJournal.layer)
  const run = (await tickets.list({ limit })).at(-1)!
  for (const after of [run.id, { ...run }, JSON.parse(JSON.stringify(run)), await tickets.get(run.id)])
    expect((await tickets.list({ after })).map(({ id }) => id)).toEqual(newestFirst.slice(limit))
  await receive(tickets, run.id)
  await expect(tickets.list({ after: { ...run } })).rejects.toMatchObject({ _tag: "RunNotFound" })
})
