/** Checks which of a run's data each value of `showData` lets into any response, whether it reports success or an error. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import { expect, it, vi } from "vitest"

class Loan extends Workflow.durable("Loan", { timeout: "1 day" })
  .store({ notes: Schema.String })
  .event("Progress", Schema.String, { keep: true })
  .signal("Decision", Schema.String)
  .signal("Extra", Schema.String)
  .state("Score", Schema.String, ["Review"])
  .state("Review", Schema.String, ["Decided"])
  .exit("Decided", Schema.String)
  .start("Score") {}

const loan = Loan.implement({
  Score: async ({ emit, run, store, to }) => {
    await store.set("notes", "<store>")
    await emit.Progress("<progress>")
    if (run.id === "blocked") throw new Error("<error>")
    return to.Review("<payload>")
  },
  Review: Loan.wait("Review", { Decision: ({ to }) => to.Decided("<outcome>") })
})

const endpoints = [
  ...(["start", "startBySignal", "list", "get", "history", "events", "signals"] as const),
  ...(["cancel", "terminate", "undoAgain", "retry"] as const)
]

it.each([
  { showData: undefined, shown: ["<outcome>", "<progress>"] },
  { showData: false, shown: [] },
  { showData: true, shown: ["<input>", "<outcome>", "<payload>", "<progress>", "<signal>", "<store>"] }
])("with `showData: $showData`, all responses together contain only $shown", async ({ showData, shown }) => {
  await using loans = await open(loan, { journal: MemoryJournal.layer, logger: false })
  const ids = ["done", "waiting", "blocked", "cancelled"]
  for (const id of ids) await loans.start("<input>", { id })
  await loans.signal("done", { signal: "Extra", payload: "<signal>" })
  await loans.signal("done", { signal: "Decision", payload: "<signal>" })
  await loans.wait("cancelled", { until: "Review" })
  await loans.cancel("cancelled")
  await vi.waitFor(async () => {
    expect((await loans.list()).map(({ status }) => status).toReversed()).toEqual(ids)
  }, 60_000)

  const handler = loans.handler({ api: "/loans", endpoints, showData })
  const texts: Array<string> = []
  const statuses = new Set<number>()
  const send = async (path: string, body?: unknown) => {
    const post = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) }
    const response = await handler(new Request(`http://bank.test/loans${path}`, body === undefined ? {} : post))
    statuses.add(response.status)
    texts.push(await response.text())
  }
  await send("")
  for (const id of ids) {
    for (const path of ["", "?until=Score&wait=1s", "/history", "/history/0", "/history/1", "/history/9"])
      await send(`/${id}${path}`)
    for (const input of ["<input>", "another", 7]) await send("", { id, input })
    await send(`/${id}/signals/Extra`, "more")
    for (const path of ["undo-again", "retry?now=true", "retry?skipSignal=true", "retry", "cancel"])
      await send(`/${id}/${path}`, null)
    await send(`/${id}/events`)
    await send(`/${id}/terminate`, null)
  }
  expect([...statuses].sort()).toEqual([200, 202, 400, 404, 409])
  expect([...new Set(texts.join().match(/<\w+>/g))].sort()).toEqual(shown)
})
