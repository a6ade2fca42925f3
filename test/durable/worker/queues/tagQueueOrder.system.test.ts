/** Runs the tests of `tagQueueOrder.ts` with the other journals. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { sqliteJournal } from "../../kinds.ts"
import { connect, newSchema, openWith, postgresJournal, serverOfTests } from "../../postgres.ts"
import { describeQueues, setUp } from "./tagQueueOrder.ts"

const server = serverOfTests()

// Only the last run in the queue may have its input replaced. A run queued in a transaction counts too.
// The tag has `latest: true`, so a new start normally replaces the input of a queued run.
it.live(
  "`Durable.start` does not replace a queued run's input if an SQL transaction has queued another run behind that run",
  () =>
    Effect.gen(function* () {
      const sql = yield* connect(server().url)
      const journal = yield* openWith(sql, { schema: newSchema() })
      const { begun, gate, outside, reaches, start, working } = yield* setUp(journal, { concurrency: 1, latest: true })
      const last = yield* outside(
        start(0).pipe(Effect.andThen(sql.withTransaction(start(1))), Effect.andThen(start(2)))
      )
      yield* gate.open
      yield* working(reaches(last, "done"))
      expect(begun).toEqual([0, 1, 2])
    })
)

describeQueues("SQLite", sqliteJournal)
describeQueues(
  "PostgreSQL",
  postgresJournal(() => server().url)
)
