/** A pause reads every item to look for obstacles, so it must not do that again for each item that retries. */
import { afterEach, expect, it, vi } from "@effect/vitest"
import { Array, Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { WaitSet } from "../../../../src/durable/worker/host/WaitSet.ts"
import { boot, Down, play } from "../../../support/business.ts"

class Mailing extends Workflow.durable("Mailing", { timeout: "1 day" })
  .state("Send", Schema.Int, ["Done"])
  .exit("Done")
  .start("Send") {}

afterEach(() => void vi.restoreAllMocks())

/** Pauses a run whose first item is slow, while the others fail once with `errorOf`. Only `Down` is retried. */
const pause = (count: number, errorOf: (item: number) => unknown, status: string) => {
  const send = (item: number, attempt: number): Effect.Effect<void, unknown> => {
    if (item === 0) return Effect.sleep("9 seconds")
    return attempt > 1 ? Effect.void : Effect.fail(errorOf(item))
  }
  const Send = Mailing.forEach(
    "Send",
    ({ payload }) => Array.makeBy(payload, (n) => n),
    ({ attempt, item }) => send(item, attempt),
    { concurrency: count }
  )
    .policy((mail) => mail.retry({ times: 3, delay: "5 seconds", while: (error) => error instanceof Down }))
    .journal(Schema.Void)
    .join(Join.allSettled, ({ to }) => to.Done())
  const operate = Effect.gen(function* () {
    const id = yield* Durable.start(Mailing, count)
    yield* Effect.delay(Durable.pause(Mailing, id), "1 second")
    expect(yield* Effect.delay(Durable.get(Mailing, id), "20 seconds")).toMatchObject({ status })
  })
  return play(function* () {
    yield* boot(Durable.layer(Mailing.implement({ Send })))
    yield* Effect.provide(operate, Durable.client(Mailing))
  })
}

it.live("a pause looks for obstacles no more often if ten times the items wait to retry", () =>
  Effect.gen(function* () {
    const searches = vi.spyOn(WaitSet.prototype, "isPinned", "get")
    yield* pause(12, () => new Down(), "paused")
    const few = searches.mock.calls.splice(0).length
    yield* pause(120, () => new Down(), "paused")
    expect([few > 0, searches.mock.calls.length]).toEqual([true, few])
  })
)

it.live("a run that cannot pause does not encode its items' errors again for each retry", () =>
  Effect.gen(function* () {
    class Unstorable extends Error {}
    const encodings = vi.spyOn(JSON, "stringify")
    const encodingsPerItem = Effect.fnUntraced(function* (count: number) {
      encodings.mockClear()
      // The search for an error that would lose its class passes all the others first.
      const errorOf = (item: number) =>
        item === count - 1 ? new Unstorable() : item % 2 === 0 ? new Down() : "refused"
      yield* pause(count, errorOf, "done")
      return encodings.mock.results.filter(({ value }) => value?.includes("refused")).length / (count / 2 - 1)
    })
    const few = yield* encodingsPerItem(12)
    expect(few).toBeGreaterThan(0)
    expect(yield* encodingsPerItem(120)).toBeLessThanOrEqual(few)
  })
)
