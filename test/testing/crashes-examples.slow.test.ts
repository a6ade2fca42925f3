/** The examples whose partners know no keys: the same becomes of their runs whenever the process dies. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema, Stream } from "effect"
import * as Testing from "sluice/testing"
import { adExchange } from "../../examples/ad-exchange/handlers.ts"
import { BidRequest } from "../../examples/ad-exchange/openrtb.ts"
import { Partners } from "../../examples/ad-exchange/partners.ts"
import { Devices, Geo, Profiles, Sites, Tracking } from "../../examples/ad-exchange/services.ts"
import { agent } from "../../examples/agent/agent.ts"
import { Bank, Model, Search, type Thought } from "../../examples/agent/services.ts"

/** Searches, pays and answers: what comes next follows from how much was said. */
const think = ({ length }: ReadonlyArray<string>): Thought => {
  if (length === 1) return { _tag: "Search", query: "lamps" }
  return length < 4
    ? { _tag: "Pay", payee: "Lamps & Co", cents: 100 }
    : { _tag: "Answer", words: Stream.make("It", "is", "yours") }
}

/** The bank books each id of a payment once. */
const ledger = new Map<string, number>()

const tools = Layer.mergeAll(
  Layer.succeed(Model)({ think: (talk) => Effect.sync(() => think(talk)) }),
  Layer.succeed(Search)({ find: (tool) => Effect.succeed(`a lamp, says the ${tool}`) }),
  Layer.succeed(Bank)({
    pay: ({ cents, id }) => Effect.sync(() => void ledger.set(id, cents)),
    takeBack: ({ id }) => Effect.sync(() => void ledger.delete(id))
  })
)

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

describe("whenever its process dies, the same becomes of", () => {
  it.effect("an agent", () =>
    Effect.gen(function* () {
      const report = yield* Testing.crashes(agent, "Find me a lamp", {
        world: tools,
        reset: () => ledger.clear(),
        effects: () => [...ledger.values()],
        signals: [{ at: "1 hour", signal: "Decision", payload: { payment: "test/3", isApproved: true } }]
      })
      expect(report.run).toMatchObject({ state: "Answered", payload: "It is yours" })
      expect(report.effects).toEqual([100])
      Testing.assertSurvives(report)
    })
  )

  it.effect("an auction", () =>
    Effect.gen(function* () {
      const report = yield* Testing.crashes(adExchange, request, { world: market })
      expect(report.run.state).toBe("Filled")
      Testing.assertSurvives(report)
    })
  )
})
