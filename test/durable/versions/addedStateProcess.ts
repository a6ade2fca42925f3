/**
 * A worker of one of the releases in `addedState.ts`. It sends "ready" to its parent, and then "unblocked" for each run.
 * After the message "hold", which it answers with "held", its claims wait for the message "resume".
 */
import { Effect, Latch, Layer, Scope } from "effect"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import { reportingUnblocks, workerOf } from "./addedState.ts"

const [release, url, schema] = process.argv.slice(2)
const mayClaim = Latch.makeUnsafe(true)
const holdingClaims = Layer.effect(
  Durable.Journal,
  Effect.map(Effect.service(Durable.Journal), (journal) => ({
    ...journal,
    take: (...args: Parameters<typeof journal.take>) => mayClaim.whenOpen(journal.take(...args))
  }))
)
const journal = reportingUnblocks(() => process.send!("unblocked")).pipe(
  Layer.provide(holdingClaims),
  Layer.provide(PostgresJournal.layer({ url: url!, schema: schema! }))
)
const worker = workerOf(release === "old" ? "old" : "new", journal)
await Effect.runPromise(Layer.buildWithScope(worker, Scope.makeUnsafe()))

// If the parent process is killed, it cannot clean up, so this process has to exit by itself.
process.on("disconnect", () => process.exit())
process.on("message", (message) => {
  if (message === "hold") {
    mayClaim.closeUnsafe()
    process.send!("held")
  } else if (message === "resume") mayClaim.openUnsafe()
})
process.send!("ready")
