/** The summary of its branches that a durable run stores for operators. */
import { describe, expect, it } from "@effect/vitest"
import { Array, DateTime, Effect, Layer, Redacted, Schedule, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { DurableOptions } from "sluice/types"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { lastJoinEntryName } from "../../../../src/durable/journal/storedNames.ts"
import { playWith, type Scenario } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"

class Trip extends Workflow.durable("Trip", { timeout: Infinity })
  .failure(Schema.Unknown)
  .signal("Vote", Schema.String)
  .state("Book", Schema.Int, ["Book", "Booked"])
  .exit("Booked")
  .start("Book") {}

type AnyTrip = Workflow.Workflow<typeof Trip, unknown, never>

const done = ({ payload, to }: Pick<Workflow.Context<typeof Trip, "Book">, "payload" | "to">) =>
  payload < 0 ? to.Book(0) : to.Booked()
const takes = (millis: number) => Effect.sleep(millis)
const failAfter = (millis: number, error: unknown) => Effect.andThen(takes(millis), Effect.fail(error))

class World {
  readonly memory: MemoryDatabase

  constructor(memory: MemoryDatabase) {
    this.memory = memory
  }

  worker(trip: AnyTrip, options: Pick<DurableOptions, "keep"> = {}) {
    const journal = Layer.succeed(Durable.Journal, make(this.memory))
    return Layer.fresh(Layer.provide(Durable.layer(trip, { shutdownTimeout: 0, ...options }), journal))
  }

  /** Runs a worker for some time, and then shuts it down. */
  work(trip: AnyTrip, millis = 60_000) {
    return Effect.provide(takes(millis), this.worker(trip))
  }
}

const playWithTrips = playWith(Durable.client(Trip), "60 days")

const itOnTrip = (name: string, scenario: Scenario<void, Trip, World>) =>
  it.live(name, () =>
    playWithTrips(function* ({ memory }) {
      yield* Durable.start(Trip, 0, { id: "t" })
      yield* scenario(new World(memory))
    })
  )

const lastJoin = Effect.map(Durable.get(Trip, "t"), ({ lastJoin }) => lastJoin!)

/** Each branch as "name outcome duration attempts error". */
const lines = Effect.map(lastJoin, ({ branches }) =>
  branches.map(({ attempts, error = "", millis = "?", name, outcome }) =>
    `${name} ${outcome} ${millis} x${attempts} ${error}`.trim()
  )
)

describe("the summary of a join's branches in `lastJoin`", () => {
  itOnTrip("the summary has the outcome, start time, duration, attempts and error of each branch", function* (world) {
    const Book = Trip.split("Book", {
      flight: () => takes(100),
      hotel: () => failAfter(50, new RangeError("no rooms")),
      car: () => takes(9000),
      boat: () => failAfter(20, "storm")
    })
      .policy({
        hotel: (branch) => branch.retry({ times: 2, delay: 0 }),
        boat: (branch) => branch.catch(() => undefined)
      })
      .join(Join.allSettled({ within: 1000 }), done)
    yield* world.work(Trip.implement({ Book }))
    expect(yield* lines).toEqual([
      "flight succeeded 100 x1",
      "hotel failed 150 x3 RangeError: no rooms",
      "car interrupted 1000 x1",
      "boat succeeded 20 x1 storm"
    ])
    const { branches, ...join } = yield* lastJoin
    const counts = { succeeded: 2, failed: 1, interrupted: 1, running: 0 }
    expect(join).toEqual({ seq: 0, attempt: 1, rule: "allSettled", counts, interruptReason: "timedOut" })
    expect(DateTime.toEpochMillis(branches[0]!.at!)).toBe(1)
  })

  itOnTrip("the summary of a blocked run shows the state's last attempt, including a defect", function* (world) {
    const Book = Trip.split("Book", {
      hotel: ({ attempt }) => (attempt === 1 ? failAfter(10, "busy") : Effect.delay(Effect.die("bug"), 30)),
      car: () => takes(9000)
    })
      .join(Join.all, done)
      .retry({ times: 1 })
    yield* world.work(Trip.implement({ Book }))
    expect(yield* Durable.get(Trip, "t")).toMatchObject({ status: "blocked", lastJoin: { attempt: 2 } })
    expect(yield* lines).toEqual(["hotel failed 30 x1 bug", "car interrupted 30 x1"])
  })

  itOnTrip("if a guard races two copies of a `split`, the summary shows the copy that won", function* (world) {
    const Book = Trip.split("Book", { flight: () => takes(100) })
      .join(Join.all, done)
      .guard((work) => Effect.race(work, Effect.delay(work, 50)))
    yield* world.work(Trip.implement({ Book }))
    expect(yield* lines).toEqual(["flight succeeded 100 x1"])
  })

  itOnTrip(
    "a summary of 1,000 items counts them all, but lists only five per outcome and stays small",
    function* (world) {
      const Book = Trip.forEach(
        "Book",
        () => Array.range(0, 999),
        ({ item }) => (item % 10 === 0 ? failAfter(1, "x".repeat(10_000)) : takes(item)),
        { name: ({ item }) => `${item}`.padEnd(500, "n") }
      ).join(Join.allSettled({ within: 900.5 }), done)
      yield* world.work(Trip.implement({ Book }))
      const { branches, counts } = yield* lastJoin
      expect(counts).toEqual({ succeeded: 810, failed: 100, interrupted: 90, running: 0 })
      const itemsThat = (outcome: string) =>
        branches.flatMap((branch) => (branch.outcome === outcome ? Number.parseInt(`${branch.name}`, 10) : []))
      expect(itemsThat("succeeded")).toEqual([895, 896, 897, 898, 899])
      expect(itemsThat("failed")).toEqual([0, 10, 20, 30, 40])
      expect(itemsThat("interrupted")).toHaveLength(5)
      expect((yield* make(world.memory).find("Trip", "t"))!.cells[lastJoinEntryName]!.length).toBeLessThan(2500)
    }
  )

  itOnTrip(
    "the summary contains no secrets, even if an error or name is truncated in the middle of a secret",
    function* (world) {
      const url = `https://ada:hunter2${"x".repeat(200)}@bank.example/pay`
      const errors = [
        new Error(`${"a".repeat(120)} ${url}`),
        `POST https://bank.example/pay?key=hunter2 failed`,
        new Error("Authorization: Bearer hunter2hunter2"),
        { code: 7, password: "hunter2", card: Redacted.make("hunter2"), request: { body: "hunter2" } },
        Redacted.make("hunter2")
      ]
      const Book = Trip.forEach(
        "Book",
        () => errors.map((_, index) => index),
        ({ item }) => Effect.fail(errors[item]),
        {
          name: ({ index }) => `${index} ${url}`
        }
      ).join(Join.allSettled, done)
      yield* world.work(Trip.implement({ Book }))
      expect((yield* make(world.memory).find("Trip", "t"))!.cells[lastJoinEntryName]).not.toContain("hunter")
      expect((yield* lines)[1]).toBe(
        "1 https://<redacted>@bank.example/pay failed 0 x1 POST https://bank.example/pay?<redacted> failed"
      )
    }
  )

  itOnTrip("the summary is stored together with the transition, without an extra journal write", function* (world) {
    const changes: Array<unknown> = []
    const journal = make(world.memory)
    const commit: typeof journal.commit = (change) => {
      changes.push([change.next?.place, Object.keys(change.cells ?? {})])
      return journal.commit(change)
    }
    const trip = Trip.implement({ Book: Trip.split("Book", { flight: () => takes(10) }).join(Join.all, done) })
    const worker = Layer.provide(Durable.layer(trip), Layer.succeed(Durable.Journal, { ...journal, commit }))
    yield* Effect.provide(takes(1000), worker)
    expect(changes).toEqual([["Booked", [lastJoinEntryName]]])
  })
})

describe("the summary of a join's branches across restarts", () => {
  const voting = Trip.implement({
    Book: Trip.split("Book", { flight: () => takes(100), vote: Workflow.signal("Vote") })
      .journal({ flight: Schema.Void, vote: Schema.String })
      .join(Join.all, done)
  })

  itOnTrip("the summary keeps the timings of branches that ended before the run parked", function* (world) {
    yield* world.work(voting)
    expect(yield* lines).toEqual(["flight succeeded 100 x1", "vote running ? x1"])
    yield* Durable.signal(Trip, "t", { signal: "Vote", payload: "yes" })
    yield* world.work(voting)
    expect(yield* lines).toEqual(["flight succeeded 100 x1", "vote succeeded 60000 x1"])
  })

  itOnTrip("the summary shows a waiting branch as interrupted once the run is cancelled", function* (world) {
    yield* world.work(voting)
    yield* Effect.andThen(Durable.cancel(Trip, "t"), world.work(voting))
    expect(yield* lines).toEqual(["flight succeeded 100 x1", "vote interrupted ? x1"])
  })

  itOnTrip("the summary counts a branch's attempts correctly across shutdowns", function* (world) {
    const attempts: Array<number> = []
    const trip = Trip.implement({
      Book: Trip.split("Book", { hotel: ({ attempt }) => Effect.fail(`attempt ${attempts.push(attempt)}`) })
        .policy({ hotel: (branch) => branch.retry({ times: 3, schedule: Schedule.spaced("25 seconds") }) })
        .join(Join.allSettled, done)
    })
    for (let stop = 0; stop < 8; stop++) {
      yield* world.work(trip, 10_000)
      expect((yield* lastJoin).branches[0]!.attempts).toBe(attempts.length)
    }
    expect(yield* lines).toEqual(["hotel failed 75000 x4 attempt 4"])
  })

  itOnTrip(
    "the summary is available while the run is idle in its process, before the join has finished",
    function* (world) {
      const Book = Trip.split("Book", { flight: () => takes(100), hotel: () => Effect.fail("busy") })
        .policy({ hotel: (branch) => branch.retry({ schedule: Schedule.spaced("1 hour") }) })
        .join(Join.all, done)
      yield* Layer.build(world.worker(Trip.implement({ Book })))
      yield* takes(10_000)
      expect(yield* lines).toEqual(["flight succeeded 100 x1", "hotel running ? x1"])
    }
  )

  itOnTrip(
    "the summary has no duration for a branch that was completed by a process that then crashed",
    function* (world) {
      const Book = Trip.split("Book", { flight: () => takes(100), hotel: () => takes(3000) })
        .journal({ flight: Schema.Void })
        .join(Join.all, done)
      const kill = yield* keepUp(world.memory, Durable.layer(Trip.implement({ Book })))
      yield* Effect.andThen(Effect.delay(Effect.sync(kill), 1000), Durable.wait(Trip, "t"))
      expect(yield* lines).toEqual(["flight succeeded ? x1", "hotel succeeded 3000 x1"])
    }
  )

  itOnTrip("the summary is updated when an operator retries the step", function* (world) {
    let isDown = true
    const Book = Trip.split("Book", {
      flight: () => takes(100),
      hotel: () => (isDown ? failAfter(200, "503") : takes(70))
    })
      .journal({ flight: Schema.Void })
      .join(Join.all, done)
    const trip = Trip.implement({ Book })
    yield* world.work(trip)
    isDown = false
    yield* Effect.andThen(Durable.retry(Trip, "t"), world.work(trip))
    expect(yield* lines).toEqual(["flight succeeded 100 x1", "hotel succeeded 70 x1"])
  })
})

describe("`history` with `joins`", () => {
  /** Step `n` has `n + 1` items. */
  const looping = Trip.implement({
    Book: Trip.forEach(
      "Book",
      ({ payload }) => Array.range(0, payload),
      () => takes(1)
    ).join(Join.all, ({ payload, to }) => (payload === 3 ? to.Booked() : to.Book(payload + 1)))
  })
  const itemsOf = (id: string, options: Parameters<typeof Durable.history>[2]) =>
    Effect.map(Durable.history(Trip, id, options), (visits) => visits.map(({ join }) => join?.counts.succeeded))

  itOnTrip("`history` returns each step's own summary, but only if `joins` is set", function* (world) {
    yield* world.work(looping)
    expect(yield* itemsOf("t", { joins: true })).toEqual([1, 2, 3, 4, undefined])
    expect(yield* itemsOf("t", { joins: true, from: 1, limit: 2 })).toEqual([2, 3])
    expect(yield* itemsOf("t", { joins: true, from: 4 })).toEqual([undefined])
    expect(yield* itemsOf("t", { limit: 2 })).toEqual([undefined, undefined])
  })

  itOnTrip("a fork does not inherit the summaries of the original run", function* (world) {
    yield* world.work(looping)
    const id = yield* Durable.fork(Trip, "t", { from: 2, repeat: true })
    expect(yield* Durable.get(Trip, id)).not.toHaveProperty("lastJoin")
    yield* world.work(looping)
    expect(yield* itemsOf(id, { joins: true })).toEqual([3, 4, undefined])
  })
})

// The journal stores the summary under that same name, so this run has no `lastJoin`.
it.live(
  "the engine does not overwrite a user's store key named `last join` with its own summary of the branches",
  () => {
    class Old extends Workflow.durable("Old", { timeout: Infinity })
      .store({ "last join": Schema.String }, { "last join": "" })
      .state("Ask", Schema.Void, ["Done"])
      .exit("Done")
      .start("Ask") {}
    const Ask = Old.split("Ask", { one: () => Effect.void }).join(Join.all, ({ store, to }) =>
      Effect.as(store.set("last join", "mine"), to.Done())
    )
    return Effect.gen(function* () {
      yield* Old.run(undefined, { id: "o" })
      const run = yield* Durable.get(Old, "o")
      expect([run.store, run.lastJoin]).toEqual([{ "last join": "mine" }, undefined])
    }).pipe(
      Effect.provide(
        Layer.provide(Durable.layer(Old.implement({ Ask })), Layer.succeed(Durable.Journal, make(new MemoryDatabase())))
      )
    )
  }
)
