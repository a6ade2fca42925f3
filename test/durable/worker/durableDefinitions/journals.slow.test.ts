import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Layer } from "effect"
import { Journal } from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { describe, onTestFinished } from "vitest"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { durableIn, onceUnderGraceIn } from "./inJournal.ts"

const newFile = () => {
  const folder = mkdtempSync(join(tmpdir(), "sluice-durable-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return { filename: join(folder, "runs.db") }
}

describe("`Workflow.durable` with an in-memory journal", () =>
  durableIn(() => {
    const memory = new MemoryDatabase()
    return Layer.sync(Journal, () => make(memory))
  }))

describe("`Workflow.durable` with SQLite", () => {
  durableIn(() => SqliteJournal.layer(newFile()))
  onceUnderGraceIn(() => {
    const file = newFile()
    return Layer.merge(SqliteJournal.layer(file), SqliteJournal.sqlClient(file))
  })
})
