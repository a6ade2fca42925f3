/** Poison runs in a file and in a server, which count the deaths of processes themselves. */
import { assert, it } from "@effect/vitest"
import { Effect, Latch, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Journal } from "../../src/durable/contract/Journal.ts"
import { type Open, sqliteJournal } from "./kinds.ts"
import { postgresJournal, serverOfTests, until } from "./postgres.ts"

class Job extends Workflow.define("Job")
  .state("Work", Schema.Boolean, ["Done"])
  .exit("Done", Schema.Void)
  .start("Work") {}

const runs = 11

const server = serverOfTests()

/** Executes runs until the poison run kills the process. In the first two lives, all runs are in their step then, and become suspects. */
const live = (open: Open, life: number) =>
  Effect.gen(function* () {
    const real = yield* open
    const [allBegun, died] = [Latch.makeUnsafe(life > 2), Latch.makeUnsafe()]
    let begun = 0
    // A dead process writes nothing. A write takes some time, in which a run that has started may kill its process.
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
  ["a file", sqliteJournal],
  ["a server", postgresJournal(() => server().url)]
] as const)("a poison run in %s is blocked, and the runs beside it end", ([, make]) =>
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
