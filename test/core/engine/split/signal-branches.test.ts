/** Tests branches that wait for a signal (`Workflow.signal`). Each signal goes to the first branch that accepts it. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Layer, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { everywhere, keepUp, passing } from "../../../support/processes.ts"
import { defectsOf, ended } from "../../../support/runs.ts"

const declarePayment = (isDurable: boolean) =>
  declare("Payment", isDurable)
    .signal("Approval", Schema.Struct({ by: Schema.String }))
    .signal("Cancel", Schema.Void)
    .state("Approve", Schema.Struct({ directors: Schema.Array(Schema.String) }), ["Paid", "Refused"])
    .exit("Paid", Schema.Array(Schema.String))
    .exit("Refused", Schema.String)
    .start("Approve")

type Payment = ReturnType<typeof declarePayment>

const payment = (Payment: Payment) =>
  Payment.implement({
    Approve: Payment.forEach(
      "Approve",
      ({ payload }) => payload.directors,
      Workflow.signal("Approval", ({ item, signal }) => signal.by === item)
    )
      .join(Join.atLeast(2), ({ results, to }) => to.Paid(results.successes.map(({ value }) => value.by)))
      .on({ Cancel: ({ to }) => to.Refused("cancelled") })
      .after("3 days", ({ to }) => to.Refused("late"))
      .catch(({ to }) => to.Refused("too few directors"))
  })

const directors = { directors: ["Ada", "Bob", "Eve"] }

/** Asks one director after the other. */
const oneByOne = (Payment: Payment) =>
  Payment.implement({
    Approve: Payment.forEach(
      "Approve",
      ({ payload }) => payload.directors,
      Workflow.signal("Approval", ({ item, signal }) => signal.by === item),
      { concurrency: 1 }
    ).join(Join.all, ({ results, to }) =>
      results.length === 0 ? to.Refused("no directors") : to.Paid(results.map(({ by }) => by))
    )
  })

/** Finds a director each minute, and asks them all. */
const streamed = (Payment: Payment) =>
  Payment.implement({
    Approve: Payment.forEach(
      "Approve",
      ({ payload }) =>
        Stream.mapEffect(Stream.fromIterable(payload.directors), (name) =>
          Effect.delay(Effect.succeed(name), "1 minute")
        ),
      Workflow.signal("Approval", ({ item, signal }) => signal.by === item)
    ).join(Join.all, ({ results, to }) =>
      results.length === 0 ? to.Refused("no directors") : to.Paid(results.map(({ by }) => by))
    )
  })

const declareBuild = (isDurable: boolean) =>
  declare("Build", isDurable)
    .signal("Tested", Schema.Int)
    .signal("Signed", Schema.String)
    .state("Release", Schema.Void, ["Published"])
    .exit("Published", Schema.Struct({ tested: Schema.Int, signed: Schema.String, notes: Schema.String }))
    .start("Release")

type Build = ReturnType<typeof declareBuild>

const build = (Build: Build, accepts?: () => boolean) =>
  Build.implement({
    Release: Build.split("Release", {
      tested: Workflow.signal("Tested", accepts),
      signed: Workflow.signal("Signed"),
      notes: () => Effect.delay(Effect.succeed("notes"), "1 hour")
    }).join(Join.all, ({ results, to }) => to.Published(results))
  })

describe("branches that await signals", () => {
  const [Payment, Build] = [declarePayment(false), declareBuild(false)]
  const forkPayment = (implement = payment) =>
    Effect.provide(Payment.fork(directors), inMemoryLayer(implement(Payment)))
  const forkBuild = (accepts?: () => boolean) => Effect.provide(Build.fork(), inMemoryLayer(build(Build, accepts)))

  it.effect("each branch receives the first signal that its filter accepts, and non-matching signals are ignored", () =>
    Effect.gen(function* () {
      const run = yield* forkPayment()
      for (const by of ["Mallory", "Ada", "Ada", "Eve"]) yield* run.signal("Approval", { by })
      assert.deepStrictEqual(yield* Fiber.join(run.fiber), { _tag: "Paid", payload: ["Ada", "Eve"] })
    })
  )

  it.effect("a state can handle a deadline or another signal while its branches are waiting for their signals", () =>
    Effect.gen(function* () {
      const late = yield* forkPayment()
      const cancelled = yield* forkPayment()
      yield* late.signal("Approval", { by: "Ada" })
      yield* cancelled.signal("Cancel")
      const { status, waitsFor } = yield* late.snapshot
      assert.deepStrictEqual([status, [...waitsFor].sort()], ["waiting", ["Approval", "Cancel"]])
      yield* TestClock.adjust("3 days")
      assert.deepStrictEqual<unknown>(ended(late.fiber), Exit.succeed({ _tag: "Refused", payload: "late" }))
      assert.deepStrictEqual<unknown>(ended(cancelled.fiber), Exit.succeed({ _tag: "Refused", payload: "cancelled" }))
    })
  )

  it.effect("a branch receives a signal that arrived before the branch started", () =>
    Effect.gen(function* () {
      const run = yield* forkPayment(oneByOne)
      for (const by of ["Eve", "Bob", "Ada"]) yield* run.signal("Approval", { by })
      assert.deepStrictEqual<unknown>(ended(run.fiber), Exit.succeed({ _tag: "Paid", payload: ["Ada", "Bob", "Eve"] }))
    })
  )

  it.effect("a split can combine ordinary branches with branches that wait for signals", () =>
    Effect.gen(function* () {
      const run = yield* forkBuild()
      yield* run.signal("Signed", "Ada")
      yield* TestClock.adjust("2 hours")
      yield* run.signal("Tested", 7)
      const payload = { tested: 7, signed: "Ada", notes: "notes" }
      assert.deepStrictEqual(yield* Fiber.join(run.fiber), { _tag: "Published", payload })
    })
  )

  // The sender is not affected: sending the signal still succeeds.
  it.effect("a run dies if a branch's signal filter throws", () =>
    Effect.gen(function* () {
      const run = yield* forkBuild(() => {
        throw new Error("bug")
      })
      yield* run.signal("Tested", 7)
      assert.deepStrictEqual(defectsOf(yield* Fiber.await(run.fiber)), [new Error("bug")])
    })
  )
})

describe("awaiting signals in durable branches", () => {
  const [Payment, Build] = [declarePayment(true), declareBuild(true)]

  // The run is reloaded after it is removed from memory while waiting, or after its process crashes.
  it.effect.each([undefined, [true], [false, true, true]])(
    "a branch remembers the signal it received when the run is reloaded from the journal (crash points: %j)",
    (pattern) =>
      Effect.gen(function* () {
        const memory = new MemoryDatabase()
        const done = yield* passing(
          Effect.gen(function* () {
            yield* keepUp(
              memory,
              Durable.layer(payment(Payment), { shutdownTimeout: 0 }),
              undefined,
              pattern && everywhere(pattern)
            )
            yield* Durable.start(Payment, directors, { id: "p" })
            const approve = (by: string) =>
              Durable.signal(Payment, "p", { signal: "Approval", payload: { by }, id: by })
            yield* Effect.sleep("1 hour")
            yield* approve("Mallory")
            yield* approve("Eve")
            yield* Effect.sleep("1 hour")
            const [run] = memory.runs.values()
            const before = [run!.standing.status, run!.holder === undefined, run!.standing.waitsFor]
            yield* approve("Eve")
            yield* approve("Bob")
            return [before, yield* Durable.wait(Payment, "p"), run!.inbox.length]
          }).pipe(Effect.provide(Layer.provide(Durable.client(Payment), Layer.succeed(Durable.Journal, make(memory)))))
        )
        assert.deepStrictEqual(done, [
          ["waiting", true, ["Approval", "Cancel"]],
          { _tag: "Paid", payload: ["Bob", "Eve"] },
          0
        ])
      })
  )

  it.effect.each([
    ["the items come from a slow stream", streamed(Payment)],
    ["the first signal is for a branch that starts later", oneByOne(Payment)]
  ] as const)(
    "delivering three signals to branches takes at most 10 journal commits (reason that branches start late: %s)",
    ([, workflow]) =>
      Effect.gen(function* () {
        const memory = new MemoryDatabase()
        let commits = 0
        const done = yield* passing(
          Effect.gen(function* () {
            yield* keepUp(memory, Durable.layer(workflow, { shutdownTimeout: 0 }), undefined, ({ call, isWritten }) => {
              if (call === "commit" && isWritten) commits++
              return false
            })
            yield* Durable.start(Payment, directors, { id: "p" })
            for (const by of ["Eve", "Bob", "Ada"]) {
              yield* Effect.sleep("1 hour")
              yield* Durable.signal(Payment, "p", { signal: "Approval", payload: { by } })
            }
            return yield* Durable.wait(Payment, "p")
          }).pipe(Effect.provide(Layer.provide(Durable.client(Payment), Layer.succeed(Durable.Journal, make(memory)))))
        )
        assert.deepStrictEqual(done, { _tag: "Paid", payload: ["Ada", "Bob", "Eve"] })
        assert.isAtMost(commits, 10)
      })
  )

  it.effect("a `split` collects all results when some branches wait for signals and another does slow work", () =>
    Effect.gen(function* () {
      const memory = new MemoryDatabase()
      const done = yield* passing(
        Effect.gen(function* () {
          yield* keepUp(memory, Durable.layer(build(Build), { shutdownTimeout: 0 }))
          yield* Durable.start(Build, undefined, { id: "b" })
          yield* Durable.signal(Build, "b", { signal: "Signed", payload: "Ada" })
          yield* Effect.sleep("2 hours")
          yield* Durable.signal(Build, "b", { signal: "Tested", payload: 7 })
          return yield* Durable.wait(Build, "b")
        }).pipe(Effect.provide(Layer.provide(Durable.client(Build), Layer.succeed(Durable.Journal, make(memory)))))
      )
      assert.deepStrictEqual(done, { _tag: "Published", payload: { tested: 7, signed: "Ada", notes: "notes" } })
    })
  )
})
