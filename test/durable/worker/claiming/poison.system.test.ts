/**
 * Poison runs in SQLite and PostgreSQL, where the journal itself counts process crashes. A run that was executing
 * during repeated crashes is a suspect, because it may have caused them.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Latch, Layer, Schema, Semaphore } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Journal } from "../../../../src/durable/journal/Journal.ts"
import { type Open, sqliteJournal } from "../../kinds.ts"
import { postgresJournal, serverOfTests, until } from "../../postgres.ts"

class Job extends Workflow.durable("Job", { timeout: Infinity })
  .state("Work", Schema.Boolean, ["Done"])
  .exit("Done", Schema.Void)
  .start("Work") {}

const runs = 11

const server = serverOfTests()

/**
 * Executes runs until the poison run kills the process. In the first two processes, every run is in the middle of its
 * step at that moment, so all of them become suspects.
 */
const live = (open: Open, life: number) =>
  Effect.gen(function* () {
    const real = yield* open
    const [allBegun, died] = [Latch.makeUnsafe(life > 2), Latch.makeUnsafe()]
    let begun = 0
    // A crashed process writes nothing. Writes take some time, during which a run that has started may kill the
    // process.
    const journal: Journal = {
      ...real,
      commit: (change) => (died.isOpen() ? Effect.succeed("Lost") : real.commit(change)),
      putOff: (...given) =>
        Effect.andThen(Effect.sleep(20), () => (died.isOpen() ? Effect.void : real.putOff(...given))),
      take: (...given) => (died.isOpen() ? Effect.succeed([]) : real.take(...given))
    }
    const job = Job.implement({
      *Work({ payload: isPoison, to }) {
        if (++begun === runs) yield* allBegun.open
        if (isPoison) yield* Effect.andThen(allBegun.await, died.open)
        if (isPoison || life <= 2) yield* Effect.never
        return to.Done()
      }
    })
    const layer = Durable.layer(job, { maxRecoveries: 2, shutdownTimeout: 0 })
    yield* Layer.build(Layer.provide(layer, Layer.succeed(Durable.Journal, journal)))
    yield* died.await
  }).pipe(Effect.scoped)

it.live.each([
  ["SQLite", sqliteJournal],
  ["PostgreSQL", postgresJournal(() => server().url)]
] as const)("a run is marked as blocked if it keeps crashing its process (journal: %s)", ([, make]) =>
  Effect.gen(function* () {
    const open = yield* make
    const client = Layer.provide(Durable.client(Job), Layer.succeed(Durable.Journal, yield* open))
    yield* Effect.gen(function* () {
      for (let n = 0; n < runs; n++) yield* Durable.start(Job, n === 5, { id: `job-${n}` })
      for (const life of [1, 2, 3]) yield* live(open, life)
      yield* Effect.forkScoped(live(open, 4))
      const counts = yield* until(Durable.counts(Job), ({ blocked = 0, done = 0 }) => blocked + done === runs)
      assert.deepStrictEqual(counts, { blocked: 1, done: runs - 1 })
      assert.match((yield* Durable.get(Job, "job-5")).reason!, /^Poison run: its process died 3 times/)
    }).pipe(Effect.provide(client))
  }).pipe(Effect.scoped)
)

// After two crashes, a worker restarts the interrupted runs one at a time to find which one is to blame.
describe("isolating the cause of repeated crashes", () => {
  class Mail extends Workflow.durable("Mail", { timeout: Infinity })
    .state("Send", Schema.Void, ["Sent"])
    .exit("Sent", Schema.Void)
    .start("Send") {}

  class Order extends Workflow.durable("Order", { timeout: Infinity })
    .tag("customer", Schema.String, { concurrency: 1 })
    .state("Pack", Schema.Void, ["Packed"])
    .exit("Packed", Schema.Void)
    .start("Pack") {}

  const tags = () => ({ customer: "Ada" })

  const on = (journal: Journal) => Layer.succeed(Durable.Journal, journal)

  /** Simulates two processes that, one after the other, claim all runs of a workflow and crash. */
  const dieTwice = (open: Open, workflow: string) =>
    Effect.gen(function* () {
      const journal = yield* open
      yield* journal.own(() => {})
      assert.lengthOf(yield* journal.take({ [workflow]: [1] }, 0, runs), runs)
    }).pipe(Effect.scoped, Effect.replicateEffect(2))

  // The clock is frozen, so no suspect can become due just because time has passed.
  it.effect("a worker resumes the rest of the interrupted runs when another worker claims one of them", () =>
    Effect.gen(function* () {
      const open = yield* postgresJournal(() => server().url)
      const [real, other] = [yield* open, yield* open]
      yield* Effect.gen(function* () {
        for (let n = 0; n < runs; n++) yield* Durable.start(Mail, undefined, { id: `mail-${n}` })
        yield* dieTwice(open, "Mail")
        yield* other.own(() => {})
        const turn = Semaphore.makeUnsafe(1)
        let isTaken = false
        const journal: Journal = {
          ...real,
          take: (...given) => turn.withPermit(real.take(...given)),
          // The other process takes the first suspect that becomes due, and keeps it.
          bringForward: (...given) =>
            Effect.gen(function* () {
              yield* real.bringForward(...given)
              if (!isTaken) isTaken = (yield* other.take({ Mail: [1] }, 0, 1)).length > 0
            }).pipe((taking) => turn.withPermit(taking))
        }
        const mail = Mail.implement({ Send: ({ to }) => to.Sent() })
        yield* Layer.build(Layer.provide(Durable.layer(mail), on(journal)))
        const counts = yield* TestClock.withLive(until(Durable.counts(Mail), ({ done = 0 }) => done >= runs - 1))
        assert.deepStrictEqual(counts, { running: 1, done: runs - 1 })
      }).pipe(Effect.provide(Layer.provide(Durable.client(Mail), on(yield* open))))
    })
  )

  // A worker normally postpones runs that may have caused a crash, so that each executes alone.
  it.effect.each([
    ["SQLite", sqliteJournal],
    ["PostgreSQL", postgresJournal(() => server().url)]
  ] as const)(
    "a worker does not delay runs after repeated crashes if they are already limited to one at a time (journal: %s)",
    ([, make]) =>
      Effect.gen(function* () {
        const open = yield* make
        yield* Effect.gen(function* () {
          for (let n = 0; n < runs; n++) yield* Durable.start(Order, undefined, { id: `order-${n}` })
          yield* dieTwice(open, "Order")
          const real = yield* open
          const delayed: Array<number> = []
          const journal: Journal = {
            ...real,
            putOff: (keys, at) => {
              delayed.push(...keys)
              return real.putOff(keys, at)
            }
          }
          const order = Order.implement({ Pack: ({ to }) => to.Packed() })
          yield* Layer.build(Layer.provide(Durable.layer(order, { tags }), on(journal)))
          yield* TestClock.withLive(until(Durable.counts(Order), ({ done }) => done === runs))
          assert.deepStrictEqual(delayed, [])
        }).pipe(Effect.provide(Layer.provide(Durable.client(Order, { tags }), on(yield* open))))
      })
  )
})
