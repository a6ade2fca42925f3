import { expect, it } from "@effect/vitest"
import { Effect, Fiber } from "effect"
import { make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { WorkerGroup } from "../../../src/durable/worker/WorkerGroup.ts"
import { passing } from "../../support/processes.ts"

/** Each read of the messages takes a second. `reads` has the times at which they began. */
const makeGroup = () => {
  const reads: Array<number> = []
  const reading = Effect.clockWith((clock) => Effect.sync(() => reads.push(clock.currentTimeMillisUnsafe())))
  const messagesSince = () => Effect.as(Effect.andThen(reading, Effect.sleep(1000)), [])
  const { readNewMessages } = new WorkerGroup({ ...make(), messagesSince })
  const notify = Effect.forkChild(readNewMessages, { startImmediately: true })
  return { notify, reads }
}

it.live("a burst of notifications costs three reads, of which one begins after the last notification", () =>
  passing(
    Effect.gen(function* () {
      const { notify, reads } = makeGroup()
      yield* Fiber.joinAll(yield* Effect.replicateEffect(notify, 500))
      expect(reads).toEqual([1, 1, 1001])
    })
  )
)

it.live("a notification is read even if the read that was waiting has been interrupted", () =>
  passing(
    Effect.gen(function* () {
      const { notify, reads } = makeGroup()
      const [, , waiting] = yield* Effect.replicateEffect(notify, 3)
      yield* Fiber.interrupt(waiting!)
      yield* Fiber.join(yield* notify)
      expect(reads).toEqual([1, 1, 1001])
    })
  )
)
