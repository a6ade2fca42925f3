/** During a rolling deploy, an old process blocks the runs that it cannot read. A new process takes them over. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, playWith } from "../../../support/business.ts"

class Payout extends Workflow.durable("Payout", { timeout: "1 day" })
  .state("Pay", Schema.Int, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

class OldPayout extends Workflow.durable("Payout", { timeout: "1 day" })
  .state("Pay", Schema.Boolean, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const payout = Payout.implement({ Pay: ({ payload, to }) => Effect.as(Effect.sleep(payload), to.Paid()) })
const oldPayout = OldPayout.implement({ Pay: ({ to }) => to.Paid() })

/** Starts a worker with one slot. The returned function tells it that another process has blocked a run, as PostgreSQL does. */
const bootCurrent = Effect.fnUntraced(function* () {
  const real = yield* Durable.Journal
  let notify = (_: number): void => {}
  const own: Durable.Journal["own"] = (changed, lost) => {
    notify = changed
    return real.own(changed, lost)
  }
  const workers = Durable.layer(payout, { ...abruptly, concurrency: 1 })
  yield* boot(Layer.provide(workers, Layer.succeed(Durable.Journal, { ...real, own })))
  return (key: number) => notify(key)
})

const playPayouts = playWith(Durable.client(Payout))
const countsAfter = (millis: number) => Effect.delay(Durable.counts(Payout), millis)

it.live("a full worker leaves the blocked runs alone, and takes all of them once it has room", () =>
  playPayouts(function* () {
    yield* Durable.start(Payout, 600_000)
    const reportBlock = yield* Effect.tap(bootCurrent(), Effect.sleep(1000))
    yield* Effect.forEach(Array(12).keys(), () => Durable.start(Payout, 100))
    // An in-memory journal has only one owner, so the old worker must not release the runs when it stops.
    const journal: Durable.Journal = { ...(yield* Durable.Journal), own: () => Effect.void }
    const oldWorkers = Layer.provide(Durable.layer(oldPayout), Layer.succeed(Durable.Journal, journal))
    yield* Effect.provide(Effect.sleep(60_000), oldWorkers)
    for (const { key } of yield* journal.list({ statuses: ["blocked"] }, undefined, 100)) reportBlock(key)

    expect(yield* countsAfter(60_000)).toEqual({ running: 1, blocked: 12 })
    expect(yield* countsAfter(600_000)).toEqual({ done: 13 })
  })
)
