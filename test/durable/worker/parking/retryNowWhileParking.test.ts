/**
 * `retry` with `now` succeeds whenever a run shows a pending retry, even if its worker is just parking it. The request
 * must not wake that run, or each new request could miss it in the same way.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer } from "effect"
import * as Durable from "sluice/durable"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { forms, Parcel, playWithCarriers, retryNow, start, statusAfter, workerOf } from "../outages/parcels.ts"

const cases = (["a guarded task", "an activity", "an item", "a compensation"] as const).flatMap((name) =>
  [5, 20].flatMap((writeMillis) => [2, 10, 25, 35].map((sendMillis) => ({ name, sendMillis, writeMillis })))
)

it.live.each(cases)(
  "`now` reaches $name that is being parked (a write takes $writeMillis ms, and a send $sendMillis ms)",
  ({ name, sendMillis, writeMillis }) =>
    playWithCarriers(function* ({ carriers, memory }) {
      const [local, remote] = [make(memory), make(memory)]
      // As in a Durable Object, others can read a write before the worker continues.
      const slowWrites: Durable.Journal = {
        ...local,
        commit: (change) => Effect.tap(local.commit(change), Effect.sleep(writeMillis)),
        take: (...args) => Effect.tap(local.take(...args), (runs) => Effect.sleep(runs.length > 0 ? writeMillis : 0))
      }
      const slowSends: Durable.Journal = {
        ...remote,
        send: (...args) => Effect.tap(Effect.delay(remote.send(...args), sendMillis), Effect.sleep(sendMillis))
      }
      const client = Layer.provide(Layer.fresh(Durable.client(Parcel)), Layer.succeed(Durable.Journal, slowSends))
      const work = Effect.provideService(Durable.work(workerOf(forms[name](carriers))), Durable.Journal, slowWrites)
      let isAnswered = false
      yield* start()
      const working = yield* Effect.forkChild(Effect.repeat(Effect.delay(work, 1), { until: () => isAnswered }))
      yield* Effect.repeat(Effect.delay(Durable.get(Parcel, "p"), 1), { until: (run) => run.retrying !== undefined })
      carriers.isDown = false
      expect(yield* Effect.provide(retryNow(), client)).toBe("accepted")
      isAnswered = true
      yield* Effect.andThen(Fiber.join(working), work)
      expect([yield* statusAfter(0), carriers.minutesOf()]).toEqual([expect.stringMatching(/done/), [0, 0]])
    })
)
