/** A child's own timeout only blocks it. Its parent either gives it up, or blocks too, and one `retry` continues both. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { boot } from "../../../support/business.ts"
import {
  Agent,
  Batch,
  bookingsOf,
  done,
  eachOrder,
  giveUp,
  Order,
  oneOrder,
  pay,
  playBatch,
  resultAfter,
  start,
  throughAgent,
  twoOrders,
  unpaidOrder,
  workersOf
} from "./orders.ts"

const [refunded, shipped] = ["+mail unpaid +unpaid -unpaid", "+mail unpaid +unpaid +parcel unpaid"]

describe.each(
  Object.entries({
    "a state": oneOrder,
    "a state whose catch is for another error": oneOrder.timeout("1 day").catchTag("StateTimeout", giveUp),
    "an item": eachOrder.join(Join.all, done),
    "a branch": twoOrders.join(Join.all, done),
    "a quorum": eachOrder.join(Join.atLeast(2), done)
  })
)("a timeout that the parent does not accept (call: %s)", (_, Work) => {
  it.live("blocks both runs, and one retry continues the same child with its keys", () =>
    playBatch(function* ({ bank }) {
      yield* Effect.all([boot(workersOf(bank, Work)), start("unpaid", "ada")])
      expect([yield* resultAfter(15), bookingsOf(bank, "unpaid")]).toEqual(["blocked", "+mail unpaid +unpaid"])
      const { id, status } = yield* unpaidOrder
      expect(status).toBe("blocked")
      yield* Durable.retry(Batch, "b")
      expect(yield* resultAfter(9)).not.toBe("blocked")
      yield* pay
      expect([yield* resultAfter(1), bookingsOf(bank, "unpaid"), (yield* unpaidOrder).id]).toEqual([
        "Done",
        shipped,
        id
      ])
    })
  )

  it.live("blocks the retried parent again when the child times out again", () =>
    playBatch(function* ({ bank }) {
      yield* Effect.all([boot(workersOf(bank, Work)), start("unpaid", "ada"), resultAfter(15)])
      yield* Durable.retry(Batch, "b")
      expect([yield* resultAfter(11), bookingsOf(bank, "unpaid")]).toEqual(["blocked", "+mail unpaid +unpaid"])
    })
  )

  it.live.each([
    ["cancels the parent", Durable.cancel(Batch, "b")],
    ["moves the parent on", Durable.retry(Batch, "b", { from: { GaveUp: undefined } })]
  ] as const)("refunds the child if an operator %s", ([, command]) =>
    playBatch(function* ({ bank }) {
      yield* Effect.all([boot(workersOf(bank, Work)), start("unpaid", "ada"), resultAfter(15), command, resultAfter(1)])
      expect([(yield* unpaidOrder).status, bookingsOf(bank, "unpaid")]).toEqual(["failed", refunded])
    })
  )
})

it.live.each(
  Object.entries({
    "a catch": oneOrder.catchTag("RunTimeout", done),
    "an item's catch": eachOrder.policy((order) => order.catch(() => null)).join(Join.all, done),
    "a join's catch": eachOrder.join(Join.all, giveUp).catch(done),
    "a tolerant join": eachOrder.join(Join.allSettled, done)
  })
)("%s that accepts the timeout refunds the child, and nobody sees a block", ([, Work]) =>
  playBatch(function* ({ bank, warnings }) {
    yield* Effect.all([boot(workersOf(bank, Work)), start("unpaid")])
    const waitingForChild = yield* Effect.delay(unpaidOrder, 1000).pipe(
      Effect.flatMap(({ id }) => Effect.flip(Durable.wait(Order, id, { unlessBlocked: true }))),
      Effect.forkScoped
    )
    expect((yield* Durable.wait(Batch, "b", { unlessBlocked: true }))._tag).toBe("Done")
    expect([(yield* Fiber.join(waitingForChild))._tag, (yield* unpaidOrder).status]).toEqual(["RunTimeout", "failed"])
    expect([bookingsOf(bank, "unpaid"), warnings.filter((warning) => warning.includes("blocked"))]).toEqual([
      refunded,
      []
    ])
  })
)

it.live("one retry of a waiting grandparent continues its blocked child and grandchild", () =>
  playBatch(function* ({ bank }) {
    yield* Effect.all([boot(workersOf(bank, throughAgent)), start("unpaid")])
    expect([yield* resultAfter(15), (yield* Durable.list(Agent))[0]!.status]).toEqual(["waiting", "blocked"])
    yield* Effect.all([Durable.retry(Batch, "b"), pay])
    expect([yield* resultAfter(1), bookingsOf(bank, "unpaid")]).toEqual(["Done", shipped])
  })
)

it.live("one retry continues all children that a failure has blocked, also after their timeouts", () =>
  playBatch(function* ({ bank }) {
    bank.losing.add("parcel ada").add("parcel bob")
    yield* Effect.all([boot(workersOf(bank, eachOrder.join(Join.all, done))), start("ada", "bob", "cy")])
    expect(yield* resultAfter(15)).toBe("blocked")
    bank.losing.clear()
    yield* Durable.retry(Batch, "b")
    expect([yield* resultAfter(1), bank.statement.length, bank.timesOf("parcel cy").length]).toEqual(["Done", 9, 1])
  })
)

it.live("a retry fails if neither the run nor a descendant is blocked, although a run with a similar id is", () =>
  playBatch(function* ({ bank }) {
    bank.down.add("parcel ada")
    yield* Effect.all([boot(workersOf(bank, oneOrder)), start("unpaid"), resultAfter(1)])
    yield* Durable.start(Order, "ada", { id: `${(yield* unpaidOrder).id}/own` })
    const { message } = yield* Effect.flip(Effect.delay(Durable.retry(Batch, "b"), 5000))
    expect(message).toContain("needs a run that is blocked, or that has a blocked descendant")
  })
)

it.live("a child that its parent has left behind rolls back at its timeout", () =>
  playBatch(function* ({ bank }) {
    yield* Effect.all([boot(workersOf(bank, oneOrder.timeout(60_000))), start("unpaid"), resultAfter(2)])
    yield* Effect.all([Durable.retry(Batch, "b", { from: { GaveUp: undefined } }), resultAfter(10)])
    expect([(yield* unpaidOrder).status, bookingsOf(bank, "unpaid")]).toEqual(["failed", refunded])
  })
)

it.live.each(
  Object.entries({
    "a state": oneOrder,
    "an item": eachOrder.join(Join.all, done),
    "an item of a race": eachOrder.join(Join.any, done)
  })
)("`repeat` replaces the cancelled child of %s, under new keys", ([, Work]) =>
  playBatch(function* ({ bank }) {
    yield* Effect.all([boot(workersOf(bank, Work)), start("slow"), resultAfter(1)])
    yield* Durable.cancel(Order, (yield* Durable.list(Order))[0]!.id)
    expect(yield* resultAfter(1)).toBe("blocked")
    expect((yield* Effect.flip(Durable.retry(Batch, "b"))).message).toContain("would have to replace the ended child")
    yield* Durable.retry(Batch, "b", { repeat: true })
    expect([yield* resultAfter(6), bookingsOf(bank, "slow")]).toEqual([
      "Done",
      "+mail slow +slow -slow +mail slow +slow +parcel slow"
    ])
  })
)
