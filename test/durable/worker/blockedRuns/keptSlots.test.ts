/** A blocked run keeps its slot of a tag's `concurrency`, and each log line about its block says so. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, play } from "../../../support/business.ts"

const limits = {
  concurrency: { concurrency: 1 },
  rate: { rate: { limit: 5, window: "1 second" } }
} as const

const defineJob = (limit: keyof typeof limits, payload: Schema.Codec<string> = Schema.String) =>
  class extends Workflow.durable("Job", { timeout: "1 day" })
    .tag("pool", Schema.String, limits[limit])
    .state("Work", payload, ["Done"])
    .exit("Done", Schema.String)
    .start("Work") {}

type Job = ReturnType<typeof defineJob>

const workerOf = (Job: Job, work: Effect.Effect<string, string>, lines: Array<string>) =>
  Layer.provide(
    Durable.layer(Job.implement({ Work: ({ to }) => Effect.map(work, (result) => to.Done(result)) }), {
      ...abruptly,
      tags: () => ({ pool: "main" })
    }),
    Logger.layer([Logger.make(({ message }) => lines.push(String(message)))])
  )

const causes = {
  "a failure": { before: undefined, work: Effect.fail("503") },
  "a result that is too large to store": { before: undefined, work: Effect.succeed("x".repeat(5e6)) },
  "a payload that new code cannot read": { before: Effect.never, work: Effect.succeed("ok") }
}

const cases = Object.entries(causes).flatMap(([name, cause]) =>
  (["concurrency", "rate"] as const).map((limit) => ({ name, limit, ...cause }))
)

it.live.each(cases)("the log names the tag only if a slot is kept: $name, with a `$limit`", ({ before, limit, work }) =>
  play(function* () {
    const lines: Array<string> = []
    const Job = defineJob(limit)
    const client = Durable.client(Job, { tags: () => ({ pool: "main" }) })
    const stop = yield* boot(workerOf(Job, before ?? work, lines))
    yield* Effect.provide(Durable.start(Job, "old", { id: "j" }), client)
    yield* Effect.sleep("1 second")
    if (before !== undefined) {
      yield* stop
      yield* boot(workerOf(defineJob(limit, Schema.String.check(Schema.isMinLength(5))), work, lines))
      yield* Effect.sleep("1 minute")
    }
    const blocks = lines.filter((line) => /^Run 'j'.*is blocked/.test(line))
    expect(blocks.map((line) => line.includes("keeps its slot of the `concurrency` of tag 'pool'"))).toEqual([
      limit === "concurrency"
    ])
  })
)
