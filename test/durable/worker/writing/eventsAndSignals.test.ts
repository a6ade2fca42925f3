/** A kept event is written once, and a signal that a run has accepted but never used is reported once. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, playWith } from "../../../support/business.ts"
import { type Change, rewriting } from "./wrappedJournals.ts"

class Deal extends Workflow.durable("Deal", { timeout: Infinity })
  .failure(Schema.Unknown)
  .signal("Paid")
  .signal("Approved")
  .event("Progress", Schema.String, { keep: true })
  .state("Open", Schema.Void, ["Done"])
  .exit("Done")
  .start("Open") {}

const playDeal = playWith(Durable.client(Deal))
const start = Durable.start(Deal, undefined, { id: "d" })

it.live.each([
  ["is written once, although the step goes on", 5000, ["half", "Done"]],
  ["shares the write of a transition that follows immediately", 0, ["half Done"]]
] as const)("a kept event %s", ([, millis, expected]) =>
  playDeal(function* () {
    const writes: Array<string> = []
    const record = (change: Change) => {
      const event = JSON.stringify(change.cells ?? {}).match(/half/) ?? []
      writes.push([...event, change.next?.place ?? []].flat().join(" "))
      return change
    }
    const Open = Deal.task("Open", function* ({ emit, to }) {
      yield* emit.Progress("half")
      if (millis > 0) yield* Effect.sleep(millis)
      return to.Done()
    })
    yield* Effect.all([start, boot(Layer.provide(Durable.layer(Deal.implement({ Open })), rewriting(record)))])
    expect((yield* Effect.delay(Durable.get(Deal, "d"), 10_000)).events).toEqual({ Progress: "half" })
    expect(writes).toEqual(expected)
  })
)

const both = Deal.implement({
  Open: Deal.split("Open", { paid: Workflow.signal("Paid"), approved: Workflow.signal("Approved") }).join(
    Join.all,
    ({ to }) => to.Done()
  )
})

it.live.each([
  [true, false],
  [true, true],
  [false, false],
  [false, true]
] as const)("a cancelled run reports the signal that only a branch took (compensates: %s, restarted: %s)", (row) =>
  playDeal(function* ({ warnings }) {
    const [compensate, restarts] = row
    const stop = yield* boot(Durable.layer(both, abruptly))
    yield* Effect.all([start, Deal.signal("d", "Paid"), Effect.sleep(5000), restarts ? stop : Effect.void])
    yield* Durable.cancel(Deal, "d", { compensate })
    yield* Effect.andThen(restarts ? boot(Durable.layer(both)) : Effect.void, Effect.sleep(5000))
    expect(warnings).toEqual([expect.stringContaining("what the branches had taken: 'Paid'.")])
  })
)
