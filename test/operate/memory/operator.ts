/** Uses every page and command that reads many runs, and prints the name of each before it does. */
import assert from "node:assert/strict"
import { Effect, Layer } from "effect"
import { HttpRouter } from "effect/http"
import * as Durable from "sluice/durable"
import * as Page from "sluice/page"
import { loadStoredGraphs } from "../../../src/operate/cli/storedGraphs.ts"
import { confirmedRuns } from "../../support/dashboardDeletion.ts"
import { runHere } from "../cli/project.ts"
import { Batch, Doc, journalAt, tags } from "./documents.ts"

const [flag = "", location = "", status = "", count = "", target] = process.argv.slice(2)
const journal = journalAt(flag, location)
const dashboard = Page.layer({ workflows: [Doc, Batch], authorize: () => true }).pipe(
  Layer.provide([Durable.client(Doc, { tags }), Durable.client(Batch)]),
  Layer.provide(journal)
)
const { dispose, handler } = HttpRouter.toWebHandler(dashboard, { disableLogger: true })

const visit = async (path: string, expected: string, init?: RequestInit) => {
  console.log(path)
  const page = await (await handler(new Request(`http://localhost/runs${path}`, init))).text()
  assert(page.includes(expected), page.slice(0, 2000))
  return page
}

const runs = async (line: string) => {
  console.log(line)
  const { code, stderr, stdout } = await runHere(import.meta.dirname, ["runs", ...line.split(" "), flag, location])
  assert.equal(code, 0, stderr + stdout.slice(0, 2000))
  return stdout.trim()
}

const action = status === "done" ? "delete" : "cancel"
const hasParent = (await visit("", "/runs/Doc/")).includes("called runs")
await visit("?since=2h", "Older")
await visit("?until=2h", "No ")
await visit("?reason=TypeError", status === "done" ? "No " : "Older")
await visit(`?workflow=Doc&since=2h&do=${action}`, ` runs?`)
await visit("/Doc", "Limits")
if (hasParent) await visit("/Batch/b", "Show all")

console.log("the start of serve")
assert.notEqual(
  (await Effect.runPromise(Effect.provide(Effect.flatMap(Durable.Journal, loadStoredGraphs), journal))).length,
  0
)
assert.equal((await runs("list --workflow Doc --limit 1000")).split("\n").length, Number(count))
assert.equal(JSON.parse(await runs("list --limit 1000 --tag team=a --json")).length, Number(count))
await runs(hasParent ? "show b" : "show 1")
await runs("check documents.ts")
if (status === "done") await runs("purge --keep 30d --since 2h --dry-run")
else {
  await runs(`retry --workflow Doc --since 2h${status === "waiting" ? " --now" : ""}`)
  assert.equal(await runs("cancel --workflow Doc --since 2h"), `${count} runs changed`)
}
if (target !== undefined) assert.match(await runs(`move --url ${target}`), /runs moved/)
else {
  const confirmation = await visit(`?workflow=Doc&since=2h&do=${action}`, "<form")
  const body = new URLSearchParams({ do: action, runs: confirmedRuns(confirmation) })
  await visit("?workflow=Doc&since=2h", status === "done" ? "runs deleted" : "runs changed", { method: "POST", body })
}
await dispose()
