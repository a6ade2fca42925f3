/** A child process that opens a journal and executes the method calls that `processes.ts` sends to it. */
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
  // The cast is sound because the parent process passed these arguments to the same method.
  const call = journal[method] as (...args: ReadonlyArray<unknown>) => Effect.Effect<unknown, unknown, Scope.Scope>
  const ownerCallbacks = [() => reply({ _tag: "Changed" }), () => reply({ _tag: "Lost" })]
  const callArgs = method === "own" ? ownerCallbacks : args
  const exit = await Effect.runPromiseExit(Scope.provide(call(...callArgs), scope))
  if (Exit.isSuccess(exit)) return reply({ _tag: "Done", n, value: exit.value })
  const error = Cause.squash(exit.cause)
  reply({ _tag: "Failed", n, reason: error instanceof JournalUnavailable ? error.reason : `Defect: ${error}` })
})

// If the parent process is killed, it cannot clean up, so this process has to exit by itself.
process.on("disconnect", () => process.exit())

reply({ _tag: "Ready" })
