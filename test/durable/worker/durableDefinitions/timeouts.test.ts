/** The default timeout of `Workflow.durable`, for each way of starting a run. */
import { describe, expect, it } from "@effect/vitest"
import { Context, DateTime, Duration, Effect, Fiber, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import * as Scheduler from "sluice/scheduler"
import * as Testing from "sluice/testing"
import { endAndFork } from "../../../support/forks.ts"

const day = 86_400_000

class Hold extends Workflow.durable("Hold", { timeout: "2 days" })
  .signal("Release", Schema.Void)
  .signal("Note", Schema.Void)
  .state("Wait", Schema.Int, ["Released"])
  .exit("Released")
  .start("Wait") {}

const hold = Hold.implement({
  Wait: Hold.wait("Wait", { Release: ({ to }) => to.Released(), Note: ({ stay }) => stay() })
})

class Plan extends Workflow.durable("Plan", { timeout: Number.POSITIVE_INFINITY })
  .state("Renew", Schema.Void, ["Renewed", "Lapsed"])
  .exit("Renewed")
  .exit("Lapsed")
  .start("Renew") {}

const plan = Plan.implement({
  Renew: Plan.task(
    "Renew",
    Workflow.call(Hold, () => 1, { Released: ({ to }) => to.Renewed() })
  ).catchTag("RunTimeout", ({ to }) => to.Lapsed())
})

const live = Durable.layer(plan).pipe(Layer.provideMerge(Durable.layer(hold)), Layer.provideMerge(MemoryJournal.layer))

const deadlineOf = (id: string, workflow = "Hold") =>
  Durable.Journal.use((journal) => Effect.map(journal.find(workflow, id), (run) => run!.deadline))

describe("run timeouts and their defaults", () => {
  it.effect("a run without its own timeout fails with `RunTimeout` after the default timeout", () =>
    Effect.gen(function* () {
      const run = yield* Effect.forkChild(Effect.flip(Hold.run(1)), { startImmediately: true })
      yield* TestClock.adjust("2 days")
      expect(yield* Fiber.join(run)).toMatchObject({ _tag: "RunTimeout", duration: Duration.days(2) })
    }).pipe(Effect.provide(live))
  )

  // A timeout given at the start replaces the default timeout.
  it.effect("a run's deadline is its scheduled start time plus its custom or default timeout", () =>
    Effect.gen(function* () {
      const starts = [
        {},
        { timeout: "9 days" },
        { timeout: Number.POSITIVE_INFINITY },
        { at: DateTime.makeUnsafe(day) }
      ] as const
      const ids = yield* Effect.forEach(starts, (options) => Durable.start(Hold, 1, options))
      expect(yield* Effect.forEach(ids, (id) => deadlineOf(id))).toEqual([2 * day, 9 * day, undefined, 3 * day])
    }).pipe(Effect.provide(live))
  )

  it.effect(
    "a run gets its workflow's default timeout when `Durable.signal` creates it through the `start` option",
    () =>
      Effect.gen(function* () {
        yield* Durable.signal(Hold, "h", { signal: "Note", start: { input: 1 } })
        expect(yield* deadlineOf("h")).toBe(2 * day)
      }).pipe(Effect.provide(live))
  )

  it.effect("a run that is started by a scheduled job gets the default timeout", () =>
    Effect.gen(function* () {
      class Jobs extends Scheduler.define("Jobs", { daily: Scheduler.job(Hold, { cron: "0 0 2 1 *", input: 1 }) }) {}
      yield* Layer.build(Jobs.layer())
      yield* TestClock.adjust("25 hours")
      const [run] = yield* Durable.list(Hold)
      expect(yield* deadlineOf(run!.id)).toBe(3 * day)
    }).pipe(Effect.provide(live))
  )

  it.effect("a child gets its own default timeout even if its parent has no timeout", () =>
    Effect.gen(function* () {
      yield* Durable.start(Plan, undefined, { id: "p" })
      expect(yield* deadlineOf("p", "Plan")).toBeUndefined()
      yield* TestClock.adjust("3 days")
      expect(yield* Durable.wait(Plan, "p")).toMatchObject({ _tag: "Lapsed" })
    }).pipe(Effect.provide(live))
  )

  it("a run that is started over HTTP gets the default timeout", async () => {
    const services = await Effect.runPromise(Effect.scoped(Layer.build(MemoryJournal.layer)))
    await using holds = await open.client(Hold, { journal: Layer.succeedContext(services) })
    const handle = holds.handler({ api: "/api", endpoints: ["start"], showData: true })
    const request = { method: "POST", headers: { "content-type": "application/json" }, body: '{"id":"h","input":1}' }
    expect((await handle(new Request("http://localhost/api", request))).ok).toBe(true)
    const run = await Effect.runPromise(Context.get(services, Durable.Journal).find("Hold", "h"))
    expect(run!.deadline! - run!.startedAt).toBe(2 * day)
  })

  it.effect("a fork gets the same timeout as the original run, counted from the time of the fork", () =>
    Effect.gen(function* () {
      yield* Durable.start(Hold, 1, { id: "h", timeout: "5 days" })
      yield* TestClock.adjust("1 day")
      expect(yield* deadlineOf(yield* endAndFork(Hold, "h", { from: 0 }))).toBe(6 * day)
    }).pipe(Effect.provide(live))
  )

  it.effect("the test kit applies the default timeout to both a top-level run and a child workflow", () =>
    Effect.gen(function* () {
      expect(yield* Testing.run(hold, 1)).toMatchObject({ error: { _tag: "RunTimeout" }, duration: Duration.days(2) })
      for (const child of [Durable.layer(hold), Testing.layer(Hold, Effect.never)]) {
        const report = yield* Testing.runDurable(plan, undefined, { process: child })
        expect(report).toMatchObject({ outcome: { _tag: "Lapsed" }, duration: Duration.days(2) })
      }
    })
  )

  it("`Workflow.durable` requires a valid duration as its `timeout`", () => {
    const start = (options: unknown) =>
      Workflow.durable("Wrong", options as { timeout: 1 })
        .state("A", Schema.Void, ["B"])
        .exit("B")
        .start("A")
    for (const options of [undefined, {}, { timeout: "7d" }, { timeout: -1 }])
      expect(() => start(options)).toThrow("`timeout` of the definition")
  })
})

it('implementing a `Workflow.durable` workflow throws if the options include `rollback` or `onFailure: "fail"`', () => {
  const Wait = Hold.wait("Wait", { Release: ({ to }) => to.Released() })
  expect(() => Hold.implement({ Wait }, { onFailure: "fail" as never })).toThrow("the option 'onFailure' is removed")
  expect(() => Hold.implement({ Wait }, { rollback: (() => true) as never })).toThrow(
    "the option 'rollback' is removed"
  )
})
