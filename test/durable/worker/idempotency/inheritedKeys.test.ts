/** Only a run that 0.12.0 or an earlier release retried after its rollback inherits idempotency keys. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { runEntries } from "../../../../src/durable/journal/runEntries.ts"
import { boot, playWith } from "../../../support/business.ts"
import { newRun } from "../../journal/journal.ts"

class Parcel extends Workflow.durable("Parcel", { timeout: Infinity })
  .state("Charge", Schema.String, ["Ship"])
  .state("Ship", Schema.String, ["Done"])
  .exit("Done")
  .start("Charge") {}

const playStored = playWith(Durable.client(Parcel))
const later = Effect.delay(Durable.get(Parcel, "p"), "1 minute")

/** Continues a run that had failed to ship with the receipt "first" in step 7, and whose charge now gives `receipt`. */
const continueRetriedRun = Effect.fnUntraced(function* (receipt: string) {
  const origin = "p/abcd1234"
  const work = { id: "p", origin, seq: 7, lives: {}, compensated: [], isComplete: false }
  const visits = [{ place: "Ship", payload: '"first"', version: 1, work }]
  const cells = runEntries.earlierVisits.write({ origin, visits })
  const journal = yield* Durable.Journal
  yield* journal.create(newRun("p", { workflow: "Parcel", place: "Charge", origin, cells, wakeAt: 0 }))
  const shipments: Array<string> = []
  const parcel = Parcel.implement({
    Charge: ({ to }) => to.Ship(receipt),
    Ship: ({ payload, run, to }) => {
      shipments.push(`${payload} ${run.idempotencyKey}`)
      return to.Done()
    }
  })
  yield* boot(Durable.layer(parcel))
  return shipments
})

it.live("a step with the same state and payload gets its earlier key, but not in a fork", () =>
  playStored(function* () {
    const shipments = yield* continueRetriedRun("first")
    expect((yield* later).status).toBe("done")
    yield* Durable.fork(Parcel, "p", { from: 0, id: "copy", repeat: true })
    yield* later
    expect(shipments).toEqual(["first p/abcd1234/7", expect.stringMatching(/^first copy\/\w+\/1$/)])
  })
)

it.live.each([
  ["first", "first p/abcd1234/7"],
  ["second", "second p/abcd1234/2"]
] as const)("another payload blocks the run until an operator chooses one (%s)", ([chosen, shipment]) =>
  playStored(function* () {
    const shipments = yield* continueRetriedRun("second")
    expect(yield* later).toMatchObject({ status: "blocked", reason: expect.stringContaining("had another payload") })
    expect(shipments).toEqual([])
    yield* Durable.retry(Parcel, "p", { from: { Ship: chosen } })
    expect([(yield* later).status, shipments]).toEqual(["done", [shipment]])
  })
)
