import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { boot, chargeOf, Order, play } from "../../../support/business.ts"

it.live("behind a backlog, a parked split gets its turn as soon as the first of its retries is due", () =>
  play(function* ({ bank }) {
    bank.down.add("label for ada").add("parcel for ada")
    bank.slow.set("bob", 15_000)
    const Ship = Order.split("Ship", {
      label: ({ input, run }) => bank.pay(`label for ${input}`, run),
      parcel: ({ input, run }) => bank.pay(`parcel for ${input}`, run)
    })
      .policy({
        label: (work) => work.retry({ times: 9, delay: "2 minutes", maxDelay: "2 minutes" }),
        parcel: (work) => work.retry({ times: 9, delay: "5 minutes", maxDelay: "5 minutes" })
      })
      .join(Join.all, ({ to }) => to.Shipped())
    yield* boot(Durable.layer(Order.implement({ Charge: chargeOf(bank), Ship }), { concurrency: 1 }))
    yield* Durable.start(Order, "ada", { id: "o" })
    for (let n = 0; n < 30; n++) yield* Durable.start(Order, "bob", { id: `b${n}` })
    yield* Effect.sleep("6 minutes")

    const minutesOf = (account: string) => bank.timesOf(account).map((at) => Math.floor(at / 60_000))
    expect(minutesOf("label for ada")).toEqual([0, 2, 4])
    expect(minutesOf("parcel for ada")).toEqual([0, 5])
  })
)
