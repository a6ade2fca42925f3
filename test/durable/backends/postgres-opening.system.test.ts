/** Tests opening a PostgreSQL journal with various schema names, privileges and role settings. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Latch, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import { vi } from "vitest"
import { quoteIdentifier } from "../../../src/durable/backends/postgres/quoting.ts"
import { IsLongLived } from "../../../src/durable/journal/IsLongLived.ts"
import { newRun, to } from "../journal/journal.ts"
import { connect, holderOf, newSchema, openIn, openWith, serverOfTests, until } from "../postgres.ts"
import { begin } from "../processes.ts"

// A short timeout makes a hanging test release its connections sooner.
vi.setConfig({ testTimeout: 120_000 })

const server = serverOfTests()

/** Creates a role with no privileges and the given settings. Returns the role and its connection URL. */
const newRole = (settings: Readonly<Record<string, string>> = {}) =>
  Effect.gen(function* () {
    const { url } = server()
    const client = yield* connect(url)
    const role = newSchema()
    yield* client.unsafe(`create role ${quoteIdentifier(role)} login`)
    for (const [name, value] of Object.entries(settings))
      yield* client.unsafe(`alter role ${quoteIdentifier(role)} set ${name} = '${value}'`)
    const asRole = new URL(url)
    asRole.username = encodeURIComponent(role)
    return { client, role: quoteIdentifier(role), url: asRole.href }
  })

describe("replacing a killed process", () => {
  const afterKill = Effect.gen(function* () {
    const [{ url }, schema] = [server(), newSchema()]
    const killed = yield* begin({ url, schema })
    yield* killed.journal.own(() => {})
    const { key } = yield* killed.journal.create(newRun("o-1"))
    yield* killed.kill("SIGKILL")
    const client = yield* connect(url)
    const locks = client`select from pg_locks where locktype = 'advisory'`
    yield* until(locks, ({ length }) => length === 0)
    return { key, journal: yield* openIn(url, { schema }) }
  })

  it.live("a new process can claim the killed process's runs immediately after registering as a worker", () =>
    Effect.gen(function* () {
      const { journal, key } = yield* afterKill
      yield* journal.own(() => {})
      expect(yield* journal.take({ Order: [1] }, 9000, 9)).toMatchObject([{ key }])
    })
  )

  // For such a process, `own` does not wait for the runs of dead processes to be released.
  it.live("the journal notifies a process when a killed process's runs become available to claim", () =>
    Effect.gen(function* () {
      const { journal, key } = yield* afterKill
      const changed = Latch.makeUnsafe(true)
      yield* Effect.provideService(
        journal.own(() => changed.openUnsafe()),
        IsLongLived,
        true
      )
      const takeWhenNotified = changed.await.pipe(
        Effect.andThen(changed.close),
        Effect.andThen(journal.take({ Order: [1] }, 9000, 9))
      )
      expect(yield* until(takeWhenNotified, ({ length }) => length > 0)).toMatchObject([{ key }])
    })
  )
})

describe("the journal's PostgreSQL schema", () => {
  const names = ["user", "order", "public", "My runs", "a.b", `it's "quoted"`, "back\\slash", "Größe", "x".repeat(63)]

  it.live.each(names)("the journal works in an existing schema with an unusual name (name: '%s')", (schema) =>
    Effect.gen(function* () {
      const client = yield* connect(server().url)
      if (schema !== "public") yield* client.unsafe(`create schema ${quoteIdentifier(schema)}`)
      for (const isNew of [true, false]) {
        const journal = yield* openWith(client, { schema })
        yield* journal.own(() => {})
        expect(yield* journal.create(newRun("o-1"))).toMatchObject({ isNew })
      }
    })
  )

  it.each([
    ["", /`schema` must have 1 to 63 bytes, not 0/],
    ["ö".repeat(32), /`schema` must have 1 to 63 bytes, not 64/],
    ["pg_runs", /`schema` must be a name that PostgreSQL does not reserve, not 'pg_runs'/],
    ["$user", /`schema` must be a name that PostgreSQL does not reserve/]
  ])(
    "`PostgresJournal.layer` rejects a schema name that is empty, too long or reserved (name: '%s')",
    (schema, message) => {
      expect(() => PostgresJournal.layer({ schema })).toThrow(message)
    }
  )

  it.live("ten processes can open a new schema concurrently, and only one of them creates it", () =>
    Effect.gen(function* () {
      const clients = yield* Effect.replicateEffect(connect(server().url), 10)
      for (let time = 0; time < 3; time++) {
        const schema = newSchema()
        const created = yield* Effect.forEach(
          clients,
          (client) => Effect.flatMap(openWith(client, { schema }), (journal) => journal.create(newRun("o-1"))),
          { concurrency: "unbounded" }
        )
        expect(created.filter(({ isNew }) => isNew)).toHaveLength(1)
        // `xmin` is the transaction that last defined a function or a table's row type.
        const definers = yield* clients[0]!`select distinct p.xmin::text from pg_proc p
          join pg_namespace n on n.oid = p.pronamespace where n.nspname = ${schema}
          union select t.xmin::text from pg_type t
          join pg_namespace n on n.oid = t.typnamespace where n.nspname = ${schema}`
        expect(definers).toHaveLength(1)
      }
    })
  )

  it.live("a schema from a newer release is rejected only if its format is incompatible", () =>
    Effect.gen(function* () {
      const { url } = server()
      const schema = newSchema()
      yield* Effect.scoped(openIn(url, { schema }))
      const client = yield* connect(url)
      const table = `${quoteIdentifier(schema)}.sluice_migration`
      yield* client.unsafe(`insert into ${table} (migration_id, name) values (99, 'newer')`)
      // The newer format is still compatible with this release.
      yield* Effect.scoped(openIn(url, { schema }))
      yield* client.unsafe(
        `update ${quoteIdentifier(schema)}.sluice_note set text = '98' where name like 'oldest format%'`
      )
      expect((yield* Effect.flip(openIn(url, { schema }))).reason).toMatch(
        /^The journal has table format 99, and this release of Sluice supports up to \d+: upgrade/
      )
    })
  )
})

class Transfer extends Workflow.define("Transfer")
  .state("Book", Schema.Finite, ["Booked"])
  .exit("Booked", Schema.Finite)
  .start("Book") {}

describe("a PostgreSQL role without the `CREATE` privilege", () => {
  it.live("the role can use the journal after an administrator has created the tables", () =>
    Effect.gen(function* () {
      const { client, role, url } = yield* newRole()
      const name = newSchema()
      const schema = quoteIdentifier(name)
      // These are the statements that the manual recommends.
      yield* client.unsafe(`create schema ${schema}`)
      yield* client.unsafe(`grant usage on schema ${schema} to ${role}`)
      yield* client.unsafe(
        `alter default privileges in schema ${schema} grant select, insert, update, delete on tables to ${role}`
      )
      expect((yield* Effect.flip(openIn(url, { schema: name }))).reason).toBe(
        `The role needs the right to use the tables in schema '${name}', and to create them if they are missing or of an older version: permission denied for schema ${name}. To create or upgrade them with another role, run \`sluice runs upgrade\``
      )
      yield* Effect.scoped(openWith(client, { schema: name }))
      const journal = yield* openIn(url, { schema: name })
      yield* journal.own(() => {})
      expect(yield* journal.create(newRun("o-1"))).toMatchObject({ isNew: true, isHeld: true })
    })
  )

  it.live(
    "the role can use `Durable.once` after an administrator has created the `sluice_once` table and granted access",
    () =>
      Effect.gen(function* () {
        const { client, role, url } = yield* newRole()
        const own = yield* connect(url)
        yield* client`revoke create on schema public from public`
        const transfer = Transfer.implement({
          Book: Transfer.task(
            "Book",
            Durable.once(({ payload, to }) => to.Booked(payload))
          ).catchTag("SqlError", Effect.die)
        })
        const bookAs = (sql: SqlClient.SqlClient) => Effect.provideService(transfer.run(7), SqlClient.SqlClient, sql)
        expect(Exit.isFailure(yield* Effect.exit(bookAs(own)))).toBe(true)
        yield* bookAs(client)
        yield* client.unsafe(`grant select, insert, delete on sluice_once to ${role}`)
        expect(yield* bookAs(own)).toEqual({ _tag: "Booked", payload: 7 })
      })
  )

  it.live("opening the journal fails with an error that names the missing permission", () =>
    Effect.gen(function* () {
      const { client, url } = yield* newRole()
      const schema = newSchema()
      expect((yield* Effect.flip(openIn(url, { schema }))).reason).toMatch(/permission denied for database/)
      yield* Effect.scoped(openWith(client, { schema }))
      expect((yield* Effect.flip(openIn(url, { schema }))).reason).toMatch(/permission denied for schema/)
    })
  )
})

describe("a PostgreSQL role with short timeouts", () => {
  it.live("the timeouts do not abort the creation of the journal's tables", () =>
    Effect.gen(function* () {
      const { client, role, url } = yield* newRole({
        statement_timeout: "2ms",
        lock_timeout: "1ms",
        default_transaction_isolation: "repeatable read"
      })
      yield* client.unsafe(`grant create on database postgres to ${role}`)
      const schema = newSchema()
      yield* Effect.replicateEffect(openIn(url, { schema }), 5, { concurrency: "unbounded" })
    })
  )

  it.live("the timeouts apply to the application's queries, but not to journal writes", () =>
    Effect.gen(function* () {
      const { client, role, url } = yield* newRole({ statement_timeout: "20ms", lock_timeout: "1ms" })
      yield* client.unsafe(`grant create on database postgres to ${role}`)
      const schema = newSchema()
      const program = yield* connect(url)
      const journal = yield* openWith(program, { schema })
      yield* journal.own(() => {})
      const { key } = yield* journal.create(newRun("o-1"))
      const waiting = (yield* connect(server().url))`select from pg_stat_activity
        where wait_event_type = 'Lock' and query like '%sluice_write%' and clock_timestamp() > query_start + '100ms'`
      const writing = yield* client.withTransaction(
        Effect.gen(function* () {
          yield* client.unsafe(`select from ${quoteIdentifier(schema)}.sluice_run for update`)
          const writing = yield* Effect.forkScoped(journal.commit({ run: key, seq: 0, next: to("Charge") }))
          yield* until(waiting, ({ length }) => length > 0 || writing.pollUnsafe() !== undefined)
          return writing
        })
      )
      expect(yield* Fiber.join(writing)).toBe("Written")
      // This statement may itself hit the timeout, so retry it.
      const limit = yield* until(Effect.exit(program`show statement_timeout`), Exit.isSuccess)
      expect(limit).toEqual(Exit.succeed([{ statement_timeout: "20ms" }]))
    })
  )

  it.live("a process can take over a frozen process's runs despite a tiny `statement_timeout` and `lock_timeout`", () =>
    Effect.gen(function* () {
      const { client, role, url } = yield* newRole({ statement_timeout: "5ms", lock_timeout: "1ms" })
      yield* client.unsafe(`grant create on database postgres to ${role}`)
      const schema = newSchema()
      const frozen = yield* begin({ url, schema, lease: "500 millis" })
      yield* frozen.journal.own(() => {})
      const { key } = yield* frozen.journal.create(newRun("o-1"))
      yield* frozen.kill("SIGSTOP")
      const journal = yield* openIn(url, { schema })
      yield* journal.own(() => {})
      expect(yield* until(journal.take({ Order: [1] }, 9000, 9), ({ length }) => length > 0)).toMatchObject([{ key }])
      expect(yield* journal.commit({ run: key, seq: 0, next: to("Charge") })).toBe("Written")
    })
  )

  it.live("an idle worker stays connected to the database and causes no errors in the server log", () =>
    Effect.gen(function* () {
      const { client, role, url } = yield* newRole({
        statement_timeout: "500ms",
        lock_timeout: "50ms",
        idle_session_timeout: "2s"
      })
      yield* client.unsafe(`grant create on database postgres to ${role}`)
      const schema = newSchema()
      const locks = [1, -1, 2, -2]
      const holders = Effect.forEach(locks, (lock) => holderOf(client, schema, lock))
      /**
       * Makes the server log a marker, and returns the marker's index in the log. All earlier lines have arrived by
       * then.
       */
      const mark = (text: string) =>
        Effect.andThen(
          client.unsafe(`do $$ begin raise log '${text}'; end $$`),
          until(
            Effect.sync(() => server().log.findIndex((line) => line.includes(`LOG:  ${text}`))),
            (at) => at >= 0
          )
        )
      let first = 0
      let last = 0
      const pids = yield* Effect.scoped(
        Effect.gen(function* () {
          const journals = yield* Effect.replicateEffect(openIn(url, { schema }), 2)
          for (const journal of journals) yield* journal.own(() => {})
          const before = yield* holders
          first = yield* mark("idle")
          const beats = client.unsafe<{ beats: number }>(`select beats from ${quoteIdentifier(schema)}.sluice_process`)
          yield* until(beats, (rows) => rows.every(({ beats }) => beats >= 3))
          expect(yield* holders).toEqual(before)
          last = yield* mark("closing")
          return before
        })
      )
      yield* until(client`select from pg_stat_activity where pid = any (${pids})`, ({ length }) => length === 0)
      const end = yield* mark("ended")
      const isProblem = (line: string) => /\b(WARNING|ERROR|FATAL):/.test(line)
      expect(server().log.slice(first, last).filter(isProblem)).toEqual([])
      // A closing process cancels its current statement. Cancelling the lock wait logs no error, but the cancellation
      // can hit a short statement by chance.
      const closing = server()
        .log.slice(last, end)
        .filter((line) => !line.includes("canceling statement due to user request"))
      expect(closing.filter((line) => isProblem(line) || /CONTEXT:.*pg_advisory/.test(line))).toEqual([])
    })
  )
})
