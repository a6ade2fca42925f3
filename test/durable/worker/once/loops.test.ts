/** A state that loops to itself with `Durable.once` writes its rows once per iteration, even across a restart. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it } from "@effect/vitest"
import { Deferred, Effect, Layer, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"

class Import extends Workflow.durable("Import", { timeout: Infinity })
  .state("Copy", Schema.Int, ["Copy", "Copied"])
  .exit("Copied")
  .start("Copy") {}

/** Returns the Layer of a process that copies five pages. It runs `afterRow` inside each page's transaction. */
const live = (filename: string, afterRow: (page: number) => Effect.Effect<void>) => {
  const Copy = Import.task(
    "Copy",
    Durable.once(function* ({ payload: page, to }) {
      const sql = yield* SqlClient.SqlClient
      yield* sql`insert into pages (page) values (${page})`
      yield* afterRow(page)
      return page < 5 ? to.Copy(page + 1) : to.Copied()
    })
  ).catchTag("SqlError", Effect.die)
  return Durable.layer(Import.implement({ Copy }), { shutdownTimeout: 0 }).pipe(
    Layer.provideMerge(SqliteJournal.sqlClient({ filename })),
    Layer.provide(SqliteJournal.layer({ filename }))
  )
}

const folder = Effect.acquireRelease(
  Effect.sync(() => mkdtempSync(join(tmpdir(), "sluice-import-"))),
  (folder) => Effect.sync(() => rmSync(folder, { recursive: true }))
)

it.live("a looping state commits each iteration's SQL exactly once, even if its process stops mid-transaction", () =>
  Effect.gen(function* () {
    const filename = join(yield* folder, "pages.db")
    const reached = yield* Deferred.make<void>()
    const hang = Effect.andThen(Deferred.succeed(reached, undefined), Effect.never)
    yield* Effect.gen(function* () {
      yield* SqlClient.SqlClient.use((sql) => sql`create table pages (page integer)`)
      yield* Durable.start(Import, 1, { id: "pages" })
      yield* Deferred.await(reached)
    }).pipe(Effect.provide(live(filename, (page) => (page === 3 ? hang : Effect.void))))

    const rows = yield* Effect.gen(function* () {
      expect(yield* Durable.wait(Import, "pages")).toMatchObject({ _tag: "Copied" })
      return yield* SqlClient.SqlClient.use((sql) => sql<{ page: number }>`select page from pages order by rowid`)
    }).pipe(Effect.provide(live(filename, () => Effect.void)))
    expect(rows.map(({ page }) => page)).toEqual([1, 2, 3, 4, 5])
  })
)
