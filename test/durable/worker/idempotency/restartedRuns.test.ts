/** The keys of runs from an older release, and guards across restarts. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schedule, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { short } from "../../../support/keys.ts"

class Busy extends Schema.TaggedError<Busy>()("Busy", {}) {}

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(Schema.Union([CompensationFailed, Busy]))
  .state("Charge", Schema.Int, ["Ship"])
  .state("Ship", Schema.Int, ["Shipped"])
  .exit("Shipped", Schema.Int)
  .start("Charge") {}

/** Returns a journal that several processes use, one after the other. */
const journal = () => {
  const memory = new MemoryDatabase()
  const process = Layer.fresh(Layer.sync(Durable.Journal, () => make(memory)))
  return { memory, during: <A>(layer: Layer.Layer<A, never, Durable.Journal>) => Layer.provideMerge(layer, process) }
}

const log: Array<string> = []
const say = (text: string) => Effect.sync(() => void log.push(text))
const charge = Order.task("Charge", ({ payload, run, to }) =>
  Effect.as(say(`charge ${short(run.idempotencyKey)}`), to.Ship(payload))
)
const charged = charge.undo(({ run }) => say(`refund ${short(run.workKey)}`))
const start = (sum = 5) => Effect.andThen(Durable.start(Order, sum, { id: "o-1" }), TestClock.adjust("1 minute"))
const order = Effect.suspend(() => Durable.get(Order, "o-1"))
const day = TestClock.adjust("1 day")

describe("runs stored in journal format 1", () => {
  it.effect("a run from an older release keeps that release's format of idempotency keys", () => {
    const { during, memory } = journal()
    const workflow = Order.implement({
      Charge: charged,
      Ship: Order.split("Ship", {
        shelf: ({ run }) => Effect.as(say(run.idempotencyKey), 1),
        courier: () => Effect.delay(Effect.fail(new Busy({})), 1)
      })
        .journal({ shelf: Schema.Int })
        .undo({ shelf: ({ run }) => say(`free ${run.workKey}`) })
        .join(Join.all, ({ to }) => to.Shipped(1))
        .catch(({ to }) => to.Shipped(0))
    })
    log.length = 0
    const old = make(memory)
    const create: typeof old.create = (run) => old.create({ ...run, origin: undefined })
    const starting = Layer.provide(Durable.client(Order), Layer.succeed(Durable.Journal, { ...old, create }))
    return Effect.gen(function* () {
      yield* Effect.provide(Durable.start(Order, 5, { id: "o-1" }), starting)
      yield* Effect.provide(day, during(Durable.layer(workflow)))
      assert.deepStrictEqual(log, ["charge o-1/0", "o-1/1", "free o-1/1"])
    })
  })
})

describe("guards around retried tasks", () => {
  it.effect(
    "a function passed to `.guard` wraps all of a task's attempts, and is called again after a process restart",
    () => {
      const { during } = journal()
      let admitted = 0
      let tries = 0
      const workflow = Order.implement({
        Charge: charge,
        Ship: Order.task("Ship", ({ payload, to }) =>
          Effect.suspend(() => (++tries < 4 ? Effect.fail(new Busy({})) : Effect.succeed(to.Shipped(payload))))
        )
          .retry({ times: 3, schedule: Schedule.spaced("1 hour") })
          .guard((effect) =>
            Effect.suspend(() => {
              admitted++
              return effect
            })
          )
      })
      return Effect.gen(function* () {
        const options = { shutdownTimeout: 0 }
        yield* Effect.provide(
          Effect.andThen(start(), TestClock.adjust("90 minutes")),
          during(Durable.layer(workflow, options))
        )
        assert.deepStrictEqual([admitted, tries], [1, 2])
        const { status } = yield* Effect.provide(Effect.andThen(day, order), during(Durable.layer(workflow, options)))
        assert.deepStrictEqual([status, admitted, tries], ["done", 2, 4])
      })
    }
  )
})
