/** Waits that last for years by mistake cause a warning, and those that are meant to do not. */
import { describe, expect, it } from "@effect/vitest"
import { Duration, Effect, Layer, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { untyped } from "../../../support/loose.ts"

const day = 86_400_000
const year = 365 * day
const now = Date.UTC(2030, 0, 1, 12)

let count = 0

/** A process warns once for each workflow's name, so every test needs its own. */
const defineJob = () =>
  Workflow.define(`Job ${count++}`)
    .failure(Schema.Unknown)
    .state("Work", Schema.Void, ["Done"])
    .exit("Done")
    .start("Work")

type Job = ReturnType<typeof defineJob>
type Context = Pick<Workflow.Context<Job, "Work">, "to">

const done = ({ to }: Context) => to.Done()
const hanging = (Job: Job) => Job.task("Work", (context) => Effect.as(Effect.never, done(context)))
const failing = (Job: Job) => Job.task("Work", (context) => Effect.as(Effect.fail("down"), done(context)))

/** Returns what is logged in the first second of two runs. */
const warningsOf = Effect.fnUntraced(function* <E>(run: Effect.Effect<unknown, E>) {
  const warnings: Array<string> = []
  const logger = Logger.make(({ logLevel, message }) => void (logLevel === "Warn" && warnings.push(String(message))))
  yield* TestClock.setTime(now)
  for (const _ of [1, 2]) yield* Effect.forkChild(Effect.provide(Effect.exit(run), Logger.layer([logger])))
  yield* TestClock.adjust("1 second")
  return warnings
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
  const timestamp = [expect.stringContaining("looks like a timestamp")]

  it.effect.each([now + 100, now - 30 * day, now + 3 * year])("warns once of the timestamp %i", (limit) =>
    Effect.map(warningsOf(implement(defineJob(), limit).run()), (warnings) => expect(warnings).toEqual(timestamp))
  )

  it.effect("warns of a timestamp in a durable run", () =>
    Effect.gen(function* () {
      const Job = Workflow.durable(`Job ${count++}`, { timeout: Infinity })
        .state("Work", Schema.Void, ["Done"])
        .exit("Done")
        .start("Work")
      const job = untyped<Workflow.Workflow<typeof Job, unknown, never>>(implement(untyped(Job), now + day))
      const live = Layer.provideMerge(Durable.layer(job, { shutdownTimeout: 0 }), MemoryJournal.layer)
      const running = Effect.provide(Effect.andThen(Durable.start(Job, undefined), Effect.never), live)
      expect(yield* warningsOf(running)).toEqual(timestamp)
    })
  )

  it.effect.each([year, 50 * year, 60 * year, 100 * year, Number.MAX_SAFE_INTEGER, Infinity])(
    "is silent for %d, which means never",
    (limit) => Effect.map(warningsOf(implement(defineJob(), limit).run()), (warnings) => expect(warnings).toEqual([]))
  )
})
