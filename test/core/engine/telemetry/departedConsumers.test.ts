/** A consumer of a handle's `events` costs nothing once it has left. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Stream } from "effect"
import { EventLog } from "../../../../src/core/engine/telemetry/EventLog.ts"

it.effect("a consumer that leaves during a burst stops collecting it", () =>
  Effect.gen(function* () {
    const log = new EventLog()
    const consumer = yield* Effect.forkChild(Stream.runHead(log.stream), { startImmediately: true })
    while (consumer.pollUnsafe() === undefined) {
      log.add({ _tag: "StateEntered", workflow: "Work", runId: "w-1", state: "Work", time: 0, payload: log.count })
      yield* Effect.yieldNow
    }
    yield* Fiber.join(consumer)
    expect(log.consumers).toEqual([])
  })
)
