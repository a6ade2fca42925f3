/** A process of `tenants.ts`. It reads documents, and reports each call of the model. */
import { setTimeout as sleep } from "node:timers/promises"
import { Join, Rejected, Workflow } from "sluice"
import * as PostgresJournal from "sluice/durable/postgres"
import * as Guard from "sluice/guard"
import { open } from "sluice/promise"
import { z } from "zod"

export interface Call {
  readonly tenant: string
  /** Start of the call, in milliseconds since the epoch. */
  readonly at: number
}

/** Calls of the model in a second. */
export const limit = 40

export class Document extends Workflow.define("Document")
  .event("PageRead", z.int(), { keep: "all" })
  .state("Read", z.string(), ["Done"])
  .exit("Done")
  .failure(Rejected)
  .start("Read") {}

const Read = Document.forEach(
  "Read",
  () => [1, 2, 3, 4],
  async ({ emit, input: tenant, item }) => {
    process.send!({ tenant, at: Date.now() } satisfies Call)
    await sleep(50)
    await emit.PageRead(item)
    return `page ${item}`
  },
  { concurrency: 4 }
)
  .policy((page) =>
    page.guard(
      Guard.sharedRate("model", ({ input: tenant }) => ({
        tenant,
        limits: {
          calls: { limit, window: "1 second" },
          tokens: { limit: 600_000, window: "1 minute", tokens: 200 },
          plan: { limit: 3000, window: "1 minute", perTenant: true }
        }
      }))
    )
  )
  .journal(z.string())
  .join(Join.all, ({ to }) => to.Done())

if (process.argv[1] === import.meta.filename) {
  process.on("disconnect", () => process.exit())
  await open(Document.implement({ Read }), { journal: PostgresJournal.layer({ url: process.argv[2]! }) })
}
