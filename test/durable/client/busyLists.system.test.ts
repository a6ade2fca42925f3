/**
 * Lists runs in PostgreSQL while they handle signals. Each statement has its own snapshot there, and a run changes its
 * index whenever a worker takes or parks it. A bug may pass by luck, but correct code cannot fail.
 */
import { Effect } from "effect"
import { Workflow } from "sluice"
import * as PostgresJournal from "sluice/durable/postgres"
import { open } from "sluice/promise"
import { expect, it, vi } from "vitest"
import * as z from "zod"
import { runHere } from "../../operate/cli/project.ts"
import { patiently } from "../../operate/outage.ts"
import { serverOfTests } from "../postgres.ts"

class Ticket extends Workflow.durable("Ticket", { timeout: "1 day" })
  .signal("Note")
  .signal("Flip")
  .signal("Close")
  .state("Sort", z.boolean(), ["Open", "Import"])
  .state("Import", z.void(), ["Closed"])
  .state("Open", z.void(), ["Answered", "Closed"])
  .state("Answered", z.void(), ["Open"])
  .exit("Closed")
  .phase("Active", ["Open", "Answered"])
  .start("Sort") {}

const ticket = Ticket.implement({
  Sort: ({ payload: isImport, to }) => (isImport ? to.Import() : to.Open()),
  Import: ({ to }) => Effect.as(Effect.never, to.Closed()),
  Open: Ticket.wait("Open", {
    Note: ({ stay }) => stay(),
    Flip: ({ to }) => to.Answered(),
    Close: ({ to }) => to.Closed()
  }),
  Answered: Ticket.wait("Answered", { Flip: ({ to }) => to.Open() })
})

const server = serverOfTests()

const named = (prefix: string, length: number): Array<string> => Array.from({ length }, (_, n) => `${prefix}-${n}`)

const idsOf = (runs: ReadonlyArray<{ readonly id: string }>): Array<string> => runs.map(({ id }) => id)

it("lists of busy runs have each run that stays in the filter, and no other", async () => {
  const { url } = server()
  await using tickets = await open(ticket, {
    journal: PostgresJournal.layer({ url }),
    logger: false,
    shutdownTimeout: 0
  })
  const [idle, staying, flipping] = [named("idle", 100), named("staying", 5), named("flipping", 5)]
  // With this many executing runs, the search for a small page takes several rounds.
  await Promise.all([...named("import", 100), ...idle].map((id) => tickets.start(id.startsWith("import"), { id })))
  for (const id of [...staying, ...flipping]) await tickets.start(false, { id })
  await vi.waitFor(async () => expect(await tickets.counts()).toEqual({ running: 100, waiting: 110 }), patiently)

  let isBusy = true
  const signalling = [...staying, ...flipping].map(async (id, n) => {
    while (isBusy) {
      await (staying.includes(id) ? tickets.signal(id, { signal: "Note" }) : tickets.signal(id, { signal: "Flip" }))
      await new Promise((resolve) => setTimeout(resolve, 20 + 7 * n))
    }
  })
  const dashboard = tickets.handler({ page: "/runs", authorize: () => true })
  const newestFirst = [...staying, ...flipping].reverse()
  try {
    for (let round = 0; round < 30; round++) {
      const inOpen = await tickets.list({ state: "Open", limit: 10 })
      expect(inOpen.map(({ state }) => state)).toEqual(Array(10).fill("Open"))
      expect(idsOf(inOpen)).toEqual(expect.arrayContaining(staying))

      const firstPage = idsOf(await tickets.list({ state: "Active", limit: 7 }))
      const secondPage = idsOf(await tickets.list({ state: "Active", limit: 3, after: firstPage.at(-1) }))
      expect([...firstPage, ...secondPage]).toEqual(newestFirst)

      const confirmation = await dashboard(new Request("http://localhost/runs?state=Active&do=cancel"))
      expect(await confirmation.text()).toContain("Cancel 110 runs")

      if (round % 3 > 0) continue
      const { stderr, stdout } = await runHere(".", ["runs", "list", "--state", "Open", "--json", "--url", url])
      expect(idsOf(JSON.parse(stdout))).toEqual(expect.arrayContaining(staying))
      expect(stderr).toContain("Only the newest 100 runs are listed")
    }
  } finally {
    isBusy = false
    await Promise.all(signalling)
  }
})
