/**
 * A scheduler for durable workflows in several processes that start and stop at random. Whatever operations they
 * perform, a job's runs never overlap.
 */
import { expect, it } from "@effect/vitest"
import { type Context, Effect, Exit, Layer, Logger, Option, Schedule, Schema, Scope } from "effect"
import { TestClock } from "effect/testing"
import * as fc from "fast-check"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Scheduler from "sluice/scheduler"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { patientClock } from "../support/processes.ts"
import { ended } from "../support/runs.ts"

class Job extends Workflow.durable("Job", { timeout: Infinity })
  .failure(Schema.String)
  .state("Work", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
  .start("Work") {}

const processes = 3

/** An operation in one of the processes, or the start or end of that process. */
const step = fc.record({
  process: fc.nat(processes - 1),
  does: fc.constantFrom("trigger", "trigger", "cancel", "pause", "resume", "reset", "end", "begin", "begin"),
  /** How many seconds pass before the next step. */
  passing: fc.constantFrom(0, 0, 1, 7, 40, 300)
})

const scenario = fc.record({
  overlap: fc.constantFrom("skip" as const, "cancel" as const, "queue" as const),
  /** For each successive run, its duration in seconds and whether it fails. */
  runs: fc.array(fc.record({ takes: fc.nat(90), fails: fc.boolean() }), { minLength: 1 }),
  steps: fc.array(step, { maxLength: 30 })
})

type Scenario = typeof scenario extends fc.Arbitrary<infer A> ? A : never

const check = ({ overlap, runs, steps }: Scenario) =>
  Effect.gen(function* () {
    let active = 0
    let maxActive = 0
    let begun = 0
    const work = Effect.suspend(() => {
      const { fails, takes } = runs[begun++ % runs.length]!
      maxActive = Math.max(maxActive, ++active)
      const body = Effect.andThen(Effect.sleep(`${takes} seconds`), fails ? Effect.fail("bad") : Effect.void)
      return Effect.ensuring(
        body,
        Effect.sync(() => active--)
      )
    })
    class Jobs extends Scheduler.define("Jobs", {
      job: Scheduler.job(Job, { every: "1 minute", overlap, trip: 3, backoff: Schedule.spaced("90 seconds") })
    }) {}
    const memory = new MemoryDatabase()
    const live = Jobs.layer().pipe(
      Layer.provideMerge(
        Durable.layer(Job.implement({ Work: ({ to }) => Effect.as(work, to.Done()) }), { shutdownTimeout: "5 seconds" })
      ),
      Layer.provide(Layer.sync(Durable.Journal, () => make(memory))),
      Layer.fresh
    )
    const up = new Map<number, { readonly scope: Scope.Closeable; readonly context: Context.Context<Jobs | Job> }>()
    const begin = (n: number) =>
      Effect.gen(function* () {
        const scope = yield* Scope.make()
        up.set(n, { scope, context: yield* Layer.buildWithScope(live, scope) })
      })
    yield* begin(0)
    for (const { does, passing, process } of steps) {
      const one = up.get(process)
      if (does === "begin" && one === undefined) yield* begin(process)
      else if (does === "end" && one !== undefined) {
        up.delete(process)
        yield* Effect.forkDetach(Scope.close(one.scope, Exit.void))
      } else if (one !== undefined && does !== "begin" && does !== "end")
        yield* Effect.forkDetach(Effect.provide(Jobs[does as "cancel"]("job"), one.context))
      yield* TestClock.adjust(`${passing} seconds`)
    }
    // A single process is enough to finish everything that was started, and to keep the job working.
    if (!up.has(0)) yield* begin(0)
    const { context } = up.get(0)!
    yield* Effect.provide(Effect.forkChild(Jobs.pause("job")), context)
    yield* TestClock.adjust("1 hour")
    yield* Effect.provide(Effect.forkChild(Jobs.reset("job")), context)
    yield* TestClock.adjust("1 hour")
    expect(maxActive).toBeLessThanOrEqual(1)
    expect(active).toBe(0)
    const status = yield* Effect.provide(Jobs.status("job"), context)
    expect([status.paused, status.running, status.waiting]).toEqual([true, Option.none(), 0])
    const last = yield* Effect.forkChild(
      Effect.provide(
        Effect.flatMap(Jobs.trigger("job"), (run) => run.await),
        context
      )
    )
    yield* TestClock.adjust("1 hour")
    expect(ended(last)).toMatchObject({ _tag: "Success" })
    for (const { scope } of up.values()) yield* Effect.forkChild(Scope.close(scope, Exit.void))
    yield* TestClock.adjust("1 minute")
    return begun
  }).pipe(Effect.provide([patientClock, Logger.layer([])]))

// The processes start and stop, and they trigger, cancel, pause, resume and reset the job.
it("a job's runs never overlap while several processes randomly trigger, cancel, pause and resume the job", async () => {
  let begun = 0
  await fc.assert(
    fc.property(scenario, async (scenario) => {
      begun += await Effect.runPromise(Effect.scoped(check(scenario)))
    }),
    { numRuns: 60 }
  )
  expect(begun).toBeGreaterThan(60)
})
