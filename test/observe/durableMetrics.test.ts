/** A durable run reports the same metrics as an in-memory run, even though it parks while it waits. */
import { expect, it } from "@effect/vitest"
import { Clock, Effect, Layer, Metric, Record, Schedule, Schema } from "effect"
import { PrometheusMetrics } from "effect/observability"
import { TestClock } from "effect/testing"
import { PollExhausted } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Metrics from "sluice/metrics"
import { declare, inMemoryLayer } from "../support/bothWays.ts"

const defineJob = (isDurable: boolean) =>
  declare("Job", isDurable)
    .failure(Schema.Union([Schema.String, PollExhausted]))
    .signal("Go")
    .state("Begin", Schema.Boolean, ["Work"])
    .state("Work", Schema.Void, ["Finish"])
    .state("Finish", Schema.Void, ["Done"])
    .exit("Done")
    .start("Begin")

type Job = ReturnType<typeof defineJob>

const everyMinute = Schedule.spaced("1 minute")
const worksOf = (Job: Job) => {
  const failTwice = Job.task("Work", ({ attempt, to }) =>
    attempt < 3 ? Effect.fail("busy") : Effect.succeed(to.Finish())
  )
  const wait = Job.wait("Work", { Go: ({ to }) => to.Finish() })

  return {
    "a signal": wait,
    "a poll": Job.poll(
      "Work",
      ({ pending, to }) =>
        Effect.map(Clock.currentTimeMillis, (now) => (now % 300_000 < 100_000 ? pending : to.Finish())),
      { schedule: everyMinute }
    ),
    "a deadline": wait.after("2 minutes", ({ to }) => to.Finish()),
    "a retry": failTwice.retry({ schedule: everyMinute }),
    "a retry while a timer fires": failTwice
      .retry({ schedule: everyMinute })
      .remind("nudge", "90 seconds", ({ stay }) => stay()),
    "a wait within a retry": wait
      .timeout("2 minutes")
      .retry({ schedule: everyMinute })
      .catch(({ to }) => to.Finish())
  }
}

type WorkName = keyof ReturnType<typeof worksOf>

const lines = (pattern: RegExp) =>
  Effect.map(PrometheusMetrics.format({ metricNameMapper: Metrics.prometheusName }), (text) =>
    text
      .split("\n")
      .filter((line) => pattern.test(line))
      .toSorted()
  )

const inRegistry = Effect.provideServiceEffect(
  Metric.MetricRegistry,
  Effect.sync((): Metric.MetricRegistry => new Map())
)

/** Lets time pass in steps. Each measurement takes 300 seconds. */
const pass = (seconds: number) => Effect.repeat(TestClock.adjust("10 seconds"), { times: seconds / 10 - 1 })

const jobOf = (Job: Job, name: WorkName) =>
  Job.implement({
    Begin: ({ payload, to }) => (payload ? to.Work.after("30 seconds") : to.Work()),
    Work: worksOf(Job)[name],
    Finish: ({ to }) => to.Done()
  })

const measure = (name: WorkName, isDurable: boolean, isDelayed: boolean) => {
  const Job = defineJob(isDurable)
  const job = jobOf(Job, name)
  const layer = isDurable ? Layer.provide(Durable.layer(job), MemoryJournal.layer) : inMemoryLayer(job)
  return Effect.gen(function* () {
    const run = yield* Job.fork(isDelayed)
    yield* pass(240)
    yield* Effect.ignore(run.signal("Go"))
    yield* pass(60)
    return yield* lines(/^workflow_(attempts_total|retries_total|runs_total|state_duration_seconds_(sum|count))/)
  }).pipe(Effect.scoped, Effect.provide(Layer.provideMerge(layer, Metrics.layer)), inRegistry)
}

for (const name of Record.keys(worksOf(defineJob(true)))) {
  it.effect.each([false, true])(
    `durable and in-memory runs produce the same metrics for a state that waits (kind of wait: ${name}, delayed: %s)`,
    (isDelayed) =>
      Effect.gen(function* () {
        const inMemory = yield* measure(name, false, isDelayed)
        expect(inMemory.filter((line) => line.includes('workflow_exit="Done"'))).toHaveLength(1)
        expect(yield* measure(name, true, isDelayed)).toEqual(inMemory)
      })
  )
}

const Job = defineJob(true)

it.effect(
  "the metrics for recoveries, journal stalls and failed compensations start at 0, so that alerts can use them",
  () =>
    Effect.gen(function* () {
      expect(yield* lines(/^workflow_(recoveries|journal_stalled|compensations.*"Work")/)).toEqual([
        'workflow_compensations_total{workflow_name="Job",workflow_state="Work",workflow_status="failed"} 0',
        'workflow_journal_stalled{workflow_name="Job"} 0',
        'workflow_recoveries_total{workflow_name="Job"} 0'
      ])
    }).pipe(
      Effect.provide(
        Durable.metrics(Job).pipe(
          Layer.provide(Durable.layer(jobOf(Job, "a signal"))),
          Layer.provide(MemoryJournal.layer)
        )
      ),
      inRegistry
    )
)
