/** Workflows whose input, payload and error each hold a whole document. */
import { Join, Workflow } from "sluice"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as z from "zod"

const Input = z.object({ status: z.string(), text: z.string() })

export class Doc extends Workflow.durable("Doc", { timeout: "7 days" })
  .tag("team", z.string(), { concurrency: 1000 })
  .state("Route", Input, ["Send", "Parse", "Done"])
  .state("Send", z.string(), ["Done"])
  .state("Parse", z.string(), ["Done"])
  .exit("Done", z.string())
  .start("Route") {}

export const doc = Doc.implement({
  Route: ({ payload: { status, text }, to }) =>
    status === "waiting" ? to.Send(text) : status === "blocked" ? to.Parse(text) : to.Done(text),
  Send: Doc.task("Send", ({ to }) => Promise.reject(new TypeError("down")).then(to.Done)).retry({ delay: "1 hour" }),
  Parse: ({ payload, to }) => Promise.reject(new TypeError(`cannot parse ${payload}`)).then(to.Done)
})

export class Batch extends Workflow.durable("Batch", { timeout: "7 days" })
  .state("Each", z.object({ count: z.int(), document: Input }), ["Done"])
  .exit("Done")
  .start("Each") {}

export const batch = Batch.implement({
  Each: Batch.forEach(
    "Each",
    ({ payload }) => Array.from({ length: payload.count }, (_, n) => n),
    Workflow.call(Doc, ({ payload }) => payload.document)
  ).join(Join.all, ({ to }) => to.Done.after("1 day"))
})

export const tags = () => ({ team: "a" })

export const journalAt = (flag: string, location: string) =>
  flag === "--db" ? SqliteJournal.layer({ filename: location }) : PostgresJournal.layer({ url: location })
