import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"

class Sync extends Workflow.durable("Sync", { timeout: Infinity })
  .tag("customer", Schema.String, { concurrency: 1, latest: true })
  .state("Copy", Schema.String, ["Copied"])
  .exit("Copied")
  .start("Copy") {}

const syncs = Durable.client(Sync, { tags: ({ input }) => ({ customer: JSON.parse(input).customer }) })

// A new run replaces a queued run that has the same value for the tag. The first row checks that.
it.effect.each([
  [{ customer: "c" }, 1],
  [{}, 2]
] as const)(
  "a tag declared with `latest: true` does not deduplicate runs that have no value for the tag (input of both runs: %j)",
  ([webhook, runs]) =>
    Effect.gen(function* () {
      for (const name of ["Ada", "Bob"]) yield* Durable.start(Sync, JSON.stringify({ ...webhook, name }))
      expect(yield* Durable.list(Sync)).toHaveLength(runs)
    }).pipe(Effect.provide(Layer.provide(syncs, MemoryJournal.layer)))
)
