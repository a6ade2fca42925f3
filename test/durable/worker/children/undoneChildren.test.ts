/** What an operator reads about a child that its parent has undone. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { formatRunReason } from "../../../../src/operate/cli/describeRun.ts"
import { allOrders, Batch, boot, Order, orderOf, play } from "../../../support/business.ts"

it.live("a finished child of a cancelled parent does not say that it was interrupted, unlike an unfinished one", () =>
  play(function* ({ bank }) {
    bank.slow.set("bob", 20_000)
    yield* boot(Layer.provide(Durable.layer(Batch.implement({ All: allOrders })), Durable.layer(orderOf(bank))))
    yield* Durable.start(Batch, ["ada", "bob"], { id: "b" })
    yield* Effect.delay(Durable.cancel(Batch, "b"), "5 seconds")
    const children = yield* Effect.delay(Durable.list(Order), "5 minutes")
    const journal = yield* Durable.Journal
    const reasons = yield* Effect.forEach(children, ({ id, reason, status }) =>
      Effect.map(journal.find("Order", id), (run) => [status, reason, formatRunReason(run!)])
    )
    expect(reasons.sort()).toEqual([
      ["cancelled", "interrupted", "interrupted"],
      ["undone", "its parent has undone it", "its parent has undone it"]
    ])
  })
)
