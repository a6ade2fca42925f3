/** A reader applies the migrations that lead to its definition, and warns if it meets any other version. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Logger } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as z from "zod"
import { boot, Order, play } from "../../support/business.ts"
import { sqliteJournal } from "../kinds.ts"
import { fromV1, Job, Job1, job, job1 } from "./jobVersions.ts"

const migrations = [fromV1]
const oldWorker = Durable.layer(job1)
const newWorker = Durable.layer(job, { migrations })

/** Leaves a run of 5 euros that has made `steps` transitions. */
const leaveOldRun = (id: string, steps: number) =>
  Effect.provide(Effect.andThen(Durable.start(Job1, 5, { id }), advance(id, steps)), Layer.fresh(oldWorker))

const advance = (id: string, steps: number) =>
  Effect.andThen(Effect.replicateEffect(Job1.signal(id, "Go"), steps), Effect.sleep("10 seconds"))

const advanceWithNewCode = (id: string, steps: number) =>
  Effect.provide(
    Effect.andThen(Effect.replicateEffect(Job.signal(id, "Go"), steps), Effect.sleep("10 seconds")),
    Layer.fresh(newWorker)
  )

const idsOf = (runs: ReadonlyArray<{ readonly id: string }>) => runs.map(({ id }) => id)

class Job3 extends Workflow.durable("Job", { timeout: "7 days", version: 3 })
  .state("Draft", z.int(), ["Done"])
  .exit("Done", z.string())
  .start("Draft") {}

class Dated extends Workflow.durable("Job", { timeout: "7 days", version: 20270104 })
  .state("Draft", z.int(), ["Done"])
  .exit("Done", z.string())
  .start("Draft") {}

const fromV2 = Durable.migrate(Job, Job3, {
  states: { Review: ({ payload, to }) => to.Draft(payload), Ship: ({ to }) => to.Draft(0) }
})

const fromV3 = Durable.migrate(Job3, Dated)

it.live.each([
  { given: "its chain", reader: Job3, migrations: [fromV2, fromV1], payloads: [500, 500] },
  { given: "a migration twice", reader: Job3, migrations: [fromV1, fromV2, fromV1], payloads: [500, 500] },
  { given: "a longer chain", reader: Job3, migrations: [fromV1, fromV2, fromV3], payloads: [500, 500] },
  { given: "the end of its chain", reader: Job3, migrations: [fromV2], payloads: [500, undefined] },
  { given: "a chain that stops short", reader: Job3, migrations: [fromV1], payloads: [undefined, undefined] },
  { given: "a chain with a gap", reader: Dated, migrations: [fromV1, fromV3], payloads: [undefined, undefined] },
  {
    given: "two from one version",
    reader: Job3,
    migrations: [fromV1, { ...fromV1 }, fromV2],
    payloads: [500, undefined]
  },
  { given: "only later migrations", reader: Job1, migrations: [fromV1], payloads: [undefined, 5] }
])("a client that is given $given converts only what leads to its definition", ({ migrations, payloads, reader }) =>
  play(function* () {
    yield* leaveOldRun("v1", 1)
    yield* Effect.provide(Durable.start(Job, 500, { id: "v2" }), Durable.client(Job))
    // The casts stand for a caller without types.
    const definition = reader as typeof Job3
    const client = Durable.client(definition, { migrations: migrations as never })
    const runs = yield* Effect.provide(Durable.list(definition), client)
    expect(runs.map((run) => run.state && run.payload)).toEqual(payloads)
  })
)

it.each([[["0001.sql"]], [[null]], [fromV1]])(
  "a client and a worker reject `migrations` that are not an array of migrations (%#)",
  (given) => {
    // The cast stands for a caller without types.
    const options = { migrations: given as never }
    expect(() => Durable.client(Job, options)).toThrow("`migrations` is not an array")
    expect(() => Durable.layer(job, options)).toThrow("`migrations` is not an array")
  }
)

it.live("a client ignores the migrations of another workflow", () =>
  play(function* ({ warnings }) {
    yield* Durable.start(Order, "ada", { id: "o" })
    const runs = yield* Effect.provide(Durable.list(Order, { state: "Charge" }), Durable.client(Order, { migrations }))
    expect(runs).toMatchObject([{ state: "Charge", payload: "ada" }])
    expect(warnings).toEqual([])
  })
)

it.live("a client without migrations refuses nothing, and warns once, when it is first asked about a state", () =>
  play(function* ({ warnings }) {
    yield* Effect.all([leaveOldRun("shipping", 2), leaveOldRun("ended", 3)])
    yield* Effect.gen(function* () {
      expect(idsOf(yield* Durable.list(Job, { status: "waiting" }))).toEqual(["shipping"])
      expect(yield* Durable.get(Job, "shipping")).toMatchObject({ state: undefined, stored: { state: "Ship" } })
      expect(yield* Durable.wait(Job, "ended")).toEqual({ _tag: "Done", payload: "shipped" })
      expect(yield* Durable.list(Job, { state: "Review", status: "paused" })).toEqual([])
      expect(warnings).toEqual([])

      for (const state of ["Ship", "Ship"] as const)
        expect(idsOf(yield* Effect.delay(Durable.list(Job, { state }), "2 minutes"))).toEqual(["shipping"])
      expect(warnings).toEqual([expect.stringMatching(/'Job' has runs of version 1.*`migrations`/)])
    }).pipe(Effect.provide(Durable.client(Job)))
  })
)

it.live("once the older runs have ended, only a list that asks for their status warns", () =>
  play(function* ({ warnings }) {
    yield* Effect.all([leaveOldRun("cancelled", 1), leaveOldRun("done", 3)])
    yield* Effect.provide(Effect.andThen(Durable.cancel(Job1, "cancelled"), Effect.sleep("10 seconds")), oldWorker)
    const list = (status?: "cancelled" | "done") => Durable.list(Job, { state: "Review", status })
    for (const reader of [Durable.client(Job), Durable.layer(job)])
      yield* Effect.provide(Effect.all([list(), list("done")]), reader)
    expect(warnings).toEqual([])
    yield* Effect.provide(list("cancelled"), Durable.client(Job))
    expect(warnings).toEqual([expect.stringContaining("runs of version 1")])
  })
)

it.live.each(["client", "worker"])("an old %s that has listed before a deploy warns within a minute of it", (reader) =>
  play(function* ({ warnings }) {
    yield* Effect.gen(function* () {
      const list = Durable.list(Job1, { state: "Draft" })
      yield* list
      yield* Effect.provide(Effect.delay(Durable.start(Job, 500), "10 seconds"), newWorker)
      expect(warnings).toEqual([])
      yield* Effect.delay(list, "1 minute")
      expect(warnings).toEqual([expect.stringContaining("runs of version 2")])
    }).pipe(Effect.provide(reader === "client" ? Durable.client(Job1) : oldWorker))
  })
)

it.live("an old client notices a version that skips numbers, behind more old runs than it counts", () => {
  const warnings: Array<string> = []
  const logger = Logger.make(({ message }) => warnings.push(String(message)))
  return Effect.gen(function* () {
    const startOldRuns = Effect.replicateEffect(Durable.start(Job1, 5), 1001, { concurrency: "unbounded" })
    yield* Effect.provide(startOldRuns, Durable.client(Job1))
    yield* Effect.provide(Durable.start(Dated, 500), Durable.client(Dated))
    yield* Effect.provide(Durable.list(Job1, { state: "Approve" }), Durable.client(Job1))
    expect(warnings).toEqual([expect.stringContaining("runs of version 20270104")])
  }).pipe(Effect.provide([Layer.effect(Durable.Journal, Effect.flatten(sqliteJournal)), Logger.layer([logger])]))
})

it.live("`until` warns if a newer process migrates the run during the wait", () =>
  play(function* ({ warnings }) {
    yield* leaveOldRun("j", 0)
    const waiting = Effect.provide(Durable.wait(Job1, "j", { until: "Approve" }), Durable.client(Job1))
    const fiber = yield* Effect.forkChild(waiting)
    yield* Effect.sleep("10 seconds")
    expect(warnings).toEqual([])
    yield* advanceWithNewCode("j", 1)
    expect(warnings).toEqual([expect.stringMatching(/`until` cannot convert a step of version 2/)])
    yield* advanceWithNewCode("j", 2)
    expect(yield* Fiber.join(fiber)).toMatchObject({ _tag: "Done" })
    expect(warnings).toHaveLength(1)
  })
)

it.live("`until` warns if a migrated run may have passed the state under its old name", () =>
  play(function* ({ warnings }) {
    yield* leaveOldRun("j", 1)
    yield* advanceWithNewCode("j", 2)
    const waiting = Durable.wait(Job, "j", { until: "Review" })
    expect(yield* Effect.provide(waiting, Durable.client(Job, { migrations }))).toEqual({
      _tag: "Review",
      payload: 500
    })
    expect(warnings).toEqual([])
    expect(yield* Effect.provide(waiting, Durable.client(Job))).toMatchObject({ _tag: "Done" })
    expect(warnings).toEqual([expect.stringContaining("a step of version 1")])
  })
)

it.live("`until` warns if it returns a payload that the migration could not convert", () =>
  play(function* ({ warnings }) {
    yield* leaveOldRun("j", 0)
    const failing = Durable.migrate(Job1, Job, {
      states: { Draft: ({ to }) => to.Draft(JSON.parse("not JSON")), Approve: ({ to }) => to.Review(0) }
    })
    const client = Durable.client(Job, { migrations: [failing] })
    expect(yield* Effect.provide(Durable.wait(Job, "j", { until: "Draft" }), client)).toMatchObject({ payload: 5 })
    expect(warnings).toEqual([expect.stringContaining("a step of version 1")])
  })
)

it.live("an old run's reminder gets converted data, but the run keeps its version until its next transition", () =>
  play(function* () {
    const reminded: Array<number> = []
    const reminding = Job.implement({
      Draft: Job.wait("Draft", { Go: ({ payload, to }) => to.Review(payload) }),
      Review: Job.wait("Review", { Go: ({ to }) => to.Ship() }).remind("nudge", "10 minutes", ({ payload, stay }) => {
        reminded.push(payload)
        return stay()
      }),
      Ship: Job.wait("Ship", { Go: ({ to }) => to.Done("shipped") })
    })
    yield* leaveOldRun("j", 1)
    yield* boot(Durable.layer(reminding, { migrations }))
    const read = Effect.provide(Durable.get(Job, "j"), Durable.client(Job))
    expect(yield* Effect.delay(read, "20 minutes")).toMatchObject({ version: 1, stored: { state: "Approve" } })
    expect(reminded).toEqual([500])
    yield* Effect.provide(Job.signal("j", "Go"), Durable.client(Job))
    expect(yield* Effect.delay(read, "1 minute")).toMatchObject({ version: 2, state: "Ship" })
  })
)
