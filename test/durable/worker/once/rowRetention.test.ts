/** Runs the tests of `rowRetention.ts` with SQLite, and those that need a journal to fail. */
import { assert, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal } from "../../../../src/durable/journal/Journal.ts"
import { newFile } from "../../files.ts"
import { begin, booked, describeRecords, describeRetention, inFile, newHalt, withAccount } from "./rowRetention.ts"

// Before committing, `Durable.once` reads the journal to check that this process still owns the run.
it.effect("`Durable.once` retries its transaction if the journal is unavailable just before the commit", () =>
  Effect.gen(function* () {
    const journal = make(new MemoryDatabase())
    let calls = 0
    let isAway = false
    const find: Journal["find"] = (workflow, id) => {
      if (!isAway) return journal.find(workflow, id)
      isAway = false
      return Effect.fail(new Durable.JournalUnavailable({ reason: "away" }))
    }
    const before = Effect.sync(() => {
      isAway = ++calls === 1
    })
    const book = yield* begin({ before, journal: { ...journal, find } })
    assert.strictEqual((yield* book(1)).payload, 1)
    assert.deepStrictEqual([calls, yield* booked], [2, [1]])
  }).pipe(withAccount(inFile))
)

// The process stops right after the commit. The sender must still get the handler's reply.
// The run either stays in its state or leaves it.
it.live.each(["stays", "leaves"])(
  "a restart does not repeat SQL that a signal handler committed with `Durable.once` (run's next move: %s)",
  (how) => {
    class Till extends Workflow.durable("Till", { timeout: Infinity })
      .signal("Pay", Schema.Int, { reply: Schema.Int })
      .state("Open", Schema.Void, ["Closed"])
      .exit("Closed")
      .start("Open") {}
    const pay = Durable.once(function* ({ signal, stay, to }: Workflow.SignalContext<typeof Till, "Open", "Pay">) {
      const sql = yield* SqlClient.SqlClient
      yield* sql`insert into account values (${signal})`
      return how === "stays" ? stay(signal + 1) : to.Closed().reply(signal + 1)
    })
    const memory = new MemoryDatabase()
    const journal = () => Layer.succeed(Durable.Journal, make(memory))
    const process = (after: Effect.Effect<unknown>) => {
      const Open = Till.wait("Open", { Pay: (context) => Effect.tap(Effect.orDie(pay(context)), after) })
      return Layer.build(Layer.provide(Durable.layer(Till.implement({ Open }), { shutdownTimeout: 0 }), journal()))
    }
    return Effect.gen(function* () {
      const { halt, reached } = newHalt()
      const id = yield* Durable.start(Till, undefined)
      const asking = yield* Effect.forkChild(Till.signal(id, "Pay", 100), { startImmediately: true })
      yield* Effect.scoped(Effect.andThen(process(halt), reached))
      yield* process(Effect.void)
      assert.deepStrictEqual([yield* Fiber.join(asking), yield* booked], [101, [100]])
    }).pipe(Effect.provide(Layer.provide(Durable.client(Till), journal())), withAccount(inFile))
  }
)

describeRecords("SQLite", inFile)
const inOtherFile = Layer.unwrap(Effect.map(newFile, (filename) => SqliteJournal.layer({ filename })))
describeRetention("SQLite", Layer.merge(inFile, inOtherFile))
