/**
 * A signal arrives while a policy is delaying the branch that it is meant for, and another branch is waiting for a
 * signal of the same name.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { inMemoryLayer } from "../../../support/bothWays.ts"

class Vote extends Workflow.durable("Vote", { timeout: Infinity })
  .signal("Yes", Schema.String)
  .failure(Schema.Unknown)
  .state("Ask", Schema.Void, ["Next"])
  .state("Next", Schema.Array(Schema.String), ["Done"])
  .exit("Done", Schema.Array(Schema.String))
  .start("Ask") {}

const voters = Vote.forEach(
  "Ask",
  () => ["a", "b"],
  Workflow.signal("Yes", ({ item, signal }) => item === signal)
)

const Next = Vote.wait("Next", { Yes: ({ payload, signal, to }) => to.Done([...payload, signal]) }).after(
  "1 hour",
  ({ payload, to }) => to.Done(payload)
)

const rule = Join.allSettled({ within: "5 hours" })

const votes = {
  retry: {
    Ask: voters
      .policy((voter) =>
        voter.timeout(({ item }) => (item === "a" ? "1 hour" : "1 day")).retry({ times: 1, delay: "2 hours" })
      )
      .join(rule, ({ results, to }) => to.Next(results.successes.map(({ value }) => value))),
    Next
  },
  guard: {
    Ask: voters
      .policy((voter) => voter.guard((work, { item }) => Effect.delay(work, item === "a" ? "3 hours" : 0)))
      .join(rule, ({ results, to }) => to.Next(results.successes.map(({ value }) => value))),
    Next
  }
}

describe.each([true, false])("signals for a delayed branch (durable: %s)", (isDurable) => {
  it.effect.each(Object.entries(votes))(
    "a branch receives a signal that arrived while a retry or guard was delaying the branch (delayed by: %s)",
    ([, handlers]) =>
      Effect.gen(function* () {
        const run = yield* Effect.forkChild(Vote.run(undefined, { id: "v" }))
        yield* TestClock.adjust("2 hours")
        for (const voter of ["stranger", "a", "b"]) yield* Vote.signal("v", "Yes", voter)
        yield* TestClock.adjust("6 hours")
        expect((yield* Fiber.join(run)).payload).toEqual(["a", "b"])
      }).pipe(
        Effect.provide(
          isDurable
            ? Layer.provide(Durable.layer(Vote.implement(handlers)), MemoryJournal.layer)
            : inMemoryLayer(Vote.implement(handlers))
        )
      )
  )
})
