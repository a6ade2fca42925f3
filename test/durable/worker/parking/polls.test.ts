/** A poll that keeps failing is reported like a retry, and a long poll costs no more than a short one. */
import { describe, expect, it } from "@effect/vitest"
import { Context, Effect, Layer, Schedule, Scheduler, Schema, Semaphore } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import { abruptly, boot, Down, play } from "../../../support/business.ts"

class Job extends Workflow.durable("Job", { timeout: "1 day" })
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

/** In `answers`, "x" is a failure, "." is pending and "!" is the end. The last one repeats. */
const poll = (answers: string, schedule: number | Schedule.Schedule<unknown> = 60_000, failures: number = 100) => {
  let calls = 0
  return Job.poll(
    "Ask",
    ({ pending, to }) => {
      const answer = answers[Math.min(calls++, answers.length - 1)]
      return answer === "x" ? Effect.fail(new Down()) : Effect.succeed(answer === "." ? pending : to.Done())
    },
    { schedule, failures }
  )
}

const start = Effect.provide(Durable.start(Job, undefined, { id: "j" }), Durable.client(Job))
const get = Effect.provide(Durable.get(Job, "j"), Durable.client(Job))

const forms = {
  "a duration": (answers: string) => Job.implement({ Ask: poll(answers) }),
  "a Schedule": (answers: string) => Job.implement({ Ask: poll(answers, Schedule.spaced("1 minute")) }),
  "a guard": (answers: string) => Job.implement({ Ask: poll(answers).guard((effect) => effect) }),
  "a retry": (answers: string) => Job.implement({ Ask: poll(answers).retry({ times: 1 }) })
}

describe.each(Object.entries(forms))("a poll with %s", (_, makeJob) => {
  it.live.each([
    { answers: ".", failed: 0, warned: 0 },
    { answers: "xxx.xxx.xx.", failed: 0, warned: 0 },
    { answers: "xxxxx.", failed: 0, warned: 1 },
    { answers: ".....x", failed: 7, warned: 1 },
    { answers: "xxxx.x", failed: 7, warned: 2 }
  ])(
    "after $answers and a restart, shows $failed failures and has warned $warned times",
    ({ answers, failed, warned }) =>
      play(function* ({ warnings }) {
        const worker = Durable.layer(makeJob(answers), abruptly)
        const shutDown = yield* Effect.tap(boot(worker), start)
        yield* Effect.andThen(Effect.delay(shutDown, "390 seconds"), boot(worker))
        const { retrying } = yield* Effect.delay(get, "5 minutes")
        expect(retrying).toEqual(failed === 0 ? undefined : { failedAttempts: failed, error: "Down" })
        const warning =
          "The poll in state 'Ask' of run 'j' of workflow 'Job' has failed 4 times, and is still being retried"
        expect(warnings).toEqual(Array(warned).fill(warning))
      })
  )
})

it.live("a poll that is about to give up logs no warning", () =>
  play(function* ({ warnings }) {
    yield* Effect.andThen(boot(Durable.layer(Job.implement({ Ask: poll("x", 5000, 5) }))), start)
    expect((yield* Effect.delay(get, "1 minute")).status).toBe("blocked")
    expect(warnings).toEqual([])
  })
)

it.live("a poll with a plain duration needs no more operations for its late calls than for its early ones", () =>
  play(function* () {
    let operations = 0
    const scheduler = new Scheduler.MixedScheduler()
    const shouldYield = scheduler.shouldYield.bind(scheduler)
    scheduler.shouldYield = (fiber) => ++operations > 0 && shouldYield(fiber)
    const worker = Durable.layer(Job.implement({ Ask: poll(".", 10_000) }))
    yield* Effect.andThen(boot(Layer.provide(worker, Layer.succeed(Scheduler.Scheduler, scheduler))), start)
    const [first, second, third] = yield* Effect.replicateEffect(
      Effect.delay(
        Effect.sync(() => operations),
        "5 minutes"
      ),
      3
    )
    expect(third! - second!).toBeGreaterThan(0)
    expect(third! - second!).toBeLessThan(1.05 * (second! - first!))
  })
)

describe("a guard around a poll", () => {
  class Desk extends Context.Service<Desk, Semaphore.Semaphore>()("Desk") {}
  const services = Layer.merge(Guard.layer(), Layer.effect(Desk, Semaphore.make(1)))
  const rate = Guard.sharedRate("cloud", () => ({ limits: { calls: { limit: 60, window: "1 minute" } } }))
  const ask = () => poll("..!")

  it.each([
    ["a shared rate", () => Job.implement({ Ask: ask().guard(rate) })],
    [
      "a rate limiter",
      () => Job.implement({ Ask: ask().guard(Guard.rateLimiter({ key: "a", limit: 1, window: "1 day" })) })
    ],
    ["a rate in the shared policy", () => Job.implement({ Ask: ask() }, { policy: (step) => step.guard(rate) })]
  ])("%s is rejected, because it would see only one call", (_, implement) => {
    expect(implement).toThrow("a task that loops with `to.Ask.after(")
  })

  it.live.each<[string, Layer.Layer<Job, never, Durable.Journal | Layer.Success<typeof services>>]>([
    ["a breaker", Durable.layer(Job.implement({ Ask: ask().guard(Guard.circuitBreaker({ key: "a" })) }))],
    ["a bulkhead", Durable.layer(Job.implement({ Ask: ask().guard(Guard.bulkhead(Desk)) }))],
    [
      "a shared rate that excepts the poll",
      Durable.layer(Job.implement({ Ask: ask() }, { policy: (step) => step.guard(rate), except: ["Ask"] }))
    ]
  ])("%s is accepted", ([, worker]) =>
    play(function* ({ warnings }) {
      yield* Effect.andThen(boot(Layer.provide(worker, services)), start)
      expect((yield* Effect.delay(get, "3 minutes")).status).toBe("done")
      expect(warnings).toEqual([])
    })
  )
})
