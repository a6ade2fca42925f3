/** What a short-lived process leaves behind for the processes that follow it. */
import { expect, it } from "@effect/vitest"
import { Clock, Context, Duration, Effect, Exit, Fiber, Layer, Schema, Scope } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { quoteIdentifier } from "../../../../src/durable/backends/postgres/quoting.ts"
import { fingerprintNoteName, statesToWakeNoteName } from "../../../../src/durable/journal/storedNames.ts"
import { newRun } from "../../journal/journal.ts"
import { memoryJournal, sqliteJournal, storedJournal } from "../../kinds.ts"
import { connect, newSchema, openIn, postgresJournal, serverOfTests, until } from "../../postgres.ts"
import { begin } from "../../processes.ts"

const server = serverOfTests()

class Job extends Workflow.durable("Job", { timeout: Infinity })
  .signal("Go")
  .state("Wait", Schema.Void, ["Done"])
  .exit("Done")
  .start("Wait") {}

// The old process exits as soon as the run is waiting, and is slow to record the workflow's definition.
it.live("a waiting run gets a timer when a deploy adds one to the run's current state", () =>
  Effect.gen(function* () {
    const journal = yield* Effect.flatten(memoryJournal)
    const note: typeof journal.note = (name, text) =>
      Effect.andThen(name === fingerprintNoteName("Job", 1) ? Effect.sleep(200) : Effect.void, journal.note(name, text))
    const slow = Layer.succeed(Durable.Journal, { ...journal, note })
    const Wait = Job.wait("Wait", { Go: ({ to }) => to.Done() })
    const parked = until(Durable.get(Job, "j"), ({ status }) => status === "waiting")
    yield* Effect.andThen(Durable.start(Job, undefined, { id: "j" }), parked).pipe(
      Effect.provide(Layer.provide(Durable.layer(Job.implement({ Wait })), slow))
    )
    const withTimer = Durable.layer(Job.implement({ Wait: Wait.after(1, ({ to }) => to.Done()) }))
    const ended = yield* Durable.wait(Job, "j").pipe(
      Effect.provide(Layer.provide(withTimer, slow)),
      Effect.timeout("20 seconds")
    )
    expect(ended._tag).toBe("Done")
  })
)

it.live.each([
  { name: "memory", kind: Effect.succeed(Effect.map(Layer.build(MemoryJournal.layer), Context.get(Durable.Journal))) },
  { name: "a `TextStorage`", kind: storedJournal },
  { name: "SQLite", kind: sqliteJournal },
  { name: "PostgreSQL", kind: postgresJournal(() => server().url) }
])("waiting for a run to end fails if the journal closes during the wait (storage: $name)", ({ kind }) =>
  Effect.gen(function* () {
    const scope = yield* Scope.make()
    const journal = yield* Scope.provide(yield* kind, scope)
    const { key } = yield* journal.create(newRun("o"))
    const waiting = yield* Effect.forkChild(journal.awaitEnd(key), { startImmediately: true })
    // No run has this key. Once this call returns, the first call has made its initial query too.
    yield* journal.awaitEnd(key + 1)
    yield* Scope.close(scope, Exit.void)
    expect((yield* Effect.timeout(Effect.flip(waiting.pipe(Fiber.join)), "20 seconds")).reason).toContain("closed")
  })
)

const waiting = Job.wait("Wait", { Go: ({ to }) => to.Done() })
const [plain, timed] = [
  Job.implement({ Wait: waiting }),
  Job.implement({ Wait: waiting.after(1, ({ to }) => to.Done()) })
]

const processOf = (job: typeof plain, journal: Durable.Journal) =>
  Layer.provide(Durable.layer(job), Layer.succeed(Durable.Journal, journal))

const park = (id: string) =>
  Effect.andThen(
    Durable.start(Job, undefined, { id }),
    until(Durable.get(Job, id), ({ status }) => status === "waiting")
  )

const ends = (id: string) =>
  Effect.map(Effect.timeout(Durable.wait(Job, id), "20 seconds"), ({ _tag }) => expect(_tag).toBe("Done"))

// One deploy removes the timer, and is quickly reverted.
// The run begins waiting while the timer is missing.
it.live("a timer fires for a waiting run after one deploy removes the timer and another puts it back", () =>
  Effect.gen(function* () {
    const journal = yield* Effect.flatten(memoryJournal)
    yield* Effect.provide(Job.run(undefined), processOf(timed, journal))
    yield* Effect.provide(park("j"), processOf(plain, { ...journal, wakeWaiting: () => Effect.never }))
    yield* Effect.provide(ends("j"), processOf(timed, journal))
  })
)

/**
 * A stopping process gives up on a journal that takes a second to answer, which can happen on a busy machine. So make
 * its timeouts longer.
 */
const withLongTimeouts = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.clockWith((clock) => {
    const sleep = (time: Duration.Duration) =>
      clock.sleep(Duration.toMillis(time) >= 1000 ? Duration.times(time, 60) : time)
    return Effect.provideService(effect, Clock.Clock, Object.assign(Object.create(clock), { sleep }))
  })

// The new code adds the timer to the state in which the runs wait. One run begins waiting in the old process after the
// deploy.
it.live("a timer from new code fires for waiting runs after a process with the old code stops", () =>
  Effect.gen(function* () {
    const open = yield* postgresJournal(() => server().url)
    const scope = yield* Scope.fork(yield* Effect.scope)
    const old = yield* withLongTimeouts(
      Layer.buildWithScope(processOf(plain, yield* Scope.provide(open, scope)), scope)
    )
    yield* Effect.provide(park("before"), old)
    const journal = yield* open
    const current = yield* Layer.build(processOf(timed, journal))
    yield* until(journal.note(statesToWakeNoteName("Job")), (text) => text?.includes("[]") === true)
    yield* Effect.provide(park("beside"), old)
    yield* Scope.close(scope, Exit.void)
    yield* Effect.provide(Effect.all([ends("before"), ends("beside")]), current)
  })
)

it.live.each([true, false])(
  "a short-lived process can take over the runs of a frozen process (PostgreSQL option `sessions`: %s)",
  (sessions) =>
    Effect.gen(function* () {
      const [{ url }, schema] = [server(), newSchema()]
      const frozen = yield* begin({ url, schema, lease: "2 seconds" })
      yield* frozen.journal.own(() => {})
      const { key } = yield* frozen.journal.create(newRun("o"))
      yield* frozen.kill("SIGSTOP")
      const call = Effect.gen(function* () {
        const journal = yield* openIn(url, { schema, sessions })
        yield* journal.own(() => {})
        return yield* journal.take({ Order: [1] }, 9000, 9)
      })
      expect(yield* until(Effect.scoped(call), ({ length }) => length > 0)).toMatchObject([{ key }])
    })
)

// The outage makes the live process's last heartbeat look old.
it.live.each([true, false])(
  "a new process does not take runs from a live process after a database outage (PostgreSQL option `sessions`: %s)",
  (sessions) =>
    Effect.gen(function* () {
      const [{ url }, schema] = [server(), newSchema()]
      const living = yield* openIn(url, { schema, lease: "10 hours" })
      yield* living.own(() => {})
      yield* living.create(newRun("o"))
      const client = yield* connect(url)
      // The second case is a live process that has also recovered from an earlier outage.
      for (const times of ["beaten = now() - interval '1 day'", "missed = now() - interval '2 days'"]) {
        yield* client.unsafe(
          `update ${quoteIdentifier(schema)}.sluice_process set ${times} where n = (select owner from ${quoteIdentifier(schema)}.sluice_run)`
        )
        const next = yield* openIn(url, { schema, sessions })
        yield* next.own(() => {})
        expect(yield* next.take({ Order: [1] }, 9000, 9)).toEqual([])
      }
    })
)
