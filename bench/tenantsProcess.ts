/**
 * The worker process for `tenants.ts`. It processes documents and reports each simulated model call, or sends emails if
 * it is given a service URL.
 */
import { setTimeout as sleep } from "node:timers/promises"
import { Join, Rejected, Workflow } from "sluice"
import * as PostgresJournal from "sluice/durable/postgres"
import * as Guard from "sluice/guard"
import { open } from "sluice/promise"
import * as z from "zod"

export interface Call {
  readonly tenant: string
  /** Start of the call, in milliseconds since the epoch. */
  readonly at: number
}

/** The rate limit, in calls per second. */
export const limit = 40

export class Document extends Workflow.durable("Document", { timeout: Infinity })
  .event("PageRead", z.int(), { keep: "all" })
  .state("Read", z.string(), ["Done"])
  .exit("Done")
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

export class Mail extends Workflow.durable("Mail", { timeout: Infinity })
  .state("Send", z.void(), ["Sent"])
  .exit("Sent")
  .start("Send") {}

class TooManyRequests extends Error {
  readonly millis: number

  constructor({ headers }: Response) {
    super("429")
    this.millis = Number(headers.get("retry-after")) * 1000
  }
}

const retryAfter = (error: unknown): number | undefined =>
  error instanceof Rejected && error.cause instanceof TooManyRequests ? error.cause.millis : undefined

const sendTo = (url: string) =>
  Mail.task("Send", async ({ to }) => {
    const response = await fetch(url)
    if (response.status === 429) throw new TooManyRequests(response)
    return to.Sent()
  })
    .guard(Guard.sharedRate("mail", () => ({ limits: { calls: { limit, window: "1 second", retryAfter } } })))
    .retry({ times: 5, delay: (error) => retryAfter(error) ?? 100 })

if (process.argv[1] === import.meta.filename) {
  process.on("disconnect", () => process.exit())
  const [url, service] = process.argv.slice(2)
  const journal = PostgresJournal.layer({ url: url! })
  if (service === undefined) await open(Document.implement({ Read }), { journal })
  else {
    await open(Mail.implement({ Send: sendTo(service) }), { journal })
    process.send!("ready")
  }
}
