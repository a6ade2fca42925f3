/** Cancelling a run that is blocked in final work leaves that work half done, so no message suggests it. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, playWith } from "../../../support/business.ts"

class Dispute extends Workflow.durable("Dispute", { timeout: "1 day" })
  .state("Buyer", Schema.Void, ["Seller"], { final: true })
  .state("Seller", Schema.Void, ["Done"], { final: true })
  .exit("Done")
  .start("Buyer") {}

class Claim extends Workflow.durable("Claim", { timeout: "2 days" })
  .state("Settle", Schema.Void, ["Done"])
  .exit("Done")
  .start("Settle") {}

const dispute = Dispute.implement({
  Buyer: ({ to }) => to.Seller(),
  Seller: ({ to }) => Effect.as(Effect.fail("down"), to.Done())
})

const claim = Claim.implement({ Settle: Workflow.call(Dispute, () => undefined, { Done: ({ to }) => to.Done() }) })

it.live("the log and the parent advise a retry, also after the parent is cancelled", () =>
  playWith(Durable.client(Claim))(function* () {
    const lines: Array<string> = []
    const logger = Logger.layer([Logger.make(({ message }) => void lines.push(String(message)))])
    yield* boot(Layer.provide(Durable.group().add(dispute).add(claim).layer(), logger))
    yield* Durable.start(Claim, undefined, { id: "c" })
    const stalled = expect.stringMatching(/of 'Dispute' is blocked in the final state 'Seller': retry that run$/)
    expect(yield* Effect.delay(Durable.get(Claim, "c"), "1 minute")).toMatchObject({ reason: stalled, stalled })
    expect(lines).toContainEqual(expect.stringContaining("is blocked: retry it, so that its final work finishes"))

    yield* Durable.cancel(Claim, "c")
    expect(yield* Effect.delay(Durable.list(Claim), "1 minute")).toMatchObject([{ status: "undoing", stalled }])
  })
)

it.live("a cancelled parent still names the child just after a shutdown has parked it", () =>
  playWith(Durable.client(Claim))(function* () {
    const stop = yield* boot(Durable.group().add(dispute).add(claim).layer())
    yield* Durable.start(Claim, undefined, { id: "c" })
    yield* Effect.delay(Durable.cancel(Claim, "c"), "1 minute")
    yield* Effect.delay(stop, "6 seconds")
    expect(yield* Durable.list(Claim)).toMatchObject([
      { status: "undoing", stalled: expect.stringContaining("of 'Dispute' is blocked") }
    ])
  })
)
