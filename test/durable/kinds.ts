/** Creates an empty journal for each backend: memory, browser storage and SQLite. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Context, Effect, Layer, type Scope } from "effect"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { Journal } from "../../src/durable/journal/Journal.ts"

/** Opens the journal as another process would, so that it shares its runs with the instances opened before. */
export type Open = Effect.Effect<Journal, never, Scope.Scope>

/** Creates an empty journal, and returns how to open it. */
export type JournalKind = Effect.Effect<Open, never, Scope.Scope>

export const memoryJournal = Effect.sync((): Open => {
  const memory = new MemoryDatabase()
  return Effect.sync(() => make(memory))
})

export const storedJournal = Effect.sync((): Open => {
  const texts = new Map<string, string>()
  const storage = {
    getItem: (name: string) => texts.get(name) ?? null,
    setItem: (name: string, text: string) => void texts.set(name, text)
  }
  return Layer.build(Layer.fresh(MemoryJournal.inStorage(storage, "runs"))).pipe(
    Effect.map((services) => Context.get(services, Journal)),
    Effect.orDie
  )
})

export const sqliteJournal = Effect.map(
  Effect.acquireRelease(
    Effect.sync(() => mkdtempSync(join(tmpdir(), "sluice-journal-"))),
    (folder) => Effect.sync(() => rmSync(folder, { recursive: true }))
  ),
  (folder): Open =>
    Layer.build(SqliteJournal.layer({ filename: join(folder, "runs.db") })).pipe(
      Effect.map((services) => Context.get(services, Journal)),
      Effect.orDie
    )
)
