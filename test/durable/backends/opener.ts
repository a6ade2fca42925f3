/** A child process for `sqlite-opening.slow.test.ts`. It opens a new SQLite file as soon as it receives the filename. */
import { existsSync } from "node:fs"
import { Cause, Console, Effect, Exit, Layer, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { sluice } from "../../../src/operate/cli/command.ts"
import * as platform from "../../../src/operate/cli/platform.ts"

class Greeting extends Workflow.durable("Greeting", { timeout: Infinity })
  .state("Greet", Schema.String, ["Greeted"])
  .exit("Greeted", Schema.String)
  .start("Greet") {}

const greeting = Greeting.implement({ Greet: ({ payload, to }) => to.Greeted(payload) })

/** The ways in which a process can use the file. Each returns whether it succeeded. */
const roles = {
  /** Starts a run and executes it. */
  service: (filename: string) =>
    Greeting.run("Ada").pipe(
      Effect.provide(Layer.provide(Durable.layer(greeting), SqliteJournal.layer({ filename }))),
      Effect.map(({ payload }) => payload === "Ada")
    ),
  /** Starts a run for others to work on. */
  client: (filename: string) =>
    Durable.start(Greeting, "Bob").pipe(
      Effect.provide(Layer.provideMerge(Durable.client(Greeting), SqliteJournal.layer({ filename }))),
      Effect.as(true)
    ),
  /** Creates an application table in the same file. */
  program: (filename: string) =>
    Effect.gen(function* () {
      const sql = yield* SqlClient.SqlClient
      yield* sql`create table guest (name text)`
      yield* sql.withTransaction(sql`insert into guest values (${"Cid"})`)
      return (yield* sql`select name from guest`).length === 1
    }).pipe(Effect.provide(SqliteJournal.sqlClient({ filename }))),
  /** Lists runs with the CLI, retrying until the file contains a journal. */
  command: (filename: string): Effect.Effect<boolean> =>
    Effect.gen(function* () {
      while (!existsSync(filename)) yield* Effect.yieldNow
      const lines: Array<unknown> = []
      const quiet: Console.Console = { ...console, log: (line) => lines.push(line), error: (line) => lines.push(line) }
      const listing = sluice(["runs", "list", "--db", filename]).pipe(Effect.provide(platform.layer))
      const exit = yield* Effect.exit(Effect.provideService(listing, Console.Console, quiet))
      if (Exit.isSuccess(exit)) return true
      const said = lines.join("\n")
      return yield* said.includes("has no journal") ? roles.command(filename) : Effect.die(said)
    })
}

export type Role = keyof typeof roles

const role: (filename: string) => Effect.Effect<boolean, unknown> = roles[process.argv[2] as Role]

process.on("message", async (filename: string) => {
  const exit = await Effect.runPromiseExit(role(filename))
  process.send!(Exit.isSuccess(exit) ? exit.value : Cause.pretty(exit.cause))
})
process.on("disconnect", () => process.exit())
process.send!("ready")
