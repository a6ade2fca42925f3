/**
 * Has saved `journals/format-7-0.12.0-inFlight.*` and `inFlight/recorded.json`. It only works in a built checkout of
 * 0.12.0, into which the folder `inFlight` has been copied. It prints the entry for the manifest.
 */
import assert from "node:assert"
import { execFileSync, spawn } from "node:child_process"
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { json } from "node:stream/consumers"
import { Effect, Record } from "effect"
import { startWorkerd } from "../../../../support/workerd.ts"
import { startServer } from "../../../server.ts"
import { copyOf } from "../../copies.ts"

const stored = { name: "format-7-0.12.0-inFlight", folder: "inFlight", written: new Date().toISOString() }
const path = join(import.meta.dirname, "../../journals", stored.name)
const folder = mkdtempSync(join(tmpdir(), "sluice-format-"))

const playIn = (place, phase) => {
  const args = [join(import.meta.dirname, "process.js"), place, phase]
  return json(spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] }).stdout)
}

const leaveIn = async (place) => {
  const story = await playIn(place, "before")
  await playIn(place, "whileDown")
  return story
}

const saveFile = async () => {
  const before = await leaveIn(join(folder, "runs.db"))
  new DatabaseSync(join(folder, "runs.db")).exec(`vacuum into '${path}.db'`)
  const finishCopy = Effect.flatMap(copyOf(stored, "25 days"), (file) => Effect.promise(() => playIn(file, "after")))
  const after = await Effect.runPromise(Effect.scoped(finishCopy))
  const recorded = Record.map(before, (story, id) => ({ before: story, after: after[id] }))
  writeFileSync(join(import.meta.dirname, "../recorded.json"), JSON.stringify(recorded))
  return before
}

const saveServer = async () => {
  const server = await startServer()
  try {
    const story = await leaveIn(server.url)
    const options = ["--inserts", "--no-owner", "--no-privileges", `--dbname=${server.url}`]
    const dump = execFileSync("pg_dump", options, { encoding: "utf8" })
    const statements = dump.replace(/^(--|\\|SET |SELECT pg_catalog\.set_config).*\n/gm, "").trim()
    const all = ["SET check_function_bodies = false", ...statements.replace(/;$/, "").split(/;\n+(?=[A-Z])/)]
    writeFileSync(`${path}.sql`, all.join("\n--\n"))
    return story
  } finally {
    await server.end()
  }
}

const saveStorage = async () => {
  const story = await leaveIn(join(folder, "runs.storage"))
  copyFileSync(join(folder, "runs.storage"), `${path}.storage`)
  return story
}

const literalOf = (value) => (typeof value === "string" ? `'${value.replaceAll("'", "''")}'` : String(value))

const saveObject = async () => {
  await using workerd = await startWorkerd({ entry: join(import.meta.dirname, "object.js"), objects: { RUNS: "Runs" } })
  const call = async (body) => (await workerd.fetch("/", { method: "POST", body })).json()
  const story = await call("before")
  await workerd.restart()
  await call("whileDown")
  const schema = "select * from sqlite_schema where name like 'sluice%' and sql is not null order by type <> 'table'"
  let text = ""
  for (const { name, sql, type } of await call(schema)) {
    text += `${sql};\n`
    for (const row of type === "table" ? await call(`select * from ${name}`) : [])
      text += `insert into ${name} values (${Object.values(row).map(literalOf).join(", ")});\n`
  }
  writeFileSync(`${path}.object.sql`, text)
  return story
}

const [before, ...others] = await Promise.all([saveFile(), saveServer(), saveStorage(), saveObject()])
rmSync(folder, { recursive: true })
console.log(JSON.stringify(stored))
// One recording stands for all four journals.
assert.deepStrictEqual(
  others,
  others.map((story) => Record.filter(before, (_, id) => id in story))
)
