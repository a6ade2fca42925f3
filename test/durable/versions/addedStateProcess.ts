/** A worker of one of the releases in `addedState.ts`. It sends "ready" to its parent, and then "unblocked" for each run. */
import { Effect, Layer, Scope } from "effect"
import * as PostgresJournal from "sluice/durable/postgres"
import { reportingUnblocks, workerOf } from "./addedState.ts"

const [release, url, schema] = process.argv.slice(2)
const journal = Layer.provide(
  reportingUnblocks(() => process.send!("unblocked")),
  PostgresJournal.layer({ url: url!, schema: schema! })
)
const worker = workerOf(release === "old" ? "old" : "new", journal)
await Effect.runPromise(Layer.buildWithScope(worker, Scope.makeUnsafe()))

// If the parent process is killed, it cannot clean up, so this process has to exit by itself.
process.on("disconnect", () => process.exit())
process.send!("ready")
