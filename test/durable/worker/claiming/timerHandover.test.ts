/** A worker that cannot claim a run at its timer asks the other processes to, because nothing else would tell them. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, connectTo, playWith, type World } from "../../../support/business.ts"

class Job extends Workflow.durable("Job", { timeout: "1 day" })
  .state("Work", Schema.Struct({ workMillis: Schema.Int, delayMillis: Schema.Int }), ["Done"])
  .exit("Done")
  .start("Work") {}

const job = Job.implement({
  Work: ({ payload: { delayMillis, workMillis }, to }) =>
    Effect.as(Effect.sleep(workMillis), to.Done.after(delayMillis))
})

/** Starts a worker with one slot, whose requests to the other processes take a second. */
const bootAsking = Effect.fnUntraced(function* ({ memory }: World) {
  const [real, requests] = [connectTo(memory), [] as Array<string>]
  const askOthersToPoll = (workflows: ReadonlyArray<string>) =>
    Effect.andThen(
      Effect.sync(() => requests.push(...workflows)),
      Effect.sleep(1000)
    )
  const journal = Layer.succeed(Durable.Journal, { ...real, shortcuts: { ...real.shortcuts!, askOthersToPoll } })
  const services = yield* Layer.build(Layer.provide(Durable.layer(job, { ...abruptly, concurrency: 1 }), journal))
  const start = (workMillis: number, delayMillis: number) =>
    Effect.andThen(Effect.provide(Durable.start(Job, { workMillis, delayMillis }), services), Effect.sleep(100))
  return { requests, start }
})

const playJobs = playWith(Layer.empty)

it.live.each([
  ["asks nobody while it has room", 20_000, false, []],
  ["asks once when it becomes full", 20_000, true, ["Job"]],
  ["leaves a distant timer to the periodic polls", 120_000, true, []]
] as const)("a worker that has set a timer %s", ([, delayMillis, becomesFull, expected]) =>
  playJobs(function* (world) {
    const { requests, start } = yield* bootAsking(world)
    yield* start(10, delayMillis)
    if (becomesFull) yield* start(15_000, 600_000)
    yield* Effect.sleep(10_000)
    expect(requests).toEqual(expected)
  })
)

it.live("the timers that a full worker sets during a request share one more request", () =>
  playJobs(function* (world) {
    const { requests, start } = yield* bootAsking(world)
    for (let n = 0; n < 4; n++) yield* start(10, 20_000)
    yield* start(15_000, 600_000)
    expect(requests).toHaveLength(1)
    yield* Effect.sleep(10_000)
    expect(requests).toHaveLength(2)
  })
)
