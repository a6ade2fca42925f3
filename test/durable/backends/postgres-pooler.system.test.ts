/**
 * Tests applications behind PgBouncer in transaction mode, which Sluice detects without configuration.
 * `bench/cluster.ts` measures their performance.
 */
import { fork } from "node:child_process"
import { join } from "node:path"
import { PgClient } from "@effect/sql-pg"
import { afterAll, beforeAll, describe, expect, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Latch, Schema, Scope } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { quoteIdentifier } from "../../../src/durable/backends/postgres/quoting.ts"
import { kill, whileAlive } from "../../support/children.ts"
import { isLong, long } from "../../support/long.ts"
import { testStarts } from "../client/talk.ts"
import { testConversations } from "../journal/conversations.ts"
import { newRun, testJournal, to } from "../journal/journal.ts"
import { startPooler } from "../pooler.ts"
import { connect, newSchema, openIn, postgresJournal, serverOfTests, until } from "../postgres.ts"
import { begin } from "../processes.ts"
import { type ChildMessage, Sale } from "./charging.ts"
import {
  client,
  go,
  idsOf,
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

const urls = { pooled: () => pooler.url, direct: () => server().url }

if (isLong)
  testJournal(
    "PostgresJournal behind a pooler",
    postgresJournal(() => pooler.url)
  )

long.describe("lists, streams and signals with `start` behind a connection pooler", () => {
  const pooled = postgresJournal(() => pooler.url)
  testConversations("PostgresJournal", pooled)
  testStarts(pooled)
})

/** Drives one `Parcel` run per id from start to finish, and checks the outcomes. */
const sendAll = (front: Effect.Success<ReturnType<typeof client>>, ids: ReadonlyArray<string>) =>
  Effect.gen(function* () {
    const whole = (id: string) => start(id).pipe(Effect.andThen(go(id)), Effect.andThen(outcome(id)))
    expect(yield* front.run(Effect.forEach(ids, whole, { concurrency: 10 }))).toEqual(ids.map(outcomeOf))
  })

describe("running behind a connection pooler", () => {
  it.live("Sluice leaves no settings, locks, listeners or prepared statements behind in a pooled session", () =>
    Effect.gen(function* () {
      const limited = ["statement_timeout = '20s'", "lock_timeout = '10s'", "synchronous_commit = off"]
      yield* query(
        server().url,
        "create role shop login",
        "create database shop owner shop",
        ...limited.map((setting) => `alter role shop set ${setting}`)
      )
      // All programs share one session.
      const narrow = yield* started(() => startPooler(server().url, { default_pool_size: 1 }))
      const { href } = Object.assign(new URL(narrow.url), { username: "shop", pathname: "shop" })
      const session = query(
        href,
        `select pg_backend_pid() as pid,
          (select string_agg(name || '=' || setting, ' ' order by name) from pg_settings) as settings,
          (select count(*)::integer from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()) as locks,
          (select count(*)::integer from pg_listening_channels()) as channels,
          (select count(*)::integer from pg_prepared_statements) as statements`
      )
      // The settings of this language appear when it is first used.
      yield* query(href, "do $$ begin end $$")
      const before = yield* session
      expect(before).toMatchObject([{ settings: expect.stringContaining("statement_timeout=20000"), statements: 0 }])

      const partner = new Partner()
      const programs = [yield* worker(partner, href), yield* worker(partner, href), yield* client(href)] as const
      yield* sendAll(programs[2], idsOf("order", 10))
      expect(yield* session).toEqual(before)
      expect(programs.flatMap(({ problems }) => problems())).toEqual([])
    })
  )

  long.it.live("no step is executed twice when the pooler replaces the connections of live workers", () =>
    Effect.gen(function* () {
      const hasty = yield* started(() => startPooler(server().url, { server_lifetime: 1 }))
      const options = { schema: newSchema(), lease: "4 seconds" } as const
      const partner = new Partner()
      const workers = yield* Effect.forEach([hasty.url, hasty.url, server().url], (url) =>
        worker(partner, url, options)
      )
      const front = yield* client(hasty.url, options)
      const long = idsOf("long", workers.length)
      partner.hold(...long.map((id) => `pack ${id}`))
      yield* Effect.forEach(workers, ({ run }, n) => run(start(long[n]!)))
      for (const round of idsOf("round", isLong ? 12 : 5))
        yield* Effect.all([sendAll(front, idsOf(round, 4)), Effect.sleep("1 second")], { concurrency: 2 })
      partner.releaseAll()
      yield* sendAll(front, long)
      expect(hasty.log.filter((line) => line.includes("lifetime over"))).not.toEqual([])
      expect(partner.repeated).toEqual([])
      expect([...workers, front].flatMap(({ problems }) => problems())).toEqual([])
    })
  )

  long.it.live("a running step receives a signal sent by another process", () =>
    Effect.gen(function* () {
      const options = { schema: newSchema() }
      const partner = new Partner()
      class Meal extends Workflow.durable("Meal", { timeout: Infinity })
        .signal("Stop", Schema.String)
        .state("Cook", Schema.Void, ["Stopped"])
        .exit("Stopped", Schema.String)
        .start("Cook") {}
      const meal = Meal.implement({
        Cook: Meal.task("Cook", ({ run, to }) => Effect.as(partner.ask("cook", run), to.Stopped("never"))).on({
          Stop: ({ signal, to }) => to.Stopped(signal)
        })
      })
      yield* program(Durable.layer(meal), pooler.url, options)
      const { run } = yield* program(Durable.client(Meal), pooler.url, options)
      partner.hold("cook soup")
      yield* run(Durable.start(Meal, undefined, { id: "soup" }))
      yield* partner.begun("cook soup")
      yield* run(Meal.signal("soup", "Stop", "enough"))
      expect(yield* run(Effect.timeout(Durable.wait(Meal, "soup"), "1 minute"))).toMatchObject({ payload: "enough" })
    })
  )

  it.live(
    "starting or signalling a run inside an application transaction takes effect only if the transaction commits",
    () =>
      Effect.gen(function* () {
        const options = { schema: newSchema() }
        const partner = new Partner()
        yield* worker(partner, pooler.url, options)
        // The application's own statements need this option behind a pooler.
        const { run } = yield* program(Durable.client(Parcel), pooler.url, { ...options, prepare: false })
        const within = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
          PgClient.PgClient.use((sql) => sql.withTransaction(effect))
        yield* run(Effect.flip(within(Effect.andThen(start("regretted"), Effect.fail("no")))))
        yield* run(within(start("wanted")))
        yield* run(parked("wanted"))
        yield* run(Effect.flip(within(Effect.andThen(Parcel.signal("wanted", "Go", "wrong"), Effect.fail("no")))))
        yield* run(within(go("wanted")))
        expect(yield* run(Effect.timeout(outcome("wanted"), "1 minute"))).toBe(outcomeOf("wanted"))
        expect(yield* run(Durable.list(Parcel))).toMatchObject([{ id: "wanted" }])
        expect(partner.count("pack regretted")).toBe(0)
      })
  )

  long.it.live.each(["pooled", "direct"] as const)(
    "a worker with newer code resumes a run that an older worker blocked (%s connection)",
    (old) =>
      Effect.gen(function* () {
        const options = { schema: newSchema() }
        const define = (Size: Schema.Codec<string>) =>
          Workflow.durable("Shirt", { timeout: Infinity })
            .state("Sew", Size, ["Sewn"])
            .exit("Sewn", Schema.String)
            .start("Sew")
        const [Old, New] = [define(Schema.Literal("small")), define(Schema.String)]
        const sewing = (Shirt: typeof New) => Shirt.implement({ Sew: ({ payload, to }) => to.Sewn(payload) })
        const partner = new Partner()
        const slow = New.implement({
          Sew: ({ payload, run, to }) => Effect.as(partner.ask("sew", run), to.Sewn(payload))
        })
        const { run } = yield* program(Durable.layer(slow, { concurrency: 1 }), pooler.url, options)
        // The newer worker is there already, and too busy to take the run.
        partner.hold("sew first")
        yield* run(Durable.start(New, "small", { id: "first" }))
        yield* partner.begun("sew first")
        const earlier = yield* program(Durable.layer(sewing(Old)), urls[old](), options)
        const front = yield* program(Durable.client(New), pooler.url, options)
        yield* front.run(Durable.start(New, "large", { id: "second" }))
        yield* until(Effect.sync(earlier.problems), (lines) => lines.some((line) => /blocked/.test(line)))
        partner.releaseAll()
        const ended = until(Durable.get(New, "second"), ({ status }) => status === "done")
        expect(yield* front.run(ended)).toMatchObject({ payload: "large" })
      })
  )
})

describe("the `sessions` option", () => {
  // The lock is an advisory lock. Without the option, the journal takes it on direct connections but not through a
  // pooler.
  it.live.each([
    ["direct", undefined, true],
    ["direct", false, false],
    ["in session mode", undefined, false],
    ["in session mode", true, true]
  ] as const)(
    "the `sessions` option decides whether a worker holds a PostgreSQL session lock (connection and option value: %s, %s)",
    ([route, sessions, hasLocks]) =>
      Effect.gen(function* () {
        const settings = { pool_mode: "session", default_pool_size: 20 }
        const { url } = route === "direct" ? server() : yield* started(() => startPooler(server().url, settings))
        const schema = newSchema()
        yield* sendAll(yield* worker(new Partner(), url, { schema, sessions }), ["order"])
        const locks = yield* (yield* connect(server().url)).unsafe(
          "select from pg_locks where locktype = 'advisory' and classid = $1::text::regclass and mode = 'ExclusiveLock'",
          [`${quoteIdentifier(schema)}.sluice_process`]
        )
        expect(locks.length > 0).toBe(hasLocks)
      })
  )
})

describe("taking over another worker's runs", () => {
  const pairs = [
    ["pooled", "pooled"],
    ["pooled", "direct"],
    ["direct", "pooled"]
  ] as const
  const all = (["SIGSTOP", "SIGKILL"] as const).flatMap((signal) => pairs.map((pair) => [signal, ...pair] as const))

  it.live.each(isLong ? all : all.slice(0, 1))(
    "a worker takes over a run from a killed or frozen worker (setup: %s, %s old worker, %s new worker)",
    ([signal, from, next]) =>
      Effect.gen(function* () {
        const schema = newSchema()
        const other = yield* begin({ url: urls[from](), schema, lease: "3 seconds" })
        yield* other.journal.own(() => {})
        const { key } = yield* other.journal.create(newRun("o-1"))
        yield* other.journal.commit({ run: key, seq: 0, next: to("Charge") })
        const journal = yield* openIn(urls[next](), { schema, lease: "3 seconds" })
        yield* journal.own(() => {})
        const take = journal.take({ Order: [1] }, 9000, 9)
        expect(yield* take).toEqual([])

        yield* other.kill(signal)
        expect(yield* until(Effect.delay(take, 100), ({ length }) => length > 0)).toMatchObject([
          { key, recoveries: 1 }
        ])
        if (signal === "SIGSTOP") {
          yield* other.kill("SIGCONT")
          expect(yield* other.journal.commit({ run: key, seq: 1, next: to("Refund") })).toBe("Lost")
          yield* Effect.timeout(other.lost.await, "1 minute")
          // The thawed process registers as an owner again.
          let n = 1
          yield* until(
            Effect.suspend(() => other.journal.create(newRun(`o-${++n}`))),
            ({ isHeld }) => isHeld
          )
        }
        expect(yield* journal.commit({ run: key, seq: 1, next: to("Ship") })).toBe("Written")
      })
  )

  long.it.live.each(pairs)(
    "after a clean shutdown, a second worker takes over without waiting for the lease (first connection %s, second %s)",
    ([from, next]) =>
      Effect.gen(function* () {
        const options = { schema: newSchema(), lease: "1 hour" } as const
        const partner = new Partner()
        const scope = yield* Scope.fork(yield* Effect.scope)
        const first = yield* Scope.provide(worker(partner, urls[from](), options), scope)
        partner.hold("pack order")
        yield* first.run(start("order"))
        yield* partner.begun("pack order")
        const second = yield* worker(partner, urls[next](), options)
        const sending = yield* Effect.forkScoped(sendAll(second, ["order"]))
        yield* Scope.close(scope, Exit.void)
        partner.releaseAll()
        yield* Effect.timeout(Fiber.join(sending), "1 minute")
        expect(partner.repeated).toEqual(["pack order"])
        expect(partner.withWrongKeys).toEqual([])
      })
  )
})

if (isLong)
  // Three processes share the runs. A repeated step must keep its idempotency key.
  it.live("`Durable.work` finishes every run when other worker processes are killed or frozen", () =>
    Effect.gen(function* () {
      const schema = newSchema()
      const front = yield* program(Durable.client(Sale), pooler.url, { schema })
      const ids = idsOf("sale", 200)
      yield* front.run(Effect.forEach(ids, (id) => Durable.start(Sale, undefined, { id }), { concurrency: 10 }))

      const charges: Array<{ readonly by: string; readonly run: string; readonly key: string }> = []
      const allCharge = Latch.makeUnsafe()
      const functions = yield* Effect.forEach(["killed", "frozen", "last"], (by) =>
        Effect.gen(function* () {
          const execArgv = ["--import", join(import.meta.dirname, "../../support/register.mjs")]
          const child = yield* Effect.acquireRelease(
            Effect.sync(() => fork(join(import.meta.dirname, "charging.ts"), [pooler.url, schema], { execArgv })),
            (child) => Effect.promise(() => kill(child))
          )
          // Each call listens for the end of the process.
          child.setMaxListeners(0)
          let answer = () => {}
          child.on("message", async (said: ChildMessage) => {
            if (said._tag === "Answer") return answer()
            charges.push({ by, ...said })
            if (new Set(charges.map(({ by }) => by)).size === 3) allCharge.openUnsafe()
            await Effect.runPromise(allCharge.await)
            if (by === "killed") child.kill("SIGKILL")
            else child.send(said.key)
          })
          const call = Effect.promise(() => {
            child.send("work")
            return whileAlive(child, new Promise<void>((resolve) => (answer = resolve)))
          })
          return { child, call }
        })
      )
      const [killed, frozen, last] = [functions[0]!, functions[1]!, functions[2]!]
      const freeze = Effect.sync(() => frozen.child.kill("SIGSTOP"))
      yield* Effect.all([Effect.exit(killed.call), Effect.andThen(frozen.call, freeze), last.call], {
        concurrency: 3
      })
      expect(killed.child.signalCode).toBe("SIGKILL")
      yield* until(Effect.andThen(last.call, front.run(Durable.counts(Sale))), ({ done }) => done === ids.length)

      expect(new Set(charges.map(({ key }) => key)).size).toBe(ids.length)
      const confirmed = charges.filter(({ by }) => by !== "killed")
      expect(confirmed.map(({ run }) => run).toSorted()).toEqual(ids.toSorted())
      expect(charges.length).toBeGreaterThan(ids.length)
    })
  )
