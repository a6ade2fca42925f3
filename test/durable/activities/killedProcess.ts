/** A worker for `killed.system.test.ts`. With `start`, it is killed during an activity. With `cancel`, it cancels that run. */
import { rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { PgClient } from "@effect/sql-pg"
import { Effect, Layer, Redacted, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"

const [phase, folder = "", url] = process.argv.slice(2)

class Save extends Workflow.durable("Save", { timeout: "1 day" })
  .state("First", Schema.String, ["Second"])
  .state("Second", Schema.String, ["Done"])
  .exit("Done")
  .start("First") {}

const write = Workflow.activity((name: string) => {
  writeFileSync(join(folder, name), "")
  if (name === "unfinished.row") process.kill(process.pid, "SIGKILL")
}, Schema.Void).undo(({ input }) => rmSync(join(folder, input), { force: true }), { grace: 100 })

const save = Save.implement({
  First: Workflow.perform(Save, "First", { row: write.with(({ payload }) => payload) }).join(Join.all, ({ to }) =>
    to.Second("unfinished.row")
  ),
  Second: Workflow.perform(Save, "Second", { row: write.with(({ payload }) => payload) }).join(Join.all, ({ to }) =>
    to.Done()
  )
})

const journal: Layer.Layer<Durable.Journal, unknown> =
  url === undefined
    ? SqliteJournal.layer({ filename: join(folder, "runs.db") })
    : Layer.provide(PostgresJournal.layer(), PgClient.layer({ url: Redacted.make(url) }))

await Effect.gen(function* () {
  if (phase === "start") yield* Durable.start(Save, "finished.row", { id: "r" })
  else yield* Durable.cancel(Save, "r")
}).pipe(Effect.provide(Layer.provide(Durable.client(Save), journal)), Effect.runPromise)

await Effect.gen(function* () {
  yield* Effect.exit(Durable.wait(Save, "r"))
  console.log(`status: ${(yield* Durable.get(Save, "r")).status}`)
}).pipe(Effect.provide(Layer.provide(Durable.layer(save), journal)), Effect.runPromise)
