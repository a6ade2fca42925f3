/**
 * Executes one of the scenarios in stories.ts. The worker crashes at the chosen point, and a new worker starts a second
 * later.
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { Cause, Effect, Exit, Layer } from "effect"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { SharedJournal } from "../SharedJournal.ts"
import { World } from "../World.ts"
import type { Recording } from "./Recording.ts"
import type { Story } from "./stories.ts"

const direct = (world: World, { script, worker }: Story, journal: SharedJournal, filename: string, moment?: string) =>
  Effect.gen(function* () {
    const database = yield* Layer.build(SqliteJournal.sqlClient({ filename }))
    let death = new AbortController()
    const boot = Effect.sync(() => {
      const { signal } = death
      const layer = Layer.provide(worker, Layer.succeed(Durable.Journal, journal.connect(true)))
      world.time.fork(Effect.provide(Layer.launch(layer), database), () => !signal.aborted)
    })
    world.disturb = (reached) => {
      if (reached !== moment) return Effect.void
      death.abort()
      death = new AbortController()
      world.time.fork(Effect.andThen(Effect.delay(journal.release, "1 second"), boot))
      return Effect.never
    }
    world.time.fork(Effect.delay(boot, "1 second"))
    yield* Effect.provideService(script, Durable.Journal, journal.connect(false))
    death.abort()
  }).pipe(Effect.scoped)

/**
 * Runs the scenario and returns its `World`. The rows that the application wrote to its own database are added to the
 * recording.
 */
export const playStory = async (story: (world: World) => Story, recording: Recording, moment?: string) => {
  const world = new World()
  const folder = mkdtempSync(join(tmpdir(), "sluice-trace-"))
  const filename = join(folder, "shop.db")
  const database = new DatabaseSync(filename)
  try {
    database.exec("pragma synchronous = off; create table bookings (key text)")
    const journal = new SharedJournal(recording.journal(), world)
    const exit = await world.time.run(direct(world, story(world), journal, filename, moment))
    if (exit === undefined) throw new Error("The fibers of the story spin or hang")
    if (Exit.isFailure(exit)) throw new Error(Cause.pretty(exit.cause))
    for (const { name } of database.prepare("select name from sqlite_schema where name in (?, ?)").all(...tables))
      recording.note(`${name}`, database.prepare(`select * from ${name} order by rowid`).all())
    return world
  } finally {
    database.close()
    rmSync(folder, { recursive: true })
  }
}

const tables = ["bookings", "sluice_once"]
