/**
 * Uses a SQLite journal and reports the errors that it gets. `jest.test.ts` runs this in a VM context whose classes
 * differ from those of Node's built-in modules.
 */
import { statSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { Effect, Layer } from "effect"
import { SqlClient } from "effect/sql"
import * as SqliteJournal from "sluice/durable/sqlite"
import { realPath } from "../../src/durable/backends/sqlite/fileErrors.ts"

const refusalOf = (filename: string) =>
  Effect.map(Effect.flip(Layer.build(SqliteJournal.layer({ filename }))), ({ message }) => message)

export const observe = (folder: string): Promise<Readonly<Record<string, unknown>>> =>
  Effect.gen(function* () {
    const [text, filename] = [join(folder, "text.db"), join(folder, "runs.db")]
    writeFileSync(text, "This is not a database. ".repeat(100))
    symlinkSync(join(folder, "target.db"), join(folder, "link.db"))
    const sql = yield* Effect.provideContext(
      SqlClient.SqlClient,
      yield* Layer.build(SqliteJournal.sqlClient({ filename }))
    )
    yield* sql`create table seen (at text primary key)`
    const other = new DatabaseSync(filename)
    other.exec("begin immediate")
    setTimeout(() => other.close(), 20)
    const insert = sql`insert into seen values (${statSync(text).mtime})`
    yield* insert
    return {
      isForeign: yield* Effect.flip(
        Effect.try({ try: () => statSync(join(folder, "none")), catch: (error) => !(error instanceof Error) })
      ),
      twice: (yield* Effect.flip(insert)).reason._tag,
      text: yield* refusalOf(text),
      noFolder: yield* refusalOf(join(folder, "none", "runs.db")),
      link: realPath(join(folder, "link.db"))
    }
  }).pipe(Effect.scoped, Effect.runPromise)
