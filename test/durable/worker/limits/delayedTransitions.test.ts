import { expect, it } from "@effect/vitest"
import * as Durable from "sluice/durable"
import { boot, chargeOf, Order, orderAfter, play } from "../../../support/business.ts"

it.live("a run times out on time while it is parked for a longer delayed transition", () =>
  play(function* ({ bank }) {
    const Ship = Order.task("Ship", ({ to }) => to.Shipped.after("1 hour"))
    yield* boot(Durable.layer(Order.implement({ Charge: chargeOf(bank).undo(bank.refund), Ship })))
    yield* Durable.start(Order, "ada", { id: "o", timeout: "10 minutes" })
    expect(yield* orderAfter("9 minutes")).toMatchObject({ status: "waiting" })

    expect(yield* orderAfter("61 seconds")).toMatchObject({ status: "failed" })
    expect(bank.statement).toEqual(["+ada", "-ada"])
  })
)
