/** A process that leaves the runs of a folder in the file or the server that it is given, and kills itself. `write.ts` starts it. */
import { Effect } from "effect"
import { service } from "./names/service.ts"
import { journalAt } from "./place.ts"

const [place, folder] = process.argv.slice(2)
const { leave }: typeof import("./names/runs.ts") = await import(`./${folder}/runs.ts`)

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
  Effect.provide(journalAt(place!)),
  Effect.runPromise
)
