/** A stopped parent keeps waiting for an uninterruptible call. If that child stopped too, each would wait for the other forever. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { boot } from "../../../support/business.ts"
import { bothOf, Cart, line, oneSale, playFamily } from "./family.ts"

it.live.each([
  ["is cancelled", "cancelled"],
  ["times out", "failed"]
])("a child finishes an uninterruptible call although its parent %s, and is then undone", ([fate, ending]) =>
  playFamily(function* ({ bank }) {
    yield* boot(bothOf(bank, Cart.implement({ Buy: oneSale.guard(Effect.uninterruptible) })))
    yield* Durable.start(Cart, [line("ada", 120)], { id: "c", timeout: fate === "times out" ? "1 minute" : undefined })
    if (fate === "is cancelled") yield* Effect.delay(Durable.cancel(Cart, "c"), "1 minute")

    const { status } = yield* Effect.delay(Durable.get(Cart, "c"), "10 minutes")
    expect([status, bank.statement]).toEqual([ending, ["+ada", "+parcel ada", "-ada"]])
  })
)
