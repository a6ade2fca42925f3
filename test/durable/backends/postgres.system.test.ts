/**
 * Tests the PostgreSQL journal: the contract that all journals share, and its behaviour when processes die or the
 * server is down.
 */
import { randomBytes } from "node:crypto"
import type { PgClient } from "@effect/sql-pg"
import { describe, expect, it } from "@effect/vitest"
import { Clock, Context, Effect, Fiber, Latch, Layer, Logger, Schema, type Scope, Semaphore } from "effect"
import { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import { vi } from "vitest"
import { quoteIdentifier, quoteLiteral } from "../../../src/durable/backends/postgres/quoting.ts"
import { Journal, type LoadedRun } from "../../../src/durable/journal/Journal.ts"
import { newRun, standing, testJournal, to } from "../journal/journal.ts"
import {
  connect,
  forgetfulNetwork,
  holderOf,
  newSchema,
  openIn,
  openWith,
  postgresJournal,
  serverOfTests,
  until
} from "../postgres.ts"
import { begin } from "../processes.ts"

// A short timeout makes a hanging test release its processes and connections sooner.
vi.setConfig({ testTimeout: 120_000 })

const server = serverOfTests()

testJournal(
  "PostgresJournal",
  postgresJournal(() => server().url)
)

/**
 * Starts two workers on one schema: this process, and a child process that has the given lease and owns the run `o-1`.
 */
const twoProcesses = (lease: "200 millis" | "1 hour") =>
  Effect.gen(function* () {
    const { url } = server()
    const schema = newSchema()
    const other = yield* begin({ url, schema, lease })
    yield* other.journal.own(() => {})
    const { key } = yield* other.journal.create(newRun("o-1"))
    yield* other.journal.commit({ run: key, seq: 0, next: to("Charge") })

    const journal = yield* openIn(url, { schema, lease: "1 hour" })
    const notified = Latch.makeUnsafe()
    yield* journal.own(() => notified.openUnsafe())
    return { journal, key, other, next: takeNext(journal, notified) }
  })

/** Registers the journal as an owner of runs. The result's `isLost` becomes true if other processes declare it dead. */
const becomeOwner = (journal: Journal) =>
  Effect.gen(function* () {
    const ownership = { isLost: false }
    const lost = () => {
      ownership.isLost = true
    }
    yield* journal.own(() => {}, lost)
    return ownership
  })

/** Takes runs as soon as there are some. */
const takeNext = (journal: Journal, notified: Latch.Latch) =>
  Effect.gen(function* () {
    let runs: ReadonlyArray<LoadedRun> = []
    while (true) {
      notified.closeUnsafe()
      runs = yield* journal.take({ Order: [1] }, 9000, 9)
      if (runs.length > 0) return runs
      yield* notified.await
    }
  })

describe("run ownership between processes", () => {
  it.effect("a process takes over a killed process's runs without waiting for the lease to expire", () =>
    Effect.gen(function* () {
      const { journal, key, next, other } = yield* twoProcesses("1 hour")
      expect(yield* journal.take({ Order: [1] }, 9000, 9)).toEqual([])
      yield* other.kill("SIGKILL")
      expect(yield* next).toMatchObject([{ id: "o-1", visit: { place: "Charge" }, recoveries: 1 }])
      expect(yield* journal.commit({ run: key, seq: 1, next: to("Ship") })).toBe("Written")
    })
  )

  it.effect("a frozen process can no longer write to runs that another process has taken over", () =>
    Effect.gen(function* () {
      const { journal, key, next, other } = yield* twoProcesses("200 millis")
      yield* other.kill("SIGSTOP")
      expect(yield* next).toMatchObject([{ id: "o-1", visit: { place: "Charge" } }])
      yield* other.kill("SIGCONT")
      yield* other.lost.await
      expect(yield* other.journal.commit({ run: key, seq: 1, next: to("Refuse") })).toBe("Lost")
      expect(yield* journal.commit({ run: key, seq: 1, next: to("Ship") })).toBe("Written")
    })
  )

  it.effect(
    "another process picks up a released run immediately, without counting the handover as a crash recovery",
    () =>
      Effect.gen(function* () {
        const { key, next, other } = yield* twoProcesses("1 hour")
        const standing = { status: "running", since: 1000, wakeAt: 1000, waitsFor: [], notes: undefined } as const
        yield* other.journal.commit({ run: key, seq: 1, standing: { ...standing, reason: undefined } })
        expect(yield* next).toMatchObject([{ id: "o-1", visit: { place: "Charge" }, recoveries: 0 }])
      })
  )

  it.live("a process keeps its runs as long as one of its two database sessions stays connected", () =>
    Effect.gen(function* () {
      const { url } = server()
      const schema = newSchema()
      const [owner, watcher] = yield* Effect.replicateEffect(openIn(url, { schema, lease: "1 hour" }), 2)
      const ownership = yield* becomeOwner(owner!)
      yield* becomeOwner(watcher!)
      const { key } = yield* owner!.create(newRun("o-1"))
      const client = yield* connect(url)
      for (let seq = 0; seq < 10; seq++) {
        const lock = seq % 2 === 0 ? 1 : -1
        const pid = yield* holderOf(client, schema, lock)
        yield* client`select pg_terminate_backend(${pid})`
        yield* holderOf(client, schema, lock, pid)
        expect(yield* owner!.commit({ run: key, seq, next: to("Charge") })).toBe("Written")
      }
      expect(ownership.isLost).toBe(false)
    })
  )

  it.live("a process keeps its runs when the network drops its connections without the server noticing", () =>
    Effect.gen(function* () {
      const { url } = server()
      const schema = newSchema()
      const network = yield* forgetfulNetwork(url)
      const owner = yield* openIn(network.url, { schema, lease: "1 hour" })
      const ownership = yield* becomeOwner(owner)
      const { key } = yield* owner.create(newRun("o-1"))
      const client = yield* connect(url)
      const pids = yield* Effect.forEach([1, -1], (lock) => holderOf(client, schema, lock))
      yield* network.forget
      yield* Effect.forEach([1, -1], (lock, i) => holderOf(client, schema, lock, pids[i]))
      expect(yield* owner.commit({ run: key, seq: 0, next: to("Charge") })).toBe("Written")
      expect(ownership.isLost).toBe(false)
    })
  )

  it.live(
    "a process recovers its runs after a network failure, even without permission to terminate its stale sessions",
    () =>
      Effect.gen(function* () {
        const { url } = server()
        const schema = newSchema()
        const client = yield* connect(url)
        yield* Effect.scoped(openWith(client, { schema }))
        const role = quoteIdentifier(schema)
        yield* client.unsafe(`create role ${role} login`)
        yield* client.unsafe(`grant usage on schema ${role} to ${role}`)
        yield* client.unsafe(`grant select, insert, update, delete on all tables in schema ${role} to ${role}`)
        yield* client`revoke execute on function pg_terminate_backend from public`
        const network = yield* forgetfulNetwork(url)
        const asRole = new URL(network.url)
        asRole.username = encodeURIComponent(schema)
        const owner = yield* openIn(asRole.href, { schema, lease: "1 hour" })
        const ownership = yield* becomeOwner(owner)
        yield* owner.create(newRun("o-1"))
        yield* network.forget
        // Its pool may not know yet that its connections are gone.
        const take = Effect.catch(owner.take({ Order: [1] }, 9000, 9), () => Effect.succeed([]))
        const taken = yield* until(take, ({ length }) => length > 0)
        expect(taken).toMatchObject([{ id: "o-1", recoveries: 1 }])
        expect(ownership.isLost).toBe(true)
      })
  )

  // The row and the lock below imitate a process that has only its first connection.
  it.live("a process keeps its runs if it reconnects to the database soon after losing its connection", () =>
    Effect.gen(function* () {
      const { url } = server()
      const schema = newSchema()
      const journal = yield* openIn(url, { schema })
      const client = yield* connect(url)
      const processes = `${quoteIdentifier(schema)}.sluice_process`
      const [row] = yield* client.unsafe<{ n: number }>(
        `insert into ${processes} (beats, beats_every, server) values (0, 3600000, pg_postmaster_start_time()) returning n`
      )
      const lock = `select pg_advisory_lock(${quoteLiteral(processes)}::regclass::oid::integer, ${row!.n})`
      const sessions = yield* Effect.replicateEffect(
        Effect.flatMap(connect(url), ({ reserve }) => reserve),
        2
      )
      const [first, second] = sessions.map((session) => (sql: string) => session.execute(sql, [], undefined))
      yield* first!(lock)
      yield* becomeOwner(journal)
      const isThere = Effect.map(
        client.unsafe(`select from ${processes} where n = ${row!.n}`),
        ({ length }) => length > 0
      )

      // Its connection is cut, and the next one gets the lock.
      const waitsFor = (mode: string) =>
        until(
          client`select from pg_locks where locktype = 'advisory' and objid::integer = ${row!.n} and mode = ${mode} and not granted`,
          ({ length }) => length > 0
        )
      const reconnecting = yield* Effect.forkChild(second!(lock))
      yield* waitsFor("ExclusiveLock")
      yield* Effect.ignore(first!("select pg_terminate_backend(pg_backend_pid())"))
      yield* Fiber.join(reconnecting)
      // The journal is watching the lock again, so it has not declared the process dead.
      yield* waitsFor("ShareLock")
      expect(yield* isThere).toBe(true)

      // It has seconds to connect again. A busy machine can only make that time longer.
      const cutAt = performance.now()
      yield* Effect.ignore(second!("select pg_terminate_backend(pg_backend_pid())"))
      yield* until(isThere, (found) => !found)
      expect(performance.now() - cutAt).toBeGreaterThan(2000)
    })
  )

  // They are also notified of each other's writes again.
  it.live("processes still own their runs after the PostgreSQL server restarts", () =>
    Effect.gen(function* () {
      const { journal, key, next, other } = yield* twoProcesses("1 hour")
      const own = yield* journal.create(newRun("o-2"))
      yield* Effect.promise(() => server().stop())
      const { reason } = yield* Effect.flip(journal.commit({ run: own.key, seq: 0, next: to("Charge") }))
      expect(reason).not.toBe("")
      yield* Effect.promise(() => server().start())
      const whenBack = <A>(effect: Effect.Effect<A, unknown>) =>
        Effect.orDie(Effect.eventually(Effect.tapError(effect, () => Effect.sleep(10))))
      expect(yield* whenBack(journal.commit({ run: own.key, seq: 0, next: to("Charge") }))).toBe("Written")
      expect(yield* whenBack(other.journal.commit({ run: key, seq: 1, next: to("Ship") }))).toBe("Written")
      yield* other.journal.create(newRun("o-3", { wakeAt: 1000 }))
      expect((yield* next).map(({ id }) => id)).toEqual(["o-3"])
    })
  )
})

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .signal("Approval", Schema.Void)
  .state("Approve", Schema.String, ["Pay"])
  .state("Pay", Schema.String, ["Paid"])
  .exit("Paid", Schema.String)
  .start("Approve") {}

const order = Order.implement({
  Approve: Order.wait("Approve", { Approval: ({ payload, to }) => to.Pay(payload) }),
  Pay: ({ payload, to }) => to.Paid(payload)
})

describe("one workflow in several processes", () => {
  it.live("two workers complete the runs that a separate client process starts and signals", () =>
    Effect.gen(function* () {
      const { url } = server()
      const schema = newSchema()
      const journals = yield* Effect.replicateEffect(openIn(url, { schema }), 3)
      const [first, second, outside] = journals.map((journal) => Layer.succeed(Journal, journal))
      for (const process of [first!, second!]) yield* Layer.build(Layer.provide(Durable.layer(order), process))
      const ids = Array.from({ length: 20 }, (_, n) => `o-${n}`)
      const run = (id: string) =>
        Effect.gen(function* () {
          yield* Durable.start(Order, id, { id })
          yield* Order.signal(id, "Approval")
          return yield* Durable.wait(Order, id)
        })
      const outcomes = yield* Effect.forEach(ids, run, { concurrency: "unbounded" }).pipe(
        Effect.provide(Layer.provide(Durable.client(Order), outside!))
      )
      expect(outcomes).toEqual(ids.map((payload) => ({ _tag: "Paid", payload })))
    })
  )
})

it.live("a newer worker resumes a run that an older worker blocked because of an unknown state", () =>
  Effect.gen(function* () {
    class Longer extends Workflow.durable("Order", { timeout: Infinity })
      .signal("Approval", Schema.Void)
      .state("Approve", Schema.String, ["Pack"])
      .state("Pack", Schema.String, ["Pay"])
      .state("Pay", Schema.String, ["Paid"])
      .exit("Paid", Schema.String)
      .start("Approve") {}
    const longer = Longer.implement({
      Approve: ({ payload, to }) => to.Pack(payload),
      Pack: Longer.wait("Pack", { Approval: ({ payload, to }) => to.Pay(payload) }),
      Pay: ({ payload, to }) => to.Paid(`${payload}, packed`)
    })
    const schema = newSchema()
    const [before, next, outside] = yield* Effect.replicateEffect(openIn(server().url, { schema }), 3)
    const taking = Semaphore.makeUnsafe(1)
    const slow: Journal = { ...next!, take: (...given) => taking.withPermit(next!.take(...given)) }
    yield* Layer.build(Layer.provide(Durable.layer(longer), Layer.succeed(Journal, slow)))
    yield* Effect.gen(function* () {
      const standing = (status: Durable.RunStatus) =>
        Effect.eventually(Effect.filterOrFail(Durable.get(Longer, "o-1"), (run) => run.status === status))
      yield* Durable.start(Longer, "lamp", { id: "o-1" })
      yield* standing("waiting")
      // This waits for a search that has started, and holds back all further ones.
      yield* taking.take(1)
      yield* Layer.build(Layer.provide(Durable.layer(order), Layer.succeed(Journal, before!)))
      yield* Longer.signal("o-1", "Approval")
      yield* standing("blocked")
      yield* taking.release(1)
      expect(yield* Durable.wait(Longer, "o-1")).toEqual({ _tag: "Paid", payload: "lamp, packed" })
    }).pipe(Effect.provide(Layer.provide(Durable.client(Longer), Layer.succeed(Journal, outside!))))
  })
)

it.live("a worker whose clock is an hour ahead of the server does not wake a sleeping run early", () =>
  Effect.gen(function* () {
    const schema = newSchema()
    const { url } = server()
    const right = yield* openIn(url, { schema })
    yield* right.create(newRun("o-1", { wakeAt: Date.now() + 3_600_000 }))
    yield* right.create(newRun("o-2", { wakeAt: Date.now() }))
    const now = () => Date.now() + 3_660_000
    const clockAt = (now: () => number): Clock.Clock =>
      Object.assign(Object.create(Clock.Clock.defaultValue()), { currentTimeMillisUnsafe: now })
    const wrong = clockAt(now)
    const served = { Order: [1] }
    yield* Effect.gen(function* () {
      const ahead = yield* openIn(url, { schema })
      yield* ahead.own(() => {})
      expect(yield* ahead.take(served, now(), 9)).toMatchObject([{ id: "o-2" }])
      // The due time is translated from the server's clock to the worker's clock.
      expect(yield* ahead.nextDue(served)).toBeGreaterThan(now() + 3_500_000)
      // An application may still provide its own clock that runs faster.
      const fast = clockAt(() => now() + 10_000)
      expect(yield* Effect.provideService(ahead.take(served, now(), 9), Clock.Clock, fast)).toMatchObject([
        { id: "o-1" }
      ])
    }).pipe(Effect.provideService(Clock.Clock, wrong))
  })
)

it.live("a process waiting for a run's outcome receives it when another process finishes the run", () =>
  Effect.gen(function* () {
    const schema = newSchema()
    const [first, second] = yield* Effect.replicateEffect(openIn(server().url, { schema }), 2)
    const working = (journal: Journal) =>
      Layer.build(Layer.provide(Durable.layer(order), Layer.succeed(Journal, journal)))
    const starter = yield* Effect.scoped(
      Effect.gen(function* () {
        const services = yield* working(first!)
        const starting = Effect.provide(Order.run("lamp", { id: "o-1" }), services)
        const fiber = yield* Effect.forkDetach(starting, { startImmediately: true })
        const parked = Effect.filterOrFail(Durable.get(Order, "o-1"), ({ status }) => status === "waiting")
        yield* Effect.provide(Effect.eventually(parked), services)
        return fiber
      })
    )
    // The first process has stopped executing runs, but one of its fibers is still waiting for the outcome.
    yield* Effect.provide(Order.signal("o-1", "Approval"), yield* working(second!))
    expect(yield* Fiber.join(starter)).toEqual({ _tag: "Paid", payload: "lamp" })
  })
)

it.live(
  "starting a run with an oversized tag fails with `InvalidOptions`, without affecting other concurrent starts",
  () =>
    Effect.gen(function* () {
      const journal = yield* openIn(server().url, { schema: newSchema() })
      // Random data cannot be compressed, so this value is too large for an index.
      const long = randomBytes(9000).toString("base64")
      const started = yield* Effect.forEach(
        Array.from({ length: 10 }, (_, n) => newRun(`o-${n}`, { tags: { note: n === 4 ? long : "short" } })),
        (run) => Effect.exit(journal.create(run)),
        { concurrency: "unbounded" }
      )
      expect(started.map(({ _tag }) => _tag)).toEqual(started.map((_, n) => (n === 4 ? "Failure" : "Success")))
      expect(String(started[4])).toMatch(
        /InvalidOptions.*tag 'note' has 12000 bytes, and the limit is 2500: shorten it/s
      )
    })
)

it.live("an id or queue name too long to index is rejected with a descriptive error", () =>
  Effect.gen(function* () {
    const client = yield* connect(server().url)
    const { create, send } = yield* openWith(client, { schema: newSchema() })
    const refused = <A, E>(asked: Effect.Effect<A, E>) => Effect.map(Effect.exit(asked), String)
    const [half, otherHalf] = [randomBytes(1500).toString("base64"), randomBytes(1500).toString("base64")]
    const long = half + otherHalf
    expect(yield* refused(create(newRun(long)))).toContain("id has 4000 bytes")
    expect(yield* refused(client.withTransaction(create(newRun(long))))).toContain("id has 4000 bytes")
    const queued = newRun("o-1", { tags: { half, otherHalf }, queue: long })
    expect(yield* refused(create(queued))).toContain("the list of the limited tags has 4000 bytes")
    for (const id of ["o-1", long.slice(0, 2600), "x".repeat(20_000)])
      expect(yield* create(newRun(id))).toMatchObject({ isNew: true })
    const signal = { kind: "signal", name: "Go", payload: "1", at: 3000, id: long } as const
    expect(yield* refused(send({ workflow: "Order", id: "o-1" }, signal))).toMatch(/a signal.*id has 4000 bytes/s)
  })
)

it.live("the journal splits a batch of large payloads into transactions of at most 8 MiB", () =>
  Effect.gen(function* () {
    const client = yield* connect(server().url)
    const schema = newSchema()
    const journal = yield* openWith(client, { schema })
    yield* journal.own(() => {})
    const payload = "x".repeat(1_000_000)
    const runs = Array.from({ length: 20 }, (_, n) => newRun(`o-${n}`, { payload }))
    const all = { concurrency: "unbounded" } as const
    const created = yield* Effect.forEach(runs, (run) => journal.create(run), all)
    yield* Effect.forEach(
      created,
      ({ key }) => journal.commit({ run: key, seq: 0, next: to("Ship", { payload }) }),
      all
    )
    const transactions = yield* client.unsafe<{ count: number }>(
      `select count(*)::integer from ${quoteIdentifier(schema)}.sluice_step group by seq, xmin::text`
    )
    expect(transactions.reduce((sum, { count }) => sum + count, 0)).toBe(40)
    expect(Math.max(...transactions.map(({ count }) => count))).toBe(8)
  })
)

describe("waiting for a run that another process is changing", () => {
  /** Calls `awaitEnd` while another transaction has changed the run's row, and commits once the call waits for it. */
  const awaitDuring = (change: string) =>
    Effect.gen(function* () {
      const schema = newSchema()
      const journal = yield* openIn(server().url, { schema })
      yield* journal.own(() => {})
      const { key } = yield* journal.create(newRun("o-1"))
      const [client, observer] = [yield* connect(server().url), yield* connect(server().url)]
      const locked = Latch.makeUnsafe()
      const waiting = yield* Effect.forkChild(Effect.andThen(locked.await, journal.awaitEnd(key)))
      const blocked = observer`select from pg_stat_activity where wait_event_type = 'Lock'`
      yield* client
        .unsafe(`update ${quoteIdentifier(schema)}.sluice_run set ${change}`)
        .pipe(
          Effect.andThen(locked.open),
          Effect.andThen(until(blocked, ({ length }) => length > 0)),
          client.withTransaction
        )
      return { journal, key, waiting }
    })

  it.live("the wait continues if the other process has only begun to wait too", () =>
    Effect.gen(function* () {
      const { journal, key, waiting } = yield* awaitDuring("is_awaited = true")
      // A journal answers its checks in order, so the first check is over when this one returns.
      yield* journal.awaitEnd(key + 1)
      yield* journal.commit({ run: key, seq: 0, next: to("Charge") })
      expect(waiting.pollUnsafe()).toBeUndefined()
      yield* journal.commit({ run: key, seq: 1, next: to("Done"), standing: standing("done") })
      yield* Fiber.join(waiting)
    })
  )

  it.live("the wait ends if the other process has ended the run, without knowing that it was awaited", () =>
    Effect.gen(function* () {
      const { waiting } = yield* awaitDuring("status = 'done'")
      expect(yield* Effect.timeout(Effect.as(Fiber.join(waiting), "ended"), "20 seconds")).toBe("ended")
    })
  )
})

describe("tables upgraded by a newer release", () => {
  /**
   * Upgrades the tables to a made-up format. Returns a function that sets the oldest format that may still write to
   * them.
   */
  const upgrade = (client: PgClient.PgClient, schema: string) =>
    Effect.as(
      client.unsafe(
        `insert into ${quoteIdentifier(schema)}.sluice_migration (migration_id, name) values (99, 'newer')`
      ),
      (oldest: number) =>
        client.unsafe(
          `update ${quoteIdentifier(schema)}.sluice_note set text = '${oldest}' where name like 'oldest format%'`
        )
    )

  it.live("every write from a release that is too old fails with `JournalUnavailable` and changes nothing", () =>
    Effect.gen(function* () {
      const client = yield* connect(server().url)
      const schema = newSchema()
      const journal = yield* openWith(client, { schema })
      yield* journal.own(() => {})
      const { key } = yield* journal.create(newRun("o-1"))
      const setOldest = yield* upgrade(client, schema)
      expect(yield* journal.commit({ run: key, seq: 0, next: to("Charge") })).toBe("Written")
      const before = yield* journal.list({}, undefined, 9)
      yield* setOldest(99)
      const signal = { kind: "signal", name: "Go", payload: "1", at: 3000 } as const
      const writes: ReadonlyArray<Effect.Effect<unknown, unknown>> = [
        journal.take({ Order: [1] }, 9000, 9),
        journal.create(newRun("o-2")),
        journal.create(newRun("o-2", { latest: true, queue: "q", wakeAt: 1000 })),
        client.withTransaction(journal.create(newRun("o-2"))),
        journal.commit({ run: key, seq: 1, next: to("Ship") }),
        journal.revise({ run: key, seq: 1, standing: standing("paused") }, ["running"]),
        journal.send({ workflow: "Order", id: "o-1" }, signal),
        journal.send({ workflow: "Order", id: "o-1" }, { ...signal, by: '"Ada"' }),
        journal.putOff([key], 9000),
        journal.bringForward(key, 9000),
        journal.wakeWaiting({ workflow: "Order", signals: [], states: [] }, 9000, 0, 9),
        journal.addTags([{ run: key, tags: { region: "eu" } }]),
        journal.requeue([{ run: key, queue: "q", hasBegun: true }]),
        journal.withdraw(key, 1),
        journal.purge({ workflow: "Order", status: "done", endedBefore: 9000, withParent: true }, [key]),
        journal.trim(key, 1, 9),
        journal.remove([key]),
        journal.note("name", "text"),
        journal.replaceNote("name", undefined, "text")
      ]
      for (const write of writes)
        expect(yield* Effect.flip(write)).toMatchObject({
          _tag: "JournalUnavailable",
          reason: expect.stringMatching(/^The journal has table format 99, and .* supports up to \d+: upgrade Sluice$/)
        })
      expect(yield* journal.list({}, undefined, 9)).toEqual(before)
      expect(yield* journal.inbox([key])).toEqual([])
    })
  )

  // The step is not repeated.
  // The worker holds the result in memory until it may write again.
  it.live("an older worker saves a step's result once the tables are compatible with its release again", () =>
    Effect.gen(function* () {
      const client = yield* connect(server().url)
      const schema = newSchema()
      const journal = Layer.succeed(Journal, yield* openWith(client, { schema }))
      const [hasBegun, mayEnd] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
      let steps = 0
      const transfer = Transfer.implement({
        Book: ({ payload, to }) => {
          steps++
          return Effect.as(Effect.andThen(hasBegun.open, mayEnd.await), to.Booked(payload))
        }
      })
      const logged: Array<unknown> = []
      const logger = Logger.layer([Logger.make(({ message }) => void logged.push(message))])
      yield* Effect.gen(function* () {
        const id = yield* Durable.start(Transfer, 7)
        yield* hasBegun.await
        const setOldest = yield* upgrade(client, schema)
        yield* setOldest(99)
        yield* mayEnd.open
        yield* until(Effect.void, () => String(logged).includes("runs wait for it: The journal has table format 99"))
        expect(yield* Durable.get(Transfer, id)).toMatchObject({ status: "running", state: "Book" })
        yield* setOldest(1)
        expect(yield* Durable.wait(Transfer, id)).toEqual({ _tag: "Booked", payload: 7 })
        expect(steps).toBe(1)
      }).pipe(Effect.provide(Layer.provide(Durable.layer(transfer), [journal, logger])))
    })
  )
})

it.live("an id or tag with a null character is rejected on write, and matches nothing in lookups", () =>
  Effect.gen(function* () {
    const journal = yield* openIn(server().url, { schema: newSchema() })
    const { create, find, list, send } = journal
    const signal = { kind: "signal", name: "Go", payload: "1", at: 3000 } as const
    const refused = <A, E>(asked: Effect.Effect<A, E>) => Effect.map(Effect.exit(asked), String)
    const why = "has a null character, which PostgreSQL cannot keep: remove it"
    expect(yield* refused(create(newRun("o\0")))).toContain(`id ${why}`)
    expect(yield* refused(create(newRun("o-1", { tags: { city: "Rome\0" } })))).toContain(`tag 'city' ${why}`)
    yield* create(newRun("o-1"))
    expect(yield* refused(send({ workflow: "Order", id: "o-1" }, { ...signal, id: "\0" }))).toContain(`id ${why}`)

    expect(yield* find("Order", "o\0")).toBeUndefined()
    expect(yield* send({ workflow: "Order", id: "o\0" }, signal)).toEqual({ _tag: "NotFound" })
    expect(yield* list({ idPrefix: "o\0" }, undefined, 9)).toEqual([])
    expect(yield* list({ tags: { city: "Rome\0" } }, undefined, 9)).toEqual([])
  })
)

describe("starting runs in an application transaction", () => {
  it.effect("a run started in a transaction exists only if the transaction commits", () =>
    Effect.gen(function* () {
      const client = yield* connect(server().url)
      const journal = yield* openWith(client, { schema: newSchema() })
      yield* journal.own(() => {})
      const start = (id: string) => journal.create(newRun(id))
      yield* Effect.flip(client.withTransaction(Effect.andThen(start("bad"), Effect.fail("bad"))))
      expect(yield* journal.find("Order", "bad")).toBeUndefined()
      expect(yield* client.withTransaction(start("good"))).toMatchObject({ isNew: true, isHeld: false })
      expect(yield* journal.take({ Order: [1] }, 9000, 9)).toMatchObject([{ id: "good" }])
    })
  )
})

describe("sharing connections with the application", () => {
  /**
   * Occupies all ten connections of the client with a transaction each, and runs `effect` in each once all have begun.
   */
  const inTenTransactions = <A, E, R>(sql: PgClient.PgClient, effect: Effect.Effect<A, E, R>) =>
    Effect.gen(function* () {
      const latch = Latch.makeUnsafe()
      let begun = 0
      const transaction = sql.withTransaction(
        Effect.gen(function* () {
          yield* sql`select`
          if (++begun === 10) latch.openUnsafe()
          yield* latch.await
          return yield* effect
        })
      )
      return yield* Effect.timeout(
        Effect.all(
          Array.from({ length: 10 }, () => transaction),
          { concurrency: 10 }
        ),
        "1 minute"
      )
    })

  it.live("reusing a run id does not deadlock when transactions hold every pooled connection", () =>
    Effect.gen(function* () {
      const client = yield* connect(server().url)
      const journal = yield* openWith(client, { schema: newSchema() })
      const start = Durable.start(Order, "lamp", { id: "o-1" })
      yield* Effect.gen(function* () {
        yield* start
        expect(yield* inTenTransactions(client, start)).toEqual(Array.from({ length: 10 }, () => "o-1"))
        const other = Effect.flip(Durable.start(Order, "desk", { id: "o-1" }))
        expect(yield* inTenTransactions(client, other)).toMatchObject(
          Array.from({ length: 10 }, () => ({ _tag: "RunIdInUse" }))
        )
      }).pipe(Effect.provide(Layer.provide(Durable.client(Order), Layer.succeed(Journal, journal))))
    })
  )

  // The writes try to create runs that an open application transaction has already created.
  it.live("the journal stays readable while many of its writes are waiting for database locks", () =>
    Effect.gen(function* () {
      const client = yield* connect(server().url)
      const journal = yield* openWith(client, { schema: newSchema() })
      const runs = Array.from({ length: 10 }, (_, n) => newRun(`o-${n}`))
      const [isOpen, isOver] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
      const creating = Effect.forEach(runs, (run) => journal.create(run))
      const transaction = Effect.andThen(Effect.andThen(creating, isOpen.open), isOver.await)
      const open = yield* Effect.forkChild(client.withTransaction(transaction))
      yield* isOpen.await
      const others = yield* Effect.forEach(runs, (run) => Effect.forkChild(journal.create(run)))
      const waiting = client`select from pg_stat_activity where wait_event_type = 'Lock' and query like '%sluice_create%'`
      yield* until(waiting, ({ length }) => length > 1)
      expect(yield* Effect.timeout(journal.find("Order", "o-1"), "1 minute")).toBeUndefined()
      yield* isOver.open
      yield* Fiber.join(open)
      expect(yield* Effect.forEach(others, Fiber.join)).toMatchObject(runs.map(() => ({ isNew: false })))
    })
  )

  it.live("opening the journal fails if the server has no room for its connections, and says what to do", () =>
    Effect.gen(function* () {
      yield* (yield* connect(server().url))`create role crowded login connection limit 1`
      const client = yield* connect(server().url.replace("//postgres", "//crowded"))
      yield* client`select 1`
      const { reason } = yield* Effect.flip(openWith(client, { schema: newSchema() }))
      expect(reason).toMatch(/too many connections.*The journal needs connections of its own/)
    })
  )
})

describe("while an application transaction is open", () => {
  const served = { Order: [1] }
  const waitsFor = (name: string) => standing("waiting", { waitsFor: [name] })
  const signal = { kind: "signal", name: "Go", payload: "1", at: 3000 } as const

  /**
   * Runs `call` in a transaction of a web process, and runs `meanwhile` in a worker before that transaction commits.
   */
  const during = <A>(
    prepare: (worker: Journal) => Effect.Effect<A, Durable.JournalUnavailable, Scope.Scope>,
    call: (web: Journal, prepared: A) => Effect.Effect<unknown, Durable.JournalUnavailable>,
    meanwhile: (worker: Journal, prepared: A) => Effect.Effect<unknown, Durable.JournalUnavailable>
  ) =>
    Effect.gen(function* () {
      const schema = newSchema()
      const notified = Latch.makeUnsafe()
      const worker = yield* openIn(server().url, { schema })
      yield* worker.own(() => notified.openUnsafe())
      const client = yield* connect(server().url)
      const web = yield* openWith(client, { schema })
      const prepared = yield* prepare(worker)
      const inWorker = Effect.timeout(meanwhile(worker, prepared), "1 minute").pipe(
        Effect.updateContext(Context.omit(client.transactionService)<never>)
      )
      yield* client.withTransaction(Effect.andThen(call(web, prepared), inWorker))
      return { worker, next: takeNext(worker, notified) }
    })

  it.live("an uncommitted signal does not block a transition of the target run", () =>
    Effect.gen(function* () {
      const { worker } = yield* during(
        (worker) => worker.create(newRun("o-1")),
        (web) => web.send({ workflow: "Order", id: "o-1" }, signal),
        (worker, { key }) => worker.commit({ run: key, seq: 0, next: to("Charge") })
      )
      expect(yield* worker.messagesSince(0)).toMatchObject([{ name: "Go" }])
    })
  )

  it.live("a signal sent in the transaction wakes a run that began waiting before the commit", () =>
    Effect.gen(function* () {
      const { next } = yield* during(
        (worker) => worker.create(newRun("o-1")),
        (web) => web.send({ workflow: "Order", id: "o-1" }, signal),
        (worker, { key }) => worker.commit({ run: key, seq: 0, standing: waitsFor("Go") })
      )
      expect(yield* next).toMatchObject([{ id: "o-1", inbox: [{ name: "Go" }] }])
    })
  )

  it.live("a child run can end while the parent run's database row is locked", () =>
    Effect.gen(function* () {
      const { next } = yield* during(
        (worker) =>
          Effect.gen(function* () {
            const caller = (yield* worker.create(newRun("caller"))).key
            yield* worker.commit({ run: caller, seq: 0, standing: waitsFor("callee") })
            return { caller, callee: (yield* worker.create(newRun("callee", { caller }))).key }
          }),
        (web, { caller }) => web.revise({ run: caller, seq: 0, standing: waitsFor("callee") }, ["waiting"]),
        (worker, { callee }) => worker.commit({ run: callee, seq: 0, next: to("Done"), standing: standing("done") })
      )
      expect(yield* next).toMatchObject([{ id: "caller", inbox: [{ kind: "ended", name: "callee" }] }])
    })
  )

  // Both runs are in the same concurrency queue.
  it.live("a run can end while the database row of the run queued behind it is locked", () =>
    Effect.gen(function* () {
      const { next } = yield* during(
        (worker) =>
          Effect.gen(function* () {
            const keys: Array<number> = []
            for (const id of ["first", "next"]) {
              const { key } = yield* worker.create(newRun(id, { queue: "q", wakeAt: 1000 }))
              yield* worker.take(served, 9000, 1)
              yield* worker.commit({ run: key, seq: 0, standing: standing("queued") })
              if (id === "first") yield* worker.take(served, 9000, 1)
              keys.push(key)
            }
            return keys
          }),
        (web, [, key]) => web.revise({ run: key!, seq: 0, standing: standing("queued") }, ["queued"]),
        (worker, [key]) => worker.commit({ run: key!, seq: 0, next: to("Done"), standing: standing("done") })
      )
      expect(yield* next).toMatchObject([{ id: "next" }])
    })
  )

  it.live("an uncommitted start blocks another start with the same id, but not concurrent starts with other ids", () =>
    Effect.gen(function* () {
      const others = Array.from({ length: 20 }, (_, n) => newRun(`o-${n}`))
      let same: Fiber.Fiber<unknown, unknown> | undefined
      const { worker } = yield* during(
        () => Effect.void,
        (web) => web.create(newRun("same", { wakeAt: 1e12 })),
        (worker) =>
          Effect.gen(function* () {
            same = yield* Effect.forkDetach(worker.create(newRun("same")), { startImmediately: true })
            yield* Effect.forEach(others, worker.create, { concurrency: "unbounded" })
          })
      )
      expect(yield* Fiber.join(same!)).toMatchObject({ isNew: false })
      expect(yield* worker.find("Order", "same")).toMatchObject({ wakeAt: 1e12 })
    })
  )
})

class Transfer extends Workflow.durable("Transfer", { timeout: Infinity })
  .state("Book", Schema.Finite, ["Booked"])
  .exit("Booked", Schema.Finite)
  .start("Book") {}

it.effect(
  "a `Durable.once` step that loses its connection mid-transaction can be retried, and its insert is applied once",
  () =>
    Effect.gen(function* () {
      const client = yield* connect(server().url)
      yield* client`create table bookings (sum integer)`
      class Booking extends Workflow.define("Booking")
        .state("Book", Schema.Number, ["Booked"])
        .exit("Booked", Schema.Number)
        .start("Book") {}
      let tries = 0
      const Book = Booking.task(
        "Book",
        Durable.once(function* ({ payload, to }) {
          const sql = yield* SqlClient.SqlClient
          yield* sql`insert into bookings values (${payload})`
          if (++tries === 1) yield* sql`select pg_terminate_backend(pg_backend_pid())`
          return to.Booked(payload)
        })
      )
        .retry({ times: 1, delay: 0 })
        .catchTag("SqlError", Effect.die)
      const booked = Effect.provideService(Booking.implement({ Book }).run(7), SqlClient.SqlClient, client)
      expect(yield* booked).toEqual({ _tag: "Booked", payload: 7 })
      expect(yield* client`select sum from bookings`).toEqual([{ sum: 7 }])
    })
)

it("`PostgresJournal.layer` rejects a lease of zero", () => {
  expect(() => PostgresJournal.layer({ lease: 0 })).toThrow(/lease must be a finite duration/)
})
