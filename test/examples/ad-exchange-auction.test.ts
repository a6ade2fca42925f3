/**
 * Tests who wins an auction in the ad exchange example, and at what price: first with cases worked out by hand, then
 * with properties that hold for any bids.
 */

import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { runAuction, scoreOf } from "../../examples/ad-exchange/auction.ts"
import type { PartnerBid, Profile, ScoredBid } from "../../examples/ad-exchange/definition.ts"
import { lossValues, substitute, winValues } from "../../examples/ad-exchange/macros.ts"
import { convert } from "../../examples/ad-exchange/money.ts"
import { BidRequest } from "../../examples/ad-exchange/openrtb.ts"

const decode = Schema.decodeUnknownSync(BidRequest)

/**
 * Builds a request for one impression with a floor of 1. The arguments override fields of the request and of the
 * impression.
 */
const requestOf = (more: object = {}, imp: object = {}) =>
  decode({ id: "r", site: {}, imp: [{ id: "1", banner: {}, bidfloor: 1, ...imp }], ...more })

interface Offer {
  readonly seat?: string
  readonly cur?: string
  readonly group?: 0 | 1
  readonly [field: string]: unknown
}

/** Builds a bid on impression 1. By default, its seat and its lot have the same name as the bid. */
const offer = (id: string, price: number, { cur = "USD", group, seat = id, ...bid }: Offer = {}): PartnerBid => ({
  partner: id,
  cur,
  seatbid: { seat, ...(group !== undefined && { group }) },
  lot: String(bid.lot ?? id),
  bid: { id, impid: "1", price, ...bid }
})

const interested: Profile = { interests: ["IAB2"] }

const scored = (bid: PartnerBid): ScoredBid => ({ ...bid, score: scoreOf(bid, interested) })

/** Runs an auction, and returns one line per bid: the price that it pays, or the reason why it lost. */
const auctionResults = (request: BidRequest, offers: ReadonlyArray<PartnerBid>) => {
  const { losers, sales } = runAuction(request, offers.map(scored))
  return [
    ...sales.map(({ bid, price }) => `${bid.id} ${price}`),
    ...losers.map(({ bid, loss }) => `${bid.id} lost: ${loss.cause}`).toSorted()
  ]
}

const deals = (private_auction: 0 | 1, ...deals: ReadonlyArray<object>) => ({ pmp: { private_auction, deals } })
const first = { at: 1 }
const relevant = { cat: ["IAB2"] }
const two = {
  imp: [
    { id: "1", banner: {} },
    { id: "2", banner: {} }
  ]
}

const outbid = "lost: a higher bid"

type Auction = readonly [
  what: string,
  request: BidRequest,
  offers: ReadonlyArray<PartnerBid>,
  ...expected: Array<string>
]

const prices: ReadonlyArray<Auction> = [
  [
    "the winner of a first-price auction pays its own bid",
    requestOf(first),
    [offer("a", 3), offer("b", 2)],
    "a 3",
    `b ${outbid}`
  ],
  [
    "the winner of a first-price auction pays its exact bid, without rounding",
    requestOf(first),
    [offer("a", 1.23456789)],
    "a 1.23456789"
  ],
  [
    "a tiny price in a first-price auction is not rounded to below the floor price",
    requestOf(first, { bidfloor: 0.00004 }),
    [offer("a", 0.00004)],
    "a 0.00004"
  ],
  [
    "in a first-price auction, a bid equal to the floor price wins and a lower bid is rejected",
    requestOf(first),
    [offer("a", 1), offer("b", 0.99)],
    "a 1",
    "b lost: no bid above the floor"
  ],
  [
    "the winner of a second-price auction pays the second-highest bid",
    requestOf(),
    [offer("a", 3), offer("b", 2)],
    "a 2",
    `b ${outbid}`
  ],
  ["the only bidder in a second-price auction pays the floor price", requestOf(), [offer("a", 3)], "a 1"],
  [
    "the winner of a second-price auction pays the floor price if the second bid is below the floor",
    requestOf(),
    [offer("a", 3), offer("b", 0.5)],
    "a 1",
    "b lost: no bid above the floor"
  ],
  [
    "the price in a second-price auction is not rounded to below a floor price with many decimals",
    requestOf({}, { bidfloor: 1.00001 }),
    [offer("a", 3)],
    "a 1.00001"
  ],
  [
    "the price in a second-price auction is not rounded to above the winning bid",
    requestOf({}, { bidfloor: 0 }),
    [offer("a", 0.00008), offer("b", 0.00007)],
    "a 0.00008",
    `b ${outbid}`
  ],
  [
    "the earlier of two equal bids wins a second-price auction",
    requestOf(),
    [offer("a", 2), offer("b", 2)],
    "a 2",
    `b ${outbid}`
  ],
  [
    "a bid that matches the user's interests counts 1.3 times, and so can beat a higher bid",
    requestOf(),
    [offer("a", 2.4), offer("b", 2, relevant)],
    "b 1.8462",
    `a ${outbid}`
  ],
  [
    "if the runner-up matches the user's interests, the winner of a second-price auction pays 1.3 times the runner-up's bid",
    requestOf(),
    [offer("a", 3), offer("b", 2, relevant)],
    "a 2.6",
    `b ${outbid}`
  ],
  [
    "a first-price winner that matches the user's interests pays its bid, not its boosted score",
    requestOf(first),
    [offer("a", 2.4), offer("b", 2, relevant)],
    "b 2",
    `a ${outbid}`
  ],
  [
    "a bid below the floor price loses even if it matches the user's interests",
    requestOf(),
    [offer("a", 0.9, relevant)],
    "a lost: no bid above the floor"
  ],
  [
    "a bid of zero can win if the floor price is zero",
    requestOf({}, { bidfloor: 0 }),
    [offer("a", 0), offer("b", 0)],
    "a 0",
    `b ${outbid}`
  ],
  [
    "a bid of zero can win on a deal that has no floor price",
    requestOf({}, { bidfloor: 0, ...deals(1, { id: "D" }, { id: "E" }) }),
    [offer("a", 0, { dealid: "D" }), offer("b", 0, { dealid: "E" })],
    "a 0",
    `b ${outbid}`
  ],
  [
    "a bid of `Number.MIN_VALUE` wins and pays exactly that amount",
    requestOf(first, { bidfloor: 0 }),
    [offer("a", Number.MIN_VALUE)],
    `a ${Number.MIN_VALUE}`
  ],
  [
    "an absurdly high bid is rejected, and the next bid wins",
    requestOf(),
    [offer("a", 1e308), offer("b", 2)],
    "b 1",
    "a lost: a price that cannot be meant"
  ],
  [
    "nothing is sold if the floor price is absurdly high",
    requestOf({}, { bidfloor: 1e308 }),
    [offer("a", 5)],
    "a lost: no bid above the floor"
  ]
]

const ofDeals: ReadonlyArray<Auction> = [
  [
    "in a private auction, a bid on a deal beats a higher bid that names no deal",
    requestOf({}, deals(1, { id: "D", bidfloor: 2.5, at: 1, wseat: ["a"] })),
    [offer("a", 2.6, { dealid: "D" }), offer("b", 99)],
    "a 2.6",
    "b lost: no deal in a private auction"
  ],
  [
    "a deal without an auction type uses the auction type of the request",
    requestOf(first, deals(1, { id: "D", bidfloor: 2.5 })),
    [offer("a", 2.6, { dealid: "D" })],
    "a 2.6"
  ],
  [
    "a deal's second-price auction type overrides the first-price type of the request",
    requestOf(first, deals(1, { id: "D", bidfloor: 2.5, at: 2 })),
    [offer("a", 2.6, { dealid: "D" })],
    "a 2.5"
  ],
  [
    "the winner of a fixed-price deal pays the agreed price, even if it bid more",
    requestOf(first, deals(1, { id: "D", bidfloor: 2.00001, at: 3 })),
    [offer("a", 5, { dealid: "D" })],
    "a 2.00001"
  ],
  [
    "a bid on a fixed-price deal loses if it is below the agreed price",
    requestOf(first, deals(1, { id: "D", bidfloor: 2, at: 3 })),
    [offer("a", 1.9, { dealid: "D" })],
    "a lost: no bid above the floor of its deal"
  ],
  [
    "a bid on a fixed-price deal loses to a higher bid in the open auction",
    requestOf(first, deals(0, { id: "D", bidfloor: 2, at: 3 })),
    [offer("a", 5, { dealid: "D" }), offer("b", 6)],
    "b 6",
    `a ${outbid}`
  ],
  [
    "a bid on a deal must meet the deal's floor price, not the impression's",
    requestOf({}, { bidfloor: 9, ...deals(0, { id: "D", bidfloor: 2 }) }),
    [offer("a", 3, { dealid: "D" }), offer("b", 8)],
    "a 2",
    "b lost: no bid above the floor"
  ],
  [
    "any buyer may bid on a deal that has no list of allowed buyers (`wseat`)",
    requestOf({}, deals(1, { id: "D", bidfloor: 2 })),
    [offer("a", 3, { dealid: "D" }), offer("b", 2.5, { dealid: "D" })],
    "a 2.5",
    `b ${outbid}`
  ],
  [
    "a bid on a deal loses if the deal is reserved for other buyers",
    requestOf({}, deals(1, { id: "D", wseat: ["b"] })),
    [offer("a", 3, { dealid: "D" })],
    "a lost: a deal for other seats"
  ],
  [
    "a bid that names no buyer loses on a deal that is reserved for certain buyers",
    requestOf({}, deals(1, { id: "D", wseat: ["b"] })),
    [{ ...offer("a", 3, { dealid: "D" }), seatbid: {} }],
    "a lost: a deal for other seats"
  ],
  [
    "a deal that is reserved for one advertiser accepts only bids for that advertiser's domain or its subdomains",
    requestOf({}, deals(1, { id: "D", wadomain: ["ford.com"] })),
    [
      offer("a", 2, { dealid: "D", adomain: ["shop.Ford.com"] }),
      offer("b", 3, { dealid: "D", adomain: ["ford.com", "kia.com"] }),
      offer("c", 3, { dealid: "D" })
    ],
    "a 0",
    "b lost: a deal for other advertisers",
    "c lost: a deal for other advertisers"
  ],
  [
    "a bid loses if it names a deal that the request does not offer",
    requestOf({}, deals(1, { id: "D" })),
    [offer("a", 3, { dealid: "E" }), offer("b", 3, { dealid: "" })],
    "a lost: no such deal",
    "b lost: no such deal"
  ],
  [
    "a bid loses if it names a deal that belongs to another impression",
    requestOf({
      imp: [
        { id: "1", banner: {} },
        { id: "2", banner: {}, ...deals(0, { id: "D" }) }
      ]
    }),
    [offer("a", 3, { dealid: "D" })],
    "a lost: no such deal"
  ],
  [
    "a bid loses if its auction type is one that the exchange does not support",
    requestOf({ at: 500 }, deals(0, { id: "D", at: 1 }, { id: "E", at: 600 })),
    [offer("a", 3), offer("b", 2, { dealid: "D" }), offer("c", 2, { dealid: "E" })],
    "b 2",
    "a lost: an auction type that the exchange does not have",
    "c lost: an auction type that the exchange does not have"
  ]
]

const ofCurrencies: ReadonlyArray<Auction> = [
  [
    "a bid of 5 USD does not meet a floor price of 5 EUR",
    requestOf({}, { bidfloor: 5, bidfloorcur: "EUR" }),
    [offer("a", 5)],
    "a lost: no bid above the floor"
  ],
  [
    "a bid of 6 USD meets a floor price of 5 EUR",
    requestOf({}, { bidfloor: 5, bidfloorcur: "EUR" }),
    [offer("a", 6)],
    "a 5.5"
  ],
  [
    "a bid of 5 USD does not meet a deal's floor price of 5 EUR",
    requestOf({}, deals(1, { id: "D", bidfloor: 5, bidfloorcur: "EUR" })),
    [offer("a", 5, { dealid: "D" })],
    "a lost: no bid above the floor of its deal"
  ],
  [
    "a bid of 100 JPY loses to a bid of 2 USD",
    requestOf({ cur: ["USD", "JPY"] }, { bidfloor: 0.5 }),
    [offer("a", 100, { cur: "JPY" }), offer("b", 2)],
    "b 0.67",
    `a ${outbid}`
  ],
  [
    "the winner's price is converted to the currency of its bid",
    requestOf({ cur: ["USD", "EUR"] }),
    [offer("a", 3, { cur: "EUR" }), offer("b", 2.2)],
    "a 2",
    `b ${outbid}`
  ],
  [
    "a first-price winner that bids in EUR pays its exact bid, without conversion errors",
    requestOf({ cur: ["USD", "EUR"], ...first }),
    [offer("a", 1.23456, { cur: "EUR" })],
    "a 1.23456"
  ],
  [
    "the winner of a fixed-price deal in EUR pays exactly the agreed price",
    requestOf({ cur: ["USD", "EUR"] }, deals(1, { id: "D", at: 3, bidfloor: 2.2, bidfloorcur: "EUR" })),
    [offer("a", 3, { cur: "EUR", dealid: "D" })],
    "a 2.2"
  ],
  [
    "a bid loses if the request does not allow its currency",
    requestOf(),
    [offer("a", 5, { cur: "EUR" }), offer("b", 2)],
    "b 1",
    "a lost: a currency that the request does not allow"
  ],
  [
    "a bid in an unknown currency loses, even if the request lists that currency",
    requestOf({ cur: ["USD", "XXX"] }),
    [offer("a", 5, { cur: "XXX" }), offer("b", 2)],
    "b 1",
    "a lost: a currency that the request does not allow"
  ],
  [
    "nothing is sold if the floor price is in an unknown currency",
    requestOf({}, { bidfloorcur: "constructor" }),
    [offer("a", 5)],
    "a lost: no rate for the currency of the floor"
  ]
]

const ofLists: ReadonlyArray<Auction> = [
  [
    "only the buyers listed in `wseat` may win",
    requestOf({ wseat: ["b"] }),
    [offer("a", 3), offer("b", 2), { ...offer("c", 4), seatbid: {} }],
    "b 1",
    "a lost: a seat that may not buy",
    "c lost: a seat that may not buy"
  ],
  [
    "the buyers listed in `bseat` may not win",
    requestOf({ bseat: ["a"] }),
    [offer("a", 3), offer("b", 2), { ...offer("c", 1.5), seatbid: {} }],
    "b 1.5",
    "a lost: a seat that may not buy",
    `c ${outbid}`
  ],
  [
    "`badv` blocks an advertiser's domain and its subdomains",
    requestOf({ badv: ["ford.com"] }),
    [
      offer("a", 5, { adomain: ["ford.com"] }),
      offer("b", 4, { adomain: ["x.com", "www.FORD.com"] }),
      offer("c", 3, { adomain: ["bedford.com"] }),
      offer("d", 2)
    ],
    "c 2",
    "a lost: a blocked advertiser",
    "b lost: a blocked advertiser",
    `d ${outbid}`
  ],
  [
    "`bcat` blocks an ad category and its subcategories",
    requestOf({ bcat: ["IAB25", "IAB7-3"] }),
    [
      offer("a", 5, { cat: ["IAB25"] }),
      offer("b", 4, { cat: ["IAB1", "IAB25-3"] }),
      offer("c", 3, { cat: ["IAB7-39", "IAB7"] }),
      offer("d", 2)
    ],
    "c 2",
    "a lost: a blocked category",
    "b lost: a blocked category",
    `d ${outbid}`
  ],
  [
    "`acat` allows only the listed ad categories and their subcategories",
    requestOf({ acat: ["IAB3"] }),
    [offer("a", 3, { cat: ["IAB4"] }), offer("b", 2, { cat: ["IAB3-1"] }), offer("c", 4)],
    "b 1",
    "a lost: a blocked category",
    "c lost: a blocked category"
  ],
  [
    "`bapp` blocks ads for the listed apps",
    requestOf({ bapp: ["com.foo"] }),
    [offer("a", 3, { bundle: "com.foo" }), offer("b", 2)],
    "b 1",
    "a lost: a blocked app"
  ],
  [
    "empty allow lists and block lists exclude no bid",
    requestOf(
      { wseat: [], bseat: [], acat: [], bcat: [], badv: [], bapp: [], cur: [] },
      deals(1, { id: "D", wseat: [], wadomain: [] })
    ),
    [offer("a", 3, { dealid: "D" })],
    "a 0"
  ],
  [
    "a blocked advertiser loses even if it bids on a deal",
    requestOf({ badv: ["ford.com"] }, deals(1, { id: "D" })),
    [offer("a", 3, { dealid: "D", adomain: ["ford.com"] })],
    "a lost: a blocked advertiser"
  ]
]

const ofImpressions: ReadonlyArray<Auction> = [
  [
    "each impression of a request is auctioned separately",
    requestOf({ ...two, ...first }),
    [offer("a", 1), offer("b", 2, { impid: "2" }), offer("c", 1.5, { impid: "2" })],
    "a 1",
    "b 2",
    `c ${outbid}`
  ],
  [
    "a bid loses if it names an impression that the request does not offer",
    requestOf(),
    [offer("a", 5, { impid: "2" }), offer("b", 5, { impid: "__proto__" })],
    "a lost: no such impression",
    "b lost: no such impression"
  ],
  [
    "impressions with the ids `__proto__` and `constructor` are sold like any other",
    requestOf({
      imp: [
        { id: "__proto__", banner: {} },
        { id: "constructor", banner: {} }
      ],
      ...first
    }),
    [offer("a", 1, { impid: "__proto__" }), offer("b", 2, { impid: "constructor" })],
    "a 1",
    "b 2"
  ],
  [
    "an all-or-nothing group of bids wins if each of its bids is the highest",
    requestOf({ ...two, ...first }),
    [offer("a1", 3, { group: 1, lot: "a" }), offer("a2", 3, { group: 1, lot: "a", impid: "2" }), offer("b", 2)],
    "a1 3",
    "a2 3",
    `b ${outbid}`
  ],
  [
    "an all-or-nothing group of bids wins nothing if one of its bids is outbid",
    requestOf({ ...two, ...first }),
    [
      offer("a1", 3, { group: 1, lot: "a" }),
      offer("a2", 1, { group: 1, lot: "a", impid: "2" }),
      offer("b", 2),
      offer("c", 2, { impid: "2" })
    ],
    "b 2",
    "c 2",
    "a1 lost: a group that does not win as a whole",
    "a2 lost: a group that does not win as a whole"
  ],
  [
    "an all-or-nothing group of bids wins nothing if one of its bids is blocked",
    requestOf({ ...two, ...first, badv: ["ford.com"] }),
    [
      offer("a1", 3, { group: 1, lot: "a" }),
      offer("a2", 3, { group: 1, lot: "a", impid: "2", adomain: ["ford.com"] }),
      offer("b", 2)
    ],
    "b 2",
    "a1 lost: a group that does not win as a whole",
    "a2 lost: a blocked advertiser"
  ],
  [
    "an all-or-nothing group wins nothing if it has two bids on the same impression",
    requestOf(first),
    [offer("a1", 3, { group: 1, lot: "a" }), offer("a2", 2, { group: 1, lot: "a" }), offer("b", 1)],
    "b 1",
    "a1 lost: a group that does not win as a whole",
    "a2 lost: a group that does not win as a whole"
  ],
  [
    "when an all-or-nothing group of bids loses, another group can win the impression on which it was highest",
    requestOf({ ...first, imp: ["1", "2", "3"].map((id) => ({ id, banner: {} })) }),
    [
      offer("a1", 10, { group: 1, lot: "a" }),
      offer("a2", 1, { group: 1, lot: "a", impid: "2" }),
      offer("b1", 3, { group: 1, lot: "b" }),
      offer("b3", 3, { group: 1, lot: "b", impid: "3" }),
      offer("c", 5, { impid: "2" })
    ],
    "b1 3",
    "c 5",
    "b3 3",
    "a1 lost: a group that does not win as a whole",
    "a2 lost: a group that does not win as a whole"
  ],
  [
    "the bids of an all-or-nothing group that lost do not count as the second price",
    requestOf({ ...two }),
    [
      offer("a1", 3, { group: 1, lot: "a" }),
      offer("a2", 1, { group: 1, lot: "a", impid: "2" }),
      offer("b", 4),
      offer("c", 2, { impid: "2" })
    ],
    "b 0",
    "c 0",
    "a1 lost: a group that does not win as a whole",
    "a2 lost: a group that does not win as a whole"
  ]
]

for (const [kind, auctions] of Object.entries({
  "auction prices": prices,
  "pre-arranged deals": ofDeals,
  currencies: ofCurrencies,
  "allow lists and block lists": ofLists,
  "several ad impressions": ofImpressions
})) {
  describe(kind, () => {
    for (const [what, request, offers, ...expected] of auctions) {
      it(what, () => expect(auctionResults(request, offers)).toEqual(expected))
    }
  })
}

describe("converting prices to USD", () => {
  it("a sale in EUR reports its price both in EUR and converted to USD", () => {
    const request = requestOf({ cur: ["USD", "EUR"] }, { bidfloor: 3, bidfloorcur: "EUR" })
    const [sale] = runAuction(request, [scored(offer("a", 3, { cur: "EUR" }))]).sales
    expect(sale).toMatchObject({ price: 3, usd: convert(3, "EUR", "USD") })
  })
})

const currency = fc.constantFrom("USD", "USD", "EUR", "EUR", "JPY", "GBP", "XXX")
const amount = fc.oneof(
  fc.double({ min: 0, max: 20, noNaN: true }),
  fc.constantFrom(0, Number.MIN_VALUE, 1e-5, 0.1, 1 / 3, 1, 1.00005, 999_999, 1e6, 1e15, 1e308, Number.MAX_VALUE),
  fc.double({ min: 0, noNaN: true, noDefaultInfinity: true })
)

const floor = fc.oneof({ arbitrary: fc.double({ min: 0, max: 3, noNaN: true }), weight: 4 }, amount)

const anyRequest = fc
  .record({
    at: fc.constantFrom(1, 2),
    imps: fc.array(
      fc.record({
        bidfloor: floor,
        bidfloorcur: currency,
        private_auction: fc.constantFrom(0, 1),
        deals: fc.array(
          fc.record({
            id: fc.constantFrom("D", "E"),
            bidfloor: floor,
            bidfloorcur: currency,
            at: fc.constantFrom(1, 2, 3)
          }),
          { maxLength: 2 }
        )
      }),
      { minLength: 1, maxLength: 3 }
    )
  })
  .map(({ at, imps }) =>
    requestOf({
      at,
      cur: ["USD", "EUR", "JPY", "GBP", "XXX"],
      imp: imps.map(({ deals, private_auction, ...imp }, i) => ({
        id: `${i}`,
        banner: {},
        ...imp,
        pmp: { private_auction, deals }
      }))
    })
  )

const anyOffers = fc
  .array(
    fc
      .record({
        price: amount,
        cur: currency,
        impid: fc.constantFrom("0", "0", "0", "1", "2", "9"),
        dealid: fc.constantFrom(undefined, undefined, "D", "E"),
        cat: fc.constantFrom([], ["IAB2"]),
        lot: fc.nat(5)
      })
      .map(({ dealid, lot, price, ...more }) => ({
        price,
        // The first two lots are groups.
        more: { ...more, lot: `${lot}`, group: lot < 2 ? 1 : 0, ...(dealid && { dealid }) } as Offer
      })),
    { maxLength: 12 }
  )
  .map((offers) => offers.map(({ more, price }, i) => scored(offer(`${i}`, price, more))))

describe("properties of randomly generated auctions", () => {
  const check = (property: (request: BidRequest, offers: ReadonlyArray<ScoredBid>) => void) =>
    fc.assert(fc.property(anyRequest, anyOffers, property), { numRuns: 500 })

  it("a winner pays at least the floor price and at most its own bid", async () => {
    let sold = 0
    await check((request, offers) => {
      for (const { bid, cur, price, usd } of runAuction(request, offers).sales) {
        sold += 1
        const imp = request.imp.find(({ id }) => id === bid.impid)!
        const { bidfloor, bidfloorcur } = bid.dealid ? imp.pmp!.deals.find(({ id }) => id === bid.dealid)! : imp
        expect(price).toBeLessThanOrEqual(bid.price)
        expect(price).toBeGreaterThanOrEqual(convert(bidfloor, bidfloorcur, cur))
        expect(usd).toBeLessThanOrEqual(convert(bid.price, cur, "USD"))
        expect(usd).toBeGreaterThanOrEqual(convert(bidfloor, bidfloorcur, "USD"))
        expect(usd).toBeLessThanOrEqual(1_000_000)
      }
    })
    expect(sold).toBeGreaterThan(50)
  })

  it("every bid either wins or loses, and each impression is sold at most once, to the best eligible bid", async () => {
    await check((request, offers) => {
      const { losers, sales } = runAuction(request, offers)
      expect([...sales, ...losers].map(({ bid }) => bid.id).toSorted()).toEqual(
        offers.map(({ bid }) => bid.id).toSorted()
      )
      expect(new Set(sales.map(({ bid }) => bid.impid)).size).toBe(sales.length)
      for (const { bid, loss, minToWin = 0, price = 0, score } of losers) {
        expect([minToWin, price].every(Number.isFinite)).toBe(true)
        if (loss.cause !== "a higher bid") continue
        const winner = sales.find((sale) => sale.bid.impid === bid.impid)!
        expect(winner.score).toBeGreaterThanOrEqual(score)
      }
      for (const { lot, seatbid } of sales) {
        if (seatbid.group !== 1) continue
        expect(sales.filter((sale) => sale.lot === lot)).toHaveLength(offers.filter((one) => one.lot === lot).length)
      }
    })
  })

  it("the reported `minToWin` price is never higher than the winning bid", async () => {
    await check((request, offers) => {
      for (const { bid, minToWin, price } of runAuction(request, offers).sales) {
        expect(minToWin).toBeLessThanOrEqual(bid.price)
        if (request.at === 2 && bid.dealid === undefined)
          expect(Math.abs(price - minToWin)).toBeLessThanOrEqual(0.00005 + minToWin * 1e-12)
      }
    })
  })
})

describe("OpenRTB substitution macros", () => {
  const request = requestOf({ id: "r-1", cur: ["USD", "EUR"] })
  const offers = [
    { ...offer("a", 4, { cur: "EUR", adid: "ad-7", seat: "s" }), bidid: "b-9" },
    offer("b", 2.2),
    offer("c", 0.5)
  ].map(scored)
  const {
    sales: [sale],
    losers: [outbid, low]
  } = runAuction(request, offers)
  const all = [
    "ID",
    "BID_ID",
    "IMP_ID",
    "SEAT_ID",
    "AD_ID",
    "PRICE",
    "CURRENCY",
    "MBR",
    "LOSS",
    "MIN_TO_WIN",
    "MULTIPLIER",
    "IMP_TS"
  ]
  const text = all.map((name) => `\${AUCTION_${name}}`).join("|")

  it("the macros for a winning bid give the price paid, in the currency of the bid", () => {
    expect(substitute(text, winValues(request, sale!))).toBe("r-1|b-9|1|s|ad-7|2|EUR|0.5|0|2||")
  })

  it("the macros for a losing bid give the reason, the sale price and the minimum bid to win", () => {
    expect(substitute(text, lossValues(request, outbid!))).toBe("r-1||1|b||2.2|USD|1|102|4.4||")
    expect(substitute(text, lossValues(request, low!))).toBe("r-1||1|c||2.2|USD|4.4|100|||")
  })

  it("the minimum bid to win (`minToWin`) is correct even for a losing bid of zero or almost zero", () => {
    const free = requestOf({}, { bidfloor: 0 })
    const { losers } = runAuction(free, [offer("a", 2), offer("b", 0), offer("c", Number.MIN_VALUE)].map(scored))
    expect(losers.map(({ minToWin }) => minToWin)).toEqual([2, 2])
  })

  it("the price macros are empty if nothing was sold", () => {
    const [unsold] = runAuction(request, [scored(offer("c", 0.5))]).losers
    expect(substitute(`\${AUCTION_PRICE}.\${AUCTION_MBR}.\${AUCTION_LOSS}`, lossValues(request, unsold!))).toBe("..100")
  })

  it("`AUCTION_LOSS` gives the reason for a loss as the code from the OpenRTB specification", () => {
    const deal = { id: "D", bidfloor: 2, wadomain: ["a.example"], wseat: ["a", "b", "c"] }
    const sold = requestOf({ badv: ["bad.example"], bcat: ["IAB25"] }, { bidfloor: 1, ...deals(0, deal) })
    const forDeal = { dealid: "D", adomain: ["a.example"] }
    const offers = [
      offer("a", 4, { ...forDeal, mtype: 1 }),
      offer("open", 3),
      offer("b", 3, forDeal),
      offer("c", 3, { dealid: "D", adomain: ["c.example"] }),
      offer("d", 3, forDeal),
      offer("cheap", 0.5),
      offer("low", 1.5, { ...forDeal, seat: "a" }),
      offer("unknown", 3, { dealid: "E" }),
      offer("video", 3, { mtype: 2 }),
      offer("blocked", 3, { adomain: ["bad.example"] }),
      offer("adult", 3, { cat: ["IAB25-3"] })
    ].map(scored)
    const { losers } = runAuction(sold, offers)
    const codes = losers.map((loser) => [loser.bid.id, substitute(`\${AUCTION_LOSS}`, lossValues(sold, loser))])
    expect(Object.fromEntries(codes)).toEqual({
      open: "103",
      b: "103",
      c: "213",
      d: "104",
      cheap: "100",
      low: "101",
      unknown: "4",
      video: "204",
      blocked: "205",
      adult: "209"
    })
  })

  it("a macro that has no value is replaced by an empty string", () => {
    const values = winValues(request, sale!)
    expect(substitute(`<\${AUCTION_IMP_TS}\${AUCTION_MINIMUM_BID}\${AUCTION_PRICE:AES-128}>`, values)).toBe("<>")
  })

  it("a macro with the suffix `:B64` is encoded in Base64, and an unknown macro is left unchanged", () => {
    const values = winValues(request, sale!)
    expect(substitute(`\${AUCTION_PRICE:B64} \${AUCTION_PRICE:XOR} \${AUCTION_toString} \${OTHER} $&`, values)).toBe(
      `Mg==  \${AUCTION_toString} \${OTHER} $&`
    )
  })

  it("a macro writes a tiny price as a decimal number, without an exponent", () => {
    const cheap = runAuction(requestOf(first, { bidfloor: 0 }), [scored(offer("a", 1e-7))]).sales[0]!
    expect(substitute(`\${AUCTION_PRICE}`, winValues(request, cheap))).toBe("0.0000001")
  })
})
