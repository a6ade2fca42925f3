/**
 * Runs a workflow in memory, and a leave request in virtual time, in SQLite, in PostgreSQL and over HTTP. Usage:
 * `node leave.ts POSTGRES_URL`.
 */
import { createServer } from "node:http"
import { NodeHttpServer } from "@effect/platform-node"
import { PgClient } from "@effect/sql-pg"
import { Console, Effect, Fiber, Layer, Redacted, Schema } from "effect"
import { FetchHttpClient, HttpRouter, HttpServer } from "effect/http"
import { HttpApi, HttpApiBuilder, HttpApiClient } from "effect/http-api"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Http from "sluice/http"
import * as Testing from "sluice/testing"

class Leave extends Workflow.durable("Leave", { timeout: Infinity })
  .signal("Decision", Schema.Struct({ granted: Schema.Boolean }))
  .state("Decide", Schema.String, ["Granted", "Denied"])
  .exit("Granted", Schema.String)
  .exit("Denied", Schema.Void)
  .start("Decide") {}

const Decide = Leave.wait("Decide", {
  Decision: ({ payload, signal, to }) => (signal.granted ? to.Granted(payload) : to.Denied())
}).after("20 days", ({ to }) => to.Denied())
const leave = Leave.implement({ Decide })

const inMemory = Effect.gen(function* () {
  const Question = Workflow.define("Question")
    .signal("Yes")
    .state("Ask", Schema.Void, ["Granted"])
    .exit("Granted")
    .start("Ask")
  const run = yield* Question.implement({ Ask: Question.wait("Ask", { Yes: ({ to }) => to.Granted() }) }).fork()
  yield* run.signal("Yes")
  yield* Console.log("in memory:", (yield* Fiber.join(run.fiber))._tag)
})

const inVirtualTime = Effect.gen(function* () {
  const report = yield* Testing.run(leave, "Ada")
  Testing.assertReport(report, { path: ["Decide", "Denied"], duration: "20 days" })
  yield* Console.log("in virtual time:", report.path.join(" "))
})

const durable = Effect.gen(function* () {
  const id = yield* Durable.start(Leave, "Ada")
  yield* Leave.signal(id, "Decision", { granted: true })
  return (yield* Durable.wait(Leave, id))._tag
})

const inFile = Effect.gen(function* () {
  yield* Console.log("in a file:", yield* durable)
}).pipe(Effect.provide(Durable.layer(leave).pipe(Layer.provide(SqliteJournal.layer({ filename: "leave.db" })))))

const inPostgres = Effect.gen(function* () {
  yield* Console.log("in PostgreSQL:", yield* durable)
  // A run that is started in a transaction does not exist after the transaction is rolled back.
  const sql = yield* SqlClient.SqlClient
  yield* Effect.exit(sql.withTransaction(Effect.andThen(Durable.start(Leave, "Bob"), Effect.fail("no"))))
  yield* Console.log("in PostgreSQL:", (yield* Durable.list(Leave)).length, "run")
}).pipe(
  Effect.provide(
    Durable.layer(leave).pipe(
      Layer.provide(PostgresJournal.layer()),
      Layer.provideMerge(PgClient.layer({ url: Redacted.make(process.argv[2]!) }))
    )
  )
)

class LeaveHttp extends Http.group(Leave, { path: "/leaves", endpoints: ["start", "signals"], showData: true }) {}
class Api extends HttpApi.make("Office").add(LeaveHttp) {}
const routes = HttpApiBuilder.layer(Api).pipe(
  Layer.provide(Http.layer(Api, Leave)),
  Layer.provide(Durable.layer(leave)),
  Layer.provide(SqliteJournal.layer({ filename: "office.db" }))
)
const overHttp = Effect.gen(function* () {
  const baseUrl = HttpServer.formatAddress((yield* HttpServer.HttpServer).address)
  const { Leave } = yield* HttpApiClient.make(Api, { baseUrl })
  yield* Leave.start({ payload: { id: "l-1", input: "Ada" } })
  yield* Leave.signalDecision({ params: { id: "l-1" }, payload: { granted: false } })
  const { outcome } = yield* Leave.start({ payload: { id: "l-1", input: "Ada", wait: "60s" } })
  yield* Console.log("over HTTP:", outcome?._tag)
}).pipe(
  Effect.provide([
    HttpRouter.serve(routes, { disableLogger: true }).pipe(
      Layer.provideMerge(NodeHttpServer.layer(createServer, { port: 0, host: "localhost" }))
    ),
    FetchHttpClient.layer
  ])
)

await Effect.runPromise(Effect.scoped(Effect.all([inMemory, inVirtualTime, inFile, inPostgres, overHttp])))
