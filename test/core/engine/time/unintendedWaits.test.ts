/** Waits that last for years by mistake are rejected, and those that are meant to are not. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Duration, Effect, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Testing from "sluice/testing"
import { untyped } from "../../../support/loose.ts"

const day = 86_400_000
const year = 365 * day
const now = Date.UTC(2030, 0, 1, 12)

const defineJob = () =>
  Workflow.define("Job").failure(Schema.Unknown).state("Work", Schema.Void, ["Done"]).exit("Done").start("Work")

type Job = ReturnType<typeof defineJob>
type Context = Pick<Workflow.Context<Job, "Work">, "to">

const done = ({ to }: Context) => to.Done()
const hanging = (Job: Job) => Job.task("Work", (context) => Effect.as(Effect.never, done(context)))
const failing = (Job: Job) => Job.task("Work", (context) => Effect.as(Effect.fail("down"), done(context)))

/** Says how a run has ended after its first second. */
const endOf = Effect.fnUntraced(function* <E, R>(run: Effect.Effect<unknown, E, R>) {
  const fiber = yield* Effect.forkChild(run)
  yield* TestClock.adjust("1 second")
  const exit = fiber.pollUnsafe()
  return exit?._tag === "Failure" && Cause.hasDies(exit.cause) ? Cause.pretty(exit.cause) : (exit?._tag ?? "waiting")
})

const places: Record<string, (Job: Job, limit: number) => Workflow.Workflow<Job, unknown, never>> = {
  "a wait's deadline": (Job, limit) => Job.implement({ Work: Job.wait("Work", {}).after(() => limit, done) }),
  "a timer": (Job, limit) => Job.implement({ Work: hanging(Job).after(() => Duration.millis(limit), done) }),
  "a timeout": (Job, limit) => Job.implement({ Work: hanging(Job).timeout(() => limit) }),
  "`stay.after`": (Job, limit) =>
    Job.implement({ Work: hanging(Job).remind("nudge", 1, ({ stay }) => stay.after(limit)) }),
  "a delayed transition": (Job, limit) => Job.implement({ Work: ({ to }) => to.Done.after(limit) }),
  "a delayed transition of an async handler": (Job, limit) =>
    Job.implement({ Work: async ({ to }) => to.Done.after(await Promise.resolve(limit)) }),
  "`within`": (Job, limit) =>
    Job.implement({
      Work: Job.split("Work", { only: () => Effect.never }).join(Join.allSettled({ within: () => limit }), done)
    }),
  "a retry's delay": (Job, limit) => Job.implement({ Work: failing(Job).retry({ times: 1, delay: () => limit }) })
}

describe.each(Object.entries(places))("%s", (_, implement) => {
  it.effect.each([now + 100, now - 30 * day, now + 3 * year])("dies of the timestamp %i", (limit) =>
    Effect.map(endOf(implement(defineJob(), limit).run()), (end) => expect(end).toContain("looks like a timestamp"))
  )

  it.effect("blocks a durable run that computes a timestamp", () =>
    Effect.gen(function* () {
      const Job = Workflow.durable("Job", { timeout: Infinity })
        .state("Work", Schema.Void, ["Done"])
        .exit("Done")
        .start("Work")
      const job = untyped<Workflow.Workflow<typeof Job, unknown, never>>(implement(untyped(Job), now + day))
      const { blocked } = yield* Testing.runDurable(job, undefined)
      expect(blocked).toMatchObject([{ reason: expect.stringContaining("looks like a timestamp") }])
    })
  )

  it.effect.each([year, 50 * year, 60 * year, 100 * year, Number.MAX_SAFE_INTEGER, Infinity])(
    "accepts %d, which means never",
    (limit) => Effect.map(endOf(implement(defineJob(), limit).run()), (end) => expect(end).toBe("waiting"))
  )
})

it("a constant timestamp is rejected at startup", () => {
  const Job = defineJob()
  expect(() => Job.implement({ Work: hanging(Job).after(now, done) })).toThrow("looks like a timestamp")
  expect(() => Job.implement({ Work: hanging(Job).timeout(now) })).toThrow("looks like a timestamp")
})

it.effect("a date that is decades away from a test's clock is no mistake", () =>
  Effect.gen(function* () {
    const Job = defineJob()
    const date = new Date(now)
    for (const Work of [hanging(Job).after(() => date, done), hanging(Job).timeout(() => date)])
      expect(yield* endOf(Job.implement({ Work }).run())).toBe("waiting")
  })
)

describe("a timestamp as a run's `timeout`", () => {
  it.effect("is rejected in memory", () =>
    Effect.map(endOf(defineJob().implement({ Work: done }).run(undefined, { timeout: now })), (end) =>
      expect(end).toContain("looks like a timestamp")
    )
  )

  it.effect("is rejected before a durable run starts", () => {
    const Job = Workflow.durable("Job", { timeout: Infinity })
      .state("Work", Schema.Void, ["Done"])
      .exit("Done")
      .start("Work")
    return Effect.gen(function* () {
      expect(yield* endOf(Durable.start(Job, undefined, { timeout: now }))).toContain("looks like a timestamp")
      for (const options of [{ timeout: Number.NaN }, { timeout: -1 }, { compensationTimeout: now }])
        expect(yield* endOf(Durable.start(Job, undefined, options))).toContain("InvalidOptions")
      expect(yield* Durable.list(Job)).toEqual([])
    }).pipe(Effect.provide(Layer.provide(Durable.client(Job), MemoryJournal.layer)))
  })
})
