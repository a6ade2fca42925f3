/** Every kind of retry backs off by the same rule: its delay doubles up to a limit, and a durable one always has a delay. */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Effect, Schedule, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Testing from "sluice/testing"
import type { RetryPolicyOptions } from "../../../../src/core/types/RetryPolicyOptions.ts"
import { passing } from "../../../support/processes.ts"

class Job extends Workflow.durable("Job", { timeout: "30 days" })
  .state("Work", Schema.Void, ["Done"])
  .exit("Done")
  .start("Work") {}

class Refund extends Workflow.durable("Refund", { timeout: "30 days" })
  .state("Work", Schema.Void, ["Undone"])
  .exit("Undone", Schema.Void, { rollback: true })
  .start("Work") {}

class JobInMemory extends Workflow.define("Job").state("Work", Schema.Void, ["Done"]).exit("Done").start("Work") {}

type Options = RetryPolicyOptions<unknown>

/** A call that fails `failures` times, and the milliseconds between its attempts. */
const makeService = (failures: number) => {
  const times: Array<number> = []
  const call = Effect.flatMap(Clock.currentTimeMillis, (now) =>
    times.push(now) > failures ? Effect.void : Effect.fail("down")
  )
  return { call, delays: () => times.slice(1).map((time, index) => time - times[index]!) }
}

type Call = ReturnType<typeof makeService>["call"]

const task = (call: Call) => Job.task("Work", ({ to }) => Effect.as(call, to.Done()))

const places = {
  "a task": (call: Call, options: Options) => Job.implement({ Work: task(call).retry(options) }),
  "the shared policy": (call: Call, options: Options) =>
    Job.implement({ Work: task(call) }, { policy: (step) => step.retry(options) }),
  "a branch": (call: Call, options: Options) =>
    Job.implement({
      Work: Job.split("Work", { only: () => call })
        .policy({ only: (branch) => branch.retry(options) })
        .join(Join.all, ({ to }) => to.Done())
    }),
  "an item": (call: Call, options: Options) =>
    Job.implement({
      Work: Job.forEach(
        "Work",
        () => [1],
        () => call
      )
        .policy((item) => item.retry(options))
        .join(Join.all, ({ to }) => to.Done())
    }),
  "an undo": (call: Call, options: Options) =>
    Refund.implement({ Work: Refund.task("Work", ({ to }) => to.Undone()).undo(() => call, { retry: options }) })
}

const durableDelays = (place: keyof typeof places, options: Options, failures: number) =>
  Effect.gen(function* () {
    const { call, delays } = makeService(failures)
    // The cast is sound because no workflow here needs a service, and the tests ignore their errors.
    yield* Testing.runDurable(places[place](call, options) as ReturnType<(typeof places)["a task"]>, undefined)
    return delays()
  })

const doubling = (first: number) => [1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300].map((factor) => factor * first)

describe.each(Object.keys(places) as Array<keyof typeof places>)("the retry of %s in a durable workflow", (place) => {
  it.live("waits from 100 ms up to 30 seconds by default", () =>
    Effect.map(durableDelays(place, { times: 11 }, 11), (delays) => expect(delays).toEqual(doubling(100)))
  )

  it.live("waits for at most 300 times its `delay`", () =>
    Effect.map(durableDelays(place, { delay: "1 second" }, 11), (delays) => expect(delays).toEqual(doubling(1000)))
  )
})

it.live.each<readonly [string, Options, ReadonlyArray<number>]>([
  ["`delay: 0`", { delay: 0 }, [0, 0, 0]],
  ["only a condition", { while: () => true }, [100, 200, 400]],
  ["only `maxDelay`", { maxDelay: 150 }, [100, 150, 150]],
  ["a schedule", { schedule: Schedule.spaced(7) }, [7, 7, 7]],
  ["an undefined schedule", { schedule: undefined, times: 2 }, [100, 200]],
  ["a function", { delay: (_, attempt) => 1000 ** (attempt - 1) }, [1, 1000, 1_000_000]],
  ["`maxDelay: Infinity`", { delay: 1, maxDelay: Infinity }, [1, 2, 4, 8, 16, 32, 64, 128, 256, 512]]
])("a durable retry with %s keeps to its options", ([, options, expected]) =>
  Effect.map(durableDelays("a task", options, expected.length), (delays) => expect(delays).toEqual(expected))
)

it.live.each<readonly [string, Options, ReadonlyArray<number>]>([
  ["has no delay by default", { times: 3 }, [0, 0, 0]],
  ["waits for at most 300 times its `delay`", { delay: 10 }, doubling(10)]
])("a retry in memory %s", ([, options, expected]) =>
  Effect.gen(function* () {
    const { call, delays } = makeService(expected.length)
    const Work = JobInMemory.task("Work", ({ to }) => Effect.as(call, to.Done())).retry(options)
    yield* passing(JobInMemory.implement({ Work }).run())
    expect(delays()).toEqual(expected)
  })
)
