/** Plays a phase in a file, a server or the file of a browser's storage, prints its story, and kills itself. */
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { Effect } from "effect"
import { SqlClient } from "effect/sql"
import * as MemoryJournal from "sluice/durable/memory"
import { journalAt } from "../../place.ts"
import { playPhase } from "./phase.js"

const [place, phase] = process.argv.slice(2)
const hasSql = !place.endsWith(".storage")
let text = !hasSql && existsSync(place) ? readFileSync(place, "utf8") : null
const storage = { getItem: () => text, setItem: (_, next) => (text = next) }
const createTable = SqlClient.SqlClient.use((sql) => sql`create table if not exists payments (run text)`)

await Effect.andThen(hasSql ? createTable : Effect.void, playPhase(phase, hasSql)).pipe(
  Effect.map((story) => {
    if (!hasSql) writeFileSync(place, text)
    writeFileSync(1, JSON.stringify(story))
    return process.kill(process.pid, "SIGKILL")
  }),
  Effect.scoped,
  Effect.provide(hasSql ? journalAt(place) : MemoryJournal.inStorage(storage, "runs")),
  Effect.runPromise
)
