/**
 * A worker whose step blocks the event loop until another process has taken over the run. Its arguments are a file in
 * which each attempt appends a marker, the journal's address and, for PostgreSQL, the schema.
 */
import { appendFileSync, statSync } from "node:fs"
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"

class Report extends Workflow.durable("Report", { timeout: Infinity })
  .state("Render", Schema.Void, ["Done"])
  .exit("Done")
  .start("Render") {}

const [marks = "", address = "", schema] = process.argv.slice(2)
const lease = "1 second"
const report = Report.implement({
  Render: ({ to }) => {
    appendFileSync(marks, ".")
    const { size } = statSync(marks)
    while (statSync(marks).size === size) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50)
    return to.Done()
  }
})
const journal =
  schema === undefined
    ? SqliteJournal.layer({ filename: address, lease })
    : PostgresJournal.layer({ url: address, schema, lease })
const reports = await open(report, { journal, maxRecoveries: 2 })
await reports.start(undefined, { id: "r-1" })
setInterval(() => {}, 60_000)
