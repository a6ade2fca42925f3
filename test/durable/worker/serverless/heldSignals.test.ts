/** A signal that must wait for its turn is no reason to call `Durable.work` again. */
import { expect, it } from "@effect/vitest"
import { Clock, Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { playWith } from "../../../support/business.ts"

class Checkout extends Workflow.durable("Checkout", { timeout: "1 day" })
  .signals({ Card: {}, Note: {} })
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

it.live("a run sleeps until its wait's retry, although a later `.on` signal is queued behind the failed one", () =>
  playWith(Durable.client(Checkout))(function* ({ bank }) {
    const Pay = Checkout.wait("Pay", { Card: ({ run, to }) => Effect.as(bank.pay("card", run), to.Paid()) })
      .retry({ times: 1, delay: "1 minute" })
      .on({ Note: ({ stay }) => stay() })
    const work = Durable.work(Durable.layer(Checkout.implement({ Pay })))
    bank.down.add("card")
    yield* Durable.start(Checkout, undefined, { id: "c" })
    yield* Durable.signal(Checkout, "c", { signal: "Card" })
    yield* Durable.signal(Checkout, "c", { signal: "Note" })

    const next = (yield* work)!.epochMilliseconds
    expect(next).toBeGreaterThan(50_000)
    bank.down.clear()
    yield* Effect.delay(work, next - (yield* Clock.currentTimeMillis))
    expect(yield* Durable.get(Checkout, "c")).toMatchObject({ status: "done" })
    expect(bank.statement).toEqual(["+card"])
  })
)
