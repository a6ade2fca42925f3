/** Databases with unusual settings, reached directly and through a pooler. */
import { PgClient } from "@effect/sql-pg"
import { afterAll, beforeAll, describe, expect, it } from "@effect/vitest"
import { Cause, Context, DateTime, Effect, Fiber, Latch, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { isLong } from "../../support/long.ts"
import { startPooler } from "../pooler.ts"
import { connect, forgetfulNetwork, serverOfTests, until } from "../postgres.ts"
import { startServer } from "../server.ts"
import {
  client,
  go,
  idsOf,
  insist,
  outcome,
  outcomeOf,
  Parcel,
  Partner,
  parked,
  program,
  query,
  start,
  started,
  worker
} from "./shop.ts"

const server = serverOfTests()
let pooler: Awaited<ReturnType<typeof startPooler>>
beforeAll(async () => {
  pooler = await startPooler(server().url)
})
afterAll(() => pooler.end())

class Booking extends Workflow.durable("Booking", { timeout: Infinity })
  .tag("account", Schema.String, { concurrency: 1 })
  .signal("Note", Schema.String)
  .store({ note: Schema.String }, { note: "" })
  .state("Await", Schema.Struct({ account: Schema.String, text: Schema.String }), ["Book"])
  .state("Book", Schema.String, ["Booked"])
  .exit("Booked", Schema.String)
  .start("Await") {}

const tags = ({ input: { account } }: { readonly input: { readonly account: string } }) => ({ account })

const booking = Booking.implement({
  Await: Booking.wait("Await", {
    Note: ({ payload, signal, store, to }) => Effect.as(store.set("note", signal), to.Book(payload.text))
  }),
  Book: ({ payload, store, to }) =>
    payload === "error"
      ? Effect.die(new Error("The bank says: over 5 €"))
      : Effect.map(store.get("note"), (note) => to.Booked(`${payload} ${note}`))
})

const book = (id: string, account: string, text: string) =>
  Durable.start(Booking, { account, text }, { id }).pipe(
    Effect.andThen(Durable.signal(Booking, id, { signal: "Note", payload: text })),
    Effect.andThen(Durable.wait(Booking, id, { unlessBlocked: true })),
    Effect.map(({ payload }) => payload),
    Effect.timeout("1 minute")
  )

const settings = {
  "repeatable read": ["default_transaction_isolation = 'repeatable read'"],
  serializable: ["default_transaction_isolation = 'serializable'"],
  "tiny time limits": ["lock_timeout = '1ms'", "statement_timeout = '20ms'"],
  "tiny limits for idle sessions": ["idle_in_transaction_session_timeout = '50ms'"],
  "few digits": ["extra_float_digits = -15"],
  "backslashes that escape": ["standard_conforming_strings = off", "backslash_quote = off"],
  "an empty search path": ["search_path = ''"],
  "other dates": ["DateStyle = 'German'", "TimeZone = 'Asia/Kathmandu'", "IntervalStyle = 'sql_standard'"],
  "strict functions": ["plpgsql.extra_errors = 'all'"]
}

let databases = 0

describe.each(["directly", "through a pooler"] as const)(
  "PostgreSQL with unusual settings (connection: %s)",
  (route) => {
    /** Creates a database. Returns its name, its URL over the route under test, and its direct URL. */
    const database = Effect.fnUntraced(function* (own: ReadonlyArray<string>, options = "") {
      const name = `shop_${++databases}`
      const altering = own.map((setting) => `alter database ${name} set ${setting}`)
      yield* query(server().url, `create database ${name} ${options}`, ...altering)
      const at = (url: string) => Object.assign(new URL(url), { pathname: name }).href
      return { name, url: at(route === "directly" ? server().url : pooler.url), direct: at(server().url) }
    })

    const all = Object.entries(settings)
    const together = ["all settings at once", all.flatMap(([, own]) => own)] as const
    // The runs are under a concurrency limit.
    it.live.each(isLong ? [...all, together] : [together])(
      "runs finish with the correct data when the database's default settings are changed (settings: %s)",
      ([, own]) =>
        Effect.gen(function* () {
          const { url } = yield* database(own)
          const options = { schema: "back\\slash's" }
          const working = program(Durable.layer(booking, { tags }), url, options)
          const programs = [
            yield* working,
            yield* working,
            yield* program(Durable.client(Booking, { tags }), url, options)
          ]
          const ids = idsOf("it's \\n", isLong ? 30 : 9)
          const booked = Effect.forEach(ids, (id, n) => programs[n % 3]!.run(book(id, `account \\${n % 2}`, id)), {
            concurrency: "unbounded"
          })
          expect(yield* booked).toEqual(ids.map((id) => `${id} ${id}`))

          const { run } = programs[2]!
          const at = DateTime.makeUnsafe("2100-01-02T03:04:05.678Z")
          yield* run(Durable.start(Booking, { account: "Ada", text: "" }, { id: "planned", at }))
          const found = yield* run(Durable.get(Booking, "planned"))
          expect(found.wakeAt).toEqual(at)
          expect(yield* run(Durable.list(Booking, { idPrefix: "it's \\", limit: 100 }))).toHaveLength(ids.length)
          expect(programs.flatMap(({ problems }) => problems())).toEqual([])
        })
    )

    // The network delays the statement that configures the transaction, so the idle timeout expires.
    it.live("starting a run succeeds although the server ends one of the journal's transactions for being idle", () =>
      Effect.gen(function* () {
        const { url } = yield* database([...settings["tiny limits for idle sessions"], ...settings["few digits"]])
        const network = yield* forgetfulNetwork(url)
        yield* network.delay("set_config(name, value, true)", 200)
        const { run } = yield* client(network.url, { sessions: false })
        yield* network.delay("set_config(name, value, true)", 200)
        yield* run(start("late"))
        expect(yield* run(Durable.list(Parcel))).toMatchObject([{ id: "late" }])
      })
    )

    it.live.each(isLong ? ["LATIN1", "SQL_ASCII"] : ["LATIN1"])(
      "payloads and error messages lose no Unicode characters in a database that does not use UTF-8 (encoding: %s)",
      (encoding) =>
        Effect.gen(function* () {
          const { url } = yield* database([], `encoding '${encoding}' template template0`)
          const { run } = yield* program(Durable.layer(booking, { tags }), url)
          expect(yield* run(book("Zoë", "Zoë", "5 € 🙂"))).toBe("5 € 🙂 5 € 🙂")
          yield* run(Effect.exit(book("failing", "Ada", "error")))
          expect(yield* run(Durable.get(Booking, "failing"))).toMatchObject({
            status: "blocked",
            // A block's reason is plain text, in which a character that the database lacks is escaped.
            reason: expect.stringMatching(/over 5 (€|\\u20ac)$/)
          })
          if (encoding !== "LATIN1") return
          for (const refused of [book("€", "Ada", ""), book("tagged", "€", "")])
            expect(Cause.pretty(yield* run(Effect.flip(Effect.sandbox(refused))))).toContain("encoding LATIN1")
          expect(yield* run(Effect.flip(Durable.get(Booking, "€")))).toMatchObject({ _tag: "RunNotFound" })
          expect(yield* run(Durable.list(Booking, { tags: { account: "€" } }))).toEqual([])
        })
    )

    it.live("starting a run with an id that the database cannot encode does not fail other concurrent starts", () =>
      Effect.gen(function* () {
        const { url } = yield* database([], "encoding 'LATIN1' template template0")
        const { run } = yield* client(url)
        const ids = ["a", "b", "€", "c", "d"]
        const exits = yield* run(Effect.forEach(ids, (id) => Effect.exit(start(id)), { concurrency: "unbounded" }))
        expect(ids.filter((_, n) => exits[n]!._tag === "Failure")).toEqual(["€"])
      })
    )

    it.live("looking up an id that the database cannot encode does not affect other concurrent lookups", () =>
      Effect.gen(function* () {
        const { url } = yield* database([], "encoding 'LATIN1' template template0")
        const { run } = yield* client(url)
        yield* run(start("a"))
        const found = Effect.forEach(["€", "a"], (id) => Effect.isSuccess(Durable.get(Parcel, id)), { concurrency: 2 })
        expect(yield* run(found)).toEqual([false, true])
      })
    )

    it.live("a client can list runs in a read-only database but cannot start one", () =>
      Effect.gen(function* () {
        const { direct, name, url } = yield* database([])
        yield* Effect.scoped(Effect.flatMap(client(direct), ({ run }) => run(start("early"))))
        yield* query(server().url, `alter database ${name} set default_transaction_read_only = on`)
        const { run } = yield* client(url)
        expect(yield* run(Durable.list(Parcel))).toMatchObject([{ id: "early" }])
        expect(yield* run(Effect.flip(start("late")))).toMatchObject({
          _tag: "JournalUnavailable",
          reason: expect.stringMatching(/read-only|only reads/)
        })
      })
    )

    it.live("starting a run waits if an open transaction has started a run with the same id", () =>
      Effect.gen(function* () {
        const { direct, url } = yield* database(["lock_timeout = '20s'"])
        const { run } = yield* worker(new Partner(), url)
        const front = yield* program(Durable.client(Parcel), url, { prepare: false })
        const [isStarted, mayEnd] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
        const transaction = PgClient.PgClient.use((sql) =>
          Effect.all([start("order"), isStarted.open, mayEnd.await]).pipe(
            Effect.andThen(sql`show lock_timeout`),
            sql.withTransaction
          )
        )
        const open = yield* Effect.forkScoped(front.run(transaction))
        yield* Effect.raceFirst(isStarted.await, Fiber.join(open))
        const again = yield* Effect.forkScoped(run(start("order")))
        yield* Effect.addFinalizer(() => mayEnd.open)
        const waiting = query(direct, "select from pg_locks where not granted and locktype = 'transactionid'")
        yield* until(waiting, ({ length }) => length > 0)
        // Long enough for the journal's lock timeout to expire several times.
        yield* Effect.sleep("400 millis")
        yield* run(Effect.andThen(start("beside"), parked("beside")))
        yield* mayEnd.open
        expect(yield* Fiber.join(open)).toEqual([{ lock_timeout: "20s" }])
        expect(yield* Fiber.join(again)).toBe("order")
      })
    )

    it.live.each(["sluice_step", "sluice_run"])(
      "starting a run waits instead of failing while a journal table is locked (table: %s)",
      (table) =>
        Effect.gen(function* () {
          const { direct, url } = yield* database([])
          const { run } = yield* worker(new Partner(), url)
          const sql = yield* connect(direct)
          const locking = Effect.gen(function* () {
            yield* sql.unsafe(`lock table sluice.${table} in share mode`)
            const starting = yield* run(start("order")).pipe(
              Effect.updateContext(Context.omit(sql.transactionService)<never>),
              Effect.forkScoped
            )
            yield* Effect.sleep(isLong ? "2 seconds" : "300 millis")
            return starting
          })
          expect(yield* Fiber.join(yield* sql.withTransaction(locking))).toBe("order")
        })
    )

    if (isLong || route === "directly")
      it.live.each(isLong ? ["start", "signal", "transaction", "transition"] : ["start"])(
        "a confirmed write survives a server crash even with `synchronous_commit` off (kind of write: %s)",
        (last) =>
          Effect.gen(function* () {
            // The long delay widens the window for losing writes. The default of 200 ms has the same risk.
            const lazy = ["synchronous_commit=off", "wal_writer_delay=10s"]
            const own = yield* started(() => startServer({ settings: lazy }))
            const { url } = route === "directly" ? own : yield* started(() => startPooler(own.url))
            const partner = new Partner()
            const { run } = yield* program(Durable.client(Parcel), url, { prepare: false })
            const starting = start("order")
            yield* run(
              last === "transaction" ? PgClient.PgClient.use((sql) => sql.withTransaction(starting)) : starting
            )
            if (last === "signal") yield* run(go("order"))
            if (last === "transition") {
              partner.hold("label order")
              yield* worker(partner, url)
              yield* partner.begun("label order")
            }
            yield* Effect.promise(own.crash)
            yield* Effect.promise(own.start)
            yield* run(insist(Durable.get(Parcel, "order")))
            partner.releaseAll()
            yield* worker(partner, url)
            if (last !== "signal") yield* run(insist(go("order")))
            expect(yield* run(insist(outcome("order")))).toBe(outcomeOf("order"))
            expect(partner.count("pack order")).toBe(1)
          })
      )
  }
)
