/**
 * A process that leaves runs behind in each way in which they can stand, in the file or the server that it is given: it kills itself while
 * some are at work. `write.ts` starts it, and passes `--continue` if the journal already has the runs.
 */
import { Effect, Layer } from "effect"
import * as approvals from "./approvals.ts"
import * as chats from "./chats.ts"
import * as orders from "./orders.ts"
import { asked } from "./partner.ts"
import { journalAt } from "./place.ts"
import * as trips from "./trips.ts"

const starts = process.argv.includes("--continue") ? [] : [orders.start, trips.start, approvals.start, chats.start]

await Effect.all(starts).pipe(
  // Long enough for all that the runs do until they stand.
  Effect.andThen(Effect.sleep("3 seconds")),
  Effect.andThen(
    Effect.sync(() => {
      console.log("A partner was given these keys:", asked.sort())
      process.kill(process.pid, "SIGKILL")
    })
  ),
  Effect.andThen(Effect.never),
  Effect.provide(Layer.mergeAll(orders.live, trips.live, approvals.live, chats.live)),
  Effect.provide(journalAt(process.argv[2]!)),
  Effect.runPromise
)
