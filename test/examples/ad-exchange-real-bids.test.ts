/** Tests the ad exchange with amounts, domains, currencies and ids as bidders really send them. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { runAuction, scoreOf } from "../../examples/ad-exchange/auction.ts"
import { adExchange } from "../../examples/ad-exchange/handlers.ts"
import { convert } from "../../examples/ad-exchange/money.ts"
import { type Bid, BidRequest, BidResponse } from "../../examples/ad-exchange/openrtb.ts"
import { Partners } from "../../examples/ad-exchange/partners.ts"
import { Devices, Geo, Profiles, Sites, Tracking } from "../../examples/ad-exchange/services.ts"

const requestOf = (more: object, imp: object = {}) =>
  Schema.decodeUnknownSync(BidRequest)({ id: "r", site: {}, cur: [], imp: [{ id: "1", banner: {}, ...imp }], ...more })

const offer = (price: number, bid: Partial<Bid> = {}, cur = "USD") => {
  const unscored = { partner: "a", cur, seatbid: {}, lot: "a/0", bid: { id: "b", impid: "1", price, ...bid } }
  return { ...unscored, score: scoreOf(unscored, { interests: ["IAB2"] }) }
}

const wins = (request: BidRequest, bid: ReturnType<typeof offer>) => runAuction(request, [bid]).sales.length > 0

const hundred = Array.from({ length: 100 }, (_, index) => index + 1)

describe("amounts", () => {
  it("a bid at the floor of an impression or a deal wins, and one that is a millionth lower loses", () => {
    for (const n of hundred) {
      const floor = { bidfloor: n / 10, bidfloorcur: "EUR" }
      const request = requestOf({}, { ...floor, pmp: { deals: [{ id: "D", ...floor }] } })
      for (const bid of [{}, { dealid: "D" }]) {
        expect(wins(request, offer((11 * n) / 100, bid)), `${n}`).toBe(true)
        expect(wins(request, offer((11 * n) / 100 - 1e-6, bid)), `${n}`).toBe(false)
      }
    }
  })

  it("a bid of exactly the converted floor wins in every pair of currencies", () => {
    const currencies = ["USD", "AUD", "CHF", "EUR", "JPY"]
    for (const bidfloorcur of currencies)
      for (const n of hundred) {
        const request = requestOf({}, { bidfloor: n / 10, bidfloorcur })
        expect(currencies.filter((cur) => !wins(request, offer(convert(n / 10, bidfloorcur, cur), {}, cur)))).toEqual(
          []
        )
      }
  })

  it("the earlier of two equal bids wins, also after a conversion or a bonus", () => {
    const request = requestOf({})
    for (const n of hundred)
      for (const pair of [
        [offer((11 * n) / 100), offer(n / 10, {}, "EUR")],
        [offer((13 * n) / 100), offer(n / 10, { cat: ["IAB2"] })]
      ])
        for (const bids of [pair, pair.toReversed()]) {
          const { losers, sales } = runAuction(request, bids)
          expect(sales[0]?.bid).toBe(bids[0]?.bid)
          expect(losers[0]?.minToWin).toBe(bids[1]?.bid.price)
        }
  })
})

describe("domains", () => {
  const forms = [
    "casino.example",
    "HTTPS://Casino.example/a?b",
    "//casino.example",
    "casino.example:80",
    " casino.example. "
  ]

  it.each(forms)("an advertiser written as '%s' matches every form in a block list and in a deal", (form) => {
    for (const listed of forms) {
      expect(wins(requestOf({ badv: [listed] }), offer(1, { adomain: [form] }))).toBe(false)
      const pmp = { deals: [{ id: "D", wadomain: [listed] }] }
      expect(wins(requestOf({}, { pmp }), offer(1, { adomain: [form], dealid: "D" }))).toBe(true)
    }
  })

  it.each([
    ["https://nocasino.example/www.casino.example", "casino.example", true],
    ["Acme Cars", "Big Casino", true],
    ["cars.example", "", true],
    ["big casino", "Big Casino", false]
  ])("the advertiser '%s' passes a block of '%s': %s", (domain, blocked, expected) => {
    expect(wins(requestOf({ badv: [blocked] }), offer(1, { adomain: [domain] }))).toBe(expected)
  })
})

it.each([
  ["", "USD"],
  ["eur", "EUR"]
])("the currency '%s' means %s in every field", (cur, code) => {
  expect(Schema.decodeUnknownSync(BidResponse)({ cur }).cur).toBe(code)
  const imp = (bidfloorcur: string) => ({ bidfloorcur, pmp: { deals: [{ id: "D", bidfloorcur }] } })
  expect(requestOf({ cur: [cur] }, imp(cur))).toMatchObject({ cur: [code], imp: [imp(code)] })
})

it.effect.each([
  ["news#top", "news%23top?imp=news%23top"],
  ["a&b", "a%26b?imp=a%26b"],
  ["why?", "why%3F?imp=why?"],
  ["a/b%20c+d=e", "a/b%20c+d=e?imp=a/b%20c+d=e"]
] as const)("every URL keeps its price, and the ad stays verbatim (id and URL: %s)", ([id, encoded]) =>
  Effect.gen(function* () {
    const url = `http://a/\${AUCTION_IMP_ID}?imp=\${AUCTION_IMP_ID}&price=\${AUCTION_PRICE}`
    const urls = { impid: id, nurl: url, lurl: url, burl: url }
    const expected = `http://a/${encoded}&price=1`
    const input = requestOf({}, { id })
    const notices: Array<string> = []
    const partners = Layer.mock(Partners, { all: [], notify: (_, url) => Effect.sync(() => void notices.push(url)) })
    const sell = (bid: Partial<Bid>) =>
      adExchange
        .step("TrackResults", runAuction(input, [offer(2, bid), offer(1, urls)]), { input })
        .pipe(Effect.provide([partners, Sites.layer, Profiles.layer, Geo.layer, Devices.layer, Tracking.layer]))

    const withAd = yield* sell({ ...urls, adm: `\${AUCTION_IMP_ID}` })
    expect(withAd.payload).toMatchObject({ seatbid: [{ bid: [{ adm: id, burl: expected }] }] })
    expect(notices).toEqual([expected, expected])
    expect((yield* sell(urls)).payload).toMatchObject({ seatbid: [{ bid: [{ nurl: expected }] }] })
  })
)
