/**
 * Writes the runs of a folder as browser storage and as a Durable Object: `node test/durable/formats/writeTexts.ts format-8-marks marks`
 * makes `format-8-marks.storage` and `format-8-marks.object.sql`. Run `write.ts` with the same arguments first.
 */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { Effect, Layer, Scope } from "effect"
import * as MemoryJournal from "sluice/durable/memory"
import { record, savedAs } from "./manifest.ts"
import { startObject } from "./withObject.ts"

const [name, folder] = process.argv.slice(2)
if (name === undefined || (folder !== "marks" && folder !== "records" && folder !== "situations"))
  throw new Error("Name the files, and then `marks`, `records` or `situations`")
const stored = savedAs(name)

/** Long enough for the writes that follow the last request. */
const lastWrites = () => setTimeout(1000)

const literalOf = (value: unknown): string =>
  typeof value === "string" ? `'${value.replaceAll("'", "''")}'` : String(value)

const ofObject = async (): Promise<string> => {
  await using object = await startObject()
  await object.call("leave", folder)
  await lastWrites()
  const schema = "select * from sqlite_schema where name like 'sluice%' and sql is not null order by type <> 'table'"
  let text = ""
  for (const { name, sql, type } of await object.call("query", schema)) {
    text += `${sql};\n`
    for (const row of type === "table" ? await object.call("query", `select * from ${name}`) : [])
      text += `insert into ${name} values (${Object.values(row).map(literalOf).join(", ")});\n`
  }
  return text
}

const ofStorage = async (): Promise<string> => {
  const { leave }: typeof import("./situations/runs.ts") = await import(`./${folder}/runs.ts`)
  const items = new Map<string, string>()
  const storage: MemoryJournal.TextStorage = {
    getItem: (item) => items.get(item) ?? null,
    setItem: (item, text) => void items.set(item, text)
  }
  await Layer.build(MemoryJournal.inStorage(storage, "runs")).pipe(
    Effect.flatMap((journal) => Effect.provide(leave, journal)),
    Scope.provide(Scope.makeUnsafe()),
    Effect.runPromise
  )
  await lastWrites()
  return items.get("runs")!
}

// What a release has stored is never replaced.
writeFileSync(join(import.meta.dirname, "journals", `${name}.object.sql`), await ofObject(), { flag: "wx" })
writeFileSync(join(import.meta.dirname, "journals", `${name}.storage`), await ofStorage(), { flag: "wx" })
record({ ...stored, textsWritten: new Date().toISOString() })
// Some runs are still at work.
process.exit()
