/**
 * The last axis of the test matrix: where runs are stored. `calls` is an in-memory journal whose runs are executed only
 * by `Durable.work`.
 */
import { existsSync, mkdtempSync, rmSync, statfsSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { PgClient } from "@effect/sql-pg"
import { Context, Effect, Layer, Redacted, type Scope } from "effect"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { startServer } from "../durable/server.ts"
import { inCalls } from "./calls.ts"
import { memories } from "./Replica.ts"

export type Journal = Context.Service.Shape<typeof Durable.Journal>

/** Returns the journal for the next test execution, or `undefined` for runs without a journal. */
export type NextJournal = Effect.Effect<Journal | undefined>

const open = <E>(layer: Layer.Layer<Journal, E>) =>
  Effect.orDie(Effect.map(Layer.build(layer), Context.get(Durable.Journal)))

/** Whether a folder has 1 GiB free. In many containers, /dev/shm is smaller than that. */
const hasRoom = (folder: string) => {
  const { bavail, bsize } = statfsSync(folder)
  return bavail * bsize > 2 ** 30
}

/** No test simulates a power loss, so keep database files in shared memory and avoid a disk sync on every commit. */
const fastFolder = existsSync("/dev/shm") && hasRoom("/dev/shm") ? "/dev/shm" : tmpdir()

export const folder = Effect.acquireRelease(
  Effect.sync(() => mkdtempSync(join(fastFolder, "sluice-laws-"))),
  (folder) => Effect.sync(() => rmSync(folder, { recursive: true }))
)

export const server = Effect.acquireRelease(
  Effect.promise(() => startServer()),
  ({ end }) => Effect.promise(end)
)

const inMemory = Effect.sync((): Journal => {
  const memory = new MemoryDatabase()
  const journal = make(memory)
  memories.set(journal, memory)
  return journal
})

export const journals = {
  none: Effect.succeed(Effect.undefined),
  memory: Effect.succeed(inMemory),
  calls: Effect.succeed(Effect.map(inMemory, inCalls)),
  SQLite: Effect.flatMap(folder, (folder) =>
    Effect.map(open(SqliteJournal.layer({ filename: join(folder, "runs.db") })), Effect.succeed)
  ),
  PostgreSQL: Effect.flatMap(server, ({ url }) =>
    Effect.map(
      open(Layer.provide(PostgresJournal.layer(), PgClient.layer({ url: Redacted.make(url) }))),
      Effect.succeed
    )
  )
} satisfies Record<string, Effect.Effect<NextJournal, never, Scope.Scope>>
