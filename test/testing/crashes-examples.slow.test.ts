/** Crash tests for the examples whose external services do not use idempotency keys. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import * as Testing from "sluice/testing"
import { adExchange } from "../../examples/ad-exchange/handlers.ts"
import { BidRequest } from "../../examples/ad-exchange/openrtb.ts"
import { Partners } from "../../examples/ad-exchange/partners.ts"
import { Devices, Geo, Profiles, Sites, Tracking } from "../../examples/ad-exchange/services.ts"

const request = Schema.decodeUnknownSync(BidRequest)({
  id: "r",
  site: { id: "102855" },
  imp: [{ id: "1", banner: {}, bidfloor: 1 }]
})

const market = Layer.mergeAll(
  Sites.layer,
  Profiles.layer,
  Geo.layer,
  Devices.layer,
  Tracking.layer,
  Layer.succeed(Partners)({
    all: ["Agency", "Retarget"].map((name) => ({ name, url: `http://${name}` })),
    requestBids: ({ name }) => {
      const bid = { id: name, impid: "1", price: 2, adm: "<p>" }
      return Effect.delay(Effect.succeed([{ partner: name, cur: "USD", seatbid: {}, lot: name, bid }]), 45)
    },
    notify: () => Effect.void,
    notified: Effect.void
  })
)

describe("crash recovery without idempotency keys", () => {
  // The process is crashed at every possible point.
  it.effect(
    "the ad auction example reaches the same outcome after a crash when its services do not deduplicate calls",
    () =>
      Effect.gen(function* () {
        const report = yield* Testing.crashes(adExchange, request, { world: market })
        expect(report.run.state).toBe("Filled")
        Testing.assertSurvives(report)
      })
  )
})
