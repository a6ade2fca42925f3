/**
 * Tests lost connections to PostgreSQL: connections that are dropped silently, and connections that close before a
 * response arrives.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber } from "effect"
import { vi } from "vitest"
import { quoteIdentifier } from "../../../src/durable/backends/postgres/quoting.ts"
import { isLong, long } from "../../support/long.ts"
import { newRun, standing, to } from "../journal/journal.ts"
import { connect, forgetfulNetwork, holderOf, newSchema, openIn, serverOfTests, until } from "../postgres.ts"

vi.setConfig({ testTimeout: 120_000 })

const server = serverOfTests()

describe("silently dropped PostgreSQL connections", () => {
  it.live("a process reconnects and takes its locks again after the network drops its connections", () =>
    Effect.gen(function* () {
      const { url } = server()
      const schema = newSchema()
      const network = yield* forgetfulNetwork(url)
      const journals = [yield* openIn(network.url, { schema }), yield* openIn(url, { schema })]
      for (const journal of journals) yield* journal.own(() => {})
      const client = yield* connect(url)
      const pids = yield* Effect.forEach([1, -1], (lock) => holderOf(client, schema, lock))
      yield* network.drop
      yield* Effect.forEach([1, -1], (lock, i) => holderOf(client, schema, lock, pids[i]))
    })
  )

  long.it.live("a process reconnects even if a setup statement of the new session gets no response", () =>
    Effect.forEach(
      ["pg_try_advisory_lock", "idle_session_timeout", "LISTEN", "client_connection_check_interval", "pg_notify"],
      (statement) =>
        Effect.gen(function* () {
          const { url } = server()
          const schema = newSchema()
          const network = yield* forgetfulNetwork(url)
          const journal = yield* openIn(network.url, { schema })
          let changes = 0
          yield* journal.own(() => changes++)
          const client = yield* connect(url)
          yield* network.dropAt(statement)
          yield* network.forget
          // Both sessions have recovered if this process is notified of a new process and starts watching its lock.
          const other = yield* openIn(url, { schema })
          yield* other.own(() => {})
          const watching = client.unsafe(
            `select from pg_locks where classid = $1::text::regclass and not granted
              and pid <> all ($2::integer[])`,
            [`${quoteIdentifier(schema)}.sluice_process`, [yield* holderOf(client, schema, -2)]]
          )
          yield* until(watching, ({ length }) => length > 0 && changes > 0)
        }),
      { concurrency: "unbounded" }
    )
  )

  // These tests run concurrently because each waits for a timeout.
  describe.concurrent("waiting for a run to end", () => {
    it.live("`awaitEnd` fails after five seconds if its `LISTEN` statement gets no response", () =>
      Effect.gen(function* () {
        const { url } = server()
        const network = yield* forgetfulNetwork(url)
        const journal = yield* openIn(network.url, { schema: newSchema() })
        const { key } = yield* journal.create(newRun("o-1"))
        yield* network.dropAt("LISTEN")
        expect(yield* Effect.flip(journal.awaitEnd(key))).toMatchObject({
          reason: "The server did not answer within 5000 ms"
        })
      })
    )

    long.it.live("`awaitEnd` can be interrupted even if the connection drops just after `LISTEN` succeeds", () =>
      Effect.gen(function* () {
        const network = yield* forgetfulNetwork(server().url)
        const journal = yield* openIn(network.url, { schema: newSchema() })
        const { key } = yield* journal.create(newRun("o-1"))
        // The client sends `UNLISTEN` if its `LISTEN` was interrupted but still succeeded.
        yield* network.dropAt("UNLISTEN")
        const waiting = yield* Effect.forkDetach(journal.awaitEnd(key))
        yield* network.whenSent("LISTEN")
        waiting.interruptUnsafe()
        yield* Effect.timeout(Fiber.await(waiting), "25 seconds")
      })
    )

    long.it.live("a process can shut down while `awaitEnd` is listening on a dead connection", () =>
      Effect.gen(function* () {
        const { url } = server()
        const schema = newSchema()
        const network = yield* forgetfulNetwork(url)
        const { key } = yield* (yield* openIn(url, { schema })).create(newRun("o-1"))
        const client = yield* connect(url)
        const process = Effect.gen(function* () {
          const journal = yield* openIn(network.url, { schema })
          yield* Effect.forkScoped(journal.awaitEnd(key))
          const listening = client.unsafe("select from pg_stat_activity where query = $1 and state = 'idle'", [
            `LISTEN ${quoteIdentifier(schema)}`
          ])
          yield* until(listening, ({ length }) => length > 0)
          yield* network.drop
        }).pipe(Effect.scoped)
        yield* Effect.timeout(Fiber.join(yield* Effect.forkDetach(process)), "25 seconds")
      })
    )
  })

  // This waits for half a minute.
  if (isLong) {
    it.live("a write on a dead connection times out after 30 seconds, and succeeds when it is retried", () =>
      Effect.gen(function* () {
        const { url } = server()
        const network = yield* forgetfulNetwork(url)
        const journal = yield* openIn(network.url, { schema: newSchema() })
        yield* journal.own(() => {})
        const { key } = yield* journal.create(newRun("o-1"))
        yield* network.drop
        const writing = journal.commit({ run: key, seq: 0, next: to("Charge") })
        expect(yield* Effect.flip(writing)).toMatchObject({ reason: "The server did not answer within 30000 ms" })
        expect(yield* writing).toBe("Written")
      })
    )
  }
})

describe("lost responses from PostgreSQL", () => {
  it.live("creating, signalling or updating a run takes effect once despite a lost response", () =>
    Effect.gen(function* () {
      const { url } = server()
      const schema = newSchema()
      const network = yield* forgetfulNetwork(url)
      const journal = yield* openIn(network.url, { schema })
      yield* journal.own(() => {})
      const served = { Order: [1] }

      yield* network.loseAnswerTo("o-1/lamp")
      const { isHeld, isNew, key } = yield* journal.create(newRun("o-1", { origin: "o-1/lamp" }))
      expect({ isHeld, isNew }).toEqual({ isHeld: false, isNew: true })
      expect(yield* journal.create(newRun("o-1", { origin: "o-1/desk" }))).toEqual({
        isHeld: false,
        isNew: false,
        key
      })
      // The caller does not hold the run, so it has to be claimed like any other due run.
      expect(yield* journal.take(served, 9000, 9)).toMatchObject([{ key }])

      yield* network.loseAnswerTo("gravel")
      const signal = { kind: "signal", name: "Go", payload: '"gravel"', at: 3000 } as const
      yield* journal.send({ workflow: "Order", id: "o-1" }, signal)
      expect(yield* journal.messagesSince(0)).toMatchObject([{ payload: '"gravel"' }])

      yield* journal.commit({ run: key, seq: 0, standing: standing("paused") })
      yield* network.loseAnswerTo("let it go on")
      const change = { run: key, seq: 0, standing: standing("running", { reason: "let it go on", wakeAt: 4000 }) }
      expect(yield* journal.revise(change, ["paused"])).toBe(true)
    })
  )

  it.live.each([
    ["no codec", undefined],
    ["a codec", { encode: (text: string) => text, decode: (text: string) => text }]
  ] as const)(
    "retrying `journal.commit` succeeds if the first call was saved but its response was lost (journal configured with: %s)",
    ([, codec]) =>
      Effect.gen(function* () {
        const network = yield* forgetfulNetwork(server().url)
        const journal = yield* openIn(network.url, { schema: newSchema(), codec })
        yield* journal.own(() => {})
        const { key } = yield* journal.create(newRun("o-1"))
        yield* network.loseAnswerTo('"Charge"')
        const writing = journal.commit({ run: key, seq: 0, next: to("Charge") })
        expect(yield* Effect.flip(writing)).toMatchObject({ _tag: "JournalUnavailable" })
        expect(yield* writing).toBe("Written")
        expect(yield* journal.commit({ run: key, seq: 1, next: to("Ship") })).toBe("Written")
      })
  )

  long.it.live(
    "if responses are lost for ten seconds, a start or signal fails with `JournalUnavailable` and `mayBeDone: true`",
    () =>
      Effect.gen(function* () {
        // Ten seconds pass in one.
        const now = performance.now.bind(performance)
        const fast = vi.spyOn(performance, "now").mockImplementation(() => 10 * now())
        yield* Effect.addFinalizer(() => Effect.sync(() => fast.mockRestore()))
        const { url } = server()
        const schema = newSchema()
        const network = yield* forgetfulNetwork(url)
        const journal = yield* openIn(network.url, { schema })
        const signal = { kind: "signal", name: "Go", payload: '"gravel"', at: 3000 } as const

        yield* network.loseAnswerTo("o-1/lamp", Number.POSITIVE_INFINITY)
        const began = performance.now()
        const starting = journal.create(newRun("o-1", { origin: "o-1/lamp" }))
        expect(yield* Effect.flip(starting)).toMatchObject({ _tag: "JournalUnavailable", mayBeDone: true })
        expect(performance.now() - began).toBeGreaterThan(10_000)
        yield* network.loseAnswerTo("gravel", Number.POSITIVE_INFINITY)
        const sending = journal.send({ workflow: "Order", id: "o-1" }, signal)
        expect(yield* Effect.flip(sending)).toMatchObject({ _tag: "JournalUnavailable", mayBeDone: true })
        // Both operations did take effect, exactly once.
        const runs = yield* journal.list({}, undefined, 9)
        expect(runs).toMatchObject([{ id: "o-1" }])
        expect(yield* journal.inbox(runs.map(({ key }) => key))).toMatchObject([{ payload: '"gravel"' }])
      })
  )
})
