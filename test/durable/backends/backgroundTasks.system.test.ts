/** The SQL journals survive exceptions from user code: a function that fetches passwords, a wrapper and a constraint. */
import { PgClient } from "@effect/sql-pg"
import { describe, expect, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Layer, Redacted, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import { quoteIdentifier } from "../../../src/durable/backends/postgres/quoting.ts"
import { Fault, recordProblems } from "../../support/faults.ts"
import { isLong } from "../../support/long.ts"
import { newRun } from "../journal/journal.ts"
import { sqliteJournal } from "../kinds.ts"
import { connect, newSchema, openIn, openWith, postgresJournal, serverOfTests, until } from "../postgres.ts"

const server = serverOfTests()

class Job extends Workflow.durable("Job", { timeout: "1 day" })
  .signal("Go")
  .state("Wait", Schema.Void, ["Done"])
  .exit("Done")
  .start("Wait") {}

const worker = () => Durable.layer(Job.implement({ Wait: Job.wait("Wait", { Go: ({ to }) => to.Done() }) }))

describe.each([true, false])("a password that rotates, with `sessions: %s`", (sessions) => {
  const journalWith = (fault: Fault, schema: string, interrupts = false) => {
    const password = Effect.promise(async () => {
      fault.trip()
      return Redacted.make(new URL(server().url).password)
    }).pipe(Effect.catchDefect((defect) => (interrupts ? Effect.interrupt : Effect.die(defect))))
    const client = PgClient.layer({ url: Redacted.make(server().url), password, applicationName: "rotating" })
    return Layer.provide(PostgresJournal.layer({ schema, sessions, lease: "2 seconds" }), client)
  }

  it.live.each([
    { span: "once", times: 1, seconds: 0 },
    { span: "for a while", times: Infinity, seconds: isLong ? 60 : 2 },
    { span: "by interrupting itself", times: Infinity, seconds: 1, interrupts: true }
  ])("a worker and a waiting client go on after the token fails $span", ({ interrupts, seconds, times }) =>
    Effect.gen(function* () {
      const [schema, faults, log] = [newSchema(), [new Fault(), new Fault()] as const, recordProblems()]
      const open = (live: Layer.Layer<Job, never, Durable.Journal>, fault: Fault) =>
        Layer.build(live.pipe(Layer.provide(journalWith(fault, schema, interrupts)), Layer.provide(log.layer)))
      yield* open(worker(), faults[0])
      const inWeb = Effect.provide(yield* open(Durable.client(Job), faults[1]))
      const id = yield* inWeb(Durable.start(Job, undefined))
      const waiting = yield* Effect.forkChild(inWeb(Effect.retry(Durable.wait(Job, id), { times: 100 })))
      yield* until(inWeb(Durable.get(Job, id)), ({ status }) => status === "waiting")
      yield* Effect.sleep(300)

      for (const fault of faults) fault.left = times
      const sql = yield* connect(server().url)
      yield* sql`select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'rotating'`
      const downSince = performance.now()
      yield* until(Effect.void, () => faults.every(({ thrown }) => thrown > 0))
      yield* Effect.sleep(seconds * 1000)
      if (seconds > 0) expect((yield* Effect.flip(inWeb(Durable.counts(Job))))._tag).toBe("JournalUnavailable")
      for (const fault of faults) fault.left = 0
      for (const { thrown } of faults) expect(thrown).toBeLessThan(12 + (performance.now() - downSince) / 1000)

      yield* inWeb(Effect.retry(Job.signal(id, "Go", undefined, { id: "go" }), { times: 10 }))
      expect((yield* Effect.timeout(Fiber.join(waiting), "1 minute"))._tag).toBe("Done")
      expect(log.lines.join()).toMatch(
        new RegExp(
          `could not fetch the password for PostgreSQL, and will try again: .*${interrupts ? "interrupted itself" : "planted"}`
        )
      )
    })
  )

  it.live("whoever opens the journal gets the token's own error", () =>
    Effect.gen(function* () {
      const exit = yield* Effect.exit(
        Layer.build(journalWith(Object.assign(new Fault(), { left: Infinity }), newSchema()))
      )
      expect(Exit.findDefect(exit)).toMatchObject({ success: { message: "planted" } })
    })
  )
})

it.live("SQLite and PostgreSQL get back a run if a wrapper throws after they have claimed it", () =>
  Effect.forEach(
    [sqliteJournal, postgresJournal(() => server().url)],
    Effect.fnUntraced(function* (makeJournal) {
      const fault = Object.assign(new Fault(), { left: 1 })
      const journal = fault.wrap(yield* Effect.flatten(makeJournal), "take", "after", ({ length }) => length > 0)
      const scenario = Effect.gen(function* () {
        const id = yield* Effect.provide(Durable.start(Job, undefined), Durable.client(Job))
        yield* Effect.provide(
          until(Durable.get(Job, id), ({ status }) => status === "waiting"),
          worker()
        )
      })
      yield* Effect.provide(scenario, [Layer.succeed(Durable.Journal, journal), recordProblems().layer])
      expect(fault.thrown).toBe(1)
    }),
    { concurrency: 2 }
  )
)

it.live("a transaction's message wakes its run after a constraint of the application has rejected that", () =>
  Effect.gen(function* () {
    const [schema, log] = [newSchema(), recordProblems()]
    const owner = yield* Effect.provide(openIn(server().url, { schema }), log.layer)
    yield* owner.own(() => {})
    const sql = yield* connect(server().url)
    const web = yield* openWith(sql, { schema })
    yield* web.create(newRun("parked", { wakeAt: 9000 }))
    const runs = `${quoteIdentifier(schema)}.sluice_run`
    yield* sql.unsafe(`alter table ${runs} add constraint planted check (wake_at = 9000)`)
    yield* sql.withTransaction(
      web.send({ workflow: "Order", id: "parked" }, { kind: "cancel", name: "", payload: "null", at: 3000 })
    )
    yield* until(Effect.void, () => log.lines.length > 0)
    expect(log.lines[0]).toMatch(
      /could not wake the runs that transactions have signalled, and will try again.*planted/
    )
    yield* sql.unsafe(`alter table ${runs} drop constraint planted`)
    yield* until(web.find("Order", "parked"), (run) => run?.wakeAt !== 9000)
  })
)
