import { DatabaseSync } from "node:sqlite"
import { expect, it } from "@effect/vitest"
import { Context, Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { newFile } from "../files.ts"
import { newRun } from "../journal/journal.ts"
import { memoryJournal, sqliteJournal } from "../kinds.ts"
import { postgresJournal, serverOfTests } from "../postgres.ts"

const server = serverOfTests()

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Add")
  .signal("Close")
  .state("Count", Schema.Number, ["Count", "Done"])
  .exit("Done", Schema.Number)
  .start("Count") {}

const order = Order.implement({
  Count: Order.wait("Count", {
    Add: ({ payload, to }) => to.Count(payload + 1),
    Close: ({ payload, to }) => to.Done(payload)
  })
})

const id: string = JSON.parse("42")
const kinds = [
  { name: "memory", kind: memoryJournal },
  { name: "SQLite", kind: sqliteJournal }
]

const countsOnce = (journal: Durable.Journal, ids: ReadonlyArray<string>) =>
  Effect.gen(function* () {
    for (const id of ids) {
      yield* Durable.start(Order, 0, { id })
      yield* Order.fork(0, { id })
      yield* Durable.signal(Order, id, { signal: "Add", id })
    }
    yield* Order.signal(id, "Close")
    expect(yield* Durable.list(Order)).toHaveLength(1)
    expect(yield* Durable.wait(Order, id)).toMatchObject({ payload: 1 })
    expect(yield* Order.run(0, { id })).toMatchObject({ payload: 1 })
  }).pipe(Effect.scoped, Effect.provide(Layer.provide(Durable.layer(order), Layer.succeed(Durable.Journal, journal))))

it.live.each([...kinds, { name: "PostgreSQL", kind: postgresJournal(() => server().url) }])(
  'the number 42 and the string "42" count as the same run id and signal id (journal: $name)',
  ({ kind }) => Effect.flatMap(Effect.flatten(kind), (journal) => countsOnce(journal, [id, "42"]))
)

// The test writes the number straight to the database, without first converting it to a string.
it.live("starting or signalling with a numeric id creates no duplicate of what an older Sluice release saved", () =>
  Effect.gen(function* () {
    const filename = yield* newFile
    const journal = Context.get(yield* Layer.build(SqliteJournal.layer({ filename })), Durable.Journal)
    yield* journal.create({ ...newRun(id), input: "0", place: "Count", payload: "0", deadline: undefined, wakeAt: 0 })
    yield* journal.send({ workflow: "Order", id }, { kind: "signal", name: "Add", payload: "null", at: 0, id: "42" })
    const database = new DatabaseSync(filename)
    expect(database.prepare("update sluice_message set id = ?").run(id).changes).toBe(1)
    database.close()
    yield* countsOnce(journal, [id])
  })
)
