/** A process that has a journal, and does with it what `processes.ts` says. */
import { PgClient } from "@effect/sql-pg"
import { Cause, Context, Effect, Exit, Layer, Redacted, Scope } from "effect"
import { JournalUnavailable } from "../../src/core/base/JournalUnavailable.ts"
import * as PostgresJournal from "../../src/durable/backends/postgres/PostgresJournal.ts"
import * as SqliteJournal from "../../src/durable/backends/sqlite/SqliteJournal.ts"
import { Journal } from "../../src/durable/journal/Journal.ts"
import type { Call, Options, Reply } from "./processes.ts"

const reply = (reply: Reply) => process.send!(reply)

const open = (options: Options) =>
  "url" in options
    ? Layer.provide(PostgresJournal.layer(options), PgClient.layer({ url: Redacted.make(options.url) }))
    : SqliteJournal.layer(options)

const scope = Scope.makeUnsafe()
const services = await Effect.runPromise(Layer.buildWithScope(open(JSON.parse(process.argv[2]!)), scope))
const journal = Context.get(services, Journal)

process.on("message", async ({ args, method, n }: Call) => {
  // The arguments are those that the method has been given in the other process.
  const call = journal[method] as (...args: ReadonlyArray<unknown>) => Effect.Effect<unknown, unknown, Scope.Scope>
  const told = [() => reply({ _tag: "Changed" }), () => reply({ _tag: "Lost" })]
  const given = method === "own" ? told : args
  const exit = await Effect.runPromiseExit(Scope.provide(call(...given), scope))
  if (Exit.isSuccess(exit)) return reply({ _tag: "Done", n, value: exit.value })
  const error = Cause.squash(exit.cause)
  reply({ _tag: "Failed", n, reason: error instanceof JournalUnavailable ? error.reason : `Defect: ${error}` })
})

// The process that has begun this one may be killed, and ends nothing then.
process.on("disconnect", () => process.exit())

reply({ _tag: "Ready" })
