/** Tests `list` with the name of a phase as its `state`. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { mergeNewest } from "../../../src/durable/client/StateSelection.ts"
import { boot, play } from "../../support/business.ts"

class Job extends Workflow.durable("Job", { timeout: "1 day" })
  .signal("Next")
  .state("A", Schema.Void, ["B"])
  .state("B", Schema.Void, ["C"])
  .state("C", Schema.Void, ["Done"])
  .exit("Done")
  .phase("First", ["A"])
  .phase("Early", ["First", "B"])
  .start("A") {}

const job = Job.implement({
  A: Job.wait("A", { Next: ({ to }) => to.B() }),
  B: Job.wait("B", { Next: ({ to }) => to.C() }),
  C: Job.wait("C", { Next: ({ to }) => to.Done() })
})

/** Leaves `j0` and `j4` in A, `j1` and `j5` in B, `j2` and `j6` in C, and ends the other two. */
const startJobs = Effect.gen(function* () {
  const shutDown = yield* boot(Durable.layer(job))
  for (let n = 0; n < 8; n++) {
    yield* Durable.start(Job, undefined, { id: `j${n}` })
    for (let step = 0; step < n % 4; step++) yield* Durable.signal(Job, `j${n}`, { signal: "Next" })
  }
  yield* Effect.sleep("1 minute")
  return shutDown
})

const idsOf = (runs: ReadonlyArray<{ readonly id: string }>): string => runs.map(({ id }) => id).join()

it.live("a phase selects the runs of all its states, newest first, in pages and with other filters", () =>
  play(function* () {
    yield* Effect.gen(function* () {
      yield* startJobs
      const ids = (filter: Parameters<typeof Durable.list<typeof Job>>[1]) =>
        Effect.map(Durable.list(Job, filter), idsOf)
      expect(yield* ids({ state: "Early", limit: 3 })).toBe("j5,j4,j1")
      expect(yield* ids({ state: "Early", limit: 3, after: "j1" })).toBe("j0")
      expect(yield* ids({ state: "First" })).toBe("j4,j0")
      expect(yield* ids({ state: "Early", idPrefix: "j1" })).toBe("j1")
      expect(yield* ids({ state: "C" })).toBe("j6,j2")

      yield* Durable.cancel(Job, "j4")
      yield* Effect.sleep("1 minute")
      expect(yield* ids({ state: "Early" })).toBe("j5,j4,j1,j0")
      expect(yield* ids({ state: "Early", status: "waiting" })).toBe("j5,j1,j0")
    }).pipe(Effect.provide(Durable.client(Job)))
  })
)

it.live(
  "a phase selects the runs that a migration will move into it, even from a state that had the phase's name",
  () =>
    play(function* () {
      class Job2 extends Workflow.durable("Job", { timeout: "1 day", version: 2 })
        .signal("Next")
        .state("A", Schema.Void, ["B"])
        .state("B", Schema.Void, ["C1"])
        .state("C1", Schema.Void, ["Done"])
        .exit("Done")
        .phase("C", ["B", "C1"])
        .start("A") {}
      const job2 = Job2.implement({
        A: Job2.wait("A", { Next: ({ to }) => to.B() }),
        B: Job2.wait("B", { Next: ({ to }) => to.C1() }),
        C1: Job2.wait("C1", { Next: ({ to }) => to.Done() })
      })
      const migrations = [Durable.migrate(Job, Job2, { states: { C: ({ to }) => to.C1() } })]
      yield* Effect.provide(Effect.flatten(startJobs), Durable.client(Job))
      const runs = yield* Effect.provide(Durable.list(Job2, { state: "C" }), Durable.layer(job2, { migrations }))
      expect(runs.map(({ id, state }) => `${id} ${state}`)).toEqual(["j6 C1", "j5 B", "j2 C1", "j1 B"])
    })
)

it("a run that moves between two searches is listed once, as it was last seen", () => {
  const found = [
    { key: 1, state: "A" },
    { key: 2, state: "B" },
    { key: 1, state: "B" }
  ]
  expect(mergeNewest(found, 5)).toEqual(found.slice(1))
})
