/** An in-memory parent retries its call to a durable child, so no journal records the parent's steps. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { memoryJournal, sqliteJournal } from "../kinds.ts"
import { postgresJournal, serverOfTests } from "../postgres.ts"

const define = <const Name extends string>(name: Name) =>
  Workflow.define(name).failure(Schema.Unknown).state("Ship", Schema.Void, ["Done"]).exit("Done")

class Order extends define("Order").start("Ship") {}
class Agent extends define("Agent").start("Ship") {}
class Parcel extends Workflow.define("Parcel")
  .failure(Schema.Unknown)
  .state("Ship", Schema.Number, ["Done"])
  .exit("Done")
  .start("Ship") {}

const nothing = () => undefined
const agent = Agent.implement({ Ship: Workflow.call(Parcel, () => 0, { Done: ({ to }) => to.Done() }) })
const callsAgent = Order.task("Ship", Workflow.call(Agent, nothing, { Done: ({ to }) => to.Done() }))
const order = Order.implement({ Ship: callsAgent.retry({ times: 1 }) })
const agentInMemory = Workflow.layer(
  Agent.implement({ Ship: Workflow.call(Parcel, () => 0, { Done: ({ to }) => to.Done() }) })
)
const orderInMemory = Workflow.layer(Order.implement({ Ship: callsAgent.retry({ times: 1 }) }))

const byAttempt = Workflow.layer(
  Order.implement({
    Ship: Order.task(
      "Ship",
      Workflow.call(Parcel, ({ attempt }) => attempt, { Done: ({ to }) => to.Done() })
    ).retry({ times: 1 })
  })
)

const families = [
  ["a parent with another input for each attempt", byAttempt],
  ["a parent in memory", Layer.provide(Durable.layer(order), agentInMemory)],
  ["a grandparent in memory", Layer.provide(orderInMemory, Durable.layer(agent))],
  ["a parent and grandparent in memory", Layer.provide(orderInMemory, agentInMemory)]
] as const

const server = serverOfTests()

describe.each([
  ["memory", memoryJournal],
  ["SQLite", sqliteJournal],
  ["PostgreSQL", postgresJournal(() => server().url)]
] as const)("repeated calls to a child workflow (journal: %s)", (_, kind) => {
  // Retrying the first child would do its work twice. That child can still be forked.
  it.live.each(families)(
    "an operator cannot retry a child run after its parent has started a new child in its place (kind of parent: %s)",
    ([, parents]) => {
      let isDown = true
      const logs: Array<string> = []
      const parcel = Parcel.implement({ Ship: ({ to }) => (isDown ? Effect.fail("down") : Effect.succeed(to.Done())) })
      const live = parents.pipe(
        Layer.provideMerge(Durable.layer(parcel)),
        Layer.provide(Layer.effect(Durable.Journal, Effect.flatten(kind))),
        Layer.provideMerge(Logger.layer([Logger.make(({ message }) => logs.push(String(message)))]))
      )
      return Effect.gen(function* () {
        yield* Effect.flip(Order.run(undefined))
        const [latest, first] = yield* Durable.list(Parcel)
        assert.include((yield* Effect.flip(Durable.retry(Parcel, first!.id))).message, "would do its work twice")
        assert.strictEqual(yield* Effect.flip(Durable.wait(Parcel, first!.id)), "down")
        yield* Durable.fork(Parcel, first!.id, { from: 0, id: "fork" })
        yield* Effect.flip(Durable.wait(Parcel, "fork"))
        isDown = false
        for (const id of [latest!.id, "fork"]) {
          yield* Durable.retry(Parcel, id)
          assert.strictEqual((yield* Durable.wait(Parcel, id))._tag, "Done")
          assert.strictEqual(
            logs.join().includes(`Run '${id}' of workflow 'Parcel' continues without its parent`),
            id !== "fork"
          )
        }
      }).pipe(Effect.provide(live))
    }
  )
})
