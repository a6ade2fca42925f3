/** A process that leaves the runs of this folder in the file or the server that it is given, and kills itself. `write.ts` starts it. */
import { Effect } from "effect"
import { service } from "../names/service.ts"
import { journalAt } from "../place.ts"
import { leave } from "./runs.ts"

await leave.pipe(
  // Long enough for the writes that follow the last request.
  Effect.andThen(Effect.sleep("1 second")),
  Effect.andThen(
    Effect.sync(() => {
      console.log(`The external service has got these requests:\n${service.requests.toSorted().join("\n")}`)
      process.kill(process.pid, "SIGKILL")
    })
  ),
  Effect.andThen(Effect.never),
  Effect.scoped,
  Effect.provide(journalAt(process.argv[2]!)),
  Effect.runPromise
)
