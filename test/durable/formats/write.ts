/**
 * Writes the stored runs of a release into `journals`: `node test/durable/formats/write.ts format-2` makes `format-2.db` and
 * `format-2.sql`, with the package as it was built last, and records them in the manifest. It needs `pg_dump`, which comes with PostgreSQL.
 * A second argument names a folder whose `runs.ts` leaves the runs in place of `leave.ts`, such as `names`.
 * With `--from format-7`, the runs of that saved journal are upgraded and continued, and the process is killed again.
 */
import { execFileSync, spawnSync } from "node:child_process"
import { copyFileSync, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { parseArgs } from "node:util"
import { Effect } from "effect"
import { startServer } from "../server.ts"
import { copyOf, inServer } from "./copies.ts"
import { record, savedAs } from "./manifest.ts"

const { positionals, values } = parseArgs({ allowPositionals: true, options: { from: { type: "string" } } })
const [name, ...runs] = positionals
const earlier = values.from === undefined ? undefined : savedAs(values.from)
if (name === undefined) throw new Error("Name the files, such as `format-2`")
const path = join(import.meta.dirname, "journals", name)
if (existsSync(`${path}.db`)) throw new Error(`${name} has been written: what a release has stored is never edited`)

/** The statements of a dump, with a line `--` between them, as `copies.ts` reads them. */
const statementsOf = (dump: string): string => {
  // Comments, commands of psql, and settings that servers of other versions may not know.
  const statements = dump.replace(/^(--|\\|SET |SELECT pg_catalog\.set_config).*\n/gm, "").trim()
  // Within functions, no line begins with a capital.
  return ["SET check_function_bodies = false", ...statements.replace(/;$/, "").split(/;\n+(?=[A-Z])/)].join("\n--\n")
}

/** Leaves runs in a file or a server. */
const leave = (place: string) => {
  const program = runs.length === 0 ? "leave.ts" : "leaveFolder.ts"
  const flags = earlier === undefined ? [] : ["--continue"]
  const { signal } = spawnSync(process.execPath, [join(import.meta.dirname, program), place, ...runs, ...flags], {
    stdio: "inherit"
  })
  if (signal !== "SIGKILL") throw new Error("The process has ended by itself")
}

/** The oldest times in the manifest are only accurate to a day, and a run whose times are in the future is not due. */
const age = "2 days"

const folder = mkdtempSync(join(tmpdir(), "sluice-format-"))
const server = await startServer()
try {
  const file = join(folder, "runs.db")
  const url = earlier === undefined ? server.url : server.url.replace(/[^/]+$/, "earlier")
  if (earlier !== undefined)
    await Effect.gen(function* () {
      copyFileSync(yield* copyOf(earlier, age), file)
      yield* inServer(earlier, age, server.url, "earlier")
    }).pipe(Effect.scoped, Effect.runPromise)

  leave(file)
  const db = new DatabaseSync(file)
  db.exec(`vacuum into '${path}.db'`)
  db.close()

  leave(url)
  const options = ["--inserts", "--no-owner", "--no-privileges", `--dbname=${url}`]
  writeFileSync(`${path}.sql`, statementsOf(execFileSync("pg_dump", options, { encoding: "utf8" })))
  record({ name, folder: runs[0], from: earlier?.name, written: new Date().toISOString() })
} finally {
  await server.end()
  rmSync(folder, { recursive: true })
}
