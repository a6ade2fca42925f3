/** Tests an application's own SQL and its requests to runs, behind a connection pooler and across a failover. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Latch, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { startAddress } from "../address.ts"
import { startPooler } from "../pooler.ts"
import { until } from "../postgres.ts"
import { startServer } from "../server.ts"
import { eventually, idsOf, program, query, started } from "./shop.ts"

class Booking extends Workflow.durable("Booking", { timeout: Infinity })
  .state("Book", Schema.Void, ["Booked"])
  .exit("Booked")
  .start("Book") {}

const booking = Booking.implement({
  Book: Booking.task(
    "Book",
    Durable.once(function* ({ run, to }) {
      const sql = yield* SqlClient.SqlClient
      yield* sql`insert into public.booked values (${run.id})`
      return to.Booked()
    })
  ).catchTag("SqlError", Effect.die)
})

const book = (id: string) => Booking.run(undefined, { id })

const bookedIn = (url: string) =>
  Effect.map(query<{ id: string }>(url, "select id from public.booked"), (rows) => rows.map(({ id }) => id).sort())

/**
 * Starts a primary behind an address that can be redirected. `promote` creates a replica that misses all later writes.
 */
const replicated = Effect.gen(function* () {
  const primary = yield* started(() => startServer())
  const address = yield* started(() => startAddress(primary.url))
  const promote = Effect.tap(
    started(() => startServer({ follows: primary.url })),
    (replica) => Effect.promise(replica.promote)
  )
  return { primary, address, promote }
})

describe("Durable.once", () => {
  it.live(
    "`Durable.once` works behind a connection pooler, and Sluice warns if the application's client uses prepared statements",
    () =>
      Effect.gen(function* () {
        const server = yield* started(() => startServer())
        const pooler = yield* started(() => startPooler(server.url))
        yield* query(server.url, "create table public.booked (id text)")
        const { problems, run } = yield* program(Durable.layer(booking), pooler.url, { prepare: false })
        const ids = idsOf("b", 30)
        yield* run(Effect.forEach(ids, book, { concurrency: 10 }))
        expect(yield* bookedIn(server.url)).toEqual(ids.toSorted())
        expect(problems()).toEqual([])
        const preparing = yield* program(Durable.client(Booking), pooler.url)
        const starting = SqlClient.SqlClient.use((sql) => sql.withTransaction(Durable.start(Booking, undefined)))
        yield* preparing.run(Effect.exit(starting))
        expect(preparing.problems()).toEqual([expect.stringMatching(/give the client `prepare: false`/)])
      }).pipe(Effect.scoped)
  )

  it.live("after a failover, `Durable.once` writes only to the new primary", () =>
    Effect.gen(function* () {
      const { address, primary, promote } = yield* replicated
      yield* query(primary.url, "create table public.booked (id text)")
      const { log, run } = yield* program(Durable.layer(booking), address.url, { lease: "5 seconds" })
      yield* run(book("before"))
      const replica = yield* promote
      address.pointTo(replica.url)
      yield* eventually(() => log.some((line) => /PostgreSQL server (was|has)/.test(line)))
      yield* run(book("after"))
      expect([yield* bookedIn(primary.url), yield* bookedIn(replica.url)]).toEqual([["before"], ["after", "before"]])
    }).pipe(Effect.scoped)
  )
})

describe("signal replies during a database failover", () => {
  class Desk extends Workflow.durable("Desk", { timeout: Infinity })
    .signal("Ask", Schema.Void, { reply: Schema.String })
    .state("Open", Schema.Void, ["Closed"])
    .exit("Closed")
    .start("Open") {}

  it.live(
    "a signal's sender gets `JournalUnavailable` with `mayBeDone: true` if PostgreSQL fails over before the reply arrives",
    () =>
      Effect.gen(function* () {
        const { address, promote } = yield* replicated
        const asked = Latch.makeUnsafe()
        const desk = Desk.implement({
          Open: Desk.wait("Open", {
            Ask: ({ to }) => Effect.as(Effect.andThen(asked.open, Effect.never), to.Closed().reply("closed"))
          })
        })
        const { run } = yield* program(Durable.layer(desk, { shutdownTimeout: 0 }), address.url, { lease: "5 seconds" })
        const id = yield* run(Durable.start(Desk, undefined))
        yield* until(run(Durable.get(Desk, id)), ({ status }) => status === "waiting")
        const replica = yield* promote
        const asking = yield* Effect.forkScoped(
          run(Effect.flip(Durable.signal(Desk, id, { signal: "Ask", payload: undefined })))
        )
        yield* Effect.timeout(asked.await, "1 minute")
        address.pointTo(replica.url)
        expect(yield* Effect.timeout(Fiber.join(asking), "1 minute")).toMatchObject({
          _tag: "JournalUnavailable",
          mayBeDone: true
        })
      }).pipe(Effect.scoped)
  )
})
