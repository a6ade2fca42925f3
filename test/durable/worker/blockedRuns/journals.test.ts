import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Layer } from "effect"
import { Journal } from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { describe, onTestFinished } from "vitest"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { blocksIn } from "./inJournal.ts"

describe("runs that block on failure, with an in-memory journal", () =>
  blocksIn(() => {
    const memory = new MemoryDatabase()
    return Layer.sync(Journal, () => make(memory))
  }))

describe("runs that block on failure, with SQLite", () =>
  blocksIn(() => {
    const folder = mkdtempSync(join(tmpdir(), "sluice-blocks-"))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    return SqliteJournal.layer({ filename: join(folder, "runs.db") })
  }))
