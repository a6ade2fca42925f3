import { expect, it } from "@effect/vitest"
import * as Durable from "sluice/durable"
import { boot, Order, orderAfter, orderOf, play } from "../../support/business.ts"

it.live("an order that is cancelled while it ships is refunded once", () =>
  play(function* ({ bank }) {
    bank.slow.set("parcel", 60_000)
    yield* boot(Durable.layer(orderOf(bank)))
    yield* Durable.start(Order, "ada", { id: "o" })
    expect(yield* orderAfter("1 second")).toMatchObject({ state: "Ship" })

    yield* Durable.cancel(Order, "o")
    expect(yield* orderAfter("1 minute")).toMatchObject({ status: "cancelled" })
    expect(bank.statement).toEqual(["+ada", "-ada"])
  })
)
