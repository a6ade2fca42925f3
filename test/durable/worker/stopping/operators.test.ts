/** An operator who knows what happened at the bank can continue a blocked order in any way. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { fork } from "../../../../src/durable/client/operations.ts"
import { makeClientForRun } from "../../../../src/operate/cli/journal.ts"
import { type Bank, boot, chargeOf, Order, orderAfter, orderOf, play, shipOf } from "../../../support/business.ts"

const blockInCharge = function* (bank: Bank) {
  bank.losing.add("ada")
  yield* boot(Durable.layer(orderOf(bank)))
  yield* Durable.start(Order, "ada", { id: "o" })
  expect((yield* orderAfter("1 minute")).status).toBe("blocked")
}

it.live.each([{ Declined: undefined }, { Shipped: undefined }])(
  "moving a blocked charge keeps the money, and warns that nothing was undone (to: %o)",
  (from) =>
    play(function* ({ bank, warnings }) {
      yield* blockInCharge(bank)
      yield* Durable.retry(Order, "o", { from: from as { Declined: undefined } })
      expect([(yield* orderAfter("1 minute")).status, bank.statement]).toEqual(["done", ["+ada"]])
      expect(warnings).toEqual([expect.stringContaining("without undoing its failed work")])
    })
)

it.live.each([
  { act: "cancel", status: "cancelled", statement: [] },
  { act: "retry", status: "done", statement: ["+ada", "+parcel"] }
])(
  "a charge that never reached the bank ends cleanly after a deploy adds `.undo` (action: $act)",
  ({ act, statement, status }) =>
    play(function* ({ bank }) {
      bank.down.add("ada")
      yield* Durable.start(Order, "ada", { id: "o" })
      yield* Effect.delay(
        yield* boot(Durable.layer(Order.implement({ Charge: chargeOf(bank), Ship: shipOf(bank) }))),
        1000
      )
      bank.down.clear()
      yield* Effect.andThen(boot(Durable.layer(orderOf(bank))), Effect.sleep(1000))
      yield* act === "cancel" ? Durable.cancel(Order, "o") : Durable.retry(Order, "o")
      expect([(yield* orderAfter("1 minute")).status, bank.statement]).toEqual([status, statement])
    })
)

describe("a till that counts signals", () => {
  class Till extends Workflow.durable("Till", { timeout: Infinity })
    .signal("Pay")
    .signal("Note")
    .state("Open", Schema.Int, ["Open", "Closed"])
    .exit("Closed")
    .start("Open") {}
  const tills = Durable.layer(
    Till.implement({
      Open: Till.wait("Open", {
        Pay: ({ payload, to }) => (payload < 9 ? to.Open(payload + 1) : to.Closed()),
        Note: ({ stay }) => stay()
      })
    })
  )

  it.live("an id that two signals share, or that begins with the signal's name, is handled once", () =>
    play(function* () {
      const counting = Effect.gen(function* () {
        yield* Durable.start(Till, 0, { id: "t" })
        yield* Durable.signal(Till, "t", { signal: "Note", id: "a" })
        for (const id of ["a", "a", "Pay/b", "Pay/b"]) yield* Durable.signal(Till, "t", { signal: "Pay", id })
        return yield* Effect.delay(Durable.get(Till, "t"), 1000)
      })
      expect(yield* Effect.provide(counting, tills)).toMatchObject({ payload: 2 })
    })
  )
})

it.live("a fork by the CLI's client inherits the workflow's timeout", () =>
  play(function* ({ bank }) {
    const journal = yield* Durable.Journal
    yield* blockInCharge(bank)
    yield* Effect.andThen(Durable.cancel(Order, "o"), orderAfter("1 minute"))
    yield* fork(yield* makeClientForRun(journal, (yield* journal.find("Order", "o"))!), "o", 0, "fork", {})
    const { deadline, startedAt } = (yield* journal.find("Order", "fork"))!
    expect(deadline! - startedAt).toBe(7 * 86_400_000)
  })
)

it.live("a rollback refunds a failed charge that an operator has moved the run past", () =>
  play(function* ({ bank }) {
    bank.slow.set("parcel", 600_000)
    yield* blockInCharge(bank)
    yield* Durable.retry(Order, "o", { from: { Ship: undefined } })
    yield* Effect.delay(Durable.cancel(Order, "o"), "1 minute")
    expect([(yield* orderAfter("20 minutes")).status, bank.statement]).toEqual(["cancelled", ["+ada", "-ada"]])
  })
)
