/** What the `process` Layer of a crash test may do. */
import { expect, it } from "@effect/vitest"
import { Effect, Exit, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"

class Cluster extends Workflow.durable("Cluster", { timeout: "1 day" })
  .state("Boot", Schema.Void, ["Up"])
  .exit("Up")
  .start("Boot") {}

class Rollout extends Workflow.durable("Rollout", { timeout: "1 day" })
  .state("Wave", Schema.Void, ["Done"])
  .exit("Done")
  .start("Wave") {}

const rollout = Rollout.implement({ Wave: ({ to }) => to.Done.after("1 second") })

it.effect("the Layer can start and execute another run before the tested one", () =>
  Effect.gen(function* () {
    const seed = Layer.effectDiscard(Effect.orDie(Durable.start(Cluster, undefined, { id: "c" })))
    const process = Layer.provide(seed, Durable.layer(Cluster.implement({ Boot: ({ to }) => to.Up() })))
    const report = yield* Testing.crashes(rollout, undefined, { process })
    Testing.assertSurvives(report)
    expect(report.outcome?._tag).toBe("Done")
    expect(JSON.stringify(report)).not.toContain("Boot")
  })
)

it.effect.each([
  { when: "immediately", build: 1, delay: 0 },
  { when: "after a delay", build: 1, delay: 5000 },
  { when: "after a crash", build: 3, delay: 0 }
])("the test dies with the Layer's error if it fails $when", ({ build, delay }) =>
  Effect.gen(function* () {
    let builds = 0
    const failing = delay === 0 ? Effect.die("no config") : Effect.delay(Effect.die("no config"), delay)
    const process = Layer.effectDiscard(Effect.suspend(() => (++builds >= build ? failing : Effect.void)))
    const exit = yield* Effect.exit(Testing.crashes(rollout, undefined, { process }))
    expect(Exit.findDefect(exit)).toMatchObject({ success: "no config" })
  })
)
