/**
 * Tests the recipe from the PostgreSQL documentation for following a run's custom events from other processes of an
 * Effect cluster.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, PubSub, Schema, Stream } from "effect"
import { Entity, TestRunner } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Observer from "sluice/observer"

class Assistant extends Workflow.durable("Assistant", { timeout: Infinity })
  .event("Token", Schema.String)
  .state("Answer", Schema.String, ["Answered"])
  .exit("Answered", Schema.String)
  .start("Answer") {}

const assistant = Assistant.implement({
  Answer: ({ emit, payload, to }) => Effect.as(Effect.forEach(payload.split(" "), emit.Token), to.Answered(payload))
})

const Progress = Entity.make("Progress", [
  Rpc.make("Tell", { payload: { token: Schema.String } }),
  Rpc.make("Watch", { success: Schema.String, stream: true })
])

const progress = Progress.toLayer(
  Effect.gen(function* () {
    const tokens = yield* PubSub.sliding<string>({ capacity: 1000, replay: 1000 })
    return Progress.of({
      Tell: ({ payload }) => Effect.asVoid(PubSub.publish(tokens, payload.token)),
      Watch: () => Stream.fromPubSub(tokens)
    })
  }),
  { concurrency: "unbounded" }
)

const forwardTokens = Layer.unwrap(
  Effect.map(Progress.client, (progressOf) =>
    Observer.of(Assistant, (event) =>
      event._tag === "Emitted" ? progressOf(event.runId).Tell({ token: event.payload }) : Effect.void
    )
  )
)

it.live("a run's custom events can be streamed to other processes through an Effect cluster entity", () =>
  Effect.gen(function* () {
    const progressOf = yield* Progress.client
    const id = yield* Durable.start(Assistant, "one two three")
    const tokens = yield* progressOf(id).Watch().pipe(Stream.take(3), Stream.runCollect)
    expect(tokens).toEqual(["one", "two", "three"])
  }).pipe(
    Effect.provide(
      Durable.layer(assistant).pipe(
        Layer.provide(forwardTokens),
        Layer.merge(progress),
        Layer.provide(MemoryJournal.layer),
        Layer.provideMerge(TestRunner.layer)
      )
    )
  )
)
